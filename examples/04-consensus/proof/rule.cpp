#include "rule.hpp"

#include <array>
#include <utility>

namespace raft {

namespace {

constexpr std::string_view election_page = "src/consensus/04-leader-election.md";
constexpr std::string_view log_page = "src/consensus/05-log-replication.md";
constexpr std::string_view machine_page = "src/consensus/06-state-machine.md";

constexpr auto all_rule_texts = std::to_array<RuleText>({
    {"Election Safety", "At most one leader can be elected in a term.", election_page, "Terms"},
    {"One Vote per Term",
     "A node votes for at most one candidate in a term, even if it restarts in between.",
     election_page, "RequestVote"},
    {"Majority Vote",
     "A leader needs votes from more than half of the nodes. Each node counts once, and only if it "
     "granted its vote in this term.",
     election_page, "Three roles"},
    {"Term Check",
     "A node rejects requests from older terms, and becomes a follower when it sees a newer term.",
     election_page, "Terms"},
    {"Leader Append-Only",
     "A leader never changes or deletes its entries. It only appends entries of its own term.",
     log_page, "Log matching"},
    {"Log Matching",
     "Two logs that have an entry with the same index and term are identical up to that entry.",
     log_page, "Log matching"},
    {"Leader Completeness", "A committed entry is in the log of every leader of a later term.",
     election_page, "The election restriction"},
    {"State Machine Safety",
     "Every node applies the same committed entries, in order and once each. A follower commits "
     "only entries that it has compared with the leader's.",
     machine_page, "Applying committed entries"},
    {"Election Restriction",
     "RequestVote names the candidate's last entry. A node grants it only if that is at least as "
     "up-to-date as its own: the later term wins, then the higher index.",
     election_page, "The election restriction"},
    {"Consistency Check",
     "A follower accepts entries only if it has prev_log_index with prev_log_term, "
     "replaces conflicting entries, and "
     "acknowledges only the part of its log that it knows to match the leader's.",
     log_page, "Log matching"},
    {"Keep Acknowledged Entries",
     "A follower stores what it acknowledges, and deletes an entry only when the current leader "
     "sends a conflicting one. A late AppendEntries or a restart must not shorten its log.",
     log_page, "Log matching"},
    {"Commit Rule",
     "A leader commits an entry, and replies to its client, only after a majority has acknowledged "
     "it in this term. Duplicates and acknowledgements from earlier terms do not count.",
     log_page, "The commit rule"},
    {"Current-Term Commit Rule",
     "A leader counts replicas only for entries of its own term. An older entry can be overwritten "
     "even on a majority (Figure 8), until a newer one commits after it.",
     log_page, "Figure 8: the trap of the older entry"},
    {"Linearizable Reads",
     "A read sees every write that was acknowledged before it. A leader may have been replaced "
     "without knowing, so it must reach a majority before it replies.",
     machine_page, "Linearizable reads"},
    {"Persist Before Replying",
     "Write a vote or an entry and wait for Persisted before you send or count it. That includes a "
     "leader's own vote and its own replica.",
     machine_page, "Pull the plug"},
    {"Persistent State",
     "A node writes its term before it uses it, and restores term, vote and log when it starts.",
     machine_page, "Pull the plug"},
    {"Election Liveness",
     "A connected majority elects a leader and keeps it. That takes randomized election timeouts, "
     "regular heartbeats, and a timer that only a granted vote or the current leader resets.",
     election_page, "Three roles"},
    {"Replication Liveness",
     "A leader that reaches a majority commits requests and replies to them. It resends what was "
     "lost, and backs up after a mismatch.",
     log_page, "Log matching"},
});
static_assert(all_rule_texts.size() == std::to_underlying(Rule::replication_liveness) + 1);

}  // namespace

std::span<const RuleText> rule_texts() { return all_rule_texts; }

std::string violation_of(Rule rule, const std::string& sentence) {
  return std::string(all_rule_texts.at(std::to_underlying(rule)).name) + ": " + sentence;
}

std::optional<Term> sender_term(const Message& message) {
  if (std::holds_alternative<RequestPreVote>(message)) return {};  // names a future term
  return std::visit(
      [](const auto& sent) -> std::optional<Term> {
        if constexpr (requires { sent.term; }) return sent.term;
        return {};
      },
      message);
}

std::string label(core::NodeId node) { return "node " + std::to_string(node.value); }
std::string label(Term term) { return "term " + std::to_string(term.value); }
std::string label(Position entry) {
  return index_label(entry.index) + " (" + label(entry.term) + ")";
}
std::string index_label(Index index) { return "index " + std::to_string(index); }

}  // namespace raft
