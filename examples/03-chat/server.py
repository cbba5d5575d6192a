#!/usr/bin/env python3
"""A chat server in one file, with the standard library alone: rooms, numbers, and who is there.

    python3 examples/03-chat/server.py --port 4310      then open http://127.0.0.1:4310 twice
    ./lab sim chat --core 'python3 examples/03-chat/server.py' --seeds 0..99

The class Chat decides, and touches nothing outside itself: it is stages/3-history in Python. The
simulator writes it a line for each thing that happens, and judges what it answers. The class Server
hands it what happens on real WebSockets.
"""

import argparse
import asyncio
import itertools
import json
import os
import re
import signal
import stat
import struct
import sys
import time
from base64 import b64encode
from collections import deque
from collections.abc import AsyncIterator
from contextlib import suppress
from dataclasses import dataclass, field
from hashlib import sha1
from http import HTTPStatus
from pathlib import Path
from secrets import randbelow
from typing import Any, BinaryIO
from urllib.parse import unquote

Json = dict[str, Any]

# ---- The core: what is decided ------------------------------------------------------------------


@dataclass
class Reader:
    name: str
    next: int  # message that it gets
    knows_who_is_there: bool = False


@dataclass
class Room:
    messages: list[Json] = field(default_factory=list)  # on disk: number 1, 2, 3 and so on
    numbers: dict[str, int] = field(default_factory=dict)  # by id, of those on their way there, too
    readers: dict[str, Reader] = field(default_factory=dict)  # by connection: some people have two


