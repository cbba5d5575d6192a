// Notifying a node that it was removed.
//
// A leader stops replicating to a node as soon as it appends the entry that removes it, so the node
// never receives that entry and would start elections forever. The leader therefore sends NotMember
// once the entry is committed. A node that missed it gets one from any member that it contacts.
#include "raft.hpp"

namespace raft {

/// A notice is outdated by a later configuration in this node's log, which may have added it again.
bool Raft::is_removed() const {
  return removal_ && (membership_.index() <= removal_->index || log_.last_term() < removal_->term);
}

void Raft::notify_if_not_member(core::NodeId node, Decisions& out) {
  const bool is_committed = commit_index_ > 0 && membership_.index() <= commit_index_;
  if (!is_committed || is_member(members(), node) || progress_.contains(node)) return;
  say_at_once(node, NotMember{log_.term_at(commit_index_), commit_index_}, out);
}

/// With each heartbeat, until the node's election timer must have expired.
void Raft::notify_removed(const core::Now& now, Decisions& out) {
  std::erase_if(removed_at_, [&](const auto& removed) {
    return now.mono >= removed.second + 2 * election_timeout();
  });
  for (const auto& [node, since] : removed_at_) notify_if_not_member(node, out);
}

void Raft::on_not_member(const NotMember& notice) {
  if (is_founded() && (!removal_ || notice.index > removal_->index)) removal_ = notice;
}

/// Whether this node is no member, and no leader is bringing it up to date to make it one.
bool Raft::is_left_out() const {
  return leader_ == core::NodeId{} && (is_removed() || !is_member(members(), config_.self));
}

/// The election timeout of a node that must not start an election. A learner never requests votes,
/// so it pings the members to find out whether it was removed.
void Raft::skip_election(const core::Now& now, Decisions& out) {
  become_follower(now, out);
  reset_election_timer(now);
  if (is_left_out()) return;
  for (const core::Peer& member : everyone(members())) {
    if (member.id != config_.self) say_at_once(member.id, Ping{}, out);
  }
}

}  // namespace raft
