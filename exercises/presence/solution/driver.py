"""Passes the checker's calls to user_list.py. You do not need to change this file."""

from calls import Json, serve
from user_list import UserList


def replay(events: list[Json]) -> Json:
    users = UserList()
    people: list[str] = []
    for event in events:
        if event.get("server"):
            users.on_heartbeat(event["server"], event["people"], event["now_ms"])
        else:
            people = list(users.online(event["now_ms"]))
    return {"people": people}


serve(replay=replay)
