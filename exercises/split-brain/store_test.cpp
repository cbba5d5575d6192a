// Three nodes, driven by exercises/harness/store/bench.hpp. Only a leader accepts writes.
#include "bench.hpp"

namespace store {

namespace {

/// Writes at quorum. 0.0 if the write is not acknowledged.
Version version_written(Bench& bench, std::uint32_t node) {
  const std::optional<Result> result = bench.ask(put("alps", "lake.jpg"), node);
  const Written* written = result ? std::get_if<Written>(&*result) : nullptr;
  return written == nullptr ? Version{} : written->version;
}

/// Node 3 led until a partition separated it from the others. They have had time for an election.
Bench with_old_leader_isolated() {
  Bench bench(3);
  bench.pass(1s);
  bench.cut(3);
  bench.pass(1s);
  return bench;
}

}  // namespace

TEST(SplitBrain, ANewLeaderWritesInAHigherEpoch) {
  Bench bench(3);
  bench.pass(1s);
  const Version first = version_written(bench, 3);
  ASSERT_NE(first.epoch, 0U) << "Node 3 has not been elected after a second.";
  bench.kill(3);
  bench.pass(1s);
  EXPECT_GT(version_written(bench, 2).epoch, first.epoch)
      << "Node 2 must learn node 3's epoch, and then win an election in a higher one.";
}

TEST(SplitBrain, AMinorityElectsNobody) {
  Bench bench(3);
  bench.cut(1);
  bench.pass(2s);
  EXPECT_FALSE(is_written(bench.ask(put("alps", "lake.jpg", Level::one), 1)))
      << "Node 1 leads with only its own vote.";
}

TEST(SplitBrain, ADeposedLeaderGetsNoQuorum) {
  Bench bench = with_old_leader_isolated();
  ASSERT_NE(version_written(bench, 2).epoch, 0U) << "Nodes 1 and 2 have not elected node 2.";
  bench.cut(3, false);
  EXPECT_FALSE(is_written(bench.ask(put("alps", "peak.jpg"), 3)))
      << "Nodes 1 and 2 have voted in a newer epoch, so they must ignore node 3's write.";
}

TEST(SplitBrain, ALeaderStepsDownWhenItSeesAHigherEpoch) {
  Bench bench = with_old_leader_isolated();
  const Version second = version_written(bench, 2);
  bench.cut(3, false);
  bench.pass(1s);
  EXPECT_GT(version_written(bench, 3).epoch, second.epoch)
      << "Node 3 must step down, and then win a new election.";
  EXPECT_FALSE(is_written(bench.ask(put("alps", "peak.jpg", Level::one), 2)))
      << "Node 2 still accepts writes although node 3 has a higher epoch.";
}

}  // namespace store
