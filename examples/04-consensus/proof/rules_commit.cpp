// Rules: what a leader may commit, and what a client may be told.
#include <algorithm>
#include <ranges>

#include "request_labels.hpp"
#include "rules.hpp"
#include "sim/sentences.hpp"

namespace raft {

/// The leader, and the followers whose acknowledgements of this term have reached it.
std::vector<core::NodeId> Rules::replicas_of(core::NodeId leader, Term term, Index index) {
  std::vector<core::NodeId> replicas = {leader};
  for (const auto& [follower, match] : nodes_[leader].process.acks[term]) {
    if (match >= index) replicas.push_back(follower);
  }
  return replicas;
}

void Rules::on_ack(core::NodeId node, core::NodeId from, const Appended& ack) {
  auto& acks = nodes_[node].process.acks;
  if (!acks.contains(ack.term) || !logs_.contains(ack.term)) return;
  const Terms& log = logs_.at(ack.term);
  Index& match = acks[ack.term][from];
  if (ack.match_index <= match || ack.match_index > log.size()) return;
  const Index before = std::exchange(match, ack.match_index);
  for (Index index = match; index > before; --index) {
    const std::size_t replicas = replicas_of(node, ack.term, index).size();
    // An entry that every node has is safe whatever its term (section 5.4.2 of the paper).
    if (replicas == size_ || (is_majority(replicas) && log[index - 1] == ack.term)) {
      return allow_commit(log, index);
    }
  }
}

void Rules::allow_commit(const Terms& log, Index index) {
  const Index common = std::min<Index>(index, committable_.size());
  if (common > 0 && committable_[common - 1].term != log[common - 1]) {
    // An earlier majority included a leader that crashed before its own replica was durable.
    committable_.clear();
    machine_ = Machine(limits_);
  }
  while (committable_.size() < index) {
    Committable entry;
    entry.term = log[committable_.size()];
    const Payload& payload = payloads_[{entry.term, committable_.size() + 1}];
    if (const auto* change = std::get_if<Change>(&payload)) {
      if (change->once) has_sessions_ = true;
      entry.operation = change->operation;
      entry.result = machine_.apply(change->operation);
      entry.value = machine_.ask({kv::key_of(change->operation)});
    }
    committable_.push_back(std::move(entry));
  }
}

void Rules::check_commit(core::NodeId node, Term term, Index index) {
  if (index == 0) return;
  const Terms& log = logs_.at(term);
  const Position entry{index <= log.size() ? log[index - 1] : term, index};
  if (index <= committable_.size() && committable_[index - 1].term == entry.term) {
    return on_committed(node, term, entry);
  }
  const std::string claim =
      label(node) + ", leader of " + label(term) + ", committed " + label(entry);
  const std::vector<core::NodeId> replicas = replicas_of(node, term, index);
  if (is_majority(replicas.size())) {
    return report(Rule::current_term_commit,
                  claim + " before a majority had any entry of " + label(term), index);
  }
  report(Rule::commit_rule,
         claim + " when it had received acknowledgments of it in that term from " +
             sim::node_list({replicas.begin() + 1, replicas.end()}) + ". With itself that is " +
             std::to_string(replicas.size()) + " of " + std::to_string(size_) +
             " nodes; a majority is " + std::to_string(size_ / 2 + 1),
         index);
}

void Rules::on_committed(core::NodeId node, Term term, Position entry) {
  if (entry.index <= committed_[term].index) return;
  committed_[term] = entry;
  const std::set<core::NodeId> disks = disks_with(entry);
  if (is_majority(disks.size())) return;
  report(Rule::persist_before_replying,
         label(node) + " committed " + label(entry) + " in " + label(term) +
             " when it was durable only on " + sim::node_list({disks.begin(), disks.end()}),
         entry.index);
}

void Rules::check_reply(core::NodeId node, const core::Reply<Protocol>& reply) {
  const auto open = nodes_[node].process.requests.extract({reply.session, reply.request});
  const auto* executed = std::get_if<Executed>(&reply.result);
  // A single node sends no messages, so its log is unknown.
  if (open.empty() || executed == nullptr || size_ == 1 || has_sessions_) return;
  const OpenRequest& request = open.mapped();
  if (const auto* write = std::get_if<ClientRequest>(&request.command)) {
    const bool is_stored = std::holds_alternative<kv::Stored>(executed->answer);
    if (is_stored) check_write(node, write->operation, executed->answer);
  } else if (const auto* read = std::get_if<ClientQuery>(&request.command)) {
    const Index must_see = read->consistency == Consistency::stale ? 0 : request.must_see;
    check_read(node, read->query, must_see, executed->answer);
  }
}

/// A retried operation may be in the log more than once.
void Rules::check_write(core::NodeId node, const Operation& operation, const Answer& answer) {
  const Term term = std::max(nodes_[node].term, nodes_[node].newest_leader);
  Index other_result = 0;
  for (Index index = committable_.size(); index > 0; --index) {
    const Committable& entry = committable_[index - 1];
    if (entry.operation != operation) continue;
    if (entry.result == answer) {
      last_write_ = std::max(last_write_, index);
      return on_committed(node, term, {entry.term, index});
    }
    other_result = std::max(other_result, index);
  }
  const std::string claim = label(node) + " replied " + answer_label(answer) + " in " + label(term);
  if (other_result > 0) {
    return report(Rule::state_machine_safety,
                  claim + ", but applying the committed log up to " + index_label(other_result) +
                      " gives " + answer_label(committable_[other_result - 1].result),
                  other_result);
  }
  for (const auto& [entry, payload] : std::views::reverse(payloads_)) {
    if (payload != Payload(Change{operation})) continue;
    if (entry.term == term && leads(node, term)) check_commit(node, term, entry.index);
    return report(Rule::commit_rule, claim + " for " + label(entry) + ", which is not committed",
                  entry.index);
  }
  report(Rule::commit_rule, claim + " to a write that it had sent to no follower");
}

void Rules::check_read(core::NodeId node, const Query& query, Index must_see,
                       const Answer& answer) {
  Index missed = 0;
  bool existed = std::holds_alternative<kv::Missing>(answer);
  for (Index index = committable_.size(); index > 0; --index) {
    const Committable& entry = committable_[index - 1];
    if (!entry.operation || kv::key_of(*entry.operation) != query.key) continue;
    if (entry.value == answer) {
      existed = true;
      break;
    }
    if (index <= must_see) missed = index;
  }
  if (existed && missed == 0) return;
  const std::string claim = label(node) + " answered a read of " + query.key + " in " +
                            label(nodes_[node].term) + " with " + answer_label(answer);
  if (!existed)
    return report(Rule::state_machine_safety, claim + ", which no committed entry wrote");
  report(Rule::linearizable_reads,
         claim + ", but the write at " + label(Position{committable_[missed - 1].term, missed}) +
             " was committed before the read began",
         missed);
}

}  // namespace raft