class Chat:
    def __init__(self, config: Json) -> None:
        self.config = config
        self.log = 1  # names the disk
        self.room_logs: dict[str, int] = {}  # replaces it for rooms that were once deleted
        self.rooms: dict[str, Room] = {}
        self.slow: set[str] = set()  # connections that have not taken yet what they were sent
        self.saving: deque[tuple[int, Json, Json]] = deque()  # a write, and who says what in it
        self.last_write = self.persisted = self.at = 0
        self.ready: Json = {}

    def answer(self, told: Json) -> Json:
        self.at = int(told["now"]["wall"]) // 1_000_000
        wanted = ("writes", "loads", "messages", "replies", "pushes", "closes")
        self.ready = {name: [] for name in wanted}
        given = told["input"]
        if given["type"] == "start":
            self.on_start(given["recovered"])
        elif given["type"] == "request":
            self.on_command(given, given["command"])
        elif given["type"] == "persisted":
            self.persisted = int(given["seq"])
        elif given["type"] == "backlog":
            self.on_backlog(given["session"], given["full"])
        elif given["type"] == "closed":
            self.slow.discard(given["session"])
            for room in list(self.rooms):
                self.leave(given["session"], room)
        elif given["type"] == "opened":  # from Server alone, which has saved it already
            self.on_opened(given)
        self.tell_what_is_saved()
        return {"ready": self.ready}

    def on_start(self, recovered: Json) -> None:
        self.last_write = self.persisted = int(recovered["last_control"])
        for record in [record for write in recovered["log"] for record in write["records"]]:
            if record["type"] == "opened":
                self.on_opened(record)
            else:
                room = self.rooms.setdefault(record["room"], Room())
                room.messages.append(record)
                room.numbers[record["id"]] = record["number"]

    def on_opened(self, opened: Json) -> None:
        """Starts a new log for one room, deleting its messages, or for all rooms, keeping theirs."""
        if "room" in opened:
            self.room_logs[opened["room"]] = opened["log"]
            self.ready["closes"] += self.rooms.pop(opened["room"], Room()).readers
        else:
            self.log, self.room_logs = opened["log"], {}

    def on_command(self, asked: Json, command: Json) -> None:
        refusal = self.refusal(asked["session"], command)
        if refusal:
            id = command.get("id", "")
            refused = {"type": "refused", "room": command["room"], "id": id, "reason": refusal}
            self.reply(asked, refused)
        elif command["type"] == "join":
            self.join(asked, command)
        elif command["type"] == "say":
            self.say(asked, command)
        elif command["type"] == "read":
            self.reply(asked, {"type": "page", "messages": self.read(command)})
        else:
            self.leave(asked["session"], command["room"])
            self.reply(asked, {"type": "left", "room": command["room"]})

    def refusal(self, session: str, command: Json) -> str | None:
        if not all(self.is_name(command[key]) for key in ("room", "name") if key in command):
            return "invalid"
        room = self.rooms.get(command["room"], Room())
        if command["type"] == "join" and session not in room.readers:
            joined = sum(session in other.readers for other in self.rooms.values())
            return "too_many_rooms" if joined >= self.config["max_joined"] else None
        if command["type"] != "say":
            return None
        if session not in room.readers:
            return "not_in_room"
        if not self.is_name(command["id"]) or not command["text"]:
            return "invalid"
        if len(command["text"].encode()) > self.config["max_text_bytes"]:
            return "too_long"
        used = 0 if room.numbers else sum(bool(other.numbers) for other in self.rooms.values())
        return "too_many_rooms" if used >= self.config["max_rooms"] else None

    def is_name(self, name: str) -> bool:
        return 0 < len(name.encode()) <= int(self.config["max_name_bytes"])

    def read(self, read: Json) -> list[Json]:
        messages = self.rooms.get(read["room"], Room()).messages
        end = max(0, min(len(messages), read.get("before", 1 << 32) - 1))
        page = messages[max(0, end - self.config["shown_messages"]):end]
        return [{key: one[key] for key in one if key != "type"} for one in page]

    def join(self, asked: Json, join: Json) -> None:
        """A returning client resumes at its offset. Others get the last few."""
        room = self.rooms.setdefault(join["room"], Room())
        last = len(room.messages)
        has = max(0, last - int(self.config["shown_messages"]))
        log = self.room_logs.get(join["room"], self.log)
        if "after" in join and join["after"] <= last and join.get("log", log) == log:
            has = join["after"]
        room.readers[asked["session"]] = Reader(join["name"], has + 1)
        joined = {"room": join["room"], "log": log, "first": has + 1, "last": last}
        self.reply(asked, {"type": "joined", **joined})
        self.on_other_people(join["room"])

    def say(self, asked: Json, say: Json) -> None:
        """A retry with a known ID gets the original number."""
        room = self.rooms[say["room"]]
        is_new = say["id"] not in room.numbers
        number = room.numbers.setdefault(say["id"], len(room.numbers) + 1)
        speaker = room.readers[asked["session"]].name
        message = {"type": "message", "room": say["room"], "number": number, "id": say["id"],
                   "from": speaker, "text": say["text"], "at": self.at}
        if is_new:
            self.last_write += 1
            self.ready["writes"].append({"lane": "control", "seq": str(self.last_write),
                                         "kind": "log", "covers": "0", "records": [message]})
        self.saving.append((self.last_write, asked, message))

    def tell_what_is_saved(self) -> None:
        """Nobody hears a message before it is on the disk: a crash would take it back."""
        while self.saving and self.saving[0][0] <= self.persisted:
            _, asked, message = self.saving.popleft()
            room = self.rooms[message["room"]]
            if message["number"] > len(room.messages):
                room.messages.append(message)
                self.serve(message["room"])
            said = {name: message[name] for name in ("room", "id", "number")}
            self.reply(asked, {"type": "said", **said})

    def serve(self, name: str) -> None:
        """Sends each reader what it lacks. Slow readers catch up later."""
        room = self.rooms[name]
        people = sorted({reader.name for reader in room.readers.values()})
        for session, reader in room.readers.items():
            if session in self.slow:
                continue
            events = room.messages[reader.next - 1:]
            reader.next = len(room.messages) + 1
            if not reader.knows_who_is_there:
                events.append({"type": "presence", "room": name, "people": people, "others": 0})
                reader.knows_who_is_there = True
            self.ready["pushes"] += [{"sessions": [session], "event": event} for event in events]

    def on_backlog(self, session: str, full: bool) -> None:
        if full:
            self.slow.add(session)
        else:
            self.slow.discard(session)
            for room in self.rooms:
                self.serve(room)

    def leave(self, session: str, name: str) -> None:
        room = self.rooms.get(name, Room())
        if room.readers.pop(session, None):
            self.on_other_people(name)
        if not room.readers and not room.numbers:
            self.rooms.pop(name, None)

    def on_other_people(self, name: str) -> None:
        for reader in self.rooms[name].readers.values():
            reader.knows_who_is_there = False
        self.serve(name)

    def reply(self, asked: Json, result: Json) -> None:
        caller = {"session": asked["session"], "request": asked["request"]}
        self.ready["replies"].append({**caller, "result": result})


