// One unhealthy node must not stop a healthy majority.
//
// Elections replace a leader that is silent. A leader with a full or stalled disk still sends
// heartbeats, so it has to notice the problem itself and transfer the leadership. Followers report
// disk trouble with a Ping, the only reply to AppendEntries that does not wait for the disk.
#include <algorithm>
#include <chrono>

#include "raft.hpp"

namespace raft {

namespace {

/// Of the entries behind `after` up to `last`. Counting stops at `limit`.
std::uint64_t bytes_between(const Log& log, Index after, Index last, std::uint64_t limit) {
  std::uint64_t bytes = 0;
  for (Index index = after + 1; index <= last && bytes < limit; ++index) {
    bytes += size_of(log.at(index));
  }
  return bytes;
}

}  // namespace

/// Called before each step, so an idle disk starts its next write with no time on the clock.
void Raft::watch_disk(const core::Now& now, const Input& input) {
  const auto* persisted = std::get_if<core::Persisted>(&input);
  const bool has_synced = persisted != nullptr && persisted->lane == core::Lane::control;
  if (has_synced || journal_.last_persisted() == journal_.last_write()) synced_at_ = now.mono;
}

/// Without this, check-quorum would mistake followers with slow disks for dead ones.
void Raft::report_disk(const core::Now& now, const AppendEntries& request, Decisions& out) {
  const bool is_slow = now.mono >= synced_at_ + election_timeout();
  if (is_slow || !room_) say_at_once(leader_, Ping{current_term_, request.round, !room_}, out);
}

void Raft::on_ping(const core::Now& now, core::NodeId from, const Ping& ping, Decisions& out) {
  notify_if_not_member(from, out);
  Progress* progress = progress_of(now, from, ping.term);
  if (progress == nullptr || !ping.disk_full || ping.round > round_) return;
  progress->report_full(ping.round);
  if (should_pause(now, *progress)) progress->set_paused(true);
}

/// More entries would use up the follower's reserved space and stop it. It still gets them if no
/// healthy quorum exists, unless it is far behind and other full followers can complete a quorum.
bool Raft::should_pause(const core::Now& now, const Progress& progress) const {
  if (!progress.is_full()) return false;
  if (is_quorum(progress_.healthy(now.mono, room_))) return true;
  const std::set<core::NodeId> up_to_date = progress_.reachable(now.mono, commit_index_);
  const Index matched = progress.match_index();
  constexpr std::uint64_t max_lag_bytes = 8 << 20;
  return is_quorum(up_to_date) && matched >= log_.base_index() &&
         bytes_between(log_, matched, commit_index_, max_lag_bytes) >= max_lag_bytes;
}

bool Raft::is_paused(core::NodeId node) const {
  return progress_.contains(node) && progress_.at(node).is_paused();
}

/// The followers commit entries without the leader's disk, so clients are served while it waits.
/// That leaves time to tell a stalled disk from one that is busy with a large write.
bool Raft::is_disk_stalled(const core::Now& now) const {
  constexpr std::uint64_t slowest_bytes_per_ms = 4 << 10;
  constexpr std::uint64_t max_counted_bytes = 16 << 20;
  const core::Duration overdue = now.mono - synced_at_ - 4 * election_timeout();
  const Index durable = std::max(match_index(config_.self), log_.base_index());
  if (overdue < core::Duration::zero() || durable >= commit_index_) return false;
  const std::uint64_t bytes = bytes_between(log_, durable, commit_index_, max_counted_bytes);
  return overdue >= std::chrono::milliseconds(bytes / slowest_bytes_per_ms);
}

/// Transfers the leadership to the most up-to-date healthy voter. If the others are no healthy
/// quorum, this node remains leader, because it can still serve reads.
void Raft::check_disk(const core::Now& now, Decisions& out) {
  if (transfer_ || (room_ && !is_disk_stalled(now))) return;
  std::set<core::NodeId> healthy = progress_.healthy(now.mono, room_);
  std::erase_if(healthy, [&](core::NodeId node) {
    return node == config_.self || !is_voter(members(), node) || match_index(node) < term_start_;
  });
  if (!is_quorum(healthy)) return;
  const core::NodeId best =
      std::ranges::max(healthy, {}, [&](core::NodeId node) { return match_index(node); });
  transfer_ = Transfer{{}, best, now.mono + election_timeout(), false};
  hand_over(out);
}

/// A leader that steps down may have lost only its incoming messages. Its heartbeats have then
/// delayed the election, so it asks the voter that went silent last to start one now.
void Raft::prompt_election(const core::Now& now, Decisions& out) {
  const std::set<core::NodeId> reachable = progress_.reachable(now.mono);
  std::vector<core::NodeId> silent;
  for (const core::Peer& voter : members().voters) {
    if (!reachable.contains(voter.id)) silent.push_back(voter.id);
  }
  if (silent.empty()) return;
  const auto heard_at = [&](core::NodeId node) { return progress_.at(node).heard_at(); };
  say_at_once(std::ranges::max(silent, {}, heard_at), TimeoutNow{current_term_}, out);
}

}  // namespace raft
