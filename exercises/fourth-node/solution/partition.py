"""Which node stores a key. Every client computes the same result from the key and the nodes alone."""

from hashlib import sha256


def hash_of(text: str) -> int:
    """Looks random, but unlike Python's hash() is the same in every process."""
    return int.from_bytes(sha256(text.encode()).digest()[:8])


# ANCHOR: by_hash
def by_hash(key: str, nodes: int) -> int:
    return hash_of(key) % nodes
# ANCHOR_END: by_hash


# ANCHOR: by_rendezvous
def by_rendezvous(key: str, nodes: list[str]) -> int:
    """The index of the node that stores the key."""
    # ANCHOR: exercise-fourth-node-by_rendezvous
    bids = [hash_of(node + "/" + key) for node in nodes]
    return bids.index(max(bids))
    # ANCHOR_END: exercise-fourth-node-by_rendezvous
# ANCHOR_END: by_rendezvous
