"""Raft, stage 1: leader election (sections 5.1 and 5.2 of the paper). There is no log yet.

raft_support.py defines the messages, calls the on_* handlers, and provides the timer and the network.
"""

from typing import Literal

import raft_support as raft
from raft_support import AppendEntries, AppendEntriesReply, Command, RequestVote, RequestVoteReply


class Node(raft.Server):
    def __init__(self, config: raft.Json, seed: int) -> None:
        super().__init__(config, seed)
        self.role: Literal["follower", "candidate", "leader"] = "follower"
        self.current_term = 0
        self.voted_for: int | None = None  # in this term
        self.votes: set[int] = set()  # for this node, in this term

    def on_start(self, saved: raft.Saved) -> None:
        self.reset_election_timer()

    def reset_election_timer(self) -> None:
        self.set_timer(self.random_between(self.election_timeout_ms, 2 * self.election_timeout_ms))

    def on_timeout(self) -> None:
        if self.role == "leader":
            self.send_heartbeats()
            return
        self.observe_term(self.current_term + 1)
        self.role = "candidate"
        self.voted_for = self.id
        self.reset_election_timer()
        for peer in self.peers:
            self.send(peer, RequestVote(self.current_term, last_log_index=0, last_log_term=0))
        self.on_request_vote_reply(self.id, RequestVoteReply(self.current_term, vote_granted=True))

    def observe_term(self, term: int) -> None:
        # ANCHOR: exercise-two-leaders-observe_term
        if term <= self.current_term:
            return
        if self.role == "leader":
            self.reset_election_timer()
        self.role = "follower"
        self.voted_for = None
        self.votes.clear()
        self.current_term = term
        # ANCHOR_END: exercise-two-leaders-observe_term

    def on_request_vote(self, sender: int, request: RequestVote) -> None:
        self.observe_term(request.term)
        # ANCHOR: exercise-two-leaders-on_request_vote
        granted = request.term == self.current_term and self.voted_for in (None, sender)
        if granted:
            self.voted_for = sender
            self.reset_election_timer()
        self.send(sender, RequestVoteReply(self.current_term, granted))
        # ANCHOR_END: exercise-two-leaders-on_request_vote

    def on_request_vote_reply(self, sender: int, reply: RequestVoteReply) -> None:
        self.observe_term(reply.term)
        if self.role != "candidate" or reply.term != self.current_term or not reply.vote_granted:
            return
        self.votes.add(sender)
        if len(self.votes) >= self.majority:
            self.role = "leader"
            self.send_heartbeats()

    def send_heartbeats(self) -> None:
        for peer in self.peers:
            self.send(peer, AppendEntries(self.current_term))
        self.set_timer(self.heartbeat_ms)

    def on_append_entries(self, sender: int, request: AppendEntries) -> None:
        self.observe_term(request.term)
        if request.term < self.current_term:
            self.send(sender, AppendEntriesReply(self.current_term, success=False))
            return
        self.role = "follower"
        self.reset_election_timer()

    def on_append_entries_reply(self, sender: int, reply: AppendEntriesReply) -> None:
        self.observe_term(reply.term)

    def on_client_request(self, command: Command) -> bool:
        return False


if __name__ == "__main__":
    raft.serve(Node)
