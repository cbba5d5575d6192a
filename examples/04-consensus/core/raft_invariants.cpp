// What must hold in a node by itself, after every step. What must hold between nodes is in
// proof/invariants.hpp.
#include <algorithm>
#include <functional>
#include <iterator>
#include <string>

#include "raft.hpp"

namespace raft {

// ---- Raft ---------------------------------------------------------------------------------------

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
  if (const auto violation = membership_.check(log_)) return violation;
  if (const auto violation = sessions_.check()) return violation;
  if (const auto violation = check_snapshots()) return violation;
  const bool is_leader = role_ == Role::leader;
  if (const auto violation = is_leader ? check_leader() : check_election()) return violation;
  if (const auto violation = waiting_.check(last_applied_, current_term_, round_, is_leader)) {
    return violation;
  }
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
    const core::Violation violation = progress.check(config_, log_, commit_index_, round_);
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
  if (!written_at_.empty() && written_at_.rbegin()->second > journal_.last_write()) {
    return "an entry belongs to a write that was not made";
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

/// Whether a pending write will make this node send itself such a reply in this term.
template <class Reply>
bool Raft::awaits_own() const {
  return std::ranges::any_of(journal_.held(), [&](const auto& held) {
    const Reply* reply = std::get_if<Reply>(&held.word.message);
    return reply != nullptr && held.word.to == config_.self && reply->term == current_term_;
  });
}

/// For a follower or a candidate.
core::Violation Raft::check_election() const {
  if (transfer_ || trial_ || !seen_.empty()) return "a non-leader keeps a leader's state";
  if (election_deadline_ < heard_at_ + election_timeout()) {
    return "the election timer ends less than a timeout after the leader's last message";
  }
  if (leader_ != core::NodeId{} && (role_ == Role::candidate || !pre_votes_.empty())) {
    return "the node collects votes although it has a leader";
  }
  if (role_ == Role::candidate && !votes_.contains(config_.self) && !awaits_own<Voted>()) {
    return "a candidate waits for its own vote, but is not writing it";
  }
  return {};
}

core::Violation Raft::check_leader() const {
  if (is_disowned()) return "the configuration names another disk for the leader";
  if (const auto violation = check_tracked_nodes()) return violation;
  const Index own = match_index(config_.self);
  if (own > log_.base_index() && write_of(own) > journal_.last_persisted()) {
    return "the leader counts itself for an entry that is not durable";
  }
  if (own < log_.last_index() && !awaits_own<Appended>()) {
    return "the leader waits for its own disk, but is not writing";
  }
  if (commit_index_ >= term_start_ && membership_.index() <= commit_index_) {
    if (is_joint(members())) return "the leader stays in a committed joint configuration";
    if (!is_voter(members(), config_.self)) return "the leader's removal is committed";
  }
  if (lease_round_ > round_) return "the lease waits for a round that has not begun";
  for (const auto& [node, ids] : seen_) {
    if (ids.size() > config_.max_waiting) return "too many forwarded commands are remembered";
  }
  if (const auto violation = check_transfer()) return violation;
  return check_trial();
}

/// A leader tracks itself, the members and the newcomers. It sends entries as soon as flow control
/// allows, because a later heartbeat would delay every write.
core::Violation Raft::check_tracked_nodes() const {
  if (!progress_.contains(config_.self)) return "the leader does not track itself";
  for (const auto* peers : {&members().voters, &members().outgoing, &members().learners}) {
    for (const core::Peer& member : *peers) {
      if (!progress_.contains(member.id)) return "the leader does not track a member";
    }
  }
  for (const auto& [node, progress] : progress_) {
    if (node == config_.self) continue;
    if (!is_member(members(), node) && std::ranges::count(newcomers(), node) == 0) {
      return "the leader tracks a node that is neither a member nor a newcomer";
    }
    const Index next = progress.next_index();
    const bool needs_entries = next > log_.base_index() && next <= log_.last_index();
    if (needs_entries && progress.may_send(config_.max_in_flight) && !progress.catches_up_from()) {
      return "the leader could send entries to a node, but has not";
    }
  }
  return {};
}

core::Violation Raft::check_transfer() const {
  if (!transfer_) return {};
  if (transfer_->to == config_.self) return "the leadership is transferred to the leader";
  if (transfer_->told && !lease_lost_) return "the lease outlives a leadership transfer";
  if (!transfer_->told && match_index(transfer_->to) >= log_.last_index()) {
    return "the successor has the whole log, but was not told to start an election";
  }
  return {};
}

core::Violation Raft::check_trial() const {
  if (!trial_) return {};
  if (!may_change_members()) return "newcomers catch up while another change is in progress";
  if (trial_->goal > log_.last_index()) return "the newcomers' goal is past the end of the log";
  for (const core::Peer& newcomer : trial_->newcomers) {
    if (!progress_.contains(newcomer.id)) return "the leader does not track a newcomer";
  }
  return {};
}

core::Violation Raft::check_snapshots() const {
  if (droppable_ > commit_index_) return "uncommitted entries are marked as saved";
  const core::WriteSeq first_unapplied = last_applied_ < log_.last_index()
                                             ? write_of(last_applied_ + 1)
                                             : core::WriteSeq{journal_.last_write().value + 1};
  return snapshot_writer_.check(last_applied_, current_term_, first_unapplied);
}

// ---- The classes that own a part of the state ---------------------------------------------------

/// Returns the end of a sentence that begins with the node's name.
core::Violation Progress::check(const Config& config, const Log& log, Index commit_index,
                                std::uint64_t leader_round) const {
  if (match_index_ >= next_index_) return "'s next_index is not above its match_index";
  if (match_index_ > log.last_index()) return "'s match_index is past the end of the log";
  if (next_index_ > log.last_index() + 1) return "'s next_index is past the end of the log";
  if (in_flight_.size() > config.max_in_flight) return " has too many messages in flight";
  if (round_ > leader_round) return " acknowledged a future heartbeat round";
  if (match_round_ > leader_round || full_until_round_ > leader_round + 1) {
    return "'s progress refers to a future heartbeat round";
  }
  if (!in_flight_.empty()) {
    if (flow_ == Flow::probing) return " is being probed, but has entries in flight";
    if (in_flight_.front() <= match_index_ || in_flight_.back() >= next_index_ ||
        std::ranges::adjacent_find(in_flight_, std::greater_equal{}) != in_flight_.end()) {
      return "'s messages in flight are not in order between match_index and next_index";
    }
  }
  if (snapshot_index_ > commit_index) return " was sent a snapshot that is not committed";
  if (!sender_) return {};
  const Index sent = sender_->last_included_index();
  if (snapshot_index_ != sent) return " is being sent a snapshot, but the log after it is not kept";
  if (match_index_ >= sent) return " is being sent a snapshot whose entries it already has";
  return {};
}

core::Violation Membership::check(const Log& log) const {
  if (index() > log.last_index()) return "the configuration is from a deleted entry";
  if (index() <= log.base_index()) return {};
  const Members* logged = std::get_if<Members>(&log.at(index()).payload);
  if (logged == nullptr || *logged != now()) return "the configuration differs from its log entry";
  return {};
}

core::Violation Sessions::check() const {
  if (sessions_.size() > max_) return "there are more sessions than max_sessions";
  return {};
}

/// `first_unapplied` is the log write that holds the entry after `last_applied`, or will hold it.
core::Violation SnapshotWriter::check(Index last_applied, Term term,
                                      core::WriteSeq first_unapplied) const {
  if (const auto violation = log_growth_.check()) return violation;
  const auto* receiving = std::get_if<Receiving>(&state_);
  if (receiving != nullptr && receiving->term > term) return "a snapshot is from a future term";
  const auto* committing = std::get_if<CommittingOwn>(&state_);
  const Saving* own = committing != nullptr ? &committing->chunks : std::get_if<Saving>(&state_);
  if (own == nullptr) {
    if (!log_growth_.has_unfinished_snapshot()) return {};
    return "a part of the log is set aside for a snapshot that is not being written";
  }
  if (own->snapshot.last_included_index > last_applied) {
    return "the snapshot includes an entry that is not applied";
  }
  if (own->covers >= first_unapplied) return "the snapshot replaces an unapplied entry's write";
  return {};
}

core::Violation WaitingRequests::check(Index last_applied, Term term, std::uint64_t round,
                                       bool is_leader) const {
  const auto has_timer = [&](core::Instant deadline) {
    return next_timeout_ && *next_timeout_ <= deadline;
  };
  for (const auto& [entry, proposal] : proposals_) {
    if (!has_timer(proposal.deadline)) return "a proposal's deadline has no timer";
    if (entry.first <= last_applied) return "a proposal waits for an entry that is applied";
    if (entry.second > term) return "a proposal is from a future term";
  }
  for (const Read& read : reads_) {
    if (!has_timer(read.deadline)) return "a read's deadline has no timer";
    if (read.round > round) return "a read waits for a future round";
  }
  for (const auto& [number, forward] : forwards_) {
    if (!has_timer(forward.deadline)) return "a forwarded command's deadline has no timer";
    if (is_leader && forward.kind != Forwarding::Kind::leadership_transfer) {
      return "the leader waits for an earlier leader's response";
    }
  }
  return {};
}

}  // namespace raft
