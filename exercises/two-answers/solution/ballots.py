"""The club's nodes vote on a setting, once. Each node counts the votes that reach it."""

from collections import Counter


# ANCHOR: settled
def settled(votes: dict[int, str], nodes: int) -> str | None:
    """The value that a cluster of `nodes` nodes has decided, if these votes show it."""
    # ANCHOR: exercise-two-answers-settled
    for value, count in Counter(votes.values()).items():
        if count > nodes // 2:
            return value
    return None
    # ANCHOR_END: exercise-two-answers-settled
# ANCHOR_END: settled
