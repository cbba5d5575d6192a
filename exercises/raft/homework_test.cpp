// The scripted tests of the optional steps 6 and 7. node_test.cpp explains the notation.
//
// They set snapshot_threshold() to 3, and accept a snapshot that is taken one entry late.
// A failure reports only what was observed, so the helpers verify each step of a setup.
#include <functional>
#include <map>
#include <set>

#include "positions.hpp"
#include "proof/request_labels.hpp"

namespace raft {
namespace {

// ---- Step 6: snapshots --------------------------------------------------------------------------

class Step6 : public Positions {
 protected:
  Step6() { snapshot_threshold = 3; }

  /// Entries of term 1, with one letter for each command.
  static Log entries(const std::string& commands) {
    Log log;
    for (const char command : commands) log.push_back(entry(1, {command}));
    return log;
  }

  /// Sends an AppendEntries that continues the node's log.
  void accept(const AppendEntries& request) {
    const Index last = request.prev_log_index + request.entries.size();
    REQUIRE(append(request) == last,
            "This request needs a success with match_index " + text_of(last) + ".");
  }

  /// Sends the snapshot after `commands`.
  void offer(Term term, const std::string& commands, Term last_term,
             std::vector<SnapshotPart> parts = {}) {
    const Index last = commands.size();
    parts.insert(parts.begin(), SnapshotHead{last, last_term, {}});
    parts.emplace_back(MachinePart{kv::Pair{"key", core::Bytes(commands), last}});
    parts.emplace_back(MachinePart{kv::Changes{last}});
    take<Appended>(leader_of(term));
    receive(leader_of(term), InstallSnapshot{term, last, last_term, 0, true, parts});
  }

  /// The same, and the node must acknowledge it. It may also acknowledge all that it has applied.
  void install(Term term, const std::string& commands, Term last_term,
               const std::vector<SnapshotPart>& parts = {}) {
    const Index last = commands.size();
    const Index highest = std::max<Index>(last, applied().size());
    offer(term, commands, last_term, parts);
    const auto replies = take<Appended>(leader_of(term));
    const Appended reply = replies.empty() ? Appended{} : replies.back();
    REQUIRE_OF_LAST(reply.term == term && reply.match_index >= last && reply.match_index <= highest,
                    "on_install_snapshot (TypeScript: onInstallSnapshot) must reply with an "
                    "AppendEntriesReply: success in term " +
                        text_of(term) + ", with match_index " + text_of(last) + ".");
  }

  /// The node has acknowledged these commands, the last in term 1. The leader now commits them.
  void require_entries(Term term, const std::string& commands, const std::string& rule) {
    const Index last = commands.size();
    REQUIRE(append({term, last, {1}, {}, last}),
            "The node acknowledged entry " + text_of(last) +
                ", but does not accept a heartbeat that follows it.\n" + rule);
    REQUIRE_APPLIED(commands, rule);
  }

  /// Runs a case twice, because a restart shows what is on the disk but also repairs the memory.
  void with_and_without_restart(const std::function<void()>& prepare,
                                const std::function<void()>& check) {
    prepare();
    if (!HasFailure()) check();
    if (HasFailure()) return;
    summarize("the test repeats this case with a new node 1, to check what it has saved", [&] {
      replace_node();
      prepare();
    });
    restart();
    check();
  }

  /// `late` reaches a node that has "abc" in its snapshot, and "d" in its log.
  void require_safety_after(const AppendEntries& late) {
    Index match_index = 0;
    const auto prepare = [&] {
      install({1}, "abc", {1});
      accept({{1}, 3, {1}, entries("d"), 3});
      match_index = append(late).value_or(0);
      REQUIRE_OF_LAST(match_index <= std::max<Index>(late.prev_log_index + late.entries.size(), 3),
                      "The reply acknowledges more than the request and the snapshot contain.");
      REQUIRE_APPLIED("abc", "The late request commits nothing.");
    };
    with_and_without_restart(prepare, [&] {
      require_entries({1}, match_index == 5 ? "abcde" : "abcd",
                      "Skip the entries that are in the snapshot, and treat the others as usual.");
    });
  }