def talk_with_the_simulator() -> None:
    chat = Chat({})
    for line in sys.stdin:
        told = json.loads(line)
        if "config" in told:  # a new life begins: nothing is left of the one before
            chat = Chat(told["config"])
        print(json.dumps(chat.answer(told)), flush=True)


# ---- WebSockets, as much of RFC 6455 as a server needs ------------------------------------------

TEXT, CLOSE, PING, PONG = 1, 8, 9, 10
MAX_BYTES = 64 << 10  # of a text from a client; and of what waits for one that reads slowly
SILENCE_S = 20  # then a client is asked whether it is still there


class BadFrame(Exception):
    """With a code of RFC 6455, and words for a person."""


class WebSocket:
    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.reader, self.writer = reader, writer
        self.heard_at, self.is_slow, self.is_asked = time.monotonic(), False, False
        self.is_closed = False

    def accept(self, headers: dict[str, str]) -> None:
        key = headers["sec-websocket-key"] + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
        lines = ["HTTP/1.1 101 Switching Protocols", "Upgrade: websocket", "Connection: Upgrade",
                 f"Sec-WebSocket-Accept: {b64encode(sha1(key.encode()).digest()).decode()}"]
        lines += ["Sec-WebSocket-Protocol: chat.1"] if headers.get("sec-websocket-protocol") else []
        self.writer.write("\r\n".join([*lines, "", ""]).encode())

    def send(self, payload: bytes, kind: int = TEXT) -> None:
        if self.is_closed or self.writer.is_closing():
            return  # nothing may follow a close frame
        size = len(payload)
        if size < 126:
            head = struct.pack(">BB", 0x80 | kind, size)
        elif size < 1 << 16:
            head = struct.pack(">BBH", 0x80 | kind, 126, size)
        else:
            head = struct.pack(">BBQ", 0x80 | kind, 127, size)
        self.writer.write(head + payload)

    def close(self, code: int, reason: str = "") -> None:
        self.send(struct.pack(">H", code) + reason.encode(), CLOSE)
        self.is_closed = True
        with suppress(OSError):
            self.writer.write_eof()

    async def frame(self) -> tuple[int, bool, bytes]:
        first, second = await self.reader.readexactly(2)
        kind, is_last, size = first & 0xF, bool(first & 0x80), second & 0x7F
        if first & 0x70 or not second & 0x80 or kind not in (0, TEXT, 2, CLOSE, PING, PONG):
            raise BadFrame(1002, "unmasked frame, or reserved bit or opcode")
        if kind >= CLOSE and (size > 125 or not is_last):
            raise BadFrame(1002, "long or fragmented control frame")
        if size >= 126:
            size = int.from_bytes(await self.reader.readexactly(2 if size == 126 else 8))
        if size > MAX_BYTES:
            raise BadFrame(1009, "message exceeds 64 KiB")
        mask = await self.reader.readexactly(4)
        payload = await self.reader.readexactly(size)
        key = int.from_bytes((mask * (size // 4 + 1))[:size])
        return kind, is_last, (int.from_bytes(payload) ^ key).to_bytes(size)

    async def texts(self) -> AsyncIterator[str]:
        """What the client says, until it ends the connection."""
        text: bytes | None = None  # of which more is to come
        while True:
            await self.writer.drain()  # a client that does not read gets no more responses queued
            kind, is_last, payload = await self.frame()
            if self.is_closed:
                return
            self.heard_at, self.is_asked = time.monotonic(), False
            if kind == CLOSE:
                code = int.from_bytes(payload[:2]) if payload else 1000
                if not (1000 <= code <= 1003 or 1007 <= code <= 1014 or 3000 <= code <= 4999):
                    raise BadFrame(1002, "invalid close code")
                self.close(code, payload[2:].decode())
                return
            if kind == PING:
                self.send(payload, PONG)
            elif kind != PONG:
                if kind == 2:
                    raise BadFrame(1003, "only text frames are accepted")
                if (kind == TEXT) != (text is None):
                    raise BadFrame(1002, "fragments out of order")
                text = (text or b"") + payload
                if len(text) > MAX_BYTES:
                    raise BadFrame(1009, "message exceeds 64 KiB")
                if is_last:
                    yield text.decode()
                    text = None


# ---- The server: the same core, with real people ------------------------------------------------

CONFIG = {"shown_messages": 50, "max_rooms": 250, "max_joined": 20, "max_name_bytes": 64, "max_text_bytes": 4_000}
MAX_CONNECTIONS = 1_000
COMMANDS = {"join": ["room", "name", "log", "after"], "leave": ["room"], "read": ["room", "before"],
            "say": ["room", "id", "seen", "text"]}
OPTIONAL = ["log", "after", "before"]
NUMBERS = ["seen", *OPTIONAL]
WRITE_MODIFIERS = {"if", "if-match", "if-none-match", "if-unmodified-since", "range", "content-range",
                   "content-encoding", "idempotency-key"}
FORWARDING = {"forwarded", "x-forwarded-for", "x-forwarded-proto"}
HERE = Path(__file__).resolve().parent
TYPES = {".html": "text/html", ".css": "text/css", ".js": "text/javascript"}


def command_in(text: str) -> Json:
    """Raises ValueError: it is none."""
    told = json.loads(text)
    if not isinstance(told, dict) or str(told.get("type")) not in COMMANDS:
        raise ValueError(f"type must be one of {', '.join(COMMANDS)}")
    fields = COMMANDS[told["type"]]
    if unknown := told.keys() - {"type", *fields}:
        raise ValueError(f"unknown field {min(unknown)!r}")
    for name in (name for name in fields if name in told or name not in OPTIONAL):
        value: Any = told.get(name)
        if name in NUMBERS:
            if type(value) not in (int, float) or not 0 <= value < 1 << 32 or value % 1:
                raise ValueError(f"{name} must be an integer from 0 to 4294967295")
            told[name] = int(value)
        elif not isinstance(value, str) or re.search("[\ud800-\udfff]", value):
            raise ValueError(f"{name} must be a string of valid Unicode")
    return told


def response(status: int, body: bytes, kind: str = "application/json", header: str = "") -> bytes:
    content = f"Content-Type: {kind}; charset=utf-8\r\nContent-Length: {len(body)}\r\n" if body else ""
    head = f"HTTP/1.1 {status} {HTTPStatus(status).phrase}\r\nConnection: close\r\n{content}{header}\r\n"
    return head.encode() + body


def problem(status: int, detail: str, allow: str = "GET") -> bytes:
    header = {405: f"Allow: {allow}\r\n", 426: "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"}.get(status, "")
    body = {"type": "about:blank", "title": HTTPStatus(status).phrase, "status": status, "detail": detail}
    return response(status, json.dumps(body).encode(), "application/problem+json", header)


def handshake_problem(version: str, headers: dict[str, str]) -> bytes | None:
    """RFC 6455, section 4.2.1."""
    upgrade, connection = (re.split(r"\s*,\s*", headers.get(name, "").lower()) for name in ("upgrade", "connection"))
    offered = re.split(r"\s*,\s*", headers.get("sec-websocket-protocol") or "chat.1")
    is_upgrade = "websocket" in upgrade and "upgrade" in connection
    if not is_upgrade or "chat.1" not in offered or headers.get("sec-websocket-version") != "13":
        return problem(426, "This path requires a WebSocket of version 13, with subprotocol chat.1 or none.")
    has_key = re.fullmatch(r"[A-Za-z0-9+/]{22}==", headers.get("sec-websocket-key", ""))
    if version != "1.1" or not headers.get("host") or not has_key:
        return problem(400, "The handshake requires HTTP/1.1, a Host and a 16-byte Sec-WebSocket-Key.")
    return None


def answer_to(target: str) -> bytes:
    """The page to talk in, which the servers in C++ have, too."""
    found = re.fullmatch(r"/(page/)?([a-z_]+\.(css|js))", target)
    folder = HERE.parents[1] / "lib/page" if found and found[1] else HERE / "programs/page"
    file = folder / found[2] if found else HERE / "client.html"
    if (found or target == "/") and file.is_file():
        return response(200, file.read_bytes(), TYPES[file.suffix])
    return problem(404, "No such path. The WebSocket is at /chat.")


def open_locked(path: Path) -> BinaryIO:
    """Two servers on one file would give the same number to different messages."""
    file = path.open("a+b")
    if sys.platform != "win32":
        import fcntl
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise SystemExit(f"server: {path} is in use by another process. "
                             "Nothing was changed. Use another --file") from None
    return file


class Server:
    def __init__(self, path: Path | None, restored: bool = False) -> None:
        self.chat = Chat(CONFIG)
        self.sockets: dict[str, WebSocket] = {}  # by session
        self.sessions = itertools.count(1)
        self.file = open_locked(path) if path else None
        records = self.read_file()
        if restored or not records:
            records += self.open_log()
        recovered = {"log": [{"records": records}], "last_control": "0"}
        self.tell({"type": "start", "recovered": recovered})

    def open_log(self, **scope: str) -> list[Json]:
        return self.save([{"type": "opened", "log": 1 + randbelow((1 << 32) - 1), **scope}])

    def read_file(self) -> list[Json]:
        """Half a line at the end is of a write that a crash cut off: nobody was told of it."""
        if self.file is None:
            return []
        self.file.seek(0)
        data = self.file.read()
        end = data.rfind(b"\n") + 1
        try:
            records = [json.loads(line) for line in data[:end].splitlines()]
            if data and records[0]["type"] != "opened":
                raise ValueError
        except (ValueError, LookupError, TypeError) as error:
            raise SystemExit(f"server: {self.file.name} is damaged or not a chat file. "
                             "Nothing was changed. Use another --file") from error
        self.file.truncate(end)
        print(f"Recovered {self.file.name}" if records else f"Started empty: {self.file.name} has no records")
        return records

    def save(self, records: list[Json]) -> list[Json]:
        if self.file:
            try:
                self.file.write(b"".join(json.dumps(one).encode() + b"\n" for one in records))
                self.file.flush()
                os.fsync(self.file.fileno())
            except OSError as error:
                raise SystemExit(f"server: {self.file.name}: {error.strerror}") from error
        return records

    def tell(self, given: Json) -> None:
        """Tells the core what has happened, and does what it wants done."""
        now = {"mono": str(time.monotonic_ns() // 1000), "wall": str(time.time_ns() // 1000)}
        ready = self.chat.answer({"now": now, "input": given})["ready"]
        for reply in ready["replies"]:
            self.send(reply["session"], reply["result"])
        for push in ready["pushes"]:
            for session in push["sessions"]:
                self.send(session, push["event"])
        for session in ready["closes"]:
            self.sockets[session].close(1013, "The room was deleted.")
        for write in ready["writes"]:
            self.save(write["records"])
            self.tell({"type": "persisted", "lane": "control", "seq": write["seq"]})

    def send(self, session: str, told: Json) -> None:
        if session in self.sockets:
            self.sockets[session].send(json.dumps(told).encode())

    async def watch(self) -> None:
        """Who reads slowly gets no more until it has read. Who is silent is asked for a sign."""
        while True:
            await asyncio.sleep(0.1)
            for session, socket in list(self.sockets.items()):
                is_slow = socket.writer.transport.get_write_buffer_size() > MAX_BYTES
                if is_slow != socket.is_slow:
                    socket.is_slow = is_slow
                    self.tell({"type": "backlog", "session": session, "full": is_slow})
                silence = time.monotonic() - socket.heard_at
                if silence > 2 * SILENCE_S:
                    socket.writer.transport.abort()
                elif silence > SILENCE_S and not socket.is_asked:
                    socket.is_asked = True
                    socket.send(b"", PING)

    async def on_connection(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with suppress(OSError, asyncio.IncompleteReadError, asyncio.LimitOverrunError, asyncio.CancelledError):
            head = await asyncio.wait_for(reader.readuntil(b"\r\n\r\n"), SILENCE_S)
            request, *lines = head.decode("latin-1").split("\r\n")
            headers: dict[str, str] = {}
            for name, _, value in (line.partition(":") for line in lines):
                headers[name.lower()] = f"{headers.get(name.lower(), '')},{value.strip()}".lstrip(",")
            if reply := self.route(request, headers, writer.get_extra_info("peername")[0]):
                writer.write(reply[:reply.index(b"\r\n\r\n") + 4] if request.startswith("HEAD ") else reply)
                writer.write_eof()
            else:
                await self.on_web_socket(headers, WebSocket(reader, writer))
            async with asyncio.timeout(5):  # closing with unread input would reset the connection
                while await reader.read(MAX_BYTES):
                    pass
        writer.close()

    def route(self, request: str, headers: dict[str, str], peer: str) -> bytes | None:
        """The HTTP response, or None if the connection becomes a WebSocket."""
        if not (parts := re.fullmatch(r"(\S+) ([^?\s]+)\S* HTTP/(1\.\d)", request)):
            return problem(400, "Invalid request line.")
        method, path, version = parts.groups()
        origin = headers.get("origin", "").lower()
        if path == "/chat" and origin and origin.partition("://")[2] != headers.get("host", "").lower():
            return problem(403, "Origin does not match Host. A proxy must forward the Host header, with its port.")
        if room := re.fullmatch(r"/rooms/([^/]+)", path):
            if method != "DELETE":
                return problem(405, "Use DELETE.", allow="DELETE")
            return self.delete_room(unquote(room[1]), headers, peer)
        if path in ("/chat", "/ready") and len(self.sockets) >= MAX_CONNECTIONS:
            return problem(503, "The server has too many connections. Retry later.")
        if method != "GET" and (method != "HEAD" or path == "/chat"):
            return problem(405, "Use GET.")
        if path in ("/health", "/ready"):
            return response(200, b'{"status":"ok"}' if path == "/health" else b'{"status":"ready"}')
        return handshake_problem(version, headers) if path == "/chat" else answer_to(path)

    def delete_room(self, name: str, headers: dict[str, str], peer: str) -> bytes:
        if peer not in ("127.0.0.1", "::1") or headers.keys() & {"origin", *FORWARDING}:
            return problem(403, "Rooms can be deleted only from this machine, without a browser or proxy.")
        if unsupported := headers.keys() & WRITE_MODIFIERS:
            return problem(400, f"The {min(unsupported)} header is not supported. Nothing was changed.")
        if not self.chat.rooms.get(name, Room()).messages:
            return problem(404, "No such room.")
        self.tell(self.open_log(room=name)[0])
        return response(204, b"")

    async def on_web_socket(self, headers: dict[str, str], socket: WebSocket) -> None:
        socket.accept(headers)
        session = str(next(self.sessions))
        self.sockets[session] = socket
        try:
            async for text in socket.texts():
                self.on_text(session, text)
        except BadFrame as bad:
            socket.close(*bad.args)
        except UnicodeDecodeError:
            socket.close(1007, "invalid UTF-8")
        finally:
            del self.sockets[session]
            self.tell({"type": "closed", "session": session})

    def on_text(self, session: str, text: str) -> None:
        try:
            command = command_in(text)
        except (ValueError, RecursionError) as error:
            return self.send(session, {"type": "misunderstood", "detail": str(error)})
        self.tell({"type": "request", "session": session, "request": "0", "command": command})


async def serve(host: str, port: int, file: Path | None, restored: bool = False) -> None:
    server = Server(file, restored)
    listening = await asyncio.start_server(server.on_connection, host, port)
    watching = asyncio.create_task(server.watch())
    signal.signal(signal.SIGTERM, lambda *_: watching.get_loop().call_soon_threadsafe(watching.cancel))
    print(f"The chat is at http://{host}:{port}, its WebSocket at /chat", flush=True)
    with suppress(asyncio.CancelledError):
        await watching
    listening.close()
    for socket in server.sockets.values():
        socket.close(1001, "The server is shutting down.")


def main() -> None:
    parser = argparse.ArgumentParser(description="A chat server with rooms, ordered history and presence.",
                                     epilog="With no flags and piped input, it runs as a simulator "
                                     "core: ./lab sim chat --core 'python3 server.py'")
    parser.add_argument("--port", type=int, help="default: 4310")
    parser.add_argument("--host", default="127.0.0.1", help="default: 127.0.0.1")
    parser.add_argument("--file", type=Path, help="where to store messages (default: in memory only)")
    parser.add_argument("--restored", action="store_true", help="use once after restoring FILE from a backup")
    flags = parser.parse_args()
    if len(sys.argv) == 1 and stat.S_ISFIFO(os.fstat(0).st_mode):
        return talk_with_the_simulator()
    try:
        asyncio.run(serve(flags.host, flags.port or 4310, flags.file, flags.restored))
    except (OSError, OverflowError) as error:
        raise SystemExit(f"server: {error}") from error
    except KeyboardInterrupt:
        pass


if __name__ == "__main__":
    main()
