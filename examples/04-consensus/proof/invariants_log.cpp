// Invariants: the log, what is committed, and the state machine.
#include <algorithm>
#include <iterator>
#include <ranges>

#include "invariants.hpp"
#include "request_labels.hpp"
#include "sim/sentences.hpp"

namespace raft {

void Invariants::track_log_end(const Step& step, Before& before) {
  auto& ends = before.log_ends;
  if (ends.empty()) ends[{}] = step.last_entry();
  for (const auto& write : step.ready.writes) {
    if (write.lane == core::Lane::control) ends.try_emplace(write.seq, step.last_entry());
  }
  const auto* persisted = std::get_if<core::Persisted>(&step.input);
  if (persisted != nullptr && persisted->lane == core::Lane::control) {
    ends.erase(ends.begin(), std::prev(ends.upper_bound(persisted->seq)));
  }
  const auto* snapshot = step.received<InstallSnapshot>();
  if (snapshot == nullptr) return;
  const Position last{snapshot->last_included_term, snapshot->last_included_index};
  if (step.raft.log().has(last.index, last.term)) return;
  for (auto& [seq, end] : ends) end = std::min(end, last);  // the snapshot may replace the log
}

void Invariants::check_restart(const Step& step, const Before& before) {
  const auto check_vote_in = [&](const std::vector<Record>& records) {
    for (const Record& record : records) {
      const auto* saved = std::get_if<TermAndVote>(&record);
      if (saved == nullptr || saved->current_term < step.raft.current_term()) continue;
      if (saved->voted_for == core::NodeId{} || saved->voted_for == step.raft.voted_for()) continue;
      report(Rule::persistent_state, step,
             "restarted without its vote in " + label(saved->current_term));
    }
  };
  const auto& disk = std::get<core::Start<Protocol>>(step.input).recovered;
  check_vote_in(disk.snapshot);
  for (const auto& write : disk.log) check_vote_in(write.records);
  const Log& log = step.raft.log();
  for (Index index = log.base_index() + 1; index <= log.last_index(); ++index) {
    const Position position{log.term_at(index), index};
    const auto written = entries_.find(position);
    if (written != entries_.end() && written->second.second == log.at(index).payload) continue;
    return report(Rule::persistent_state, step,
                  "recovered an entry at " + label(position) + " that no node wrote there; its " +
                      "snapshot ends at " + std::to_string(log.base_index()));
  }
  if (before.log_ends.empty() || step.rules.has_lost_data(step.raft.self())) return;
  const Position durable = std::ranges::min(std::views::values(before.log_ends));
  if (step.last_entry() >= durable) return;
  report(Rule::persistent_state, step,
         "restarted without " + label(durable) + ", which was durable; its snapshot ends at " +
             std::to_string(log.base_index()));
}

/// If an entry has the same predecessor everywhere, then by induction the logs match up to it.
void Invariants::check_new_entries(const Step& step, const Before& before) {
  if (step.last_entry() == before.last_entry) return;
  const Log& log = step.raft.log();
  const bool has_grown = log.has(before.last_entry.index, before.last_entry.term);
  if (!has_grown && step.raft.role() == Role::leader) {
    report(Rule::leader_append_only, step, "deleted " + label(before.last_entry) + " as leader");
  }
  const Index checked = std::max(log.base_index(), has_grown ? before.last_entry.index : 0);
  for (Index index = checked + 1; index <= log.last_index(); ++index) {
    const Position position{log.term_at(index), index};
    const Term previous = log.term_at(index - 1);
    const Payload& payload = log.at(index).payload;
    const auto& known = entries_.try_emplace(entries_.end(), position, previous, payload)->second;
    if (known.first == previous && known.second == payload) continue;
    report(Rule::log_matching, step,
           "has " + label(position) + " with a different command or predecessor than other nodes");
  }
}

void Invariants::check_first_commit(const Step& step, const Before& before) {
  const Raft& raft = step.raft;
  const Position entry{raft.log().term_at(raft.commit_index()), raft.commit_index()};
  const std::set<core::NodeId> disks = step.rules.disks_with(entry);
  if (before.role != Role::leader || raft.log().base_index() > committed_.size()) {
    return report(Rule::state_machine_safety, step,
                  "committed " + label(entry) + " before any leader did");
  }
  if (entry.term != raft.current_term()) {
    report(Rule::current_term_commit, step, "committed " + label(entry) + " by counting replicas");
  }
  // One step can append a configuration and then commit under it, if the previous one is committed.
  const auto has_committed_previous = [&] {
    if (before.members_index <= before.commit_index) return true;
    const Position previous{raft.log().term_at(before.members_index), before.members_index};
    return is_quorum(before.members, step.rules.disks_with(previous));
  };
  const bool has_quorum = is_quorum(before.members, disks) ||
                          (is_quorum(raft.members(), disks) && has_committed_previous());
  if (!has_quorum) {
    report(Rule::commit_rule, step,
           "committed " + label(entry) + " when it was durable only on " +
               sim::node_list({disks.begin(), disks.end()}));
  }
  if (is_joint(raft.members()) && raft.members_index() <= entry.index) {
    report(Rule::safe_change, step,
           "committed a joint configuration but did not append the final one");
  }
  for (Index index = committed_.size() + 1; index <= entry.index; ++index) {
    committed_.push_back({raft.log().term_at(index), raft.current_term()});
    const auto* members = std::get_if<Members>(&raft.log().at(index).payload);
    if (members != nullptr) configurations_[index] = *members;
  }
}

void Invariants::check_commit(const Step& step, const Before& before) {
  const Log& log = step.raft.log();
  const Index last = step.raft.commit_index();
  if (last > committed_.size()) check_first_commit(step, before);
  if (found()) return;
  for (Index index = before.commit_index + 1; index <= last; ++index) {
    const Term term = committed_[index - 1].term;
    if (index > log.base_index()) check_sequence(step, index);
    if (log.has(index, term)) continue;
    report(Rule::state_machine_safety, step,
           "committed " + label(Position{log.term_at(index), index}) +
               ", but the entry that was committed there is from " + label(term));
  }
  check_state(step, step.raft, last == log.base_index() ? "loaded a snapshot of " : "applied ");
}

/// A session that does not record a write would apply its retry again.
void Invariants::check_sequence(const Step& step, Index index) {
  const auto* change = std::get_if<Change>(&step.raft.log().at(index).payload);
  if (change == nullptr || !change->once || change->once->session.value > index) return;
  const auto& sessions = step.raft.sessions().all();
  const auto session = sessions.find(change->once->session);
  if (session == sessions.end()) return;
  if (session->second.used_at < index) {
    report(Rule::exactly_once, step,
           "did not count " + index_label(index) + " as a use of its session");
  }
  if (session->second.sequence >= change->once->sequence) return;
  report(Rule::exactly_once, step,
         "applied " + command_label(ClientRequest{change->operation, change->once}) + " at " +
             index_label(index) + ", but then had " + std::to_string(session->second.sequence) +
             " as that session's last sequence number");
}

/// Only a full table evicts a session, and then the one that has been idle for the longest.
void Invariants::check_evictions(const Step& step, const AppliedState& earlier) {
  const auto& sessions = step.raft.sessions().all();
  if (step.raft.last_applied() < states_.rbegin()->first) return;
  for (const auto& [id, evicted] : earlier.sessions) {
    if (sessions.contains(id)) continue;
    const auto is_older = [&](const auto& kept) { return kept.second.used_at < evicted.used_at; };
    if (sessions.size() == config_.max_sessions && std::ranges::none_of(sessions, is_older))
      continue;
    report(Rule::exactly_once, step,
           "evicted session " + std::to_string(id.value) + ", last used at " +
               index_label(evicted.used_at) + ", although it kept an older one or had room");
  }
}

/// `raft` is the node itself, or what it would be after a restart.
void Invariants::check_state(const Step& step, const Raft& raft, const std::string& action) {
  core::Digest digest;
  for (const auto& [session, state] : raft.sessions().all()) {
    digest.add(session).add(state.sequence).add(state.used_at);
    const auto first = results_.try_emplace({session, state.sequence}, state.answer).first;
    if (first->second == state.answer) continue;
    report(Rule::exactly_once, step,
           "has a second result for write " + std::to_string(state.sequence) + " of session " +
               std::to_string(session.value) + " after applying " + index_label(state.used_at));
  }
  raft.machine().add_to(digest);
  const auto first = states_.find(raft.last_applied());
  if (first != states_.end() && first->second.digest == digest.value()) return;
  AppliedState own{step.raft.self(), raft.machine(), raft.sessions().all()};
  if (first == states_.end()) {
    if (!states_.empty()) check_evictions(step, states_.rbegin()->second.contents);
    states_.emplace(raft.last_applied(), State{digest.value(), std::move(own)});
    return;
  }
  std::set<std::string> keys;
  for (const auto& [position, entry] : entries_) {
    const auto* change = std::get_if<Change>(&entry.second);
    if (change != nullptr) keys.insert(kv::key_of(change->operation));
  }
  report(Rule::same_state, step,
         action + index_label(raft.last_applied()) + ", but " +
             first_difference(own, first->second.contents, keys) +
             " when that node first applied this index");
}

}  // namespace raft
