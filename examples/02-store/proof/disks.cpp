#include "disks.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "rule.hpp"

namespace store {

std::vector<Record> records_in(const core::Recovered<Protocol>& recovered) {
  std::vector<Record> records = recovered.snapshot;
  for (const core::Write<Protocol>& write : recovered.log) {
    records.insert(records.end(), write.records.begin(), write.records.end());
  }
  return records;
}

void Disks::take(Disk& disk, const Record& record) {
  if (std::holds_alternative<Founding>(record)) disk.is_founded = true;
  if (const auto* vote = std::get_if<Promise>(&record)) {
    disk.epoch = std::max(disk.epoch, vote->epoch);
  }
  const Entry* entry = std::get_if<Entry>(&record);
  if (entry == nullptr || disk.is_lost) return;
  disk.epoch = std::max(disk.epoch, entry->version.epoch);
  Entry& newest = disk.entries.try_emplace(entry->key, *entry).first->second;
  if (entry->version > newest.version) newest = *entry;
}

/// An emptied disk counts with what it had, because its earlier acknowledgements were valid.
std::optional<std::string> Disks::start(core::NodeId node,
                                        const core::Recovered<Protocol>& recovered) {
  const bool is_empty = recovered.last_control.value == 0;
  Disk& disk = disks_[node];
  const Disk before = std::exchange(disk, {});
  disk.is_lost = before.is_lost || (is_empty && founded() > 0);
  if (disk.is_lost) disk.entries = before.entries;
  for (const Record& record : records_in(recovered)) take(disk, record);
  if (is_empty || disk.is_lost) return {};
  if (const Entry* lost = newer_in(before, node)) return label(lost->key, lost->version);
  if (before.epoch > disk.epoch) return epoch_label(before.epoch);
  return {};
}

void Disks::write(core::NodeId node, const core::Write<Protocol>& write) {
  if (write.lane == core::Lane::control) disks_[node].writing.push_back(write);
}

std::vector<Record> Disks::persisted(core::NodeId node, const core::Persisted& persisted) {
  std::vector<Record> durable;
  if (persisted.lane != core::Lane::control) return durable;
  Disk& disk = disks_[node];
  while (!disk.writing.empty() && disk.writing.front().seq <= persisted.seq) {
    for (Record& record : disk.writing.front().records) {
      take(disk, record);
      durable.push_back(std::move(record));
    }
    disk.writing.pop_front();
  }
  return durable;
}

Entry Disks::entry(core::NodeId node, const std::string& key) const {
  const auto& entries = disks_.at(node).entries;
  const auto found = entries.find(key);
  return found == entries.end() ? Entry{key, {}, {}} : found->second;
}

const Entry* Disks::newer_in(const Disk& disk, core::NodeId node) const {
  for (const auto& [key, other] : disk.entries) {
    if (other.version > entry(node, key).version) return &other;
  }
  return nullptr;
}

std::uint64_t Disks::count(const std::string& key, const Version& version) const {
  return static_cast<std::uint64_t>(std::ranges::count_if(
      disks_, [&](const auto& disk) { return entry(disk.first, key).version >= version; }));
}

std::uint64_t Disks::founded() const {
  return static_cast<std::uint64_t>(
      std::ranges::count_if(disks_, [](const auto& disk) { return disk.second.is_founded; }));
}

/// Compares each node with the next, in a circle.
std::optional<std::string> Disks::difference(std::span<const core::NodeId> nodes) const {
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const core::NodeId next = nodes[(i + 1) % nodes.size()];
    const Entry* newer = newer_in(disks_.at(nodes[i]), next);
    if (newer == nullptr) continue;
    return label(nodes[i]) + " has " + label(newer->key, newer->version) + ", but " + label(next) +
           " has " + to_text(entry(next, newer->key).version);
  }
  return {};
}

void Disks::add_to(core::Digest& digest) const {
  for (const auto& [node, disk] : disks_) {
    digest.add(node).add(std::uint64_t{disk.is_founded}).add(std::uint64_t{disk.is_lost});
    digest.add(disk.epoch);
    for (const auto& [key, entry] : disk.entries) digest.add(fingerprint_of(entry));
    for (const core::Write<Protocol>& write : disk.writing) digest.add(write.seq);
  }
}

}  // namespace store
