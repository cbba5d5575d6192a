// What the exercise asks for, tried by hand on three nodes that hear each other: with the tools of
// exercises/harness/store/bench.hpp. A node that leads takes writes; the others refuse them.
#include "bench.hpp"

namespace store {

TEST(LeaderDies, TheHighestLeads) {
  Bench bench(3);
  bench.pass(1s);
  EXPECT_TRUE(is_written(bench.ask(put("alps", "lake.jpg"), 3)));
  EXPECT_FALSE(is_written(bench.ask(put("alps", "lake.jpg"), 1)));
  EXPECT_FALSE(is_written(bench.ask(put("alps", "lake.jpg"), 2)));
}

TEST(LeaderDies, TheNextOneTakesOver) {
  Bench bench(3);
  bench.pass(1s);
  bench.kill(3);
  bench.pass(1s);
  EXPECT_TRUE(is_written(bench.ask(put("alps", "lake.jpg"), 2)));
  EXPECT_FALSE(is_written(bench.ask(put("alps", "lake.jpg"), 1)));
}

TEST(LeaderDies, ANodeThatHearsNobodyLeads) {
  Bench bench(3);
  bench.pass(1s);
  bench.kill(1);
  bench.kill(3);
  bench.pass(1s);
  EXPECT_TRUE(is_written(bench.ask(put("alps", "lake.jpg", Level::one), 2)))
      << "Nodes 1 and 3 are dead, but node 2 does not lead. A node receives no messages from "
         "itself, yet it always counts as live.";
  bench.kill(2);
  bench.start(2);
  bench.pass(1s);
  EXPECT_TRUE(is_written(bench.ask(put("alps", "peak.jpg", Level::one), 2)))
      << "Node 2 restarted while nodes 1 and 3 were dead, but it does not lead. A node that has "
         "never sent anything is not live.";
}

TEST(LeaderDies, TheHighestIsBackAndLeadsAgain) {
  Bench bench(3);
  bench.pass(1s);
  bench.kill(3);
  bench.pass(1s);
  bench.start(3);
  bench.pass(1s);
  EXPECT_TRUE(is_written(bench.ask(put("alps", "lake.jpg"), 3)));
  EXPECT_FALSE(is_written(bench.ask(put("alps", "lake.jpg"), 2)));
}

TEST(LeaderDies, NobodyTakesOverBeforeTheTimeout) {
  Bench bench(3);
  bench.pass(1s);
  bench.kill(3);
  bench.pass(350ms);  // its last heartbeat is at most 100 ms older than that
  EXPECT_FALSE(is_written(bench.ask(put("alps", "lake.jpg", Level::one), 2)))
      << "Node 2 took over before silence_ms (500) had passed. Check your units: count() of the "
         "difference between two instants is in microseconds.";
}

}  // namespace store
