// Three nodes, of which node 3 is the leader. exercises/harness/store/bench.hpp drives them.
#include "bench.hpp"

namespace store {

TEST(Replicate, EveryNodeGetsAWrite) {
  Bench bench(3);
  EXPECT_TRUE(is_written(bench.ask(put("alps", "lake.jpg", Level::one), 3)));
  for (const std::uint32_t node : {1U, 2U, 3U}) {
    EXPECT_EQ(value_in(bench.ask(Get{"alps", Level::one}, node)), "lake.jpg")
        << "Node " << node << " lacks the write. The level decides only when to acknowledge.";
  }
}

TEST(Replicate, EveryNodeGetsATombstone) {
  Bench bench(3);
  bench.ask(put("alps", "lake.jpg"), 3);
  ASSERT_EQ(value_in(bench.ask(Get{"alps", Level::one}, 1)), "lake.jpg");
  EXPECT_TRUE(is_written(bench.ask(Delete{"alps"}, 3)));
  EXPECT_TRUE(is_missing(bench.ask(Get{"alps", Level::one}, 1)));
}

TEST(Replicate, LevelOneNeedsNoFollower) {
  Bench bench(3);
  bench.cut(3);
  EXPECT_TRUE(is_written(bench.ask(put("alps", "lake.jpg", Level::one), 3)));
}

TEST(Replicate, AQuorumIsAMajority) {
  Bench bench(3);
  bench.kill(1);
  EXPECT_TRUE(is_written(bench.ask(put("alps", "lake.jpg"), 3)))
      << "The leader and one follower are a majority of three.";
  bench.kill(2);
  EXPECT_FALSE(is_written(bench.ask(put("alps", "peak.jpg"), 3)))
      << "The write was acknowledged at quorum although only one disk has it.";
}

TEST(Replicate, LevelAllNeedsEveryNode) {
  Bench bench(3);
  EXPECT_TRUE(is_written(bench.ask(put("alps", "lake.jpg", Level::all), 3)));
  bench.kill(1);
  EXPECT_FALSE(is_written(bench.ask(put("alps", "peak.jpg", Level::all), 3)));
}

}  // namespace store