  /// `request` begins inside the node's snapshot, which ends at index 3.
  void require_acknowledgment_of(const AppendEntries& request) {
    install({1}, "abc", {1});
    if (append(request) >= std::min<Index>(request.prev_log_index + request.entries.size(), 3))
      return;
    const auto rejections = take<Mismatch>(5);  // another design moves the leader past the snapshot
    REQUIRE_OF_LAST(
        !rejections.empty() && rejections.back().prev_log_index == 4,
        "Entry 1 is in the snapshot, so it is committed and matches the leader's entry 1.\n"
        "If the node rejects or ignores this request, the leader may repeat it forever.");
  }

  /// Plays node 2 with `log` until it gets a snapshot. Term 0: it got none.
  InstallSnapshot snapshot_for(Log log) {
    for (int round = 0; round < 30; ++round) {
      if (const auto sent = take<InstallSnapshot>(2); !sent.empty()) return sent.back();
      const auto requests = take<AppendEntries>(2);
      if (requests.empty()) wait(heartbeat_ms);
      for (const auto& request : requests) receive(2, store(request, log));
    }
    return {};
  }

  Term lead() {
    Term term;
    summarize("node 1 starts an election, and nodes 2 and 3 vote for it", [&] {
      term = elect();
      REQUIRE(term != Term{}, "The node has no leader, but it starts no election.");
    });
    return term;
  }

  /// These nodes acknowledge all that the leader sends, which must reach the end of its log.
  void replicate(const std::vector<core::NodeId>& followers = {{3}, {4}}) {
    const Index last = last_saved_index();
    summarize("node 1 replicates its log to " + sim::node_list(followers), [&] {
      std::map<core::NodeId, Index> reached;
      for (int round = 1; round <= 5; ++round) {
        wait(heartbeat_ms);
        for (const core::NodeId id : followers) {
          for (const Appended& reply : acknowledgments_from(id.value)) {
            reached[id] = std::max(reached[id], reply.match_index);
            receive(id.value, reply);
          }
          REQUIRE_OF_LAST(round < 5 || reached[id] >= last,
                          "The leader's log ends at index " + text_of(last) +
                              ", but after five heartbeats, its requests to " + label(id) +
                              " reach only index " + text_of(reached[id]) +
                              ".\nCheck that batch gets a position in the list, not an index.");
        }
      }
    });
  }

