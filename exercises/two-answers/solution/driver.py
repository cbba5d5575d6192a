"""Passes the checker's calls to ballots.py. You do not need to change this file."""

from ballots import settled
from calls import Json, serve


def count(votes: list[Json], nodes: int) -> Json:
    value = settled({vote["node"]: vote["value"] for vote in votes}, nodes)
    return {} if value is None else {"value": value}


serve(count=count)
