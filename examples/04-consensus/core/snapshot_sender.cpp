#include "snapshot_sender.hpp"

#include <utility>

namespace raft {

SnapshotSender::SnapshotSender(const Config& config, Snapshot snapshot, const Machine& machine)
    : snapshot_(std::move(snapshot)),
      chunk_(next_chunk(snapshot_, machine, config.max_message_bytes)) {}

void SnapshotSender::before_apply(const Machine& machine, const Operation& operation) {
  snapshot_.scan.before_apply(machine, operation);
}

InstallSnapshot SnapshotSender::send_chunk(Term term) {
  heartbeats_ = 0;
  state_ = State::chunk_sent;
  const bool done = snapshot_.parts.empty();
  return {term, last_included_index(), snapshot_.last_included_term, offset_, done, chunk_};
}

/// An unacknowledged chunk may be lost, or still crossing a slow link, where a copy would delay the
/// next chunk. So the leader sends a probe behind it: an empty chunk that fits at no offset. The
/// follower's reply says whether the chunk has arrived.
std::optional<InstallSnapshot> SnapshotSender::on_heartbeat(const Config& config, Term term) {
  if (++heartbeats_ <= config.election_timeout_ms / config.heartbeat_ms) return {};
  heartbeats_ = 0;
  state_ = State::probe_sent;
  const std::uint64_t nowhere = offset_ + chunk_.size() + 1;
  return {{term, last_included_index(), snapshot_.last_included_term, nowhere, false, {}}};
}

SnapshotSender::Next SnapshotSender::on_received(const Config& config,
                                                 const SnapshotReceived& received,
                                                 const Machine& machine) {
  if (received.last_included_index != last_included_index()) return Next::wait;
  if (received.next_offset < offset_) return Next::start_over;  // a scan cannot go back
  const std::uint64_t end = offset_ + chunk_.size();
  if (received.next_offset < end)
    return state_ == State::probe_sent ? Next::send_chunk : Next::wait;
  if (snapshot_.parts.empty()) return Next::wait;
  offset_ = end;
  chunk_ = next_chunk(snapshot_, machine, config.max_message_bytes);
  return Next::send_chunk;
}

}  // namespace raft
