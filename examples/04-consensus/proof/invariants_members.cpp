// Invariants: bootstrap and membership changes.
#include <algorithm>
#include <iterator>

#include "invariants.hpp"
#include "sim/sentences.hpp"

namespace raft {

namespace {

MemberRole role_in(const Members& members, core::NodeId node) {
  if (std::ranges::count(members.voters, node, &core::Peer::id) > 0) return MemberRole::voter;
  const bool is_learner = std::ranges::count(members.learners, node, &core::Peer::id) > 0;
  return is_learner ? MemberRole::learner : MemberRole::none;
}

/// The latest configuration in the log, or else in what its snapshot covers; index 0 if none.
std::pair<Index, const Members*> latest_in(const Log& log,
                                           const std::map<Index, Members>& committed) {
  for (Index index = log.last_index(); index > log.base_index(); --index) {
    if (const auto* members = std::get_if<Members>(&log.at(index).payload)) return {index, members};
  }
  const auto after = committed.upper_bound(log.base_index());
  if (after == committed.begin()) return {};
  return {std::prev(after)->first, &std::prev(after)->second};
}

}  // namespace

void Invariants::check_members(const Step& step, Before& before, bool has_new_members) {
  const Raft& raft = step.raft;
  if (step.last_entry() != before.last_entry || has_new_members) {
    const auto [index, latest] = latest_in(raft.log(), configurations_);
    if (index != raft.members_index() || (index > 0 && *latest != raft.members())) {
      report(Rule::latest_configuration, step,
             "uses a configuration from " + index_label(raft.members_index()) +
                 " instead of the one at " + index_label(index) + "; its snapshot ends at " +
                 std::to_string(raft.log().base_index()));
    }
    if (raft.role() == Role::leader && index > before.members_index)
      check_new_members(step, before);
  }
  if (const auto* chunk = step.received<InstallSnapshot>(); chunk && !chunk->parts.empty()) {
    const auto* head = std::get_if<SnapshotHead>(&chunk->parts.front());
    if (head != nullptr && head->members_index > head->last_included_index) {
      report(Rule::latest_configuration, step,
             "received a snapshot up to " + index_label(head->last_included_index) +
                 " with the configuration from " + index_label(head->members_index));
    }
  }
  if (step.ready.peers) {
    if (raft.members().cluster && step.ready.cluster != raft.members().cluster) {
      report(Rule::bootstrap, step, "did not give its host the cluster ID to check peers against");
    }
    before.peers = {raft.self()};
    for (const core::Peer& peer : *step.ready.peers) before.peers.insert(peer.id);
  }
  if (!std::holds_alternative<core::Timeout>(step.input)) return;  // often enough, and much cheaper
  std::set<core::NodeId> needed = {raft.self()};
  const Members& members = raft.members();
  for (const auto* group : {&members.voters, &members.outgoing, &members.learners}) {
    for (const core::Peer& member : *group) needed.insert(member.id);
  }
  for (const core::NodeId node : raft.newcomers()) needed.insert(node);
  if (needed == before.peers) return;
  report(Rule::connected_members, step,
         "has the peers " + sim::node_list({before.peers.begin(), before.peers.end()}) +
             " instead of " + sim::node_list({needed.begin(), needed.end()}));
}

/// A leader has just appended a configuration.
void Invariants::check_new_members(const Step& step, const Before& before) {
  const Raft& raft = step.raft;
  const std::string appended = "appended a configuration at " + index_label(raft.members_index());
  std::size_t changed_voters = before.members.voters.size();
  for (const core::Peer& voter : raft.members().voters) {
    const bool is_new = role_in(before.members, voter.id) != MemberRole::voter;
    changed_voters = is_new ? changed_voters + 1 : changed_voters - 1;
    if (is_new && raft.match_index(voter.id) < before.catch_up_goal) {
      report(Rule::catch_up_first, step,
             appended + " that makes " + label(voter.id) + " a voter before it has the committed " +
                 index_label(before.catch_up_goal));
    }
    if (!voter.disk) {
      report(Rule::bootstrap, step, appended + " without the disk ID of " + label(voter.id));
    }
  }
  if (raft.members_index() == 1) return;
  if (before.members_index > raft.commit_index()) {
    report(Rule::safe_change, step,
           appended + " before the one at " + index_label(before.members_index) + " was committed");
  } else if (raft.log().term_at(raft.commit_index()) != raft.current_term()) {
    report(Rule::safe_change, step, appended + " before it had committed an entry of its own term");
  } else if (changed_voters > 1 && raft.members().outgoing != before.members.voters) {
    report(Rule::safe_change, step, appended + " that changes several voters but is not joint");
  }
}

void Invariants::check_changed(const Step& step, const ChangeMembers& change, Index after) {
  const auto is_as_requested = [&](const auto& configuration) {
    return std::ranges::all_of(change.changes, [&](const MemberChange& one) {
      return role_in(configuration.second, one.member.id) == one.role;
    });
  };
  if (std::any_of(configurations_.upper_bound(after), configurations_.end(), is_as_requested))
    return;
  report(Rule::safe_change, step, "acknowledged a membership change that is not committed");
}

}  // namespace raft
