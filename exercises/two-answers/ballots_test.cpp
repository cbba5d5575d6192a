// Ballots among five nodes.
#include <string>

#include "gtest/gtest.h"
#include "interface.hpp"

namespace exercise {

using namespace std::string_literals;

namespace {

using Votes = std::vector<Vote>;

std::optional<std::string> settled(const Votes& votes, int nodes) {
  return call(Count{votes, nodes}).value;
}

}  // namespace

TEST(Ballots, NobodyHasVoted) { EXPECT_EQ(settled({}, 5), std::nullopt); }

TEST(Ballots, ThreeOfFiveAreEnough) {
  EXPECT_EQ(settled({{1, "10 MB"}, {3, "10 MB"}, {5, "10 MB"}}, 5), "10 MB"s);
}

TEST(Ballots, TheFirstVoteIsNoBetterThanTheOthers) {
  EXPECT_EQ(settled({{1, "10 MB"}, {2, "20 MB"}, {3, "20 MB"}, {4, "20 MB"}}, 5), "20 MB"s);
}

TEST(Ballots, TwoVotesDecideNothing) {
  EXPECT_EQ(settled({{1, "10 MB"}, {2, "10 MB"}}, 5), std::nullopt);
}

TEST(Ballots, ASplitVoteDecidesNothing) {
  const Votes votes = {{1, "10 MB"}, {2, "20 MB"}, {3, "50 MB"}, {4, "10 MB"}, {5, "20 MB"}};
  EXPECT_EQ(settled(votes, 5), std::nullopt);
}

}  // namespace exercise
