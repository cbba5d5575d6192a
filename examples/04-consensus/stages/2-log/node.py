"""Raft, stage 2: log replication, in memory. It is ../../node.py (linked here as durable_node.py) without a disk."""

import durable_node
import raft_support as raft


class Node(durable_node.Node):
    def save_term_and_vote(self, term: int, voted_for: int | None) -> None:
        """Saves nothing, so a restarted node can vote twice in one term."""

    def save_log(self, first: int, entries: list[raft.Entry]) -> None:
        """Saves nothing, so a restarted node loses entries that it has acknowledged."""


if __name__ == "__main__":
    raft.serve(Node)
