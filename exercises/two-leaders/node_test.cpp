// What the exercise asks for, tried by hand: how one node votes.
#include <gtest/gtest.h>

#include "bench.hpp"

namespace raft {

namespace {

bool votes_for(Bench& bench, std::uint32_t candidate, std::uint64_t term) {
  const auto answers = bench.hear<Voted>(candidate, RequestVote{Term{term}, 0, Term{}});
  return answers.size() == 1 && answers.front().granted;
}

}  // namespace

TEST(Vote, GoesToWhoeverAsksFirst) {
  Bench bench;
  EXPECT_TRUE(votes_for(bench, 2, 1));
  EXPECT_FALSE(votes_for(bench, 3, 1));
}

TEST(Vote, IsNotLostWhenTheCandidateAsksAgain) {
  Bench bench;
  EXPECT_TRUE(votes_for(bench, 2, 1));
  EXPECT_TRUE(votes_for(bench, 2, 1));
}

TEST(Vote, IsFreeAgainInTheNextTerm) {
  Bench bench;
  EXPECT_TRUE(votes_for(bench, 2, 1));
  EXPECT_TRUE(votes_for(bench, 3, 2));
}

TEST(Vote, IsNotForTermsThatAreOver) {
  Bench bench;
  EXPECT_TRUE(votes_for(bench, 2, 5));
  EXPECT_FALSE(votes_for(bench, 3, 4));
}

}  // namespace raft
