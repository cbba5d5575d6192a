"""The scripted tests of the exercise `raft` catch the classic mistakes."""

import re
import unittest

from realtest import BUILD, RealTest
from test_raft_languages import EXAMPLE, copy_support, python, solution

SAVE = "self.save_term_and_vote(self.current_term, self.voted_for)"

# The test that must fail, and the edit of node.py that makes the mistake.
MISTAKES = [
    ("StartsAnElectionAfterTheTimeout", "self.voted_for = self.id", "pass"),
    ("RetriesAfterARandomTimeout", "2 * self.election_timeout_ms", "self.election_timeout_ms"),
    ("GrantsOneVotePerTerm", " and self.voted_for in (None, sender)", ""),
    ("RejectsRequestsFromEarlierTerms", "request.term == self.current_term and ", ""),
    ("NeedsAMajorityOfDistinctVoters", "self.votes.add(voter)", "self.votes.add(len(self.votes))"),
    ("IgnoresVotesFromAnEarlierElection", " and reply.term == self.current_term", ""),
    ("IgnoresVotesFromAnEarlierElection", "self.votes = set()", "pass"),
    ("ALeaderKeepsSendingHeartbeats", "self.set_timer(self.heartbeat_ms)", "pass"),
    ("ALeaderStepsDownForALaterTerm", '"leader":\n            self.reset_election_timer()', '"leader": pass'),
    ("ACandidateFollowsTheWinner", 'self.role == "candidate" and ', ""),
    ("HeartbeatsAndGrantedVotesPostponeTheElection", "sender\n            self.reset_election_timer()", "sender"),
    ("RejectedRequestsDoNotPostponeTheElection", "can_vote = ", "self.reset_election_timer(); can_vote = "),
    ("GrantsOneVotePerTerm", "self.voted_for in (None, sender)", "self.voted_for is None"),
    ("ACandidateFollowsTheWinner", 'return\n        self.role = "follower"\n        self.reset_election_timer()',
     'return\n        self.role, self.voted_for = "follower", None\n        self.reset_election_timer()'),
    ("ACandidateStepsDownForALaterTerm", "RequestVoteReply) -> None:\n        self.observe_term(reply.term)",
     "RequestVoteReply) -> None:"),
    ("AVoterFollowsTheWinner", "if request.term < self.current_term:",
     "if request.term < self.current_term or self.voted_for not in (None, sender, self.id):"),
    ("StopsSendingToAFollowerThatLacksNothing", "else:\n            return\n",
     "else:\n            return self.send_append_entries(sender)\n"),
    ("AnEarlierTermDeposesNobody", "if request.term < self.current_term:\n",
     'if request.term < self.current_term:\n            self.role = "follower"\n'),
    ("AMismatchStillComesFromTheLeader", '"follower"\n        self.reset_election_timer()',
     '"follower"\n        if request.prev_log_index < len(self.log): self.reset_election_timer()'),
    ("ChecksThePreviousEntryInEveryPosition", "!= request.prev_log_term", "< request.prev_log_term"),
    ("StoresABatchInEveryPosition", "self.log[index].term != entry.term", "self.log[index].term < entry.term"),
    ("CommitsWhatAMajorityHasHoweverFarEachFollowerIs", "replicated[self.majority - 1]",
     "max(set(replicated), key=replicated.count)"),
    ("AFollowerCommitsInEveryPosition", "leader_commit, index)", "leader_commit, request.prev_log_index)"),
    ("RemembersABatchInEveryPosition", "self.save_log(", "if entry.term == self.current_term: self.save_log("),
    ("ChecksThePreviousEntry", " or self.log[index].term != request.prev_log_term", ""),
    ("ReplacesAConflictingSuffix", " or self.log[index].term != entry.term", ""),
    ("ADelayedRequestChangesNothing", "self.log[index].term != entry.term", "True"),
    ("AcknowledgesOnlyWhatTheRequestVerified", "match_index=index", "match_index=self.last_log_index()"),
    ("VotesOnlyForAnUpToDateLog", "candidate.last_log_term,", "self.log[-1].term,"),
    ("BacksUpUntilTheLogsMatch", "self.next_index[sender] = reply.conflict_index", "return"),
    ("DoesNotResendAcknowledgedEntries", "reply.match_index + 1", "reply.match_index"),
    ("ALeaderChecksTheTermOfEachReply", " or reply.term != self.current_term", ""),
    ("AReelectedLeaderStartsWithNoAcknowledgments", "match_index[peer] = 0", "match_index.setdefault(peer, 0)"),
    ("CommitsOnceAMajorityHasTheEntry", "self.majority - 1", "self.majority - 2"),
    ("AFollowerCommitsOnlyVerifiedEntries", "leader_commit, index)", "leader_commit, self.last_log_index())"),
    ("Figure8CountsReplicasOnlyInTheCurrentTerm", "self.log[index].term == self.current_term", "True"),
    ("IgnoresAcknowledgmentsFromAnEarlierTerm", " or reply.term != self.current_term", ""),
    ("IgnoresAcknowledgmentsFromAnEarlierTerm", "self.match_index[peer] = 0", "self.match_index.setdefault(peer, 0)"),
    ("RemembersItsTerm", f"{SAVE}\n    # ANCHOR_END: observe_term", ""),
    ("RemembersItsVote", f"if granted:\n            {SAVE}", ""),
    ("RemembersItsVote", f"if granted:\n            {SAVE}", f"if granted and len(self.log) == 1: {SAVE}"),
    ("RemembersVotingForItself", f"{SAVE}\n\n        # Since step 1: ask", "# ask"),
    ("RemembersItsLog", "self.log = saved.log", ""),
    ("ALeaderSavesItsOwnEntries", "self.save_log(", 'if self.role != "leader": self.save_log('),
]

