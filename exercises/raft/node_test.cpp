// The scripted tests of each step, for a node in any language. Yours is node 1 of five.
// limits_test.cpp continues each step's suite, and pair_test.cpp runs two of your nodes.
//
// Messages list their fields in order, with terms in braces:
//   RequestVote    {term}, last_log_index, {last_log_term}
//   AppendEntries  {term}, prev_log_index, {prev_log_term}, entries, leader_commit
#include <algorithm>
#include <array>
#include <set>

#include "commits.hpp"

namespace raft {
namespace {

// ---- Before all others, because this mistake of step 5 also fails tests of steps 1 to 4 ---------

using EmptyDiskStep5 = Script;

TEST_F(EmptyDiskStep5, StartsWithAnEmptyLog) {
  REQUIRE(next_election().last_log_index == 0,
          "The disk is empty, but the node's RequestVote has a last_log_index above 0.\n"
          "Index 0 is a placeholder, which saved.log includes.");
}

// ---- Step 1, up to its checkpoint: elect once ---------------------------------------------------

class CheckpointStep1 : public Script {
 protected:
  /// Unlike leads(), this is content with a single heartbeat.
  bool has_won() {
    wait(heartbeat_ms);
    return !take<AppendEntries>(5).empty();
  }
};

TEST_F(CheckpointStep1, StartsAnElectionAfterTheTimeout) {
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

TEST_F(CheckpointStep1, GrantsOneVotePerTerm) {
  const Voted first = campaign(2);
  REQUIRE_OF_LAST(first.granted,
                  "Node 2 was the first to ask. Expected a granted vote with its term.");
  const Term term = first.term;
  REQUIRE((ask_vote(3, {term, 0, {0}}) == Voted{term, false}),
          "Node 3 asked after node 2 got the vote of that term. Expected a reply that denies it.");
  REQUIRE(ask_vote(2, {term, 0, {0}}).granted,
          "Node 2 asked again, as if the reply had been lost. Expected the same granted vote.");
  append({term, 0, {0}, {}, 0});
  REQUIRE(!ask_vote(3, {term, 0, {0}}).granted,
          "After a heartbeat, the node voted again in the same term. Expected a denial.");
  REQUIRE(campaign(3).granted, "Node 3 was the first to ask in a new term, but got no vote.");
}

TEST_F(CheckpointStep1, NeedsAMajorityOfDistinctVoters) {
  const Term term = next_election().term;
  receive(2, Voted{term, true});
  REQUIRE(!has_won(), "The node leads with two votes out of five.");
  receive(2, Voted{term, true});
  REQUIRE(!has_won(), "The vote of node 2 arrived twice and was counted twice.");
  receive(3, Voted{term, false});
  REQUIRE(!has_won(), "Node 3 denied its vote, but the node counted it.");
  receive(4, Voted{term, true});
  REQUIRE(has_won(), "The node has three votes of five, including its own, but sent no heartbeat.");
  REQUIRE(!ask_vote(3, {term, 0, {0}}).granted, "The leader voted for a rival in its own term.");
}

// ---- Step 1: keep and replace the leader --------------------------------------------------------

using Step1 = Script;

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

TEST_F(Step1, RejectsRequestsFromEarlierTerms) {
  append({{3}, 0, {0}, {}, 0});
  REQUIRE(!ask_vote(2, {{2}, 0, {0}}).granted, "In term 3, the node granted a request of term 2.");
  REQUIRE(rejection_of({{2}, 0, {0}, {}, 0}) == Term{3},
          "In term 3, an AppendEntries of term 2 must be rejected, with term 3 in the reply.");
  const Term term = campaign(2).term;
  REQUIRE((ask_vote(2, {{3}, 0, {0}}) == Voted{term, false}),
          "A RequestVote of an earlier term must be denied, with the current term in the reply.");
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
            "A leader must send AppendEntries to every peer, every heartbeat_ms.\nNode " +
                std::to_string(peer) + " got none of term 1 in the last " +
                std::to_string(heartbeat_ms) + " ms.");
  }
}

TEST_F(Step1, ALeaderStepsDownForALaterTerm) {
  for (const Message& message : {Message(Stale{{5}}), Message(AppendEntries{{5}, 0, {0}, {}, 0})}) {
    replace_node();
    elect();
    take<RequestVote>(2);
    receive(2, message);
    REQUIRE(!leads(), "The leader of term 1 has seen term 5, but still sends heartbeats.");
    REQUIRE(take<RequestVote>(2).empty(),
            "The deposed leader started an election within one heartbeat interval.\n"
            "Expected it to wait for a whole election timeout.");
    REQUIRE(next_election().term == Term{6},
            "It has seen term 5. Expected an election for term 6.");
  }
  elect();
  REQUIRE(!ask_vote(2, {{9}, 9, {8}}).granted || !leads(),
          "The leader of term 7 voted in term 9, but still sends heartbeats.");
}

TEST_F(Step1, ACandidateStepsDownForALaterTerm) {
  const Term term = next_election().term;
  receive(2, Voted{term, true});
  receive(3, Voted{{5}, false});
  receive(4, Voted{term, true});
  REQUIRE(!leads(), "The candidate of term 1 got a reply with term 5, but kept counting votes.");
  REQUIRE(next_election().term == Term{6}, "It has seen term 5. Expected an election for term 6.");
}

TEST_F(Step1, ACandidateFollowsTheWinner) {
  const Term term = next_election().term;
  append({term, 0, {0}, {}, 0});
  receive(2, Voted{term, true});
  receive(3, Voted{term, true});
  REQUIRE(!leads(), "The candidate got a heartbeat in its own term, but kept counting votes.");
  REQUIRE(!ask_vote(3, {term, 0, {0}}).granted,
          "The node voted for itself, became a follower, and voted again in the same term.");
}

TEST_F(Step1, AVoterFollowsTheWinner) {
  const Term term = campaign(2).term;
  for (int round = 0; round < 8; ++round) {
    append({term, 0, {0}, {}, 0});
    wait(election_ms - 1);
    REQUIRE(take<RequestVote>(2).empty(),
            "The node voted for node 2, but node " + text_of(leader_of(term)) +
                " won that term. Its heartbeat must restart the\n"
                "election timer, yet the node started an election less than a timeout later.");
  }
}

TEST_F(Step1, AnEarlierTermDeposesNobody) {
  append({{2}, 0, {0}, {}, 0});
  const Term term = next_election().term;
  append({{2}, 0, {0}, {}, 0});
  receive(2, Voted{term, true});
  receive(3, Voted{term, true});
  REQUIRE(leads(), "A heartbeat of term 2 ended the election of term 3. Expected a new leader.");
  append({{2}, 0, {0}, {}, 0});
  REQUIRE(leads(), "The leader of term 3 stopped leading after a heartbeat of term 2.");
}

TEST_F(Step1, HeartbeatsAndGrantedVotesPostponeTheElection) {
  for (int round = 0; round < 8; ++round) {
    append({{1}, 0, {0}, {}, 0});
    wait(election_ms - 1);
    REQUIRE(take<RequestVote>(2).empty(),
            "The node started an election less than election_timeout_ms after a heartbeat.");
  }
  for (int round = 0; round < 4; ++round) {
    replace_node();
    const Term term{campaign(3).term.value + 1};
    take<RequestVote>(2);
    receive(4, Voted{term, false});
    wait(election_ms - 1);
    ask_vote(3, {term, 0, {0}});
    wait(election_ms - 1);
    REQUIRE(take<RequestVote>(2).empty(),
            "The node started an election less than election_timeout_ms after it granted a vote.");
  }
}

TEST_F(Step1, RejectedRequestsDoNotPostponeTheElection) {
  append({{2}, 0, {0}, {}, 0});
  const Term term = campaign(4).term;
  take<RequestVote>(2);
  for (int round = 0; round < 8 && highest_term() == term; ++round) {
    append({{1}, 0, {0}, {}, 0});
    ask_vote(3, {term, 0, {0}});
    wait(election_ms / 2);
  }
  REQUIRE(!take<RequestVote>(2).empty(),
          "For four election timeouts the node got only outdated heartbeats and requests that it\n"
          "denied. Expected an election.");
}

// ---- Step 2: AppendEntries on the follower ------------------------------------------------------

using Step2 = Commits;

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

TEST_F(Step2, AMismatchStillComesFromTheLeader) {
  for (int round = 0; round < 8; ++round) {
    append({{1}, 3, {1}, {}, 0});
    wait(election_ms - 1);
    REQUIRE(take<RequestVote>(2).empty(),
            "The node started an election less than election_timeout_ms after an AppendEntries\n"
            "from the current leader. That request failed the consistency check, but it still\n"
            "shows that the leader is alive.");
  }
  const Term term = next_election().term;
  append({term, 3, {1}, {}, 0});
  receive(2, Voted{term, true});
  receive(3, Voted{term, true});
  REQUIRE(!leads(),
          "The candidate rejected the entries of its term's leader, and kept counting votes.");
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
  REQUIRE(
      has_entry({1}, 2, {1}),
      "A delayed copy of entry 1 deleted the acknowledged entry 2, which conflicts with nothing.");
}

TEST_F(Step2, AcknowledgesOnlyWhatTheRequestVerified) {
  append({{1}, 0, {0}, {entry(1, "a"), entry(1, "b")}, 0});
  REQUIRE(append({{2}, 1, {1}, {}, 0}) == 1U,
          "A new leader's heartbeat verified entry 1, but not entry 2. Expected match_index 1.");
}

TEST_F(Step2, VotesOnlyForAnUpToDateLog) {
  append({{4}, 0, {0}, {entry(1, "a"), entry(2, "b")}, 0});
  REQUIRE(!campaign(2).granted, "The log is [t1 t2], yet the node voted for an empty log.");
  for (std::uint64_t term = 1; term <= 3; ++term) {
    for (Index index = 1; index <= 3; ++index) {
      const bool is_up_to_date = term > 2 || (term == 2 && index >= 2);
      REQUIRE(campaign(2, index, {term}).granted == is_up_to_date,
              "The node's log ends at index 2 with term 2, and the candidate's at index " +
                  text_of(index) + " with term " + text_of(term) + ".\nExpected " +
                  (is_up_to_date ? "a vote, but it got none." : "a denial, but it got the vote."));
    }
  }
}

TEST_F(Step2, ACandidateDescribesItsLastEntry) {
  append({{4}, 0, {0}, {entry(1, "a"), entry(3, "b")}, 0});
  const RequestVote request = next_election();
  REQUIRE_OF_LAST(
      request.last_log_index == 2 && request.last_log_term == Term{3},
      "The log has terms 1 3. Expected RequestVote with last_log_index 2, last_log_term 3.");
}

TEST_F(Step2, ChecksThePreviousEntryInEveryPosition) {
  for (Index prev = 1; prev <= 6; ++prev) {
    for (std::uint64_t term = 1; term <= 4; ++term) {
      for (const Log& entries : {Log{}, Log{entry(4, "x")}}) {
        start_with_stored_log();
        const AppendEntries request{{4}, prev, {term}, entries, 0};
        const std::string log = "The log is " + text_of(stored_log()) + ". ";
        if (prev <= 4 && stored_log()[prev - 1].term == Term{term}) {
          REQUIRE(append(request), log + "It has that previous entry, so expected a success.");
          continue;
        }
        REQUIRE(rejection_of(request) == Term{4},
                log + "It lacks that previous entry, so expected a failure with term 4.");
        const RequestVote end = next_election();
        REQUIRE_OF_LAST(
            end.last_log_term == stored_log().back().term && end.last_log_index == 4,
            log + "The request failed the consistency check, so it must change no entry.");
      }
    }
  }
}

TEST_F(Step2, StoresABatchInEveryPosition) {
  for_each_case([&](const Case& one) {
    start_with_stored_log();
    REQUIRE(append(one.request) == one.last_new, "The log was " + text_of(stored_log()) +
                                                     ". Expected a success with match_index " +
                                                     text_of(one.last_new) + ".");
    require_log(one.expected, "the request of term 4");
  });
}

// ---- Step 3: nextIndex and matchIndex -----------------------------------------------------------

using Step3 = Commits;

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
  const Log writes{entry(1, "a"), entry(1, "b"), entry(1, "c")};
  require_catch_up(2, {}, writes, "The leader accepted three commands.");
  take<AppendEntries>(3);
  if (!HasFailure()) require_catch_up(3, {}, writes, "The first messages to node 3 were lost.");
}

