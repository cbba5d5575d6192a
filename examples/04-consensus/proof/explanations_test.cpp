// The specifics in explanations: a stuck request, differing replicas, and the events shown.
#include <gtest/gtest.h>

#include "applied_state.hpp"
#include "clients.hpp"
#include "narrator.hpp"
#include "raft_sim.hpp"

namespace raft {
namespace {

kv::Put put(const std::string& key, const std::string& value) {
  return {key, core::Bytes(value), {}};
}

TEST(RaftExplanations, NameTheLastResponseToAStuckRequest) {
  Clients clients;
  const Command command = ClientRequest{put("key-0", "1")};
  const std::string stuck = "Ann is still retrying: ";
  clients.on_submit({1}, {first_fresh_number, command});
  clients.on_call({}, {1}, {{1}, command});
  EXPECT_EQ(clients.unserved(), stuck + R"(put(key-0, "1") has reached no node)");
  clients.on_input({3}, core::Request<Protocol>{{7}, {1}, command});
  EXPECT_EQ(clients.unserved(), stuck + R"(node 3 did not respond to put(key-0, "1"))");
  clients.on_answer({}, {1}, {{1}, Refused{Refusal::too_busy}});
  clients.on_call({}, {1}, {{2}, command});  // to a node that is down
  clients.on_call({}, {1}, {{3}, command});
  EXPECT_EQ(clients.unserved(),
            stuck + R"(node 3 last answered put(key-0, "1") with a rejection (too_busy))");
}

TEST(RaftExplanations, NameWhatDiffersBetweenReplicas) {
  AppliedState one{{1}, Machine({}), {}};
  AppliedState other{{2}, Machine({}), {{{4}, {{4}, 2, {}, 9}}}};
  EXPECT_EQ(first_difference(one, other, {"key-0"}),
            "session 4 is missing on node 1 and was at write 2 (last used at index 9) on node 2");
  other.machine.apply(put("key-0", "1"));
  EXPECT_EQ(first_difference(one, other, {"key-0"}),
            R"(key-0 is "missing" on node 1 and was "1" (version 1) on node 2)");
  other.machine.apply(kv::Delete{"key-0", {}});
  EXPECT_EQ(first_difference(one, other, {"key-0"}),
            "with equal keys and values, the store's version counter is 0 on node 1 and was 2 on "
            "node 2");
}

/// Node 1 leads, and handles one write each second.
class RaftNarrator : public testing::Test {
 protected:
  void write(const kv::Put& operation, const Result& result) {
    now_ += std::chrono::seconds(1);
    narrator_.on_input(now_, {1}, core::Request<Protocol>{{1}, {1}, ClientRequest{operation}});
    AppendEntries append{{1}, last_, {1}, {}};
    if (!std::holds_alternative<Refused>(result)) {
      append.entries.push_back({{1}, Change{operation, Once{{5}, ++last_}}});
    }
    Ready ready;
    ready.messages.push_back({{2}, core::Lane::control, append});
    ready.replies.push_back({{1}, {1}, result});
    narrator_.on_output(now_, {1}, ready);
  }

  std::string events(const sim::Finding& finding) const {
    std::string text;
    for (const auto& event : narrator_.account(finding).events) text += event.text + "\n";
    return text;
  }

  Narrator narrator_;
  core::Instant now_;
  Index last_ = 0;
};

TEST_F(RaftNarrator, ShowsTheNamedKeyUpToTheContradiction) {
  write(put("key-0", "a"), Executed{kv::Stored{1}});
  write(put("key-1", "b"), Executed{kv::Stored{2}});
  write(put("key-0", "c"), Executed{kv::Stored{3}});
  EXPECT_EQ(events(finding_of(Rule::linearizability, "",
                              {.key = "key-0", .until = now_ - std::chrono::seconds(1)})),
            "  1.000s  node 1 became leader of term 1\n"
            "  1.000s  node 1 logged index 1: put(key-0, \"a\") as write 1 of session 5\n"
            "  1.000s  node 1 answered put(key-0, \"a\") with \"stored as version 1\"\n"
            "          ^ noticed here\n");
}

TEST_F(RaftNarrator, TellsWhichAcknowledgmentsWereReceived) {
  write(put("key-0", "a"), Executed{kv::Stored{1}});
  Ready ready;
  ready.messages.push_back({{1}, core::Lane::control, Appended{{1}, 1}});
  for (const std::uint32_t node : {2U, 3U, 4U}) narrator_.on_output(now_, {node}, ready);
  narrator_.on_input(now_, {1}, core::Receive<Protocol>{{2}, Appended{{1}, 1}});
  const std::string text = events(finding_of(Rule::commit_rule, ""));
  const std::string sentence = " acknowledged up to index 1 to node 1 in term 1 ";
  EXPECT_TRUE(text.contains("node 2" + sentence + "(received)\n")) << text;
  EXPECT_TRUE(text.contains("nodes 3 and 4" + sentence + "(not yet received)\n")) << text;
}

TEST_F(RaftNarrator, KeepsAnEarlyInstallationAndDrawsItsSnapshotAsOneCell) {
  Ready saved;
  saved.writes.push_back(
      {core::Lane::bulk, {}, core::WriteKind::chunk, {}, {SnapshotHead{2, {1}, {}}}});
  for (const std::uint32_t node : {1U, 2U}) narrator_.on_output(now_, {node}, saved);
  narrator_.on_input(now_, {1},
                     core::Receive<Protocol>{{2}, InstallSnapshot{{1}, 2, {1}, 0, true, {}}});
  for (int i = 0; i < 40; ++i) write(put("key-0", "a"), Executed{kv::Stored{1}});
  const sim::Finding finding = finding_of(Rule::linearizability, "");
  EXPECT_TRUE(events(finding).starts_with(
      "  0.000s  node 1 received a snapshot up to index 2 from node 2\n"));
  EXPECT_LE(narrator_.account(finding).events.size(), 20U);
  EXPECT_EQ(narrator_.account(finding).state.at(2), "  Node 1  leader in term 1    snapshot t1");
}

TEST_F(RaftNarrator, CountsRepeatedRejections) {
  for (int i = 0; i < 3; ++i) write(put("key-0", "a"), Refused{Refusal::no_leader});
  EXPECT_EQ(events({"liveness", "", {}, {.is_overdue = true}}),
            "  1.000s  node 1 became leader of term 1\n"
            "  3.000s  node 1 answered 3 requests with a rejection (no_leader)\n"
            "  3.000s  the deadline passed\n"
            "          ^ noticed here\n");
  EXPECT_NE(narrator_.account({"liveness", "", {}, {.is_overdue = true}}).reading, "");
}

}  // namespace
}  // namespace raft
