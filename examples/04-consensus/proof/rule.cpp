#include "rule.hpp"

#include <array>
#include <utility>

namespace raft {

namespace {

constexpr std::string_view election_page = "src/consensus/04-leader-election.md";
constexpr std::string_view log_page = "src/consensus/05-log-replication.md";
constexpr std::string_view machine_page = "src/consensus/06-state-machine.md";
constexpr std::string_view readme_page = "examples/04-consensus/README.md";

struct NamedRule {
  std::string_view checker;
  sim::RuleText text;
};

constexpr auto all_rules = std::to_array<NamedRule>({
    {"election-safety",
     {"Election Safety", "At most one leader can be elected in a term.", election_page, "Terms"}},
    {"one-vote-a-term",
     {"One Vote per Term",
      "A node votes for at most one candidate in a term, even if it restarts in between.",
      election_page, "RequestVote"}},
    {"elected-by-a-majority",
     {"Majority Vote",
      "A leader needs votes from more than half of the nodes. Each node counts once, and only if "
      "it "
      "granted its vote in this term.",
      election_page, "Three roles"}},
    {"enters-later-terms",
     {"Term Check",
      "A node rejects requests from older terms, and becomes a follower when it sees a newer term.",
      election_page, "Terms"}},
    {"leader-append-only",
     {"Leader Append-Only",
      "A leader never changes or deletes its entries. It only appends entries of its own term.",
      log_page, "Log matching"}},
    {"log-matching",
     {"Log Matching",
      "Two logs that have an entry with the same index and term are identical up to that entry.",
      log_page, "Log matching"}},
    {"leader-completeness",
     {"Leader Completeness", "A committed entry is in the log of every leader of a later term.",
      election_page, "The election restriction"}},
    {"state-machine-safety",
     {"State Machine Safety",
      "Every node applies the same committed entries, in order and once each. A follower commits "
      "only entries that it has compared with the leader's.",
      machine_page, "Applying committed entries"}},
    {"election-restriction",
     {"Election Restriction",
      "RequestVote names the candidate's last entry. A node grants it only if that is at least as "
      "up-to-date as its own: the later term wins, then the higher index.",
      election_page, "The election restriction"}},
    {"consistency-check",
     {"Consistency Check",
      "A follower accepts entries only if it has prev_log_index with prev_log_term, "
      "replaces conflicting entries, and "
      "acknowledges only the part of its log that it knows to match the leader's.",
      log_page, "Log matching"}},
    {"keeps-acknowledged",
     {"Keep Acknowledged Entries",
      "A follower stores what it acknowledges, and deletes an entry only when the current leader "
      "sends a conflicting one.",
      log_page, "Log matching"}},
    {"durable-on-a-majority",
     {"Commit Rule",
      "A leader commits an entry, and replies to its client, only after it has learned in this "
      "term that a majority has it.",
      log_page, "The commit rule"}},
    {"committed-for-good",
     {"Current-Term Commit Rule",
      "A leader counts replicas only for entries of its own term. An older entry can be "
      "overwritten "
      "even on a majority (Figure 8), until a newer one commits after it.",
      log_page, "Figure 8: the trap of the older entry"}},
    {"answer-is-current",
     {"Linearizable Reads",
      "A read sees every write that was acknowledged before it. A leader may have been replaced "
      "without knowing, so it must reach a majority before it replies.",
      machine_page, "Linearizable reads"}},
    {"said-is-durable",
     {"Persist Before Replying",
      "Write a vote or an entry and wait for Persisted before you send or count it. That includes "
      "a "
      "leader's own vote and its own replica.",
      machine_page, "Pull the plug"}},
    {"restart-as-written",
     {"Persistent State",
      "A node writes its term before it uses it, and restores term, vote and log when it starts.",
      machine_page, "Pull the plug"}},
    {"liveness",
     {"Election Liveness", "A connected majority elects a leader and keeps it.", election_page,
      "Three roles"}},
    {"liveness",
     {"Replication Liveness",
      "A leader that reaches a majority commits requests and replies to them.", log_page,
      "Log matching"}},
    {"linearizable",
     {"Linearizability",
      "Each operation takes effect once, at some moment between its request and its response, and "
      "a rejected one has no effect.",
      machine_page, "Linearizable reads"}},
    {"election-timer",
     {"Election Timer",
      "A follower resets its election timer when it grants a vote or receives a message from the "
      "current leader. Nothing else postpones its election.",
      election_page, "Three roles"}},
    {"nothing-goes-back",
     {"Monotonic State",
      "While a node runs, its term and commit index never decrease, nor does a leader's "
      "match_index. Replies can arrive out of order.",
      log_page, "The commit rule"}},
    {"commits-in-time",
     {"Prompt Commit",
      "A leader commits an entry of its term as soon as a majority has it. The last "
      "acknowledgement "
      "may be its own.",
      log_page, "The commit rule"}},
    {"same-state",
     {"Same State",
      "Nodes at the same applied index have the same keys, values and sessions, whether those came "
      "from the log or from a snapshot.",
      machine_page, "Applying committed entries"}},
    {"sessions-as-logged",
     {"Exactly Once",
      "A retry with the same session and sequence number gets the first result, and is not applied "
      "again.",
      readme_page, "How it works"}},
    {"read-is-confirmed",
     {"ReadIndex",
      "A leader answers a read only after a majority has replied to a heartbeat sent after the "
      "read arrived. With lease reads, one from the last election timeout is enough, provided "
      "that followers grant no vote in that time and the leader has not sent TimeoutNow.",
      machine_page, "Linearizable reads"}},
    {"answered-as-due",
     {"Truthful Responses",
      "A request in the log is acknowledged only if its own entry commits, and rejected only if it "
      "can never take effect. Until then its outcome is unknown. Any other request is rejected "
      "only for a reason that applies.",
      readme_page, "How it works"}},
    {"answered-in-time",
     {"Request Timeout", "Every request gets a response within its timeout.", readme_page,
      "How it works"}},
    {"founded-with-disks",
     {"Bootstrap",
      "A cluster is bootstrapped by nodes with the same list of peers, and a configuration records "
      "each voter's disk ID.",
      readme_page, "How it works"}},
    {"members-as-logged",
     {"Latest Configuration",
      "A node uses the latest configuration in its log. A snapshot contains the configuration as "
      "of "
      "its last entry.",
      readme_page, "How it works"}},
    {"members-as-asked",
     {"Safe Membership Change",
      "A leader changes the membership as requested, and only after the previous change and an "
      "entry of its own term are committed. Changing several voters takes joint consensus.",
      readme_page, "How it works"}},
    {"voters-have-the-log",
     {"Catch Up First",
      "A node becomes a voter only after it has everything that was committed when its addition "
      "was "
      "requested.",
      readme_page, "How it works"}},
    {"members-are-reached",
     {"Connected Members",
      "A node's peers are exactly the members, and any new voters that are catching up.",
      readme_page, "How it works"}},
    {"forwarding",
     {"Forwarding",
      "A follower forwards a request that it does not answer itself, and relays the leader's "
      "response.",
      readme_page, "How it works"}},
    {"pre-vote",
     {"Pre-Vote",
      "A node starts an election only after a majority has granted it a pre-vote, or on "
      "TimeoutNow. A node that has a live leader grants none.",
      readme_page, "How it works"}},
    {"leadership-transfer",
     {"Leadership Transfer",
      "A leader sends TimeoutNow to its successor as soon as that node has the whole log, and no "
      "earlier. A follower that receives it in the same term starts an election.",
      readme_page, "How it works"}},
    {"message-size",
     {"Message Size",
      "A message stays within the configured limits, unless it carries a single entry or key.",
      readme_page, "How it works"}},
    {"log-compaction",
     {"Log Compaction",
      "A node begins a snapshot once its log has grown by snapshot_bytes plus the size of the last "
      "one. It finishes that snapshot, and then drops all but the last few entries that it covers.",
      readme_page, "How it works"}},
});
static_assert(all_rules.size() == std::to_underlying(Rule::log_compaction) + 1);

}  // namespace

std::vector<sim::RuleText> rule_texts() {
  std::vector<sim::RuleText> texts;
  texts.reserve(all_rules.size());
  for (const NamedRule& rule : all_rules) texts.push_back(rule.text);
  return texts;
}

sim::Finding finding_of(Rule rule, const std::string& sentence, sim::Evidence evidence) {
  const NamedRule& named = all_rules.at(std::to_underlying(rule));
  sim::Finding finding = sim::finding_under(named.text, sentence, std::move(evidence));
  finding.checker = named.checker;
  return finding;
}

bool breaks(const sim::Finding& finding, Rule rule) {
  return finding.evidence.rule == all_rules.at(std::to_underlying(rule)).text.name;
}

std::optional<Term> sender_term(const Message& message) {
  // These name a future term, an entry's term, or a leader's term that need not be durable yet.
  if (is_one_of<RequestPreVote, NotMember, RolledBack, Forward, Ping>(message)) return {};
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
