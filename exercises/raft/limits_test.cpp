// Continues the suites of node_test.cpp with exact timing, other clusters, long logs, and nodes
// that change their role or restart more than once.
#include <chrono>

#include "commits.hpp"

namespace raft {
namespace {

using Step1 = Script;
using Step2 = Commits;
using Step3 = Commits;
using Step4 = Commits;
using Step5 = Commits;

TEST_F(Step1, WaitsOneToTwoOfTheConfiguredElectionTimeouts) {
  for (const int timeout_ms : {120, 700}) {
    election_ms = timeout_ms;
    heartbeat_ms = 20;
    const int longest_ms = 2 * election_ms + heartbeat_ms;  // a design may poll its deadline
    replace_node();
    summarize("election_timeout_ms is " + std::to_string(election_ms) + ", and nobody replies",
              [&] {
                for (std::uint64_t term = 1; term <= 20; ++term) {
                  const core::Instant before = now();
                  next_election();
                  const auto waited_ms = (now() - before) / std::chrono::milliseconds(1);
                  REQUIRE_OF_LAST(waited_ms >= election_ms && waited_ms <= longest_ms,
                                  "The node waited " + std::to_string(waited_ms) +
                                      " ms for election number " + text_of(term) +
                                      ". Expected one to two election timeouts.");
                }
              });
    if (HasFailure()) return;
  }
}

TEST_F(Step1, NeedsMoreThanHalfOfAnyNumberOfNodes) {
  for (const std::uint32_t size : {2U, 3U, 4U, 6U, 7U, 101U}) {
    cluster_size = size;
    summarize("in a new cluster of " + text_of(size) + ", node 1 is a candidate", [&] {
      replace_node();
      const Term term = next_election().term;
      REQUIRE(size == 2 || !take<RequestVote>(size).empty(), "A candidate must ask every peer.");
      for (std::uint32_t id = 2; id < majority(); ++id) receive(id, Voted{term, true});
      const std::string votes = " of " + text_of(size) + " votes, including its own";
      REQUIRE(!leads(), "The node leads with " + text_of(majority() - 1) + votes + ".");
      receive(size, Voted{term, true});
      REQUIRE(leads(), "The node has " + text_of(majority()) + votes + ", but node " +
                           text_of(size) + " gets no heartbeat.");
    });
    if (HasFailure()) return;
  }
}

TEST_F(Step1, DenialsDoNotEndAnElection) {
  const Term term = next_election().term;
  for (const std::uint32_t id : {2U, 3U}) receive(id, Voted{term, false});
  for (const std::uint32_t id : {4U, 5U}) receive(id, Voted{term, true});
  REQUIRE(leads(), "The node has three votes of five, including its own, but sent no heartbeat.");
}

TEST_F(Step1, ALeaderStaysInOfficeAndKeepsTheConfiguredInterval) {
  heartbeat_ms = 20;
  replace_node();
  const Term term = elect();
  summarize("heartbeat_ms is 20, and node 2 never replies", [&] {
    for (std::uint64_t round = 1; round <= 120; ++round) {
      REQUIRE(next_heartbeat(2).term == term, "Node 2 got no heartbeat of term 1 in interval " +
                                                  text_of(round) + " after the election.");
    }
  });
}

TEST_F(Step1, AFormerLeaderWaitsAFullTimeoutAndNeedsNewVotes) {
  for (const Message& message : {Message(Stale{{1'005}}), Message(Voted{{1'005}, false})}) {
    summarize("a new node 1 is the leader of term 1", [&] {
      replace_node();
      elect();
      wait(2 * election_ms);
    });
    take<RequestVote>(2);
    receive(2, message);
    wait(election_ms - 1);
    REQUIRE(take<RequestVote>(2).empty(),
            "The node started an election less than election_timeout_ms after it was deposed.");
    const Term term = next_election().term;
    REQUIRE_OF_LAST(term == Term{1'006},
                    "It has seen term 1005. Expected an election for term 1006.");
    receive(4, Voted{term, true});
    REQUIRE(!leads(), "The node leads with two votes of five. Those of term 1 no longer count.");
  }
}

TEST_F(Step2, ACandidateThatCannotWinDoesNotPostponeTheElection) {
  append({{1}, 0, {0}, {entry(1, "a")}, 0});
  bool has_started = false;
  for (int round = 0; round < 5 && !has_started; ++round) {
    ask_vote(3, {{highest_term().value + 1}, 0, {0}});
    wait(election_ms / 2);
    has_started = !take<RequestVote>(2).empty();
  }
  REQUIRE(has_started,
          "For more than two election timeouts the node got only requests that it denied.\n"
          "Expected an election, because a higher term alone does not restart the timer.");
}

TEST_F(Step2, ADeniedRequestDoesNotUseUpTheVote) {
  append({{1}, 0, {0}, {entry(1, "a")}, 0});
  const Term term = campaign(2).term;
  REQUIRE(ask_vote(3, {term, 1, {1}}).granted,
          "The node denied node 2, whose log is behind. Expected its vote for node 3.");
}

TEST_F(Step2, StoresAndReplacesMoreThanAThousandEntries) {
  REQUIRE(append({{1}, 0, {0}, long_log(1, 1'100), 0}) == 1'100U,
          "An empty log got 1,100 entries. Expected success with match_index 1100.");
  REQUIRE(!campaign(2, 999, {1}).granted, "The node voted for a log that is 101 entries behind.");
  const Term term{highest_term().value + 1};
  append({term, 1, {1}, {entry(1, "b")}, 0});
  REQUIRE(has_entry(term, 1'100, {1}), "Entry 1100 was deleted, but it conflicts with nothing.");
  append({term, 2, {1}, {entry(term.value, "x")}, 0});
  const RequestVote end = next_election();
  REQUIRE_OF_LAST(
      end.last_log_index == 3 && end.last_log_term == term,
      "Entry 3 was replaced, so the log must end there, but RequestVote has last_log_index " +
          text_of(end.last_log_index) + ".");
}

TEST_F(Step3, TheOnlyNodeOfAClusterLeads) {
  cluster_size = 1;
  replace_node();
  wait(3 * election_ms);
  REQUIRE(!result<Refused>(write("a")),
          "In a cluster of one, the node's own vote is a majority, but it accepts no command.");
}

TEST_F(Step3, ADeposedLeaderAcceptsNoCommands) {
  elect();
  receive(2, Stale{{2}});
  REQUIRE(result<Refused>(write("a")), "The node has seen term 2, but still accepts commands.");
}

TEST_F(Step3, CommandsAndRepliesDoNotPostponeHeartbeats) {
  elect();
  Log log;
  summarize("a command arrives every 25 ms, and only node 2 acknowledges", [&] {
    for (int round = 0; round < 6; ++round) {
      take<AppendEntries>(3);
      for (int half = 0; half < 2; ++half) {
        write("a");
        for (const AppendEntries& request : take<AppendEntries>(2)) receive(2, store(request, log));
        wait(heartbeat_ms / 2);
      }
      REQUIRE(!take<AppendEntries>(3).empty(), "Node 3 got no AppendEntries for heartbeat_ms.");
    }
  });
}

/// Node 3 completes a majority. A few more requests are fine, for example to announce that commit.
TEST_F(Step3, StopsSendingToAFollowerThatLacksNothing) {
  constexpr int max_requests = 10;
  summarize("node 1 is elected, and gets a command", [&] {
    elect();
    write("a");
  });
  for (const std::uint32_t id : {2U, 3U}) {
    Log log;
    summarize("node " + text_of(id) + " gets that command, and acknowledges it",
              [&] { log = follow(id, {}, {entry(1, "a")}); });
    REQUIRE(!writes_in(log).empty(), "Node " + text_of(id) + " never got the leader's command.");
    take<AppendEntries>(id);
    receive(id, Appended{{1}, log.size()});
    int requests = 0;
    for (auto sent = take<AppendEntries>(id); !sent.empty(); sent = take<AppendEntries>(id)) {
      if (++requests > max_requests) break;
      receive(id, store(sent.back(), log));
    }
    REQUIRE_OF_LAST(requests <= max_requests,
                    "Node " + text_of(id) + " has the whole log, but the leader answered " +
                        std::to_string(requests) +
                        " replies in a row with another\n"
                        "AppendEntries. That exchange never ends. Expected it to wait for the next "
                        "heartbeat.");
  }
}

TEST_F(Step3, SurvivesTheRejectionOfARequestFromItsEarlierTerm) {
  const Term first = elect();
  write("a");
  receive(3, Stale{{first.value + 1}});
  receive(2, Stale{elect()});
  require_catch_up(2, {}, {entry(1, "a")},
                   "Node 2 rejected a late request of term 1, with term 3 and conflict_index 0.");
}

TEST_F(Step3, BringsAFollowerUpToDateFromFarBehind) {
  const std::size_t limit = Config{}.max_entries;  // of the real hosts
  max_entries = 8;
  replace_node();
  Log writes = long_log(1, 1'100);
  append({{1}, 0, {0}, writes, 0});
  Log log(writes.begin(), writes.begin() + 590);
  writes.push_back(entry(elect().value, "x"));
  write("x");
  const auto catch_up = [&] {
    for (int round = 0; round < 2'600 && log.back() != writes.back(); ++round) {
      const std::vector<AppendEntries> requests = take<AppendEntries>(2);
      for (const AppendEntries& request : requests) {
        REQUIRE(
            request.entries.size() <= limit,
            "The leader put " + text_of(request.entries.size()) +
                " entries into one AppendEntries, but the limit is " + text_of(limit) +
                ".\nA real host drops a message that is too large, so that follower would never "
                "catch up.\nbatch(log, first) returns as many entries as fit.");
      }
      if (requests.empty()) wait(heartbeat_ms);
      if (!requests.empty()) receive(2, store(requests.back(), log));
    }
    REQUIRE(
        writes_in(log) == writes,
        "Expected node 2 to get all 1,101 commands, but it has " + text_of(writes_in(log).size()) +
            " after 2,600 rounds.\nOf the requests that the leader sends it at once, all but the "
            "last are lost.");
  };
  summarize("node 2 has the first 590 entries, and gets only the last AppendEntries of each round",
            catch_up);
}

TEST_F(Step4, CommitsWithMoreThanHalfOfAnyNumberOfNodes) { commit_in_clusters_of_every_size(); }

TEST_F(Step4, CommitsOnlyWhatAMajorityHasOfALongLog) { commit_in_a_long_log(); }

TEST_F(Step4, AFollowerAppliesMoreThanAThousandEntriesAtOnce) {
  const Log log = long_log(1, 1'100);
  append({{1}, 0, {0}, log, 0});
  append({{2}, 1'100, {1}, {}, 1'050});
  REQUIRE(applied() == commands_in(log, 1'050),
          "leader_commit is 1050. Expected those commands to be applied, in order, but the node\n"
          "has applied " +
              text_of(applied().size()) + ".");
}

TEST_F(Step4, ChangingItsRoleAppliesNothingTwice) {
  const Log inherited{entry(1, "a"), entry(1, "a")};
  append({{1}, 0, {0}, inherited, 1});
  const Log writes{entry(1, "a"), entry(1, "a"), entry(elect().value, "b")};
  write("b");
  Index last = 0;
  summarize("nodes 2 and 3 acknowledge the whole log", [&] {
    for (const std::uint32_t id : {2U, 3U}) last = follow(id, inherited, writes).size();
    wait(heartbeat_ms);
  });
  REQUIRE_APPLIED("aab",
                  "The node applied entry 1 as a follower, and committed the rest as leader.");
  append({{3}, last, {2}, {entry(3, "c")}, last + 1});
  REQUIRE_APPLIED("aabc", "The next leader has committed one more entry.");
}

TEST_F(Step5, KeepsItsTermAndVoteThroughHeartbeatsAndRestarts) {
  append({{4}, 0, {0}, {}, 0});
  restart();
  REQUIRE(rejection_of({{3}, 0, {0}, {}, 0}) == Term{4},
          "The node replied to a heartbeat of term 4 and restarted. It must reject term 3.");
  const Term term = campaign(2).term;
  append({term, 0, {0}, {entry(1, "a")}, 0});
  restart();
  REQUIRE(!ask_vote(3, {term, 1, {1}}).granted,
          "The node voted for node 2, got a heartbeat, restarted, and voted for node 3 too.");
  REQUIRE((ask_vote(2, {term, 1, {1}}) != Voted{term, false}),
          "Node 2 asked again after the restart, and was denied. Expected the same granted vote.");
  next_election();
  const Term second = next_election().term;
  restart();
  REQUIRE(next_election().term.value == second.value + 1,
          "The node restarted during its second election in a row, in term " + text_of(second) +
              ".\nIts next election must be for the term after that.");
}

TEST_F(Step5, RemembersMoreThanAThousandEntriesAcrossTwoRestarts) {
  Log log = long_log(1, 1'100);
  append({{1}, 0, {0}, log, 1'000});
  append({{1}, 0, {0}, {log[0]}, 0});
  restart();
  log.push_back(entry(2, "x"));
  REQUIRE(append({{2}, 1'100, {1}, {log.back()}, 0}),
          "The node acknowledged 1,100 entries, but lacks the last one after a restart.");
  restart();
  append({{2}, 1'101, {2}, {}, 1'101});
  REQUIRE(applied() == commands_in(log, log.size()),
          "After two restarts, leader_commit is 1101. Expected those commands to be applied, in\n"
          "order, but the node has applied " +
              text_of(applied().size()) + ".");
}

}  // namespace
}  // namespace raft
