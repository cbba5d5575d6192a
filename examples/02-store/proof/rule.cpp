#include "rule.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <variant>

#include "messages_wire.hpp"
#include "wire/wire.hpp"

namespace store {

namespace {

constexpr std::string_view basics = "src/data-store/03-store-basics.md";
constexpr std::string_view replication = "src/data-store/04-replication.md";
constexpr std::string_view election = "src/data-store/05-leader-election.md";
constexpr std::string_view models = "src/data-store/06-consistency-models.md";
constexpr std::string_view quorums = "src/data-store/07-quorum.md";

constexpr auto texts = std::to_array<sim::RuleText>({
    {"Validity",
     "The store holds and returns only what a client wrote. An empty value is a value; only a "
     "delete leaves a tombstone.",
     basics, "A map that survives"},
    {"At Most Once",
     "A write request takes effect at most once, and not at all if it was rejected.", replication,
     "Who may write?"},
    {"Unique Versions", "Two different writes to a key never have the same version.", election,
     "The old leader knows nothing"},
    {"One Leader per Epoch", "At most one node assigns versions in an epoch.", election,
     "A leader needs votes"},
    {"Monotonic Reads",
     "A client never gets a version older than one that it has read or written (at_least).", models,
     "Read your writes"},
    {"Highest Version Wins",
     "A replica keeps the highest version that it has stored, even if that is a tombstone.",
     replication, "Tombstones and anti-entropy"},
    {"Persist Before Acknowledging",
     "A node tells another that it has a version only once that version is on its disk.",
     replication, "Synchronous or asynchronous?"},
    {"Write-Ahead Logging",
     "A put or a delete is written to disk before it is acknowledged. The next restart undoes a "
     "change that is only in memory.",
     basics, "A map that survives"},
    {"Write Quorum",
     "A write is acknowledged only once it is on as many disks as its level requires. Each node "
     "counts once.",
     replication, "Synchronous or asynchronous?"},
    {"Read Repair",
     "A read returns a version only once it is on as many disks as the read's level requires.",
     quorums, "New, and then old again"},
    {"Durability", "Every entry and epoch that a node has persisted survives its restart.", basics,
     "A map that survives"},
    {"Synchronized Bootstrap",
     "Nodes form a new cluster only once every disk has every entry that any of them had.",
     "examples/02-store/README.md", "When a disk is lost"},
    {"Majority Vote",
     "A node leads an epoch only after a majority, including itself, has voted in that epoch.",
     election, "A leader needs votes"},
    {"Persist Before Voting", "A node sends its vote only once the epoch is on its disk.", election,
     "A leader needs votes"},
    {"Fencing", "A node that has voted in an epoch accepts no new write from an older epoch.",
     election, "A leader needs votes"},
    {"Real-Time Order",
     "At the levels quorum and all, a write gets a higher version than any that was acknowledged "
     "before it began. Otherwise it is acknowledged but lost.",
     election, "A leader needs votes"},
    {"Linearizable Reads",
     "At the levels quorum and all, a read returns nothing older than what was acknowledged or "
     "returned before it began.",
     quorums, "New, and then old again"},
    {"Write Availability",
     "Once faults end and a majority can communicate, every request is eventually served.",
     election, "The bully wins"},
    {"Convergence", "Once faults end, all connected replicas eventually hold the same versions.",
     replication, "Tombstones and anti-entropy"},
});
static_assert(texts.size() == std::to_underlying(Rule::convergence) + 1);

}  // namespace

std::span<const sim::RuleText> rule_texts() { return texts; }

sim::Finding finding_of(Rule rule, const Problem& problem, sim::Evidence evidence) {
  evidence.key = problem.key;
  evidence.is_overdue = rule == Rule::write_availability || rule == Rule::convergence;
  return sim::finding_under(rule_texts()[std::to_underlying(rule)], problem.what,
                            std::move(evidence));
}

bool breaks(const sim::Finding& finding, Rule rule) {
  return finding.evidence.rule == rule_texts()[std::to_underlying(rule)].name;
}

std::string label(core::NodeId node) { return "node " + std::to_string(node.value); }

std::string label(Level level) {
  if (level == Level::one) return "one";
  return level == Level::all ? "all" : "quorum";
}

std::string label(std::optional<DiskFault> fault) {
  if (!fault) return "healthy";
  if (fault == DiskFault::rolled_back) return "rolled back";
  return fault == DiskFault::full ? "full" : "stalled";
}

std::string label(const std::string& key, const Version& version) {
  return version_label(version) + " of " + key;
}

std::string version_label(const Version& version) { return "version " + to_text(version); }

std::string level_label(Level level) { return "at level \"" + label(level) + '"'; }

std::string epoch_label(Epoch epoch) { return "epoch " + std::to_string(epoch); }

std::string value_label(const std::optional<core::Bytes>& value) {
  if (!value) return "a tombstone";
  constexpr std::size_t shown = 15;
  std::string text(value->view().substr(0, shown));
  std::ranges::replace_if(text, [](unsigned char byte) { return byte < ' ' || byte > '~'; }, '?');
  return '"' + text + '"';
}

Query query_of(const Command& command) {
  const auto common = [](const auto& one) {
    return Query{one.key, one.level, one.at_least, true, {}};
  };
  Query query = std::visit(common, command);
  query.writes = !std::holds_alternative<Get>(command);
  if (const Put* put = std::get_if<Put>(&command)) query.value = put->value;
  return query;
}

std::string label(const Query& query) {
  const std::string write = query.value ? "put" : "delete";
  return (query.writes ? write : "get") + " of " + query.key + " " + level_label(query.level);
}

std::string outcome_label(const Result& result) {
  if (const auto* found = std::get_if<Found>(&result)) return std::string(found->value.view());
  if (const auto* refused = std::get_if<Refused>(&result)) {
    return std::string(wire::name_of(refused->reason));
  }
  if (std::holds_alternative<Missing>(result)) return "missing";
  return std::holds_alternative<Written>(result) ? "written" : "unknown";
}

}  // namespace store