TEST_F(Step3, BacksUpUntilTheLogsMatch) {
  for_each_follower([&](const Log& log, const Log& writes) {
    require_catch_up(2, log, writes,
                     "A new leader knows nothing about node 2's log until node 2 replies.");
  });
}

TEST_F(Step3, DoesNotResendAcknowledgedEntries) {
  append({{1}, 0, {0}, {entry(1, "a")}, 0});
  const Term term = elect();
  write("b");
  Log log = follow(2, {}, {entry(1, "a"), entry(term.value, "b")});
  const auto is_up_to_date = [&](const AppendEntries& request) {
    return request.entries.empty() && request.prev_log_index == log.size();
  };
  const std::string expected =
      "Expected a heartbeat with prev_log_index " + text_of(log.size()) + " and no entries.";
  REQUIRE_OF_LAST(is_up_to_date(next_heartbeat(2)),
                  "Node 2 has acknowledged the whole log. " + expected);
  receive(2, Mismatch{term, 1, 0, {}});
  for (std::size_t round = 0; round <= log.size(); ++round) {  // enough for one entry in each
    wait(heartbeat_ms);
    for (const AppendEntries& request : take<AppendEntries>(2)) receive(2, store(request, log));
  }
  REQUIRE_OF_LAST(is_up_to_date(next_heartbeat(2)),
                  "A leader must not keep resending what a follower has acknowledged.\n"
                  "A late copy of an old rejection arrived, and node 2 then acknowledged the "
                  "entries again.\n" +
                      expected);
}