# The same for the solution of step 7. exercise.toml declares further mistakes.
ON_SNAPSHOT = "raft.InstallSnapshot) -> None:\n        self.observe_term(request.term)\n        if "
HOMEWORK_MISTAKES = [
    ("AFollowerCompactsItsLog", "self.position(self.last_applied) >=", "self.last_applied >="),
    ("ALeaderCompactsItsLog*", "snapshot_threshold()", 'snapshot_threshold() and self.role != "leader"'),
    ("RestartsFromItsSnapshot*", "save_snapshot(snapshot, kept)", "save_snapshot(snapshot, [])"),
    ("ContinuesAfterAnInstalledSnapshot", "del self.log[self.position(index) :]", "del self.log[index:]"),
    ("RejectsASnapshotFromAnEarlierTerm", ON_SNAPSHOT, f"{ON_SNAPSHOT}False and "),
    ("ASnapshotCountsAsAHeartbeat", "self.reset_election_timer()\n        if request.snap", "if request.snap"),
    ("ElectionsCountTheEntriesInTheSnapshot", "Entry(snapshot.last_term,", "Entry(0,"),
    ("ASnapshotHasTheTermOfItsLastEntry", "=self.term_at(self.last_applied)", "=self.current_term"),
    ("*LiesInsideTheSnapshot", "# Step 4: apply", "del self.log[max(1, self.position(index) + 1) :]  #"),
    ("AcceptsEntriesFromALeader*", "self.position(index) < 0 or", "self.position(index) >= 0 and"),
    ("KeepsTheEntriesAfterAMatchingSnapshot", "if matches", "if snapshot.last_index == self.last_applied"),
    ("RepeatsALostSnapshot*", "self.saved_snapshot()))", "self.saved_snapshot())); self.peers.remove(peer)"),
    ("ANewLeaderCommitsAfterItsSnapshot", "index > self.commit_index and", "len(self.log) > index > 0 and"),
    ("TellsSessionsAndSequenceNumbersApart", "sequence > latest.sequence", "sequence == latest.sequence + 1"),
    ("ANewLeaderRepeatsTheFirstResult", "self.accept_sessions()", ""),
    ("AnswersARetryThatArrives*", "sequence > latest.sequence", "sequence > latest.sequence or command.client"),
    ("RejectsAnOlderSequenceNumber", "sequence == latest.sequence", "True"),
    ("LaterWrites*InARestoredSnapshot", "dict(self.saved_snapshot().sessions)", "self.saved_snapshot().sessions"),
    ("InstallsAndSavesTheSessions*", "dict(self.saved_snapshot()", "self.sessions or dict(self.saved_snapshot()"),
    ("TakesTheSessionsOfAMatching*", "self.compact(request.snapshot)",
     "self.log[2:] and request.snapshot.sessions.clear(); self.compact(request.snapshot)"),
    ("RemembersMoreThanAThousandSessions", "latest is None", "latest is None or len(self.sessions) > 1000"),
]

# Without these, a node has only the first half of step 1, as the book describes it.
SECOND_HALF = [
    ('"leader":\n            self.reset_election_timer()', '"leader": pass'),
    ('"leader":\n            self.send_heartbeats()', '"leader": pass'),
    ("self.votes = set()\n        self.reset_election_timer()", "self.votes = set()"),
    ("sender\n            self.reset_election_timer()", "sender"),
    (" and reply.term == self.current_term", ""),
    ("self.set_timer(self.heartbeat_ms)", "pass"),
    ("request: AppendEntries) -> None:", "request: AppendEntries) -> None:\n        return"),
]


class ScriptedTests(RealTest):
    def run_edited(self, edits, tests="*", source=None):
        source = source or (EXAMPLE / "node.py").read_text()
        for old, new in edits:
            self.assertEqual(source.count(old), 1, old)
            source = source.replace(old, new)
        (self.folder / "node.py").write_text(source)
        copy_support(self.folder)
        return self.run_to_end(BUILD / "exercises/exercise_consensus", "--core", python(self.folder), "test",
                               f"--gtest_filter=*Step*.{tests}")

    def test_each_mistake_fails_the_test_that_explains_it(self):
        for source, mistakes in ((None, MISTAKES), (solution("py"), HOMEWORK_MISTAKES)):
            for test, old, new in mistakes:
                with self.subTest(test, old=old):
                    status, output = self.run_edited([(old, new)], test, source)
                    self.assertEqual(status, 1, output)

    def test_the_first_half_of_step_1_reaches_the_checkpoint_and_no_further(self):
        _, output = self.run_edited(SECOND_HALF)
        self.assertEqual(len(re.findall(r"OK \] CheckpointStep1\.", output)), 3, output)
        self.assertIn("FAILED  ] Step1.ALeaderKeepsSendingHeartbeats", output)

    def test_a_wrong_conflict_index_is_named_even_if_it_crashes_the_leader(self):
        past_the_log = ("min(index, self.last_log_index() + 1)", "self.last_log_index() + 1")
        for edits in ([past_the_log], [past_the_log, (" < self.next_index[sender]:", ":")]):
            status, output = self.run_edited(edits, "YourLeaderRepairsYourFollower")
            self.assertNotEqual(status, 0, output)
            self.assertIn("your follower rejects prev_log_index 4 with conflict_index 7", output)

    def test_a_duplicated_sentinel_is_reported_before_the_votes_that_it_denies(self):
        _, output = self.run_edited([("self.log = saved.log", "self.log += saved.log")])
        failed = re.findall(r"FAILED  \] \w+\.(\w+)", output)
        self.assertEqual(failed[0], "StartsWithAnEmptyLog")
        self.assertIn("GrantsOneVotePerTerm", failed)


if __name__ == "__main__":
    unittest.main()
