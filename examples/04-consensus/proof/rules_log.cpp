// Rules: replication. A leader's log is known without looking inside it. Its RequestVote names its
// last entry, by Log Matching that entry determines all before it, and AppendEntries adds more.
#include <algorithm>

#include "rules.hpp"

namespace raft {

void Rules::check_log(core::NodeId node, const core::Send<Protocol>& sent) {
  if (const auto* request = std::get_if<RequestVote>(&sent.message)) {
    check_candidate(node, *request);
  } else if (const auto* voted = std::get_if<Voted>(&sent.message)) {
    if (voted->granted) check_restriction(node, voted->term, sent.to);
  } else if (const auto* append = std::get_if<AppendEntries>(&sent.message)) {
    check_entries(node, *append);
    check_commit(node, append->term, append->leader_commit);
  } else if (const auto* ack = std::get_if<Appended>(&sent.message)) {
    if (ack->match_index > 0) check_ack(node, sent.to, *ack);
  } else if (const auto* mismatch = std::get_if<Mismatch>(&sent.message)) {
    check_rejection(node, mismatch->term);
  }
}

/// It received the entry, or created it. A leader may crash before anyone learns that it had won.
bool Rules::could_have(core::NodeId node, Position entry) {
  const Observed& self = nodes_[node];
  if (entry.index <= self.snapshot || self.entries.contains(entry)) return true;
  if (entry.index > max_simulated_index) return false;
  return leaders_.contains(entry.term) ? leads(node, entry.term)
                                       : self.campaigns.contains(entry.term);
}

/// An entry that the node must still have when it enters term `before`. Only the newest leader
/// counts, because it may have replaced what the node acknowledged to older ones.
Position Rules::last_acknowledged(core::NodeId node, Term before) {
  Observed& self = nodes_[node];
  const Index index = self.acknowledged[self.newest_leader];
  if (self.newest_leader >= before || index == 0) return {};
  return {logs_.at(self.newest_leader).at(index - 1), index};
}

Rules::Terms& Rules::log_of(core::NodeId leader, Term term) {
  const auto [log, is_new] = logs_.try_emplace(term);
  if (!is_new) return log->second;
  const Position last = nodes_[leader].campaigns[term];
  log->second = logs_[last.term];
  log->second.resize(last.index, last.term);
  return log->second;
}

void Rules::check_candidate(core::NodeId node, const RequestVote& request) {
  const Position last{request.last_log_term, request.last_log_index};
  const std::string claim = label(node) + " asked for votes in " + label(request.term) +
                            " with last entry " + label(last);
  if (last.term >= request.term || !could_have(node, last)) {
    return report(Rule::election_restriction, claim + ", which it never received or created",
                  last.index);
  }
  if (const Position kept = last_acknowledged(node, request.term); last < kept) {
    return report(Rule::keep_acknowledged, claim + ", but it had acknowledged " + label(kept),
                  last.index);
  }
  if (last.index > 0) log_of(node, last.term);  // in case it led that term unnoticed
  Position& campaign = nodes_[node].campaigns[request.term];
  campaign = std::max(campaign, last);  // a node that lost its disk repeats old terms
}

void Rules::check_restriction(core::NodeId node, Term term, core::NodeId candidate) {
  const Position own = last_acknowledged(node, term);
  const Position other = nodes_[candidate].campaigns[term];
  if (other >= own) return;
  report(Rule::election_restriction,
         label(node) + ", which had acknowledged " + label(own) + ", voted in " + label(term) +
             " for " + label(candidate) + ", whose log ends at " + label(other),
         own.index);
}

void Rules::check_entries(core::NodeId node, const AppendEntries& append) {
  const Terms& log = log_of(node, append.term);
  for (const auto& [term, entry] : committed_) {
    if (term >= append.term) break;
    if (entry.index <= log.size() && log[entry.index - 1] == entry.term) continue;
    return report(Rule::leader_completeness,
                  label(node) + " leads " + label(append.term) + " without " + label(entry) +
                      ", which was committed in " + label(term),
                  entry.index);
  }
  Index index = append.prev_log_index;
  check_position(node, append.term, {append.prev_log_term, index});
  for (const Entry& entry : append.entries) {
    const Position position{entry.term, ++index};
    check_position(node, append.term, position);
    if (payloads_.try_emplace(position, entry.payload).first->second == entry.payload) continue;
    report(entry.term == append.term ? Rule::leader_append_only : Rule::log_matching,
           label(node) + ", leader of " + label(append.term) + ", sent " + label(position) +
               " with a different command than that entry had before",
           index);
  }
}

void Rules::check_position(core::NodeId node, Term term, Position entry) {
  if (entry.index == 0) return;
  const auto claim = [&] {
    return label(node) + ", leader of " + label(term) + ", named " + label(entry) +
           " in an AppendEntries, but ";
  };
  if (entry.index > max_simulated_index) {
    return report(Rule::log_matching, claim() + "no log is that long");
  }
  Terms& log = logs_.at(term);
  if (entry.index > log.size()) log.resize(entry.index, term);
  const Term expected = log[entry.index - 1];
  if (entry.term == expected) return;
  const std::string last = label(nodes_[node].campaigns[term]);
  if (expected == term) {
    report(Rule::leader_append_only, claim() + "its log ended at " + last + " when it was elected",
           entry.index);
  } else {
    report(Rule::log_matching,
           claim() + "a log that contains " + last + " has " + label(expected) + " there",
           entry.index);
  }
}

void Rules::check_ack(core::NodeId node, core::NodeId to, const Appended& ack) {
  Observed& self = nodes_[node];
  const Terms& log = logs_.at(ack.term);
  const auto claim = [&] {
    return label(node) + " acknowledged " + index_label(ack.match_index) + " to " + label(to) +
           " in " + label(ack.term);
  };
  if (ack.match_index > log.size()) {
    return report(Rule::consistency_check,
                  claim() + ", but that leader had sent nothing after " + index_label(log.size()),
                  ack.match_index);
  }
  for (Index& checked = self.acknowledged[ack.term]; checked < ack.match_index; ++checked) {
    const Position entry{log[checked], checked + 1};
    if (!could_have(node, entry)) {
      return report(Rule::consistency_check, claim() + ", but it never received " + label(entry),
                    entry.index);
    }
    if (entry.index <= self.snapshot || self.durable_entries.contains(entry)) continue;
    const auto other = std::ranges::find(self.durable_entries, entry.index, &Position::index);
    if (other != self.durable_entries.end() && self.process.unsynced.empty()) {
      return report(Rule::consistency_check,
                    claim() + ", but it stored " + label(*other) +
                        " and never replaced it with the leader's " + label(entry),
                    entry.index);
    }
    report(Rule::persist_before_replying, claim() + " before " + label(entry) + " was on its disk",
           entry.index);
  }
}

void Rules::check_rejection(core::NodeId node, Term term) {
  Observed& self = nodes_[node];
  const std::optional<Position>& request = self.process.must_accept;
  if (self.process.may_reject || !request || request->term != term) return;
  report(Rule::keep_acknowledged,
         label(node) + " reported a mismatch at " + index_label(request->index) + " in " +
             label(term) + ", but its log matched that leader's up to " +
             index_label(self.acknowledged[term]),
         request->index);
}

}  // namespace raft
