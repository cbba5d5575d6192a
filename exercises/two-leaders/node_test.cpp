// What the exercise asks for, tried by hand: how one node votes.
#include <gtest/gtest.h>

#include "bench.hpp"
#include "script.hpp"

namespace raft {

namespace {

void asks(Bench& bench, std::uint32_t candidate, std::uint64_t term, bool is_granted,
          std::string_view advice = "") {
  const auto text_of = [](bool granted) { return granted ? "vote granted" : "vote denied"; };
  const std::string id = std::to_string(candidate);
  const std::string request = "asks for a vote in term " + std::to_string(term);
  exercise::tell_arrow("n" + id, "n1", request, "node " + id + " " + request);
  const auto replies = bench.hear<Voted>(candidate, RequestVote{Term{term}, 0, Term{}});
  const bool granted = replies.size() == 1 && replies.front().granted;
  const std::string got =
      replies.size() == 1 ? text_of(granted) : std::to_string(replies.size()) + " replies";
  if (!replies.empty()) exercise::tell_reply("n1", "n" + id, got, bench.last_reply());
  exercise::expect(granted == is_granted, text_of(is_granted), got, advice,
                   bench.last_reply().output);
}

}  // namespace

TEST(Vote, TheFirstCandidateOfATermGetsTheVote) {
  Bench bench;
  asks(bench, 2, 1, true);
  asks(bench, 3, 1, false, "A node has one vote in each term, and node 2 got it.");
}

TEST(Vote, ACandidateThatAsksAgainGetsTheSameVote) {
  Bench bench;
  asks(bench, 2, 1, true);
  asks(bench, 2, 1, true,
       "The first reply may have been lost, so the same candidate gets the same.");
}

TEST(Vote, ANodeCanVoteAgainInTheNextTerm) {
  Bench bench;
  asks(bench, 2, 1, true);
  asks(bench, 3, 2, true, "The node has not voted in term 2 yet.");
}

TEST(Vote, ARequestFromAnEarlierTermIsDenied) {
  Bench bench;
  asks(bench, 2, 5, true);
  asks(bench, 3, 4, false, "The node is in term 5, so term 4 is over.");
}

using Election = Script;

TEST_F(Election, ACandidateOrLeaderHasAlreadyVotedForItself) {
  const Term term = next_election().term;
  REQUIRE(!ask_vote(4, {term, 0, {0}}).granted, "The candidate voted for a rival in its own term.");
  for (const std::uint32_t id : {2U, 3U}) receive(id, Voted{term, true});
  REQUIRE(!ask_vote(5, {term, 0, {0}}).granted, "The leader voted for a rival in its own term.");
  REQUIRE(leads(), "The node has three votes of five, including its own, but sends no heartbeats.");
}

TEST_F(Election, OnlyAHigherTermFreesTheVote) {
  const Term term{1'005};
  REQUIRE((ask_vote(2, {term, 0, {0}}) == Voted{term, true}),
          "Node 2 was the first to ask in term 1005. Expected a granted vote with that term.");
  append({term, 0, {0}, {}, 0});
  ask_vote(4, {{999}, 0, {0}});
  for (const std::uint32_t id : {3U, 3U, 4U}) {
    REQUIRE(!ask_vote(id, {term, 0, {0}}).granted, "The node voted twice in term 1005.");
  }
  receive(4, Stale{{1'006}});
  REQUIRE((ask_vote(2, {term, 0, {0}}) != Voted{{1'006}, true}),
          "Node 2 asked for a vote in term 1005, but was given the vote of term 1006.");
  REQUIRE(campaign(3).granted, "Node 3 was the first to ask in a new term, but got no vote.");
}

TEST_F(Election, AHigherTermInAnyMessageDeposesALeader) {
  for (const Message& message :
       {Message(Stale{{2}}), Message(Voted{{2}, false}), Message(RequestVote{{2}, 0, {0}})}) {
    summarize("a new node 1 is the leader of term 1", [&] {
      replace_node();
      elect();
    });
    receive(2, message);
    wait(2 * election_ms);
    REQUIRE(std::ranges::count(take<AppendEntries>(2), Term{2}, &AppendEntries::term) == 0,
            "The node sends heartbeats for term 2, although it was elected only in term 1.");
  }
}

TEST_F(Election, VotesCountOnlyInTheirOwnTerm) {
  receive(2, Voted{next_election().term, true});
  receive(3, Voted{next_election().term, true});
  REQUIRE(!leads(), "Node 2 voted in term 1 and node 3 in term 2. The node added them up.");
}

TEST_F(Election, AFormerLeaderNeedsNewVotes) {
  elect();
  receive(2, Stale{{2}});
  receive(4, Voted{next_election().term, true});
  REQUIRE(!leads(), "The node leads with two votes of five. Those of term 1 no longer count.");
}

}  // namespace raft
