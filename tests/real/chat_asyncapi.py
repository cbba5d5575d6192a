"""Run by test_chat_protocol.py with a server's address. Sends commands, valid and not, to the path in asyncapi.yaml.
The server must accept exactly those that the document allows, and send only what it describes."""

import json
import sys
from pathlib import Path

import jsonschema_rs
import yaml
from websockets.sync.client import connect

DOCUMENT = yaml.safe_load((Path(__file__).parents[2] / "examples/03-chat/programs/asyncapi.yaml").read_text())
COMMANDS = [
    {"type": "say", "room": "alps", "id": "a", "seen": 0, "text": "hello"},
    {"type": "read", "room": "alps", "before": 2},
    {"type": "join", "room": "alps", "name": "Ann", "log": 1, "after": 0},
    {"type": "leave", "room": "alps"},
]
VALUES = [None, True, [], {}, -1, 0, 1.0, 1.5, 2**32 - 1, 2**32, *("x" * size for size in (0, 1, 64, 65, 4000, 4001))]


def validator(operation: str):
    names = [one["$ref"].rpartition("/")[2] for one in DOCUMENT["operations"][operation]["messages"]]
    payloads = [DOCUMENT["components"]["messages"][name]["payload"] for name in names]
    return jsonschema_rs.Draft7Validator({"oneOf": payloads, "components": DOCUMENT["components"]})


def variations():
    for command in COMMANDS:
        for field in [*command, "delete_room"]:
            yield {name: value for name, value in command.items() if name != field}
            yield from ({**command, field: value} for value in VALUES)


def main() -> None:
    commands, responses = validator("ask"), validator("tell")
    path = DOCUMENT["servers"]["chat-1"].get("pathname", "") + DOCUMENT["channels"]["chat"]["address"]
    with connect(f"ws://{sys.argv[1]}{path}", proxy=None) as connection:

        def request(command: dict) -> dict:
            connection.send(json.dumps(command))
            while True:
                response = json.loads(connection.recv(60))
                responses.validate(response)
                if response["type"] not in ("message", "presence"):
                    return response

        for room in ("alps", "x", "x" * 64):
            request({"type": "join", "room": room, "name": "Ann"})
        for command in variations():
            response = request(command)
            is_accepted = response["type"] not in ("refused", "misunderstood")
            if is_accepted != commands.is_valid(command):
                sys.exit(f"{command} got {response}")
            print(response["type"], response.get("reason"), response.get("first"), len(response.get("messages", [])))


if __name__ == "__main__":
    main()