 private:
  std::vector<Appended> acknowledgments_from(std::uint32_t id) {
    std::vector<Appended> replies;
    for (const InstallSnapshot& sent : take<InstallSnapshot>(id)) {
      replies.push_back({sent.term, sent.last_included_index});
    }
    for (const AppendEntries& sent : take<AppendEntries>(id)) {
      replies.push_back({sent.term, sent.prev_log_index + sent.entries.size()});
    }
    return replies;
  }
};

TEST_F(Step6, AFollowerCompactsItsLog) {
  std::set<Index> snapshots;
  for (Index last = 1; last <= 9; ++last) {
    accept({{1}, last - 1, {last == 1 ? 0U : 1U}, entries("x"), last});
    REQUIRE_APPLIED(std::string(last, 'x'),
                    "The leader has committed entry " + text_of(last) + ".");
    REQUIRE(last <= snapshot_index() + 4,
            "The node has applied " + text_of(last) + " entries, and " +
                text_of(last - snapshot_index()) +
                " of them are in no saved snapshot.\n"
                "snapshot_threshold() is 3 here, so a snapshot should have replaced at least 3.");
    if (snapshot_index() > 0) snapshots.insert(snapshot_index());
    REQUIRE(snapshots.size() <= last / 2,
            "The node takes snapshots too often. Apply snapshot_threshold() entries, here 3, "
            "between two snapshots.");
  }
}

TEST_F(Step6, ALeaderCompactsItsLogAlthoughAFollowerIsDown) {
  lead();
  for (const char command : std::string("abcde")) write({command});
  replicate();
  REQUIRE_APPLIED("abcde", "Nodes 3 and 4 have acknowledged all that the leader has saved.");
  REQUIRE(snapshot_index() > 0, "The leader has applied five commands, but has saved no snapshot.");
}

TEST_F(Step6, RestartsFromItsSnapshotAndTheEntriesAfterIt) {
  accept({{1}, 0, {0}, entries("abcdef"), 4});
  accept({{1}, 6, {1}, entries("g"), 4});
  REQUIRE_APPLIED("abcd", "The leader has committed four entries.");
  REQUIRE(snapshot_index() > 0, "The node has applied four entries, but has saved no snapshot.");
  REQUIRE(snapshot_index() <= 4, "Only four entries are applied, so the snapshot claims too many.");
  restart();
  REQUIRE_APPLIED(std::string("abcd").substr(0, snapshot_index()),
                  "A snapshot must hold the state at exactly its last index.");
  require_entries(
      {1}, "abcdefg",
      "Save the entries after a snapshot with it, and apply exactly those after a restart.");
}

TEST_F(Step6, InstallsAndSavesASnapshot) {
  install({2}, "ab", {1});
  REQUIRE_APPLIED("ab", "The snapshot must replace the state machine.");
  restart();
  REQUIRE_APPLIED("ab", "The node acknowledged a snapshot, so the snapshot must survive a crash.");
}

TEST_F(Step6, ContinuesAfterAnInstalledSnapshot) {
  install({1}, "ab", {1});
  REQUIRE(append({{1}, 2, {1}, entries("cd"), 3}) == 4U, "Entries 3 and 4 follow the snapshot.");
  REQUIRE(!has_entry({2}, 4, {2}), "Entry 4 has term 1, so the consistency check must fail.");
  accept({{2}, 3, {1}, {entry(2, "X")}, 4});
  REQUIRE_APPLIED("abcX", "The leader of term 2 has replaced entry 4, and committed it.");
}

TEST_F(Step6, RejectsASnapshotFromAnEarlierTerm) {
  append({{2}, 0, {0}, {}, 0});
  offer({1}, "ab", {1});
  REQUIRE_APPLIED("", "The snapshot came from a deposed leader.");
  REQUIRE(snapshot_index() == 0, "The node saved the snapshot of a deposed leader.");
  REQUIRE(!take<Stale>(5).empty() || !take<Mismatch>(5).empty(),
          "Reply with a failure, so that the deposed leader learns the current term.");
}

TEST_F(Step6, ASnapshotCountsAsAHeartbeat) {
  const Term term = next_election().term;
  for (int round = 0; round < 5; ++round) {
    install(term, "ab", {1});
    wait(election_ms - heartbeat_ms);
    REQUIRE(highest_term() == term, "Every snapshot from the leader must postpone the election.");
  }
  for (const std::uint32_t voter : {2U, 3U}) receive(voter, Voted{term, true});
  REQUIRE(!leads(), "A candidate that gets a snapshot in its own term must become a follower.");
}

TEST_F(Step6, ElectionsCountTheEntriesInTheSnapshot) {
  install({2}, "abc", {1});
  const RequestVote request = next_election();
  REQUIRE_OF_LAST(request.last_log_index == 3 && request.last_log_term == Term{1},
                  "The last entry has index 3 and term 1, although it is in the snapshot.");
  REQUIRE(!campaign(2, 2, {1}).granted, "The candidate lacks entry 3, which is in the snapshot.");
  REQUIRE(campaign(2, 3, {1}).granted, "The candidate's log is as up-to-date as the snapshot.");
}

TEST_F(Step6, ASnapshotHasTheTermOfItsLastEntry) {
  Log log = entries("abcd");
  log.push_back(entry(2, "e"));
  accept({{3}, 0, {0}, log, 4});
  lead();
  const InstallSnapshot sent = snapshot_for({});
  REQUIRE_OF_LAST(sent.done, "Node 2 has an empty log, but it got no snapshot.");
  REQUIRE_OF_LAST(sent.last_included_term == Term{1},
                  "Node 2 needs a snapshot with last_term 1, the term of its last entry.");
}

TEST_F(Step6, SurvivesALateRequestThatLiesInsideTheSnapshot) {
  require_safety_after({{1}, 0, {0}, entries("ab"), 0});
}

TEST_F(Step6, SurvivesALateRequestThatBeginsInsideTheSnapshot) {
  require_safety_after({{1}, 1, {1}, entries("bcde"), 0});
}

TEST_F(Step6, AcceptsEntriesFromALeaderThatMissedItsReplies) {
  require_acknowledgment_of({{1}, 1, {1}, entries("bcd"), 1});
}

TEST_F(Step6, AcknowledgesARequestThatLiesInsideTheSnapshot) {
  require_acknowledgment_of({{1}, 1, {1}, entries("b"), 1});
}

TEST_F(Step6, AnOldSnapshotUndoesNothing) {
  const std::string rule = "A snapshot of committed entries must change neither log nor state.";
  const auto prepare = [&] {
    accept({{1}, 0, {0}, entries("abx"), 2});
    install({2}, "a", {1});
    REQUIRE_APPLIED("ab", rule);
  };
  with_and_without_restart(prepare, [&] { require_entries({2}, "abx", rule); });
}

TEST_F(Step6, AnOldSnapshotDoesNotReplaceANewerSnapshot) {
  const auto install_old = [&] {
    for (const char* commands : {"ab", "abc"}) install({1}, commands, {1});
    REQUIRE_APPLIED("abcd",
                    "Entries 1 to 4 came in a snapshot, so they count as committed. "
                    "An older snapshot must change nothing.");
  };
  install({1}, "abcd", {1});
  install_old();
  restart();
  REQUIRE_APPLIED("abcd", "An older snapshot must not replace the snapshot on the disk.");
  install_old();
}

TEST_F(Step6, KeepsTheEntriesAfterAMatchingSnapshot) {
  const auto prepare = [&] {
    accept({{1}, 0, {0}, entries("abcd"), 0});
    install({2}, "ab", {1});
  };
  with_and_without_restart(prepare, [&] {
    require_entries({2}, "abcd",
                    "If the log has a snapshot's last entry, take the snapshot's state, "
                    "and keep and save the later entries.");
  });
}

TEST_F(Step6, DiscardsTheEntriesAfterAConflictingSnapshot) {
  const auto prepare = [&] {
    accept({{1}, 0, {0}, entries("abcd"), 0});
    install({2}, "abX", {2});
    REQUIRE_APPLIED("abX", "The snapshot must replace the state machine.");
  };
  with_and_without_restart(prepare, [&] {
    REQUIRE(next_election().last_log_index == 3,
            "Entry 3 had term 1, but the snapshot ends with term 2 there.\n"
            "Entry 4 followed the conflicting entry, so the log must now end at index 3.");
  });
}

TEST_F(Step6, SendsTheStateAtTheIndexOfTheSnapshot) {
  install({1}, "abc", {1});
  accept({{1}, 3, {1}, entries("d"), 4});
  lead();
  const InstallSnapshot sent = snapshot_for(entries("ab"));
  REQUIRE_OF_LAST(sent.done, "Node 2 lacks entry 3, which is compacted, but it got no snapshot.");
  const std::string expected = std::string("abcd").substr(0, sent.last_included_index);
  const MachinePart state{kv::Pair{"key", core::Bytes(expected), expected.size()}};
  REQUIRE_OF_LAST(std::ranges::count(sent.parts, SnapshotPart(state)) == 1,
                  "A snapshot must hold the state at exactly its last index: here, after " +
                      commands_text(expected) +
                      ".\nIf its state is newer, node 2 will apply the later entries twice.");
}

TEST_F(Step6, RepeatsALostSnapshotAndThenSendsEntries) {
  install({1}, "abc", {1});
  accept({{1}, 3, {1}, entries("d"), 3});
  const Term term = lead();
  REQUIRE(snapshot_for(entries("ab")).done, "Node 2 lacks entry 3, but it got no snapshot.");
  tell("that snapshot is lost");
  REQUIRE(snapshot_for(entries("ab")).done, "Node 2 still needs the snapshot, but did not get it.");
  receive(2, Appended{term, 3});
  require_catch_up(2, entries("abc"), entries("abcd"), "Node 2 has acknowledged the snapshot.");
}

TEST_F(Step6, CatchesUpAFollowerThatLacksOnlyTheLastEntryOfTheSnapshot) {
  const Entry command = entry(lead().value, "x");
  Log log;  // of node 2
  for (int writes = 0; writes < 5 && snapshot_index() == 0; ++writes) {
    replicate({{2}});
    log.resize(last_saved_index(), command);
    write("x");
    replicate();
  }
  const Index missing = log.size() + 1;
  take<AppendEntries>(2);
  tell("node 2 has not received entry " + text_of(missing) + ", and node 1 " +
       (snapshot_index() > 0 ? "has a snapshot up to index " + text_of(snapshot_index())
                             : "has no snapshot"));
  for (int round = 0; round < 5 && log.size() < missing; ++round) {
    wait(heartbeat_ms);
    if (!take<InstallSnapshot>(2).empty()) return;
    for (const AppendEntries& request : take<AppendEntries>(2)) receive(2, store(request, log));
  }
  REQUIRE_OF_LAST(log.size() >= missing, "Node 2 got neither the missing entry nor a snapshot.");
  REQUIRE_OF_LAST(log[missing - 1] == command,
                  "Node 2 got an entry at index " + text_of(missing) +
                      " that is not the client's command.\n"
                      "Is it the sentinel? A snapshot also replaces its last entry.");
}

TEST_F(Step6, ANewLeaderCommitsAfterItsSnapshot) {
  install({1}, "abcdefgh", {1});
  lead();
  write("i");
  REQUIRE_APPLIED("abcdefgh", "No follower has acknowledged the new command yet.");
  replicate();
  REQUIRE_APPLIED("abcdefghi", "Nodes 3 and 4 have acknowledged all that the leader has saved.");
}

// ---- Step 7: client sessions --------------------------------------------------------------------

class Step7 : public Step6 {
 protected:
  struct Write {
    std::string text;
    Once once;
  };

