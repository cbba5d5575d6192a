"""Passes the checker's calls to client.py. You do not need to change this file."""

from calls import Json, serve
from client import Client
from web_socket import WebSocket


def replay(events: list[Json], permille: int) -> Json:
    socket = WebSocket(permille)
    client = Client(socket)
    for event in events:
        socket.calls.clear()
        match event["name"]:
            case "message":
                client.on_message(event["number"])
            case "post":
                client.post(event["id"], event["text"])
            case "said":
                client.on_said(event["id"])
            case name:
                getattr(client, f"on_{name}")()
    return {"calls": socket.calls}


serve(replay=replay)
