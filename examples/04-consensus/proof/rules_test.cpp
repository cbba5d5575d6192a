// The checker for any Raft core, tried on correct cores and on classic mistakes. A mistake is made
// by changing what stage 3-disk receives or sends. Mistakes that need a change of its code are the
// wrong answers in exercises/consensus.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <functional>
#include <sstream>

#include "node.hpp"
#include "raft.hpp"
#include "rules.hpp"
#include "sim/explain.hpp"
#include "sim/program.hpp"
#include "system.hpp"

namespace raft {
namespace {

using NodeInput = core::Input<Protocol>;
using NodeOutput = core::Ready<Protocol>;

struct Mistake {
  std::function<void(NodeInput&, Term current)> before = [](NodeInput&, Term) {};
  std::function<void(const NodeInput&, NodeOutput&)> after = [](const NodeInput&, NodeOutput&) {};
  bool skips_fsync = false;
};

class MistakenNode {
 public:
  static Mistake& mistake() {
    static Mistake current;
    return current;
  }

  MistakenNode(const Config& config, std::uint64_t seed) : node_(config, seed) {}

  void step(const core::Now& now, NodeInput input, NodeOutput& ready) {
    mistake().before(input, term_);
    node_.step(now, input, ready);
    if (mistake().skips_fsync && !ready.writes.empty()) {
      node_.step(now, core::Persisted{core::Lane::control, ready.writes.back().seq}, ready);
    }
    for (const auto& sent : ready.messages) term_ = sender_term(sent.message).value_or(term_);
    if (const auto* received = std::get_if<core::Receive<Protocol>>(&input)) {
      term_ = std::max(term_, sender_term(received->message).value_or(term_));
    }
    mistake().after(input, ready);
  }
  std::optional<core::Instant> next_timeout() const { return node_.next_timeout(); }

