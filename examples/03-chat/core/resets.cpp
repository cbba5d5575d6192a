// Within one log, a number always means the same message. So before the broker reuses numbers, it
// draws a new log ID, which makes servers and clients discard what they have and start over.
#include <algorithm>

#include "commands.hpp"
#include "rooms.hpp"

namespace chat {

/// The broker accepts only one request directly: an operator's, to delete a room.
void Rooms::on_request(const core::Request<Protocol>& request, Ready& ready) {
  const auto reject = [&](Refusal reason) {
    ready.replies.push_back({request.session, request.request, refuse(request.command, reason)});
  };
  const Leave* leave = std::get_if<Leave>(&request.command);
  if (leave == nullptr || !leave->delete_room.value_or(false)) return reject(Refusal::no_server);
  if (!rooms_.contains(leave->room)) return reject(Refusal::not_in_room);
  if (is_resetting(leave->room)) return reject(Refusal::too_busy);
  begin_reset(leave->room, ready);
  resets_.back().reply = {request.session, request.request, Left{leave->room}};
  constexpr std::uint64_t max_room_logs = 10'000;  // then all rooms share one new log again
  if (room_logs_.size() >= max_room_logs) begin_reset({}, ready);
}

/// A server with a new disk counts its incarnations from 1 again, so its reports would look stale.
void Rooms::note_disk(core::NodeId server, core::DiskId disk) {
  if (std::exchange(server_disks_[server], disk) != disk) servers_.erase(server);
}

/// Servers receive only durable messages. If one has a message that the broker lacks, the broker's
/// disk was rolled back.
bool Rooms::has_lost(const Follow& follow) const {
  if (follow.log != log_of(follow.room)) return false;
  const History& history = history_of(follow.room);
  if (follow.last > history.last()) return true;
  return follow.last_id && follow.last >= history.first() &&
         history.at(follow.last).id != *follow.last_id;
}

void Rooms::begin_reset(const std::optional<std::string>& room, Ready& ready) {
  const Opened opened{static_cast<Log>(1 + prng_.below(UINT32_MAX)), room};
  journal_.write({opened}, ready);
  resets_.push_back({journal_.last_write(), opened, {}});
}

bool Rooms::is_resetting(const std::string& room) const {
  return std::ranges::any_of(resets_, [&](const Reset& one) { return one.opened.room == room; });
}

/// Servers learn of the new log in response to their next report.
void Rooms::finish_resets(Ready& ready) {
  while (!resets_.empty() && resets_.front().write <= journal_.last_persisted()) {
    const Reset& reset = resets_.front();
    take_opened(reset.opened);
    if (reset.reply) ready.replies.push_back(*reset.reply);
    resets_.pop_front();
  }
}

void Rooms::take_opened(const Opened& opened) {
  if (!opened.room) {
    log_ = opened.log;
    room_logs_.clear();
    return;
  }
  const std::uint64_t freed = history_of(*opened.room).bytes();
  kept_bytes_ -= freed;
  log_growth_.add(freed);  // the next snapshot reclaims them
  rooms_.erase(*opened.room);
  room_logs_[*opened.room] = opened.log;
}

Log Rooms::log_of(const std::string& room) const {
  const auto found = room_logs_.find(room);
  return found == room_logs_.end() ? log_ : found->second;
}

}  // namespace chat
