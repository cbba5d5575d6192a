// The rules of the store that the simulator checks: their names, what they require, and where the
// book explains them. rules.hpp checks them.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "messages.hpp"
#include "sim/rule_text.hpp"

namespace store {

/// Grouped by the promise that a violation counts against.
enum class Rule : std::uint8_t {
  // values-as-written
  validity,
  at_most_once,
  unique_versions,
  one_leader_per_epoch,
  // never-older
  monotonic_reads,
  highest_version_wins,
  // on-enough-disks
  persist_before_acknowledging,
  write_ahead_logging,
  write_quorum,
  read_repair,
  durability,
  synchronized_bootstrap,
  // linearizable
  majority_vote,
  persist_before_voting,
  fencing,
  real_time_order,
  linearizable_reads,
  // copies-agree
  write_availability,
  convergence,
};

/// In the order of Rule.
std::span<const sim::RuleText> rule_texts();

/// What is wrong, and the key that it concerns, if there is one.
struct Problem {
  std::string what;
  std::string key = {};
};

/// The caller fills in its checker.
sim::Finding finding_of(Rule rule, const Problem& problem, sim::Evidence evidence = {});
bool breaks(const sim::Finding& finding, Rule rule);

std::string label(core::NodeId node);                               // "node 1"
std::string label(Level level);                                     // "quorum"
std::string label(std::optional<DiskFault> fault);                  // "stalled"
std::string label(const std::string& key, const Version& version);  // "version 3.1 of alps"
std::string version_label(const Version& version);                  // "version 3.1"
std::string level_label(Level level);                               // "at level "quorum""
std::string epoch_label(Epoch epoch);                               // "epoch 3"
/// The start of the value in quotes, or "a tombstone".
std::string value_label(const std::optional<core::Bytes>& value);

/// Any command, in one shape.
struct Query {
  std::string key;
  Level level = Level::quorum;
  Version at_least;
  bool writes = false;
  std::optional<core::Bytes> value;  // of a put
};

Query query_of(const Command& command);
std::string label(const Query& query);  // "delete of alps at level "quorum""

/// "written", "missing", "unknown", the reason for a rejection, or the value that was found.
std::string outcome_label(const Result& result);

}  // namespace store
