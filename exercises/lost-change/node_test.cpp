// What the exercise asks for, tried by hand: when a leader tells its client "done".
#include <gtest/gtest.h>

#include "bench.hpp"

namespace raft {

// A new leader begins its log with an entry of its own, so the first change is entry 2.

TEST(Commit, WaitsForAMajority) {
  Bench bench;
  bench.lead();
  EXPECT_EQ(bench.change(), 0U);
  EXPECT_EQ(bench.has(2, 2), 0U) << "two of five have it";
  EXPECT_EQ(bench.has(3, 2), 1U) << "three of five have it";
}

TEST(Commit, HearsTheSameNodeTwice) {
  Bench bench;
  bench.lead();
  bench.change();
  EXPECT_EQ(bench.has(2, 2), 0U);
  EXPECT_EQ(bench.has(2, 2), 0U);
}

TEST(Commit, TakesWhatStandsBefore) {
  Bench bench;
  bench.lead();
  bench.change();
  bench.change();
  EXPECT_EQ(bench.has(4, 3), 0U);
  EXPECT_EQ(bench.has(5, 3), 2U);
}

}  // namespace raft