TEST_F(Step3, SurvivesDuplicateReplies) {
  append({{1}, 0, {0}, {entry(1, "a")}, 0});
  const Term term = elect();
  for (int copy = 0; copy < 4; ++copy) receive(2, Mismatch{term, 1, 0, {}});
  require_catch_up(2, {}, {entry(1, "a")}, "One rejection arrived four times.");
}

TEST_F(Step3, AReelectedLeaderStartsWithNoAcknowledgments) {
  elect();
  for (const char* text : {"a", "b", "c"}) write(text);
  follow(2, {}, {entry(1, "a"), entry(1, "b"), entry(1, "c")});
  const Log log{entry(2, "w"), entry(2, "x"), entry(2, "y"), entry(2, "z")};
  append({{2}, 0, {0}, log, 0});
  elect();
  require_catch_up(2, {log[0]}, log,
                   "In term 1, node 2 acknowledged entries that were replaced in term 2.");
}

TEST_F(Step3, ALeaderChecksTheTermOfEachReply) {
  const Term first = elect();
  for (const char* text : {"a", "b", "c"}) write(text);
  const Log log{entry(2, "w"), entry(2, "x"), entry(2, "y"), entry(2, "z")};
  append({{2}, 0, {0}, log, 0});
  elect();
  receive(3, Appended{first, 3});
  require_catch_up(3, {log[0]}, log,
                   "A leader must ignore a reply from an earlier term.\n"
                   "Node 3's reply from term 1 arrived only in term 3.");
}

