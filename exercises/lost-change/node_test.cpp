// What the exercise asks for, tried by hand: when a leader tells its client "done".
#include <gtest/gtest.h>

#include "bench.hpp"
#include "commits.hpp"

namespace raft {

namespace {

void expect_acknowledged(const Bench& bench, std::size_t got, std::size_t expected,
                         std::string_view advice) {
  const auto text_of = [](std::size_t count) {
    return std::to_string(count) + (count == 1 ? " write" : " writes") + " acknowledged";
  };
  exercise::expect_text(text_of(got), text_of(expected), advice,
                        got > expected ? bench.last_reply().output : sim::OutputId{});
}

}  // namespace

TEST(Commit, AWriteIsAcknowledgedOnlyOnceAMajorityHasIt) {
  Bench bench;
  bench.lead();
  expect_acknowledged(bench, bench.change(), 0,
                      "Only the leader has entry 2, so it is not committed.");
  expect_acknowledged(bench, bench.has(2, 2), 0,
                      "Two of five nodes have entry 2, which is no majority.");
  expect_acknowledged(bench, bench.has(3, 2), 1,
                      "With the leader, three of five nodes have entry 2.");
}

TEST(Commit, ADuplicateAcknowledgmentCountsOnce) {
  Bench bench;
  bench.lead();
  bench.change();
  for (int reply = 0; reply < 2; ++reply) {
    expect_acknowledged(bench, bench.has(2, 2), 0, "Only the leader and node 2 have entry 2.");
  }
}

TEST(Commit, CommittingAnEntryCommitsTheEarlierEntries) {
  Bench bench;
  bench.lead();
  bench.change();
  bench.change();
  expect_acknowledged(bench, bench.has(4, 3), 0, "Two of five nodes have the entries.");
  expect_acknowledged(bench, bench.has(5, 3), 2,
                      "Committing entry 3 also commits those before it.");
}

using CommitRule = Commits;

TEST_F(CommitRule, NeedsMoreThanHalfOfAnyNumberOfNodes) { commit_in_clusters_of_every_size(); }

TEST_F(CommitRule, CoversOnlyWhatAMajorityHasOfALongLog) { commit_in_a_long_log(); }

TEST_F(CommitRule, CountsReplicasOnlyForAnEntryOfTheCurrentTerm) {
  for (const std::uint64_t inherited : {1U, 2U}) {
    summarize("a new node 1 leads term 3. Its entry 1 is from term " + text_of(inherited), [&] {
      replace_node();
      append({{2}, 0, {0}, {entry(inherited, "a")}, 0});
      elect();
      write("b");
    });
    for (const std::uint32_t id : {2U, 3U}) receive(id, Appended{{3}, 1});
    REQUIRE(next_heartbeat(2).leader_commit == 0,
            "The leader committed entry 1, although no entry of its own term is on a majority.\n"
            "Counting replicas does not show that an inherited entry is safe (Figure 8).");
  }
}

}  // namespace raft
