#include "progress.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "membership.hpp"

namespace raft {

// ---- Progress -----------------------------------------------------------------------------------

void Progress::confirm_round(std::uint64_t round) { round_ = std::max(round_, round); }

bool Progress::may_send(std::uint32_t max_in_flight) const {
  return flow_ == Flow::replicating && !is_paused() && in_flight_.size() < max_in_flight;
}

void Progress::record_sent(std::uint64_t entries) {
  next_index_ += entries;
  in_flight_.push_back(next_index_ - 1);
}

void Progress::acknowledge(const Appended& appended, std::uint64_t leader_round,
                           Index commit_index) {
  if (appended.match_index > match_index_) match_round_ = leader_round;
  confirm_round(appended.round);
  match_index_ = std::max(match_index_, appended.match_index);
  next_index_ = std::max(next_index_, match_index_ + 1);
  flow_ = Flow::replicating;
  while (!in_flight_.empty() && in_flight_.front() <= match_index_) in_flight_.pop_front();
  if (sender_ && match_index_ >= sender_->last_included_index()) sender_.reset();
  if (match_index_ >= commit_index) snapshot_index_.reset();
}

bool Progress::back_up(const Mismatch& mismatch, const Log& log) {
  if (mismatch.prev_log_index <= match_index_) return false;
  if (flow_ == Flow::probing && mismatch.prev_log_index + 1 != next_index_) return false;
  const Index agreed = log.last_not_above(mismatch.hint_index, mismatch.hint_term);
  next_index_ = std::max(match_index_, agreed) + 1;
  flow_ = Flow::probing;
  in_flight_.clear();
  return true;
}

/// A delayed Mismatch can also report a log shorter than match_index, but not in reply to a round
/// that began after match_index was acknowledged.
bool Progress::has_lost_entries(const Mismatch& mismatch) const {
  return mismatch.hint_index < match_index_ && mismatch.round > match_round_;
}

void Progress::report_full(std::uint64_t round) {
  full_until_round_ = std::max(full_until_round_, round + 1);
}

void Progress::start_snapshot(SnapshotSender sender) {
  in_flight_.clear();
  snapshot_index_ = sender.last_included_index();
  sender_ = std::move(sender);
}

std::optional<Index> Progress::catches_up_from() const {
  if (!snapshot_index_) return {};
  return std::max(*snapshot_index_, match_index_);
}

// ---- ProgressTracker ----------------------------------------------------------------------------

ProgressTracker::ProgressTracker(const Config& config)
    : self_(config.self), max_silence_(2 * std::chrono::milliseconds(config.election_timeout_ms)) {}

void ProgressTracker::restart(core::NodeId node, Index next_index, core::Instant now) {
  nodes_.insert_or_assign(node, Progress(next_index, now));
}

std::vector<core::NodeId> ProgressTracker::keep_only(const std::set<core::NodeId>& nodes) {
  std::vector<core::NodeId> dropped;
  for (const auto& [node, progress] : nodes_) {
    if (!nodes.contains(node)) dropped.push_back(node);
  }
  for (const core::NodeId node : dropped) nodes_.erase(node);
  return dropped;
}

std::uint64_t ProgressTracker::reached_by_quorum(const Members& members,
                                                 std::uint64_t (Progress::*what)() const) const {
  const auto reached_by_majority = [&](const std::vector<core::Peer>& voters) {
    std::vector<std::uint64_t> values;
    for (const core::Peer& voter : voters) values.push_back((at(voter.id).*what)());
    std::ranges::stable_sort(values);
    return values[(values.size() - 1) / 2];
  };
  const std::uint64_t reached = reached_by_majority(members.voters);
  if (!is_joint(members)) return reached;
  return std::min(reached, reached_by_majority(members.outgoing));
}

std::set<core::NodeId> ProgressTracker::reachable(core::Instant now, Index min_match) const {
  std::set<core::NodeId> nodes{self_};
  for (const auto& [node, progress] : nodes_) {
    const bool is_recent = now < progress.heard_at() + max_silence_;
    if (is_recent && progress.match_index() >= min_match) nodes.insert(node);
  }
  return nodes;
}

bool ProgressTracker::has_full_follower() const {
  return std::ranges::any_of(nodes_, [](const auto& node) { return node.second.is_full(); });
}

std::set<core::NodeId> ProgressTracker::healthy(core::Instant now, bool leader_has_room) const {
  std::set<core::NodeId> nodes = reachable(now);
  std::erase_if(nodes, [&](core::NodeId node) {
    return node == self_ ? !leader_has_room : at(node).is_full();
  });
  return nodes;
}

}  // namespace raft