// ---- Step 4: commit -----------------------------------------------------------------------------

using Step4 = Commits;

TEST_F(Step4, CommitsOnceAMajorityHasTheEntry) {
  const Term term = elect();
  write("a");
  const Index last = follow(2, {}, {entry(1, "a")}).size();
  receive(2, Appended{term, last});
  wait(heartbeat_ms);
  REQUIRE_APPLIED("", "Only the leader and node 2 have the entry: two nodes of five.");
  follow(3, {}, {entry(1, "a")});
  wait(heartbeat_ms);
  REQUIRE_APPLIED("a", "The leader and nodes 2 and 3 have the entry: three nodes of five.");
  REQUIRE(next_heartbeat(2).leader_commit == last,
          "Expected the next heartbeat to have leader_commit " + text_of(last) + ".");
}

/// Each follower stops after 0 to 3 of the leader's three commands, in every combination.
TEST_F(Step4, CommitsWhatAMajorityHasHoweverFarEachFollowerIs) {
  for (std::uint32_t levels = 0; levels < 4 * 4 * 4 * 4; ++levels) {
    std::array stops_after{levels % 4, levels / 4 % 4, levels / 16 % 4, levels / 64};
    if (!std::ranges::is_sorted(stops_after)) continue;
    std::ranges::rotate(stops_after, stops_after.begin() + levels % 7 % 4);
    replace_node();
    elect();
    std::array<Log, 4> logs;
    Log writes;
    std::string committed;
    std::string holders;
    for (const std::string command : {"a", "b", "c"}) {
      write(command);
      writes.push_back(entry(1, command));
      std::vector<core::NodeId> nodes{{1}};
      for (std::uint32_t i = 0; i < 4; ++i) {
        if (stops_after.at(i) < writes.size()) continue;
        logs.at(i) = follow(i + 2, logs.at(i), writes);
        nodes.push_back({i + 2});
      }
      if (nodes.size() >= 3) committed += command;
      holders += "\"" + command + "\" is on " + sim::node_list(nodes) + ". ";
      wait(heartbeat_ms);
      REQUIRE_APPLIED(committed, holders + "A majority is three nodes.");
    }
  }
}

