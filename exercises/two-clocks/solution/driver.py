"""Passes the checker's calls to settings.py. You do not need to change this file."""

from calls import Json, serve
from settings import Request, Settings, apply, to_entry


def replay(log: list[Json], count: int) -> Json:
    entries = [to_entry(Request(one["kind"], one["number"]), one["logged_at"]) for one in log]
    settings = Settings()
    for i in range(count):
        apply(entries[i], log[i]["applied_at"], settings)
    return {"photo_mb": settings.photo_mb, "closed_until": settings.closed_until}


serve(replay=replay)