  const Write a{"a", {{7}, 1}}, b{"b", {{7}, 2}}, c{"c", {{8}, 1}}, d{"d", {{9}, 1}};

  /// The leader of term 1 sends these writes after index `previous`, and commits them.
  void commit(Index previous, const std::vector<Write>& writes) {
    send(previous, writes, previous + writes.size());
  }

  void send(Index previous, const std::vector<Write>& writes, Index leader_commit) {
    Log log;
    for (const auto& [text, once] : writes) {
      log.push_back({{1}, Change{kv::Append{"key", core::Bytes(text)}, once}});
      const Index index = previous + log.size();
      const bool is_retry = first_index_.try_emplace(once, index).first->second != index;
      tell("entry " + text_of(index) + " is " + exercise::in_quotes(text) + ", " +
           (is_retry ? "a retry of " : "") + text_of(once));
    }
    accept({{1}, previous, {previous == 0 ? 0U : 1U}, log, leader_commit});
  }

  /// The leader gets this write from a client, and must reply with that version of the key.
  void require_result(const Write& sent, kv::Version version, const std::string& why) {
    const std::uint64_t request = write(sent.text, sent.once);
    replicate();
    const auto* refused = result<Refused>(request);
    REQUIRE_OF_LAST(refused == nullptr || refused->reason != Refusal::invalid,
                    "The leader rejected a write in a session. Call "
                    "accept_sessions (TypeScript: acceptSessions) at the start.");
    REQUIRE_OF_LAST(refused == nullptr,
                    why + "\nBut the client got " + result_label(*refused) + ".");
    const auto* reply = result<Executed>(request);
    REQUIRE_OF_LAST(reply != nullptr,
                    "The client got no result, although nodes 3 and 4 have "
                    "acknowledged all that the leader has saved.");
    REQUIRE_OF_LAST(reply->answer == Answer(kv::Stored{version}),
                    why + "\nExpected " + answer_label(kv::Stored{version}) +
                        ", but the client got " + answer_label(reply->answer) + ".");
  }

