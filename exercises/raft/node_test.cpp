// The scripted tests of each step, for a node in any language. Yours is node 1 of five.
//
// Messages list their fields in order, with terms in braces:
//   RequestVote    {term}, last_log_index, {last_log_term}
//   AppendEntries  {term}, prev_log_index, {prev_log_term}, entries, leader_commit
#include <set>

#include "script.hpp"

namespace raft {
namespace {

// ---- Before all others, because this mistake of step 5 also fails tests of steps 1 to 4 ---------

using EmptyDiskStep5 = Script;

TEST_F(EmptyDiskStep5, StartsWithAnEmptyLog) {
  REQUIRE(next_election().last_log_index == 0,
          "The disk is empty, but the node's RequestVote has a last_log_index above 0.\n"
          "saved.log includes the placeholder at index 0, so it must replace your whole log.");
}

// ---- Step 1: timeouts and RequestVote -----------------------------------------------------------

using Step1 = Script;

TEST_F(Step1, StartsAnElectionAfterTheTimeout) {
  wait(election_ms - 1);
  REQUIRE(take<RequestVote>(2).empty(), "The node started an election before election_timeout_ms.");
  REQUIRE(next_election().term == Term{1},
          "The election timeout passed, but node 2 got no RequestVote for term 1.");
  for (const std::uint32_t peer : {3U, 4U, 5U}) {
    REQUIRE(!take<RequestVote>(peer).empty(), "A candidate must ask every peer for its vote.");
  }
  REQUIRE(!ask_vote(2, {{1}, 0, {0}}).granted,
          "The candidate voted for a rival in its own term. It has already voted for itself.");
}

TEST_F(Step1, RetriesAfterARandomTimeout) {
  std::set<core::Duration> timeouts;
  for (std::uint64_t term = 1; term <= 8; ++term) {
    const core::Instant before = now();
    REQUIRE(next_election().term == Term{term},
            "Nobody won the election, so the node must time out again and try the next term.");
    timeouts.insert(now() - before);
  }
  REQUIRE(timeouts.size() > 1, "Eight timeouts were equal, so a split vote could repeat forever.");
}

TEST_F(Step1, GrantsOneVotePerTerm) {
  REQUIRE((ask_vote(2, {{1}, 0, {0}}) == Voted{{1}, true}),
          "Node 2 was the first to ask in term 1. Expected a granted vote with term 1.");
  REQUIRE((ask_vote(3, {{1}, 0, {0}}) == Voted{{1}, false}),
          "Node 3 asked after node 2 got the vote of term 1. Expected a reply that denies it.");
  append({{1}, 0, {0}, {}, 0});
  REQUIRE(!ask_vote(3, {{1}, 0, {0}}).granted,
          "After a heartbeat, the node voted again in term 1. Only a new term resets the vote.");
  REQUIRE(ask_vote(3, {{2}, 0, {0}}).granted,
          "Node 3 was the first to ask in term 2, but got no vote. A new term resets the vote.");
}

TEST_F(Step1, RejectsRequestsFromEarlierTerms) {
  append({{3}, 0, {0}, {}, 0});
  REQUIRE((ask_vote(2, {{2}, 0, {0}}) == Voted{{3}, false}),
          "In term 3, a RequestVote of term 2 must be denied, with term 3 in the reply.");
  REQUIRE(rejection_of({{2}, 0, {0}, {}, 0}) == Term{3},
          "In term 3, an AppendEntries of term 2 must be rejected, with term 3 in the reply.");
}

TEST_F(Step1, NeedsAMajorityOfDistinctVoters) {
  const Term term = next_election().term;
  receive(2, Voted{term, true});
  REQUIRE(!leads(), "The node leads with two votes out of five.");
  receive(2, Voted{term, true});
  REQUIRE(!leads(), "The vote of node 2 arrived twice and was counted twice.");
  receive(3, Voted{term, false});
  REQUIRE(!leads(), "Node 3 denied its vote, but the node counted it.");
  receive(4, Voted{term, true});
  REQUIRE(leads(), "The node has three votes of five, including its own, but sends no heartbeats.");
}

TEST_F(Step1, IgnoresVotesFromAnEarlierElection) {
  receive(2, Voted{next_election().term, true});
  receive(3, Voted{next_election().term, true});
  REQUIRE(!leads(), "Node 2 voted in term 1 and node 3 in term 2. The node added them up.");
  receive(4, Voted{{1}, true});
  REQUIRE(!leads(), "A delayed vote from term 1 was counted in the election of term 2.");
}

TEST_F(Step1, ALeaderKeepsSendingHeartbeats) {
  elect();
  for (const std::uint32_t peer : {2U, 3U, 4U, 5U}) {
    REQUIRE(next_heartbeat(peer).term == Term{1},
            "A leader must send AppendEntries to every peer, every heartbeat_ms.");
  }
}

TEST_F(Step1, ALeaderStepsDownForALaterTerm) {
  elect();
  receive(2, Stale{{5}});
  REQUIRE(!leads(), "The leader of term 1 got a reply with term 5, but still sends heartbeats.");
  REQUIRE(take<RequestVote>(2).empty(),
          "The deposed leader started an election at once: its heartbeat timer was still running.");
  REQUIRE(next_election().term == Term{6}, "After seeing term 5, its next election is for term 6.");
}

TEST_F(Step1, ACandidateFollowsTheWinner) {
  const Term term = next_election().term;
  append({term, 0, {0}, {}, 0});
  receive(2, Voted{term, true});
  receive(3, Voted{term, true});
  REQUIRE(!leads(), "The candidate got a heartbeat in its own term, but kept counting votes.");
}

TEST_F(Step1, HeartbeatsAndGrantedVotesPostponeTheElection) {
  for (int round = 0; round < 20; ++round) {
    append({{1}, 0, {0}, {}, 0});
    wait(heartbeat_ms);
  }
  REQUIRE(take<RequestVote>(2).empty(), "The node started an election despite regular heartbeats.");
  for (std::uint64_t term = 2; term < 22; ++term) {
    ask_vote(3, {{term}, 0, {0}});
    wait(heartbeat_ms);
  }
  REQUIRE(take<RequestVote>(2).empty(), "Granting a vote must reset the election timer.");
}

TEST_F(Step1, RejectedRequestsDoNotPostponeTheElection) {
  ask_vote(4, {{2}, 0, {0}});
  for (int round = 0; round < 24; ++round) {
    append({{1}, 0, {0}, {}, 0});
    ask_vote(3, {{2}, 0, {0}});
    wait(heartbeat_ms);
  }
  REQUIRE(!take<RequestVote>(2).empty(),
          "No election started. Outdated heartbeats and denied votes must not reset the timer.");
}

// ---- Step 2: AppendEntries on the follower ------------------------------------------------------

using Step2 = Script;

TEST_F(Step2, AppendsAndAcknowledges) {
  REQUIRE(append({{1}, 0, {0}, {entry(1, "a"), entry(1, "b")}, 0}) == 2U,
          "An empty log got entries 1 and 2. Expected success with match_index 2.");
  REQUIRE(append({{1}, 2, {1}, {entry(1, "c")}, 0}) == 3U,
          "A log of two entries got entry 3. Expected success with match_index 3.");
}

TEST_F(Step2, ChecksThePreviousEntry) {
  append({{1}, 0, {0}, {entry(1, "a")}, 0});
  REQUIRE(rejection_of({{1}, 2, {1}, {entry(1, "c")}, 0}) == Term{1},
          "The log ends at index 1, so prev_log_index 2 must be rejected.");
  REQUIRE(rejection_of({{2}, 1, {2}, {}, 0}) == Term{2},
          "Entry 1 has term 1, so prev_log_term 2 must be rejected, even in a heartbeat.");
}

TEST_F(Step2, ReplacesAConflictingSuffix) {
  append({{1}, 0, {0}, {entry(1, "a"), entry(1, "b"), entry(1, "c")}, 0});
  append({{3}, 1, {1}, {entry(2, "x")}, 0});
  REQUIRE(has_entry({3}, 2, {2}),
          "The log had terms 1 1 1 and got an entry of term 2 for index 2. Expected terms 1 2.");
  REQUIRE(!has_entry({3}, 3, {1}), "Entry 2 was replaced, so the old entry 3 must be deleted too.");
}

TEST_F(Step2, ADelayedRequestChangesNothing) {
  append({{1}, 0, {0}, {entry(1, "a"), entry(1, "b")}, 0});
  append({{1}, 0, {0}, {entry(1, "a")}, 0});
  REQUIRE(!has_entry({1}, 3, {1}), "Entry 1 arrived twice and was appended twice.");
  REQUIRE(has_entry({1}, 2, {1}),
          "A delayed copy of entry 1 deleted the acknowledged entry 2. Truncate only on conflict.");
}

TEST_F(Step2, AcknowledgesOnlyWhatTheRequestVerified) {
  append({{1}, 0, {0}, {entry(1, "a"), entry(1, "b")}, 0});
  REQUIRE(append({{2}, 1, {1}, {}, 0}) == 1U,
          "A new leader's heartbeat verified entry 1, but not entry 2. Expected match_index 1.");
}

TEST_F(Step2, VotesOnlyForAnUpToDateLog) {
  append({{2}, 0, {0}, {entry(1, "a"), entry(2, "b")}, 0});
  REQUIRE(!ask_vote(2, {{3}, 5, {1}}).granted,
          "The log ends in term 2, yet the node voted for a longer log that ends in term 1.");
  REQUIRE(!ask_vote(2, {{4}, 1, {2}}).granted,
          "Both logs end in term 2 and the candidate's is shorter, yet it got the vote.");
  REQUIRE(ask_vote(2, {{5}, 2, {2}}).granted, "A candidate with an identical log got no vote.");
  REQUIRE(ask_vote(2, {{6}, 1, {3}}).granted,
          "A shorter log that ends in a later term is more up to date, but it got no vote.");
}

TEST_F(Step2, ACandidateDescribesItsLastEntry) {
  append({{4}, 0, {0}, {entry(1, "a"), entry(3, "b")}, 0});
  const RequestVote request = next_election();
  REQUIRE(request.last_log_index == 2 && request.last_log_term == Term{3},
          "The log has terms 1 3. Expected RequestVote with last_log_index 2, last_log_term 3.");
}

// ---- Step 3: nextIndex and matchIndex -----------------------------------------------------------

using Step3 = Script;

TEST_F(Step3, OnlyALeaderAcceptsCommands) {
  REQUIRE(result<Refused>(write("a")), "A follower must not accept a client's command.");
  next_election();
  REQUIRE(result<Refused>(write("a")), "A candidate must not accept a client's command.");
  elect();
  REQUIRE(!result<Refused>(write("a")), "The leader rejected a client's command.");
}

TEST_F(Step3, ReplicatesCommandsAndRetriesLostOnes) {
  elect();
  for (const char* text : {"a", "b", "c"}) write(text);
  const std::vector expected{entry(1, "a"), entry(1, "b"), entry(1, "c")};
  REQUIRE(writes_in(follow(2)) == expected,
          "The leader accepted three commands. Node 2 must get each once, in order, with term 1.");
  take<AppendEntries>(3);
  REQUIRE(writes_in(follow(3)) == expected,
          "The first messages to node 3 were lost, and later heartbeats did not make up for it.");
}

TEST_F(Step3, BacksUpUntilTheLogsMatch) {
  const std::vector log{entry(1, "a"), entry(1, "b"), entry(2, "c"), entry(2, "d")};
  append({{2}, 0, {0}, log, 0});
  elect();
  REQUIRE(writes_in(follow(2, {log[0]})) == log,
          "Node 2 has 1 of 4 entries and never caught up. Lower next_index after a rejection.");
  REQUIRE(writes_in(follow(3)) == log, "Node 3 has an empty log and never caught up.");
}

TEST_F(Step3, DoesNotResendAcknowledgedEntries) {
  elect();
  write("a");
  const Index last = follow(2).size();
  const AppendEntries heartbeat = next_heartbeat(2);
  REQUIRE(
      heartbeat.entries.empty() && heartbeat.prev_log_index == last,
      "Node 2 has acknowledged the whole log. Expected an empty heartbeat after its last entry.");
}

TEST_F(Step3, SurvivesDuplicateReplies) {
  append({{1}, 0, {0}, {entry(1, "a")}, 0});
  const Term term = elect();
  for (int copy = 0; copy < 4; ++copy) receive(2, Mismatch{term, 1, 0, {}});
  REQUIRE(writes_in(follow(2)) == std::vector{entry(1, "a")},
          "One rejection arrived four times, and node 2 never caught up. Is next_index below 1?");
}

TEST_F(Step3, AReelectedLeaderStartsWithNoAcknowledgments) {
  const Term first = elect();
  for (const char* text : {"a", "b", "c"}) write(text);
  follow(2);
  const std::vector log{entry(2, "w"), entry(2, "x"), entry(2, "y"), entry(2, "z")};
  append({{2}, 0, {0}, log, 0});
  elect();
  receive(3, Appended{first, 3});
  REQUIRE(writes_in(follow(2, {log[0]})) == log,
          "Node 2 acknowledged entries in term 1 that were replaced in term 2, and it never\n"
          "caught up in term 3. Reset match_index after every election.");
  REQUIRE(writes_in(follow(3, {log[0]})) == log,
          "A reply from term 1 arrived in term 3, and its sender never caught up.\n"
          "Ignore replies from earlier terms.");
}

// ---- Step 4: commit -----------------------------------------------------------------------------

using Step4 = Script;

TEST_F(Step4, CommitsOnceAMajorityHasTheEntry) {
  const Term term = elect();
  const std::uint64_t request = write("a");
  const Index last = follow(2).size();
  receive(2, Appended{term, last});
  REQUIRE(!result<Executed>(request), "The leader applied an entry that two nodes of five have.");
  follow(3);
  REQUIRE(result<Executed>(request),
          "Three nodes of five have the entry, counting the leader, but it was not applied.");
  REQUIRE(next_heartbeat(2).leader_commit == last, "Heartbeats must carry the new commit_index.");
}

TEST_F(Step4, AFollowerAppliesEachEntryOnceAndInOrder) {
  append({{1}, 0, {0}, {entry(1, "a"), entry(1, "b"), entry(1, "c")}, 2});
  REQUIRE(applied() == "ab", "With leader_commit 2, exactly entries 1 and 2 must be applied.");
  append({{1}, 1, {1}, {}, 1});
  append({{1}, 3, {1}, {}, 3});
  REQUIRE(
      applied() == "abc",
      "leader_commit arrived as 2, 1 (delayed) and 3. Entries 1 to 3 must be applied once each.");
}

TEST_F(Step4, AFollowerCommitsOnlyVerifiedEntries) {
  append({{1}, 0, {0}, {entry(1, "a"), entry(1, "b")}, 0});
  append({{2}, 2, {2}, {}, 2});
  REQUIRE(applied().empty(), "The node used leader_commit from a request that it had to reject.");
  append({{2}, 1, {1}, {}, 2});
  REQUIRE(applied() == "a",
          "leader_commit is 2, but the logs match only up to entry 1. Apply exactly that entry.");
}

TEST_F(Step4, Figure8CountsReplicasOnlyInTheCurrentTerm) {
  append({{1}, 0, {0}, {entry(1, "a")}, 0});
  append({{2}, 0, {0}, {}, 0});
  const Term term = elect();
  receive(2, Appended{term, 1});
  receive(3, Appended{term, 1});
  wait(heartbeat_ms);
  REQUIRE(applied().empty(),
          "The leader of term 3 committed an entry of term 1 because a majority has it.\n"
          "A node with an entry of term 2 could still be elected and overwrite it (Figure 8).");
  write("b");
  follow(2, {entry(1, "a")});
  follow(3, {entry(1, "a")});
  REQUIRE(applied() == "ab", "Committing an entry of the current term commits all before it.");
}

TEST_F(Step4, IgnoresAcknowledgmentsFromAnEarlierTerm) {
  const Term first = elect();
  for (const char* text : {"a", "b", "c"}) write(text);
  follow(2);
  append({{2}, 0, {0}, {entry(2, "x")}, 0});
  elect();
  write("y");
  write("z");
  follow(4);
  REQUIRE(applied().empty(),
          "The re-elected leader counted what node 2 acknowledged in term 1. Reset match_index.");
  receive(3, Appended{first, 3});
  wait(heartbeat_ms);
  REQUIRE(
      applied().empty(),
      "The leader of term 3 counted a delayed reply from term 1, about entries since replaced.");
}

// ---- Step 5: persistence ------------------------------------------------------------------------

using Step5 = Script;

TEST_F(Step5, RemembersItsTerm) {
  append({{3}, 0, {0}, {}, 0});
  restart();
  REQUIRE(next_election().term == Term{4},
          "The node saw term 3 and restarted. Its next election must be for term 4.");
}

TEST_F(Step5, RemembersItsVote) {
  ask_vote(2, {{1}, 0, {0}});
  restart();
  REQUIRE(!ask_vote(3, {{1}, 0, {0}}).granted,
          "The node voted for node 2, restarted, and voted for node 3 in the same term.");
  append({{1}, 0, {0}, {entry(1, "a")}, 0});
  ask_vote(4, {{2}, 0, {0}});  // denied, because its log is behind
  ask_vote(2, {{2}, 1, {1}});
  restart();
  REQUIRE(!ask_vote(3, {{2}, 1, {1}}).granted,
          "The node was already in term 2 when it voted for node 2. After a restart, it voted for\n"
          "node 3 too. Save every vote, even if the term has not changed.");
}

TEST_F(Step5, RemembersVotingForItself) {
  const Term term = next_election().term;
  restart();
  REQUIRE(!ask_vote(3, {term, 0, {0}}).granted,
          "The node voted for itself, restarted, and voted for node 3 in the same term.");
}

TEST_F(Step5, RemembersItsLog) {
  append({{1}, 0, {0}, {entry(1, "a"), entry(1, "b"), entry(1, "c")}, 0});
  append({{2}, 1, {1}, {entry(2, "x")}, 0});
  restart();
  REQUIRE(has_entry({2}, 2, {2}), "An entry that the node had acknowledged was lost in a restart.");
  REQUIRE(!has_entry({2}, 3, {1}), "A deleted entry came back after a restart.");
  REQUIRE(applied().empty(), "After a restart, the node applied entries that nobody committed.");
  append({{2}, 2, {2}, {}, 2});
  REQUIRE(applied() == "ax", "A restarted node must apply the committed entries from index 1.");
}

TEST_F(Step5, ALeaderSavesItsOwnEntries) {
  const Term term = elect();
  write("a");
  const Index last = follow(2).size();
  restart();
  REQUIRE(has_entry({2}, last, term),
          "The leader lost its own entry in a restart, although it counts itself in the majority.");
}

}  // namespace
}  // namespace raft
