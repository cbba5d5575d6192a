"""A Raft server: Figure 2 of "In Search of an Understandable Consensus Algorithm", with its names.

raft_support.py defines the messages, calls the on_* handlers, and provides the timer, the network,
the disk and the state machine. The numbered steps are those of `./lab exercise start raft`.
"""

from typing import Literal

import raft_support as raft
from raft_support import AppendEntries, AppendEntriesReply, Command, Entry, RequestVote, RequestVoteReply


class Node(raft.Server):
    def __init__(self, config: raft.Json, seed: int) -> None:
        super().__init__(config, seed)
        # Persistent state. log[0] is a sentinel that stands for the snapshot's last entry.
        self.current_term = 0
        self.voted_for: int | None = None
        self.log = [Entry(0, raft.NO_OP)]
        # Volatile state.
        self.role: Literal["follower", "candidate", "leader"] = "follower"
        self.commit_index = 0
        self.last_applied = 0
        self.votes: set[int] = set()
        # Volatile state on leaders, for each peer.
        self.next_index: dict[int, int] = {}
        self.match_index: dict[int, int] = {}

        # Since step 7: each session's latest write. This table is part of the state machine.
        self.sessions: dict[int, raft.Session] = {}

    def last_log_index(self) -> int:
        return self.saved_snapshot().last_index + len(self.log) - 1

    def position(self, index: int) -> int:
        return index - self.saved_snapshot().last_index

    def term_at(self, index: int) -> int:
        return self.log[self.position(index)].term

    def on_start(self, saved: raft.Saved) -> None:
        # Step 5: a restarted server must keep every commitment that it made before the crash.
        self.current_term = saved.current_term
        self.voted_for = saved.voted_for
        self.log = saved.log
        self.load_snapshot()

        # Since step 7: let clients open sessions.
        self.accept_sessions()

        self.reset_election_timer()

    # ---- Leader election (section 5.2) --------------------------------------------------------

    def reset_election_timer(self) -> None:
        """Postpones this server's next election."""
        # Step 1: wait at least one election timeout. Servers must rarely time out together.
        self.set_timer(self.random_between(self.election_timeout_ms, 2 * self.election_timeout_ms))

    def observe_term(self, term: int) -> None:
        """Called with the term of every request and every reply."""
        if term <= self.current_term:
            return
        # Step 1: this server's term is over. What must it stop doing, and what must it forget?
        if self.role == "leader":
            self.reset_election_timer()
        self.role = "follower"
        self.current_term = term
        self.voted_for = None

        # Save what changed.
        self.save_term_and_vote(self.current_term, self.voted_for)

    def on_timeout(self) -> None:
        """The timer has expired. It stays off until it is set again."""
        # Step 1: a cluster without a leader must get one, and a cluster with one must keep it.
        if self.role == "leader":
            self.send_heartbeats()
        else:
            self.start_election()

    def start_election(self) -> None:
        """Runs again if the election times out without a winner."""
        # Step 1: try to become the leader of a new term.
        self.role = "candidate"
        self.current_term += 1
        self.voted_for = self.id
        self.votes = set()
        self.reset_election_timer()

        # Save what changed.
        self.save_term_and_vote(self.current_term, self.voted_for)

        # Ask for votes, and count our own.
        for peer in self.peers:
            self.send(peer, RequestVote(self.current_term, self.last_log_index(), self.log[-1].term))
        self.count_vote(self.id)

    def on_request_vote(self, sender: int, request: RequestVote) -> None:
        self.observe_term(request.term)
        # Step 1: always reply. No term may ever have two leaders.
        can_vote = request.term == self.current_term and self.voted_for in (None, sender)
        granted = can_vote and self.is_log_up_to_date(request)
        if granted:
            self.voted_for = sender
            self.reset_election_timer()

        # Save a vote that we granted.
        if granted:
            self.save_term_and_vote(self.current_term, self.voted_for)

        # Tell the candidate.
        self.send(sender, RequestVoteReply(self.current_term, granted))

    def is_log_up_to_date(self, candidate: RequestVote) -> bool:
        """The election restriction (section 5.4.1)."""
        # Step 2: a candidate that may lack a committed entry must not get our vote.
        if (candidate.last_log_term, candidate.last_log_index) < (self.log[-1].term, self.last_log_index()):
            return False

        return True

    def on_request_vote_reply(self, sender: int, reply: RequestVoteReply) -> None:
        self.observe_term(reply.term)
        # Step 1: replies can be late. Which ones count?
        if self.role == "candidate" and reply.term == self.current_term and reply.vote_granted:
            self.count_vote(sender)

    def count_vote(self, voter: int) -> None:
        """The network may deliver a vote twice."""
        # Step 1: decide whether this server has won.
        self.votes.add(voter)
        if len(self.votes) >= self.majority:
            self.become_leader()

    def become_leader(self) -> None:
        self.role = "leader"
        # Step 3: what does a new leader know about its peers' logs, and what does it only guess?
        for peer in self.peers:
            self.next_index[peer] = self.last_log_index() + 1
            self.match_index[peer] = 0

        # A no-op commits the entries of earlier terms without waiting for a client.
        self.put_entry(self.last_log_index() + 1, Entry(self.current_term, raft.NO_OP))

        self.send_heartbeats()

    def send_heartbeats(self) -> None:
        """Heartbeats prevent elections, and they retry entries that were lost."""
        # Step 1: as long as this server leads, no peer that it can reach may time out.
        for peer in self.peers:
            self.send_append_entries(peer)
        self.set_timer(self.heartbeat_ms)

    # ---- Log replication (section 5.3) --------------------------------------------------------

    def on_append_entries(self, sender: int, request: AppendEntries) -> None:
        self.observe_term(request.term)
        # Step 1: the sender claims to lead. Decide whether to believe it, and act accordingly.
        if request.term < self.current_term:
            self.send(sender, AppendEntriesReply(self.current_term, success=False))
            return
        self.role = "follower"
        self.reset_election_timer()

        # Step 2: accept the request only if Log Matching will still hold afterward.
        index = request.prev_log_index
        if not self.has_entry(index, request.prev_log_term):
            conflict_index = min(index, self.last_log_index() + 1)
            self.send(sender, AppendEntriesReply(self.current_term, success=False, conflict_index=conflict_index))
            return

        # Step 2: store the entries and acknowledge. A late request must not undo an acknowledgment.
        for entry in request.entries:
            index += 1
            if not self.has_entry(index, entry.term):
                self.put_entry(index, entry)
        self.send(sender, AppendEntriesReply(self.current_term, success=True, match_index=index))

        # Step 4: apply what the leader has committed, and never an entry that it doesn't have.
        self.commit_up_to(min(request.leader_commit, index))

    def put_entry(self, index: int, entry: Entry) -> None:
        """The only place where the log changes, on followers and on the leader."""
        # Step 2: make `entry` the last entry of the log, at `index`.
        del self.log[self.position(index) :]
        self.log.append(entry)

        # Save what changed.
        self.save_log(index, [entry])

    def on_client_request(self, command: Command) -> bool:
        """Returns whether the command was accepted. Its client gets a reply when it is applied."""
        # Step 3: only a leader accepts a command, and the command must reach every log.
        if self.role == "leader":
            self.put_entry(self.last_log_index() + 1, Entry(self.current_term, command))
            for peer in self.peers:
                if self.next_index[peer] == self.last_log_index():
                    self.send_append_entries(peer)
            self.advance_commit_index()  # a cluster of one has no replies to wait for
            return True

        return False

    def send_append_entries(self, peer: int) -> None:
        if self.next_index[peer] <= self.saved_snapshot().last_index:
            self.send(peer, raft.InstallSnapshot(self.current_term, self.saved_snapshot()))
            return
        request = AppendEntries(self.current_term, leader_commit=self.commit_index)
        # Step 3: give the peer what it may lack, in a form that it can verify.
        request.prev_log_index = self.next_index[peer] - 1
        request.prev_log_term = self.term_at(request.prev_log_index)
        request.entries = self.batch(self.log, self.position(self.next_index[peer]))

        self.send(peer, request)

    def on_append_entries_reply(self, sender: int, reply: AppendEntriesReply) -> None:
        self.observe_term(reply.term)
        # Step 3: learn from the reply, which may be late, repeated or out of order.
        if self.role != "leader" or reply.term != self.current_term:
            return
        if reply.success and reply.match_index > self.match_index[sender]:
            self.match_index[sender] = reply.match_index
            self.next_index[sender] = reply.match_index + 1
        elif not reply.success and self.match_index[sender] < reply.conflict_index < self.next_index[sender]:
            self.next_index[sender] = reply.conflict_index
        else:
            return
        if self.next_index[sender] <= self.last_log_index():
            self.send_append_entries(sender)

        # This reply may have completed a majority.
        self.advance_commit_index()

    # ---- Commit (sections 5.3 and 5.4.2) ------------------------------------------------------

    def advance_commit_index(self) -> None:
        """The leader's commit rule. Figure 8 shows why counting replicas is not enough."""
        # Step 4: commit as much as no future leader can overwrite.
        replicated = sorted([self.last_log_index(), *self.match_index.values()], reverse=True)
        index = replicated[self.majority - 1]
        if index > self.commit_index and self.term_at(index) == self.current_term:
            self.commit_up_to(index)

    def commit_up_to(self, index: int) -> None:
        """`index` may be lower than commit_index, which never decreases."""
        # Step 4: every committed command must be applied once, in log order.
        self.commit_index = max(self.commit_index, index)
        while self.last_applied < self.commit_index:
            self.last_applied += 1
            command = self.log[self.position(self.last_applied)].command

            # Since step 7: a write in a session may be a retry.
            if self.session_of(command)[0] != 0:
                self.apply_once(command)
                continue

            self.apply(command)
        if self.position(self.last_applied) >= self.snapshot_threshold():
            snapshot = raft.Snapshot(
                last_index=self.last_applied,
                last_term=self.term_at(self.last_applied),
                state=self.copy_state(),
                # Since step 7: later writes must not change the snapshot's table.
                sessions=dict(self.sessions),
            )
            self.compact(snapshot)

    # Since step 7: every node decides this at the same index, so all nodes agree on what is a retry.
    def apply_once(self, command: Command) -> None:
        session, sequence = self.session_of(command)
        latest = self.sessions.get(session)
        if latest is None or sequence > latest.sequence:
            latest = self.sessions[session] = raft.Session(sequence, self.execute(command))
        if sequence == latest.sequence:
            self.send_result(command, latest.result)
        else:
            self.reject_as_old(command)

    # ---- Snapshots (section 7) ----------------------------------------------------------------

    def has_entry(self, index: int, term: int) -> bool:
        """A compacted entry is committed, so the current leader has the same entry."""
        return self.position(index) < 0 or (index <= self.last_log_index() and self.term_at(index) == term)

    def compact(self, snapshot: raft.Snapshot) -> None:
        matches = self.has_entry(snapshot.last_index, snapshot.last_term)
        kept = self.log[self.position(snapshot.last_index) + 1 :] if matches else []
        self.log = [Entry(snapshot.last_term, raft.NO_OP), *kept]
        self.save_snapshot(snapshot, kept)

    def load_snapshot(self) -> None:
        self.restore_state(self.saved_snapshot().state)
        self.commit_index = self.last_applied = self.saved_snapshot().last_index

        # Since step 7: the sessions go wherever the state goes.
        self.sessions = dict(self.saved_snapshot().sessions)

    def on_install_snapshot(self, sender: int, request: raft.InstallSnapshot) -> None:
        self.observe_term(request.term)
        if request.term < self.current_term:
            self.send(sender, AppendEntriesReply(self.current_term, success=False))
            return
        self.role = "follower"
        self.reset_election_timer()
        if request.snapshot.last_index > self.commit_index:
            self.compact(request.snapshot)
            self.load_snapshot()
        self.send(sender, AppendEntriesReply(self.current_term, success=True, match_index=request.snapshot.last_index))


if __name__ == "__main__":
    raft.serve(Node)
