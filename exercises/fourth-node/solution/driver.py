"""Passes the checker's calls to partition.py. You do not need to change this file."""

from calls import serve
from partition import by_rendezvous

serve(place=lambda keys, nodes: {"indexes": [by_rendezvous(key, list(nodes)) for key in keys]})
