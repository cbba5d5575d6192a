#!/usr/bin/env python3
"""Talk in a room from a terminal, with Python's standard library alone.

    python3 client.py --name Ann --room alps --server 127.0.0.1:4301 --server 127.0.0.1:4302

Each line that you type is said. It is said again until a server confirms it, always with the same
id: so it is in the room once. After a cut the client joins with the number of the last message that
it has, and gets what it has missed.
"""

import argparse
import base64
import itertools
import json
import os
import secrets
import socket
import struct
import sys
import threading
import time
from collections.abc import Iterator
from typing import Any

Told = dict[str, Any]


class WebSocket:
    """As much of RFC 6455 as a client needs."""

    TEXT, CLOSE, PING, PONG = 1, 8, 9, 10

    def __init__(self, server: str, path: str = "/chat", timeout: float = 45) -> None:
        host, port = server.rsplit(":", 1)
        self.socket = socket.create_connection((host.strip("[]"), int(port)), timeout)
        self.file = self.socket.makefile("rb")
        self.writing = threading.Lock()
        key = base64.b64encode(os.urandom(16)).decode()
        self.socket.sendall(
            f"GET {path} HTTP/1.1\r\nHost: {server}\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
            f"Sec-WebSocket-Key: {key}\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Protocol: chat.1\r\n\r\n".encode()
        )
        status = self.file.readline().decode()
        while self.file.readline().strip():
            pass
        if " 101 " not in status:
            raise ConnectionError(f"{server} answers {status.strip() or 'nothing'}")

    def send(self, payload: bytes, kind: int = TEXT) -> None:
        mask = os.urandom(4)
        size = len(payload)
        head = bytes([0x80 | kind])
        if size < 126:
            head += bytes([0x80 | size])
        elif size < 1 << 16:
            head += bytes([0x80 | 126]) + struct.pack(">H", size)
        else:
            head += bytes([0x80 | 127]) + struct.pack(">Q", size)
        masked = int.from_bytes(payload, "big") ^ int.from_bytes((mask * (size // 4 + 1))[:size], "big")
        with self.writing:
            self.socket.sendall(head + mask + masked.to_bytes(size, "big"))

    def frame(self) -> tuple[int, bool, bytes]:
        first, second = self.exactly(2)
        size = second & 0x7F
        if size == 126:
            (size,) = struct.unpack(">H", self.exactly(2))
        elif size == 127:
            (size,) = struct.unpack(">Q", self.exactly(8))
        return first & 0xF, bool(first & 0x80), self.exactly(size)

    def exactly(self, size: int) -> bytes:
        data = self.file.read(size)
        if len(data) < size:
            raise ConnectionError("the server is gone")
        return data

    def texts(self) -> Iterator[str]:
        """What the server says, until it ends the connection."""
        parts = b""
        while True:
            kind, is_last, payload = self.frame()
            if kind == self.PING:
                self.send(payload, self.PONG)
            elif kind == self.CLOSE:
                self.send(payload, self.CLOSE)
                raise ConnectionError(payload[2:].decode() or "the server ended the connection")
            elif kind != self.PONG:
                parts += payload
                if is_last:
                    yield parts.decode()
                    parts = b""

    def close(self) -> None:
        self.socket.close()


class Room:
    """One person in one room, over all connections."""

    def __init__(self, servers: list[str], name: str, room: str) -> None:
        self.servers, self.name, self.room = itertools.cycle(servers), name, room
        self.log: int | None = None
        self.last = 0
        self.unsaid: dict[str, Told] = {}  # by id
        self.connection: WebSocket | None = None
        self.is_there = False

    def say(self, text: str) -> None:
        said: Told = {"type": "say", "room": self.room, "id": secrets.token_hex(16), "seen": self.last, "text": text}
        self.unsaid[said["id"]] = said
        if len(self.unsaid) == 1:
            self.say_first()

    def say_first(self) -> None:
        """One at a time: what must be said again would be overtaken by the next."""
        waiting = list(self.unsaid.values())
        if waiting and self.is_there:
            self.tell(waiting[0])

    def settle(self, told: Told) -> None:
        if self.unsaid.pop(told["id"], None):
            self.say_first()

    def tell(self, told: Told) -> None:
        try:
            if self.connection:
                self.connection.send(json.dumps(told).encode())
        except OSError:
            pass  # it is said again over the next connection

    def listen(self) -> Iterator[Told]:
        """All that happens in the room, for ever."""
        while True:
            try:
                self.connection = WebSocket(next(self.servers))
                known = {} if self.log is None else {"log": self.log, "after": self.last}
                self.tell({"type": "join", "room": self.room, "name": self.name, **known})
                for text in self.connection.texts():
                    told = json.loads(text)
                    if self.is_news(told):
                        yield told
            except (OSError, ConnectionError) as error:
                yield {"type": "cut", "detail": str(error)}
            self.is_there = False
            time.sleep(0.5)

    def is_news(self, told: Told) -> bool:
        if told["type"] == "joined":
            told["gone"] = max(0, told["first"] - self.last - 1) if self.log == told["log"] else 0
            told["anew"] = self.log not in (None, told["log"]) or told["last"] < self.last
            self.log, self.last, self.is_there = told["log"], told["first"] - 1, True
            for said in list(self.unsaid.values()):
                if told["anew"]:
                    said["seen"] = told["last"]  # there it is new
            self.say_first()
        elif told["type"] == "message":
            if told["number"] <= self.last:
                return False
            self.last = told["number"]
        elif told["type"] in ("said", "unknown"):
            self.settle(told)
        elif told["type"] == "refused" and told["id"] in self.unsaid:
            if told["reason"] in ("invalid", "too_long", "room_full"):
                self.settle(told)
            else:
                threading.Timer(1, self.say_first).start()
                return False
        return True


def line_of(told: Told) -> str | None:
    """What a person reads of it."""
    match told["type"]:
        case "message":
            return f"{time.strftime('%H:%M', time.localtime(told['at']))} {told['from']}: {told['text']}"
        case "joined":
            if told["anew"]:
                return "-- the room has begun anew"
            return f"-- {told['gone']} messages are gone" if told["gone"] else None
        case "presence":
            return "-- here: " + ", ".join(told["people"]) + (f" and {told['others']} others" if told["others"] else "")
        case "cut":
            return f"-- {told['detail']}; connecting again"
        case "refused":
            return f"-- refused: {told['reason']}"
        case "unknown":
            return "-- perhaps said: nobody can tell any more"
    return None


def main() -> None:
    parser = argparse.ArgumentParser(description="Talk in a room of the chat")
    parser.add_argument("--name", required=True)
    parser.add_argument("--room", default="darkroom")
    parser.add_argument("--server", action="append", help="HOST:PORT, any number of times")
    flags = parser.parse_args()
    room = Room(flags.server or ["127.0.0.1:4301", "127.0.0.1:4302"], flags.name, flags.room)

    def show() -> None:
        for told in room.listen():
            line = line_of(told)
            if line is not None:
                # Nothing that somebody says moves the cursor or changes a colour.
                print("".join(sign if sign.isprintable() else "?" for sign in line), flush=True)

    threading.Thread(target=show, daemon=True).start()
    for line in sys.stdin:
        if line.strip():
            room.say(line.rstrip("\n"))
    while room.unsaid:
        time.sleep(0.1)


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        pass