  void require_snapshot_without_b() {
    commit(4, {b});
    lead();
    const InstallSnapshot sent = snapshot_for({});
    REQUIRE_OF_LAST(sent.done, "Node 2 has an empty log, but it got no snapshot.");
    const bool has_b = sent.last_included_index == 5;
    const SessionState latest{{7}, has_b ? 2U : 1U, kv::Stored{has_b ? 4U : 1U}};
    REQUIRE_OF_LAST(std::ranges::count(sent.parts, SnapshotPart(latest)) == 1,
                    "A snapshot must hold the sessions as they were at its last index: here, " +
                        text_of(Once{{7}, latest.sequence}) +
                        ". Check that the snapshot has its own copy of the table.");
  }

 private:
  std::map<Once, Index> first_index_;
};

TEST_F(Step7, AppliesARetriedWriteOnce) {
  commit(0, {a, a});
  REQUIRE_APPLIED("a", "The client got no reply and retried, so its write is in the log twice.");
}

TEST_F(Step7, TellsSessionsAndSequenceNumbersApart) {
  commit(0, {a, c, b, a, b, {"b", {{7}, 10}}, c});
  REQUIRE_APPLIED("acbb",
                  "Entries 4, 5 and 7 are retries. Entry 6 is new, although it skips numbers.");
}

TEST_F(Step7, ASessionMayBeginWithAnyNumber) {
  const Write first{"a", {{7}, 5}};
  commit(0, {first, first});
  REQUIRE_APPLIED("a", "Entry 1 is the session's first write, although its number is 5.");
}

TEST_F(Step7, ANewLeaderRepeatsTheFirstResult) {
  commit(0, {a, c});
  lead();
  require_result(a, 1, "A retry must get the result of the first attempt.");
  if (HasFailure()) return;
  require_result(b, 3, "This write is new, and the two before it are in entries 1 and 2.");
}

TEST_F(Step7, AnswersARetryThatArrivesBeforeTheFirstAttemptCommits) {
  lead();
  write(a.text, a.once);
  require_result(a, 1, "The retry arrived before the first attempt was committed.");
}

TEST_F(Step7, RejectsAnOlderSequenceNumber) {
  commit(0, {a, b});
  lead();
  const std::uint64_t request = write(a.text, a.once);
  replicate();
  const auto* refused = result<Refused>(request);
  REQUIRE_OF_LAST(refused != nullptr && refused->reason == Refusal::sequence_is_old,
                  "The session has gone on to write 2, so the result of write 1 is forgotten.\n"
                  "Reply with reject_as_old (TypeScript: rejectAsOld).");
}

TEST_F(Step7, SessionsSurviveCompactionAndARestart) {
  commit(0, {a, c, b, d});
  restart();
  commit(4, {c});
  REQUIRE_APPLIED("acbd",
                  "Entry 5 retries entry 2. A snapshot must "
                  "hold the sessions, and a restart must restore them.");
  lead();
  require_result(b, 3, "The snapshot must also hold each session's result.");
}

TEST_F(Step7, LaterWritesDoNotChangeTheSessionsInASnapshot) {
  commit(0, {a, c, d, d});
  require_snapshot_without_b();
}

TEST_F(Step7, LaterWritesDoNotChangeTheSessionsInARestoredSnapshot) {
  commit(0, {a, c, d, d});
  restart();
  require_snapshot_without_b();
}

TEST_F(Step7, InstallsAndSavesTheSessionsInASnapshot) {
  const auto prepare = [&] {
    commit(0, {a});
    install({1}, "ab", {1}, {SessionState{{7}, 2, kv::Stored{2}}});
  };
  with_and_without_restart(prepare, [&] {
    commit(2, {b});
    REQUIRE_APPLIED("ab", "Entry 3 retries a write that is in the leader's snapshot.");
  });
}

TEST_F(Step7, TakesTheSessionsOfAMatchingSnapshot) {
  const auto prepare = [&] {
    send(0, {a, b}, 0);
    install({1}, "ab", {1}, {SessionState{{7}, 2, kv::Stored{2}}});
  };
  with_and_without_restart(prepare, [&] {
    commit(2, {b});
    REQUIRE_APPLIED("ab", "Entry 3 retries entry 2. The sessions go wherever the state goes.");
  });
}

TEST_F(Step7, AnOldSnapshotKeepsNewerSessions) {
  const auto prepare = [&] {
    commit(0, {a, c, b, d});
    install({1}, "a", {1}, {SessionState{{7}, 1, kv::Stored{1}}});
  };
  with_and_without_restart(prepare, [&] {
    commit(4, {b});
    REQUIRE_APPLIED("acbd",
                    "Entry 5 retries entry 3. An old snapshot must not change the sessions.");
  });
}

TEST_F(Step7, ASecondSnapshotKeepsIdleSessions) {
  const auto prepare = [&] {
    commit(0, {c, d, a, b});
    commit(4, {{"e", {{7}, 3}}, {"f", {{7}, 4}}, {"g", {{7}, 5}}, {"h", {{7}, 6}}});
    commit(8, {});
  };
  with_and_without_restart(prepare, [&] {
    commit(8, {c});
    REQUIRE_APPLIED("cdabefgh",
                    "Entry 9 retries entry 1. A snapshot must hold all sessions, also "
                    "those that have not written since the previous snapshot.");
  });
}

TEST_F(Step7, RemembersMoreThanAThousandSessions) {
  std::vector<Write> writes;
  for (std::uint64_t id = 1; id <= 1'100; ++id) writes.push_back({"x", {{id}, 1}});
  snapshot_threshold = 1'000;
  replace_node();
  summarize("1100 sessions write once each", [&] { commit(0, writes); });
  commit(writes.size(), {writes.front()});
  REQUIRE_APPLIED(std::string(writes.size(), 'x'), "Sessions never expire.");
}

}  // namespace
}  // namespace raft
