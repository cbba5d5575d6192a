// What must hold in a node by itself, after every step. What must hold between nodes is in
// proof/invariants.hpp.
#include <iterator>
#include <string>

#include "raft.hpp"

namespace raft {

core::Violation Raft::check_invariants(bool full) const {
  if (incarnation_ == 0) return {};
  if (log_.base_index() > commit_index_) return "an uncommitted entry was compacted";
  if (last_applied_ != commit_index_) return "last_applied differs from commit_index";
  if (commit_index_ > log_.last_index()) return "commit_index is past the end of the log";
  if (log_.last_term() > current_term_) return "the log has an entry from a future term";
  if (waiting_.size() > config_.max_waiting) return "too many requests are pending";
  if (const auto violation = journal_.check()) return violation;
  if (const auto violation = check_role()) return violation;
  if (const auto violation = check_progress()) return violation;
  if (const auto violation = check_written()) return violation;
  return full ? check_log() : core::Violation{};
}

core::Violation Raft::check_role() const {
  if (role_ != Role::candidate && !votes_.empty()) return "votes are counted without an election";
  if (role_ != Role::follower && !pre_votes_.empty())
    return "pre-votes are kept after an election began";
  if (role_ != Role::follower && voted_for_ != config_.self)
    return "a candidate or leader did not vote for itself";
  if ((role_ == Role::leader) != (leader_ == config_.self))
    return "the role contradicts the known leader";
  if (role_ != Role::leader && waiting_.has_reads()) return "reads are pending on a non-leader";
  if (role_ == Role::leader && !log_.has(term_start_, current_term_)) {
    return "the leader lacks the first entry of its term";
  }
  return {};
}

core::Violation Raft::check_progress() const {
  if (progress_.empty() != (role_ != Role::leader))
    return "replication progress does not match the role";
  for (const auto& [node, progress] : progress_) {
    const core::Violation violation = progress.check(config_, log_, round_);
    if (violation) return "node " + std::to_string(node.value) + *violation;
  }
  return {};
}

/// What is known of the writes reaches as far back as the log does, and by one farther, for the
/// last stays when the log is empty.
core::Violation Raft::check_written() const {
  const Index first = log_.base_index() + 1;
  const auto before = std::distance(written_at_.begin(), written_at_.upper_bound(first));
  if (before > 2) return "writes of compacted entries are still tracked";
  if (before == 0 && log_.last_index() >= first) return "an entry belongs to no disk write";
  if (!written_at_.empty() && written_at_.rbegin()->first > log_.last_index()) {
    return "the write of a deleted entry is still tracked";
  }
  return {};
}

core::Violation Raft::check_log() const {
  std::size_t changes = 0;
  for (Index index = log_.base_index() + 1; index <= log_.last_index(); ++index) {
    if (log_.term_at(index) < log_.term_at(index - 1)) return "terms decrease within the log";
    if (std::holds_alternative<Members>(log_.at(index).payload)) ++changes;
  }
  if (membership_.size() != changes + 1)
    return "the tracked configurations differ from those in the log";
  return {};
}

}  // namespace raft
