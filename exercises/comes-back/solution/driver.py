"""Passes the checker's calls to room.py. You do not need to change this file."""

from calls import Json, serve
from room import Room


def replay(events: list[Json]) -> Json:
    room = Room()
    presence: Json = {}
    for event in events:
        getattr(room, event["action"])(event["connection"], event["name"])
        presence = {"listeners": list(room.listeners()), "people": list(room.people())}
    return presence


serve(replay=replay)
