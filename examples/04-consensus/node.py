# ANCHOR: all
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
        # Persistent state. log[0] is a sentinel, so the first real entry has index 1.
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

    def last_log_index(self) -> int:
        return len(self.log) - 1

    # ANCHOR: on_start
    def on_start(self, saved: raft.Saved) -> None:
        # Step 5: a restarted server must keep every commitment that it made before the crash.
        self.current_term = saved.current_term
        self.voted_for = saved.voted_for
        self.log = saved.log

        self.reset_election_timer()
    # ANCHOR_END: on_start

    # ---- Leader election (section 5.2) --------------------------------------------------------

    def reset_election_timer(self) -> None:
        """Postpones this server's next election."""
        # Step 1: wait at least one election timeout. Servers must rarely time out together.
        self.set_timer(self.random_between(self.election_timeout_ms, 2 * self.election_timeout_ms))

    # ANCHOR: observe_term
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

        # Since step 5: save what changed.
        self.save_term_and_vote(self.current_term, self.voted_for)
    # ANCHOR_END: observe_term

    def on_timeout(self) -> None:
        """The timer has expired. It stays off until it is set again."""
        # Step 1: a cluster without a leader must get one, and a cluster with one must keep it.
        if self.role == "leader":
            self.send_heartbeats()
        else:
            self.start_election()

    # ANCHOR: start_election-to-on_request_vote
    def start_election(self) -> None:
        """Runs again if the election times out without a winner."""
        # Step 1: try to become the leader of a new term.
        self.role = "candidate"
        self.current_term += 1
        self.voted_for = self.id
        self.votes = set()
        self.reset_election_timer()

        # Since step 5: save what changed.
        self.save_term_and_vote(self.current_term, self.voted_for)

        # Since step 1: ask for votes, and count our own.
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

        # Since step 5: save a vote that we granted.
        if granted:
            self.save_term_and_vote(self.current_term, self.voted_for)

        # Since step 1: tell the candidate.
        # ANCHOR: send
        self.send(sender, RequestVoteReply(self.current_term, granted))
        # ANCHOR_END: send
    # ANCHOR_END: start_election-to-on_request_vote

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

        # Since step 4: a no-op commits the entries of earlier terms without waiting for a client.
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

        # ANCHOR: accept
        # Step 2: accept the request only if Log Matching will still hold afterward.
        index = request.prev_log_index
        if index > self.last_log_index() or self.log[index].term != request.prev_log_term:
            conflict_index = min(index, self.last_log_index() + 1)
            self.send(sender, AppendEntriesReply(self.current_term, success=False, conflict_index=conflict_index))
            return

        # Step 2: store the entries and acknowledge. A late request must not undo an acknowledgment.
        for entry in request.entries:
            index += 1
            if index > self.last_log_index() or self.log[index].term != entry.term:
                self.put_entry(index, entry)
        self.send(sender, AppendEntriesReply(self.current_term, success=True, match_index=index))
        # ANCHOR_END: accept

        # Step 4: apply what the leader has committed, and never an entry that it doesn't have.
        self.commit_up_to(min(request.leader_commit, index))

    # ANCHOR: put_entry
    def put_entry(self, index: int, entry: Entry) -> None:
        """The only place where the log changes, on followers and on the leader."""
        # Step 2: make `entry` the last entry of the log, at `index`.
        del self.log[index:]
        self.log.append(entry)

        # Since step 5: save what changed.
        self.save_log(index, [entry])
    # ANCHOR_END: put_entry

    # ANCHOR: on_client_request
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
    # ANCHOR_END: on_client_request

    def send_append_entries(self, peer: int) -> None:
        request = AppendEntries(self.current_term, leader_commit=self.commit_index)
        # Step 3: give the peer what it may lack, in a form that it can verify.
        request.prev_log_index = self.next_index[peer] - 1
        request.prev_log_term = self.log[request.prev_log_index].term
        request.entries = self.batch(self.log, self.next_index[peer])

        self.send(peer, request)

    def on_append_entries_reply(self, sender: int, reply: AppendEntriesReply) -> None:
        self.observe_term(reply.term)
        # ANCHOR: progress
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

        # Since step 4: this reply may have completed a majority.
        self.advance_commit_index()
        # ANCHOR_END: progress

    # ---- Commit (sections 5.3 and 5.4.2) ------------------------------------------------------

    # ANCHOR: advance_commit_index
    def advance_commit_index(self) -> None:
        # ANCHOR: exercise-lost-change-advance_commit_index
        """The leader's commit rule. Figure 8 shows why counting replicas is not enough."""
        # Step 4: commit as much as no future leader can overwrite.
        replicated = sorted([self.last_log_index(), *self.match_index.values()], reverse=True)
        index = replicated[self.majority - 1]
        if self.log[index].term == self.current_term:
            self.commit_up_to(index)
        # ANCHOR_END: exercise-lost-change-advance_commit_index
    # ANCHOR_END: advance_commit_index

    # ANCHOR: commit_up_to
    def commit_up_to(self, index: int) -> None:
        """`index` may be lower than commit_index, which never decreases."""
        # Step 4: every committed command must be applied once, in log order.
        self.commit_index = max(self.commit_index, index)
        while self.last_applied < self.commit_index:
            self.last_applied += 1
            self.apply(self.log[self.last_applied].command)
    # ANCHOR_END: commit_up_to


if __name__ == "__main__":
    raft.serve(Node)
# ANCHOR_END: all
