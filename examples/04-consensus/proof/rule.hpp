// The rules of Raft that the simulator checks: their names, what they require, and where they are
// explained. rules.hpp checks them from outside a node, and invariants.hpp inside the shipped core.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "messages.hpp"
#include "sim/rule_text.hpp"

namespace raft {

enum class Rule : std::uint8_t {
  // Elections.
  election_safety,
  one_vote_per_term,
  majority_vote,
  term_check,
  // The log.
  leader_append_only,
  log_matching,
  leader_completeness,
  state_machine_safety,
  election_restriction,
  consistency_check,
  keep_acknowledged,
  commit_rule,
  current_term_commit,
  linearizable_reads,
  // The disk.
  persist_before_replying,
  persistent_state,
  // Progress after the faults have ended, which promises.hpp checks.
  election_liveness,
  replication_liveness,
  // The clients' history, at the end of a run.
  linearizability,
  // Only in the shipped core.
  election_timer,
  monotonic_state,
  prompt_commit,
  same_state,
  exactly_once,
  read_index,
  truthful_responses,
  request_timeout,
  bootstrap,
  latest_configuration,
  safe_change,
  catch_up_first,
  connected_members,
  forwarding,
  pre_vote,
  leadership_transfer,
  message_size,
  log_compaction,
};

/// In the order of Rule.
std::vector<sim::RuleText> rule_texts();

/// A violation as raft_sim reports it, under the rule's short name.
sim::Finding finding_of(Rule rule, const std::string& sentence, sim::Evidence evidence = {});

bool breaks(const sim::Finding& finding, Rule rule);

/// An entry of a log. The greater of two last entries belongs to the more up-to-date log.
struct Position {
  Term term;
  Index index = 0;

  friend auto operator<=>(const Position&, const Position&) = default;
};

/// No simulated log is longer, so a higher index is a mistake and must not be allocated.
inline constexpr Index max_simulated_index = 100'000;

template <class... Kinds>
bool is_one_of(const Message& message) {
  return (std::holds_alternative<Kinds>(message) || ...);
}

/// The term that the sender was in, if the message shows it.
std::optional<Term> sender_term(const Message& message);

std::string label(core::NodeId node);  // "node 1"
std::string label(Term term);          // "term 2"
std::string label(Position entry);     // "index 3 (term 2)"
std::string index_label(Index index);  // "index 3"

}  // namespace raft
