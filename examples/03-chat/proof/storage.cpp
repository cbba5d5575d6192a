#include "storage.hpp"

#include <algorithm>

#include "history.hpp"

namespace chat {

std::optional<Violation> Storage::on_start(core::NodeId node,
                                           const core::Recovered<Protocol>& recovered) {
  Disk& disk = disks_[node];
  const Disk before = std::exchange(disk, {});
  make_durable(disk, recovered.snapshot);
  for (const core::Write<Protocol>& write : recovered.log) make_durable(disk, write.records);
  for (const auto& [room, last] : before.last) {
    if (disk.last[room] >= last) continue;
    return Violation{Rule::durability, label(node) + " restarted without " + label(room, last)};
  }
  return {};
}

void Storage::on_write(core::NodeId node, const core::Write<Protocol>& write) {
  if (write.lane != core::Lane::control) return;
  disks_[node].unsynced.push_back(write);
  for (const Record& record : write.records) {
    const Message* message = std::get_if<Message>(&record);
    if (message == nullptr) continue;
    std::uint64_t& size = rooms_[message->room].sizes[message->number];
    size = std::max(size, size_of(*message));
  }
}

void Storage::on_persisted(core::NodeId node, const core::Persisted& persisted) {
  if (persisted.lane != core::Lane::control) return;
  Disk& disk = disks_[node];
  while (!disk.unsynced.empty() && disk.unsynced.front().seq <= persisted.seq) {
    make_durable(disk, disk.unsynced.front().records);
    disk.unsynced.pop_front();
  }
}

void Storage::make_durable(Disk& disk, const std::vector<Record>& records) {
  for (const Record& record : records) {
    if (const Message* message = std::get_if<Message>(&record)) {
      rooms_[message->room].durable.emplace(message->number, message->id);
      disk.last[message->room] = std::max(disk.last[message->room], message->number);
    } else if (const auto& opened = std::get<Opened>(record); opened.room) {
      disk.last.erase(*opened.room);
      disk.room_logs[*opened.room] = opened.log;
    } else {
      disk.log = opened.log;
      disk.room_logs.clear();
    }
  }
}

bool Storage::was_durable(const std::string& room, Number number, const std::string& id) const {
  const auto found = rooms_.find(room);
  return found != rooms_.end() && found->second.durable.contains({number, id});
}

bool Storage::may_have_dropped(const std::string& room, Number number) const {
  const auto found = rooms_.find(room);
  if (found == rooms_.end()) return false;
  const auto& sizes = found->second.sizes;
  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;
  for (auto one = sizes.lower_bound(number); one != sizes.end(); ++one) {
    ++messages;
    bytes += one->second;
  }
  return messages > kept_messages_ || bytes > kept_bytes_;
}

std::pair<Log, Number> Storage::at_broker(const std::string& room) const {
  const auto broker = disks_.find(core::NodeId{1});
  if (broker == disks_.end()) return {};
  const Disk& disk = broker->second;
  const auto log = disk.room_logs.find(room);
  const auto last = disk.last.find(room);
  return {log == disk.room_logs.end() ? disk.log : log->second,
          last == disk.last.end() ? 0 : last->second};
}

void Storage::add_to(core::Digest& digest) const {
  for (const auto& [name, room] : rooms_) {
    digest.add(name).add(std::uint64_t{room.sizes.size()});
    for (const auto& [number, id] : room.durable) digest.add(number).add(id);
  }
  for (const auto& [node, disk] : disks_) digest.add(node).add(std::uint64_t{disk.unsynced.size()});
}

}  // namespace chat