TEST_F(Step4, AFollowerAppliesEachEntryOnceAndInOrder) {
  append({{1}, 0, {0}, {entry(1, "a"), entry(1, "b"), entry(1, "c")}, 2});
  REQUIRE_APPLIED("ab", "The log has the commands a, b and c, and leader_commit is 2.");
  append({{1}, 1, {1}, {}, 1});
  append({{1}, 3, {1}, {}, 3});
  REQUIRE_APPLIED("abc", "leader_commit arrived as 2, 1 (delayed) and 3.");
  append({{1}, 1, {1}, {}, 4});
  append({{1}, 3, {1}, {entry(1, "d")}, 4});
  REQUIRE_APPLIED("abcd",
                  "commit_index must never decrease. It was 3, and then came a request with "
                  "leader_commit 4\nthat verified the log only up to index 1.");
}

TEST_F(Step4, AFollowerCommitsOnlyVerifiedEntries) {
  append({{1}, 0, {0}, {entry(1, "a"), entry(1, "b")}, 0});
  append({{2}, 2, {2}, {}, 2});
  REQUIRE_APPLIED("", "leader_commit 2 came in a request that the node had to reject.");
  append({{2}, 1, {1}, {}, 2});
  REQUIRE_APPLIED("a", "leader_commit is 2, but the logs are known to match only up to index 1.");
}

TEST_F(Step4, AFollowerCommitsInEveryPosition) {
  for_each_case([&](Case one) {
    for (const Index commit : {std::max<Index>(one.last_new, 1) - 1, Index{5}}) {
      start_with_stored_log();
      one.request.leader_commit = commit;
      append(one.request);
      REQUIRE_APPLIED(commands_in(one.expected, std::min(commit, one.last_new)),
                      "The log has the commands " + commands_in(one.expected, one.expected.size()) +
                          ". The request verified it up to index " + text_of(one.last_new) +
                          ", and leader_commit is " + text_of(commit) + ".");
    }
  });
}

