// What the exercise asks for, tried on three nodes, by hand: with the tools of
// exercises/harness/store/bench.hpp.
#include "bench.hpp"

namespace store {

namespace {

/// Three nodes have the same album, and then a new value is on node 3 alone: it leads, and is cut
/// off while it writes.
Bench half_written() {
  Bench bench(3);
  bench.pass(3s);
  EXPECT_TRUE(is_written(bench.ask(put("alps", "old.jpg"), 3)));
  bench.cut(3);
  EXPECT_FALSE(is_written(bench.ask(put("alps", "new.jpg"), 3)));
  bench.cut(3, false);
  return bench;
}

}  // namespace

TEST(OldAnswer, AReadFindsTheNewestOfAMajority) {
  Bench bench = half_written();
  EXPECT_EQ(value_in(bench.ask(Get{"alps"}, 3)), "new.jpg")
      << "A read cannot finish until repair_those_behind has updated enough stale replicas.";
}

TEST(OldAnswer, WhoHasAnOldCopyIsSentTheNewOne) {
  Bench bench = half_written();
  bench.ask(Get{"alps"}, 3);
  EXPECT_EQ(value_in(bench.ask(Get{"alps", Level::one}, 1)), "new.jpg");
}

TEST(OldAnswer, ALaterReadNeverReturnsAnOlderValue) {
  Bench bench = half_written();
  ASSERT_EQ(value_in(bench.ask(Get{"alps"}, 3)), "new.jpg");
  bench.kill(3);
  EXPECT_EQ(value_in(bench.ask(Get{"alps"}, 1)), "new.jpg")
      << "Ann read the new photo, and after that Pat read the old one.";
}

TEST(OldAnswer, AReadWaitsForTheVersionThatItsClientHasSeen) {
  Bench bench = half_written();
  const std::optional<Result> first = bench.ask(Get{"alps", Level::one}, 3);
  const Found* seen = first ? std::get_if<Found>(&*first) : nullptr;
  ASSERT_NE(seen, nullptr);
  EXPECT_EQ(value_in(bench.ask(Get{"alps", Level::one, seen->version}, 1)), "new.jpg")
      << "is_done must be false while the newest version is below operation.at_least.";
  EXPECT_EQ(value_in(bench.ask(Get{"alps", Level::one}, 1)), "new.jpg")
      << "Node 1 returned the new value without storing it, and then returned the old one. "
         "is_done must be false until this node has the newest version.";
}

}  // namespace store