 private:
  Node node_;
  Term term_;
};

template <class M>
Mistake on_received(std::function<void(M&, Term current)> change) {
  return {.before = [change](NodeInput& input, Term current) {
    auto* received = std::get_if<core::Receive<Protocol>>(&input);
    if (auto* message = received ? std::get_if<M>(&received->message) : nullptr)
      change(*message, current);
  }};
}

template <class M>
Mistake ignores_term_of() {
  return on_received<M>([](M& message, Term own) { message.term = std::max(message.term, own); });
}

template <class M>
Mistake on_sent(std::function<void(M&)> change) {
  return {.after = [change](const NodeInput&, NodeOutput& ready) {
    for (auto& sent : ready.messages) {
      if (auto* message = std::get_if<M>(&sent.message)) change(*message);
    }
  }};
}

template <class R>
void change_records(std::vector<core::Write<Protocol>>& writes,
                    const std::function<void(R&)>& change) {
  for (auto& write : writes) {
    for (Record& record : write.records) {
      if (auto* held = std::get_if<R>(&record)) change(*held);
    }
  }
}

template <class R>
Mistake on_written(std::function<void(R&)> change) {
  return {.after = [change](const NodeInput&, NodeOutput& ready) {
    change_records(ready.writes, change);
  }};
}

template <class R>
Mistake on_recovered(std::function<void(R&)> change) {
  return {.before = [change](NodeInput& input, Term) {
    auto* start = std::get_if<core::Start<Protocol>>(&input);
    if (start != nullptr) change_records(start->recovered.log, change);
  }};
}

Mistake replies(const Answer& wrong, const Answer& instead_of) {
  return {.after = [=](const NodeInput&, NodeOutput& ready) {
    for (auto& reply : ready.replies) {
      auto* executed = std::get_if<Executed>(&reply.result);
      if (executed && executed->answer.index() == instead_of.index()) executed->answer = wrong;
    }
  }};
}

/// The explanation of the first failing seed; empty if all pass.
template <class C>
std::string first_failure(std::uint64_t first, std::uint64_t last) {
  AnyRaft::use(AnyRaft::maker_of<C>());
  const sim::Program program = Definition::simulator(5, {});
  for (std::uint64_t seed = first; seed <= last; ++seed) {
    const sim::Plan plan = program.draw_plan(seed, {}).value();
    const sim::Failure failure = sim::find_and_shrink(program, plan, 3'600).value();
    if (failure.result.violated()) return sim::explain(program, plan, failure, 3'600);
  }
  return {};
}

/// The scripted scenarios alone must find it.
void expect_caught(const Mistake& mistake, const std::string& words) {
  MistakenNode::mistake() = mistake;
  const std::string text = first_failure<MistakenNode>(0, 8);
  EXPECT_TRUE(text.contains(words)) << "wanted: " << words << "\n" << text;
  EXPECT_TRUE(text.contains("\nread: src/consensus/")) << text;
}

TEST(RaftRules, AcceptTheLastStage) { EXPECT_EQ(first_failure<Node>(0, 19), ""); }

TEST(RaftRules, AcceptACoreWithPreVotePipeliningSnapshotsAndReadIndex) {
  EXPECT_EQ(first_failure<Raft>(0, 99), "");
}

TEST(RaftRules, CatchASecondVote) {
  expect_caught(on_sent<Voted>([](Voted& vote) { vote.granted = true; }),
                "one-leader: One Vote per Term: node 3 voted for both node 1 and node 2 in term 1");
}

TEST(RaftRules, CatchAnIgnoredTerm) {
  expect_caught(ignores_term_of<Voted>(), "Majority Vote: node 1 acted as leader of term 2");
  expect_caught(ignores_term_of<Appended>(), "linearizable: Commit Rule: node 1, leader of term 3");
  expect_caught(ignores_term_of<RequestVote>(), "Term Check: node 5 gave its vote");
  expect_caught(ignores_term_of<AppendEntries>(), "Term Check: node 4 ");
  expect_caught(on_received<Stale>([](Stale& stale, Term) { stale = {}; }),
                "Term Check: node 1 still acted");
  expect_caught(
      on_received<Voted>([](Voted& vote, Term own) { vote.term = std::min(vote.term, own); }),
      "Term Check: node 2 asked for votes");
}

TEST(RaftRules, CatchAVoteForAnOutdatedLog) {
  expect_caught(on_received<RequestVote>([](RequestVote& r, Term) { r.last_log_index = 99; }),
                "Election Restriction: node 4");
}

TEST(RaftRules, CatchAnAcknowledgementOfTooMuch) {
  expect_caught(on_sent<Appended>([](Appended& ack) { ++ack.match_index; }), "Consistency Check");
}

TEST(RaftRules, CatchALeaderThatRelabelsOldEntries) {
  expect_caught(on_sent<AppendEntries>([](AppendEntries& append) {
                  for (Entry& entry : append.entries) entry.term = append.term;
                }),
                "Log Matching");
}

TEST(RaftRules, SurviveAnIndexThatHasWrappedAround) {
  expect_caught(on_sent<AppendEntries>([](AppendEntries& a) { --a.prev_log_index; }),
                "Log Matching");
  expect_caught(on_sent<AppendEntries>([](AppendEntries& a) { --a.leader_commit; }), "Commit Rule");
  expect_caught(on_sent<RequestVote>([](RequestVote& r) { --r.last_log_index; }),
                "Election Restriction");
}

TEST(RaftRules, CatchWrongReplies) {
  expect_caught(replies(kv::Stored{1}, kv::Stored{}), "State Machine Safety");
  expect_caught(replies(kv::Missing{}, kv::Found{}), "Linearizable Reads");
}

TEST(RaftRules, CatchStateThatIsNotPersisted) {
  const std::string rule = "survives-restart: Persist Before Replying: node 3 ";
  expect_caught(on_written<TermAndVote>([](TermAndVote& r) { r.voted_for = {}; }), rule + "voted");
  expect_caught(on_written<LogFrom>([](LogFrom& r) { r.entries.clear(); }), rule + "acknowledged");
  expect_caught({.skips_fsync = true}, rule + "voted");
}

TEST(RaftRules, CatchStateThatIsNotRestored) {
  expect_caught(on_recovered<TermAndVote>([](TermAndVote& r) { r.voted_for = {}; }),
                "one-leader: One Vote per Term: node 3");
  expect_caught(on_recovered<LogFrom>([](LogFrom& r) { r = {1, {}}; }),
                "Keep Acknowledged Entries");
}

TEST(RaftRules, ARandomSeedIsShrunkAndEndsAtTheViolation) {
  MistakenNode::mistake() = replies(kv::Stored{99}, kv::Stored{});
  const std::string text = first_failure<MistakenNode>(9, 9);
  EXPECT_TRUE(text.starts_with("Seed 9, shrunk from ")) << text;
  EXPECT_TRUE(text.contains(" with \"stored as version 99\"\n          ^ goes wrong here\n\n"))
      << text;
  EXPECT_TRUE(text.contains("  leader in term ")) << text;
  EXPECT_EQ(text, first_failure<MistakenNode>(9, 9));
}

TEST(RaftRules, AHistoryIsExplainedByTheOperationsOnItsKey) {
  MistakenNode::mistake() = replies(kv::TooLarge{}, kv::Stored{});
  const std::string text = first_failure<MistakenNode>(9, 9);
  EXPECT_TRUE(text.contains("Linearizability: no order of the operations explains why")) << text;
  EXPECT_TRUE(text.contains(" with \"too large\"\n")) << text;
  EXPECT_TRUE(text.contains("\nread: src/consensus/")) << text;
}

TEST(RaftRules, AStuckRequestIsExplainedByItsLastResponse) {
  MistakenNode::mistake() = {.after = [](const NodeInput&, NodeOutput& ready) {
    for (auto& reply : ready.replies) reply.result = Unknown{};
  }};
  const std::string text = first_failure<MistakenNode>(9, 9);
  EXPECT_TRUE(text.contains("Replication Liveness")) << text;
  EXPECT_TRUE(text.contains(" last answered ")) << text;
  EXPECT_TRUE(text.contains(" requests with \"outcome unknown\"\n")) << text;
}

TEST(RaftRules, NameSectionsThatTheBookHas) {
  for (const sim::RuleText& rule : rule_texts()) {
    std::ostringstream page;
    page << std::ifstream(std::filesystem::path(LAB_ROOT) / rule.page).rdbuf();
    EXPECT_TRUE(page.str().contains("# " + std::string(rule.section))) << rule.section;
  }
}

// ---- Rules that a local rule usually anticipates ------------------------------------------------

/// Three nodes whose messages are written by hand.
class RaftRulesByHand : public testing::Test {
 protected:
  void send(std::uint32_t from, std::uint32_t to, const Message& message) {
    NodeOutput ready;
    ready.messages.push_back({{to}, core::Lane::control, message});
    for (const auto& violation : rules_.on_output({from}, ready)) {
      last_ = finding_of(violation.rule, violation.what).what;
    }
    rules_.on_input({to}, core::Receive<Protocol>{{from}, message});
  }

  void elect(std::uint32_t node, std::uint32_t voter, Term term) {
    send(node, voter, RequestVote{term, 0, {}});
    send(voter, node, Voted{term, true});
    send(node, voter, AppendEntries{term, 0, {}, {{term, Nothing{}}}});
  }

  Rules rules_{3, {}};
  std::string last_;
};

TEST_F(RaftRulesByHand, ElectionSafety) {
  elect(1, 2, {1});
  send(3, 2, AppendEntries{{1}, 0, {}, {}});
  EXPECT_EQ(last_, "Election Safety: node 1 and node 3 both lead in term 1");
}

TEST_F(RaftRulesByHand, CatchALeaderThatChangesAnEntry) {
  elect(1, 2, {1});
  send(1, 3, AppendEntries{{1}, 0, {}, {{{1}, OpenSession{}}}});
  EXPECT_TRUE(last_.starts_with("Leader Append-Only: node 1, leader of term 1")) << last_;
}

TEST_F(RaftRulesByHand, LeaderCompleteness) {
  elect(1, 2, {1});
  send(2, 1, Appended{{1}, 1});
  send(1, 2, AppendEntries{{1}, 1, {1}, {}, 1});
  elect(3, 1, {2});
  EXPECT_EQ(last_,
            "Leader Completeness: node 3 leads term 2 without index 1 (term 1), which was "
            "committed in term 1");
}

TEST_F(RaftRulesByHand, CatchASnapshotThatDropsTheVote) {
  core::Start<Protocol> start;
  start.recovered.snapshot = {TermAndVote{{1}, {1}}};
  rules_.on_input({2}, start);
  send(1, 2, RequestVote{{1}, 0, {}});
  send(2, 1, Voted{{1}, true});
  rules_.on_input({2}, start);
  send(2, 1, Stale{{1}});
  EXPECT_EQ(last_, "");
  start.recovered.snapshot = {TermAndVote{{1}, {}}};
  rules_.on_input({2}, start);
  send(2, 1, Stale{{1}});
  EXPECT_TRUE(last_.starts_with("Persistent State: node 2 voted for node 1 in term 1")) << last_;
}

TEST_F(RaftRulesByHand, PersistentState) {
  send(1, 2, Stale{{2}});
  rules_.on_input({1}, core::Start<Protocol>{});
  send(1, 2, RequestVote{{1}, 0, {}});
  EXPECT_EQ(last_,
            "Persistent State: node 1 was in term 2, restarted, and sent a message in term 1");
}

}  // namespace
}  // namespace raft