TEST_F(Step4, Figure8CountsReplicasOnlyInTheCurrentTerm) {
  const std::string figure_8 =
      "In term 3, a majority has acknowledged only the entry of term 1.\n"
      "A node with an entry of term 2 could still be elected and overwrite it (Figure 8).";
  append({{1}, 0, {0}, {entry(1, "a")}, 0});
  append({{2}, 0, {0}, {}, 0});
  const Term term = elect();
  receive(2, Appended{term, 1});
  receive(3, Appended{term, 1});
  wait(heartbeat_ms);
  REQUIRE_APPLIED("", figure_8);
  write("b");
  receive(4, Appended{term, 1});
  wait(heartbeat_ms);
  REQUIRE_APPLIED("", figure_8);
  for (const std::uint32_t id : {2U, 3U})
    follow(id, {entry(1, "a")}, {entry(1, "a"), entry(3, "b")});
  wait(heartbeat_ms);
  REQUIRE_APPLIED("ab",
                  "A majority has an entry of the current term, which commits all before it.");
}

TEST_F(Step4, IgnoresAcknowledgmentsFromAnEarlierTerm) {
  const Term first = elect();
  for (const char* text : {"a", "b", "c"}) write(text);
  follow(2, {}, {entry(1, "a"), entry(1, "b"), entry(1, "c")});
  append({{2}, 0, {0}, {entry(2, "x")}, 0});
  elect();
  write("y");
  write("z");
  follow(4, {}, {entry(2, "x"), entry(3, "y"), entry(3, "z")});
  wait(heartbeat_ms);
  REQUIRE_APPLIED("", "In term 3, only node 4 has acknowledged entries. Node 2 did so in term 1.");
  receive(3, Appended{first, 3});
  wait(heartbeat_ms);
  REQUIRE_APPLIED("",
                  "In term 3, only node 4 has acknowledged entries. Node 3's reply is of term 1.");
}

// ---- Step 5: persistence ------------------------------------------------------------------------

using Step5 = Commits;

TEST_F(Step5, RemembersItsTerm) {
  append({{3}, 0, {0}, {entry(1, "a")}, 0});
  restart();
  REQUIRE(next_election().term == Term{4},
          "The node saw term 3 and restarted. Its next election must be for term 4.");
  const Term term = campaign(2).term;  // denied, because its log is behind
  restart();
  REQUIRE(next_election().term.value == term.value + 1,
          "The node denied a vote in term " + text_of(term) +
              " and restarted. Its next election must be for the term after that.");
}

TEST_F(Step5, RemembersItsVote) {
  const Term first = campaign(2).term;
  restart();
  REQUIRE(!ask_vote(3, {first, 0, {0}}).granted,
          "The node voted for node 2, restarted, and voted for node 3 in the same term.");
  append({first, 0, {0}, {entry(1, "a")}, 0});
  const Term second = campaign(4).term;  // denied, because its log is behind
  ask_vote(2, {second, 1, {1}});
  restart();
  REQUIRE(!ask_vote(3, {second, 1, {1}}).granted,
          "The node was already in that term when it voted for node 2. After a restart, it voted\n"
          "for node 3 too.");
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
  REQUIRE_APPLIED("", "The node has restarted, and nobody has committed its entries.");
  append({{2}, 2, {2}, {}, 2});
  REQUIRE_APPLIED("ax", "The node has restarted, and leader_commit is 2.");
}

/// Fewer cases than in step 2, because a restart takes a new process.
TEST_F(Step5, RemembersABatchInEveryPosition) {
  for_each_case([&](const Case& one) {
    if (one.request.entries.size() != 3) return;
    start_with_stored_log();
    append(one.request);
    restart();
    require_log(one.expected, "the request of term 4 and a restart");
  });
}

TEST_F(Step5, ALeaderSavesItsOwnEntries) {
  const Term term = elect();
  write("a");
  const Index last = follow(2, {}, {entry(1, "a")}).size();
  restart();
  REQUIRE(has_entry({2}, last, term),
          "The leader lost its own entry in a restart, although it counts itself in the majority.");
}

}  // namespace
}  // namespace raft
