#!/usr/bin/env python3
"""A chat server with the standard library alone: rooms, ordered history and presence.

    python3 examples/03-chat/server.py --port 4310      then open http://127.0.0.1:4310 twice
    ./lab sim chat --core 'python3 examples/03-chat/server.py' --seeds 0..99

The class Chat adds limits to stages/3-history, and does no I/O, so the simulator can run it too.
The class Server connects it to real WebSockets and a file.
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
from collections.abc import AsyncIterator
from contextlib import suppress
from hashlib import sha1
from http import HTTPStatus
from pathlib import Path
from secrets import randbelow
from typing import Any, BinaryIO
from urllib.parse import unquote

import chat_support as chat
import history_stage as stage  # a link to stages/3-history/chat.py

Json = dict[str, Any]

# ---- The core: stage 3, with limits -------------------------------------------------------------

LIMITS = {"max_rooms": 250, "max_joined": 20, "max_name_bytes": 64, "max_text_bytes": 4_000}


class Chat(stage.Chat):
    limits: Json = LIMITS

    def step(self, line: Json) -> Json:
        self.limits = line.get("config", self.limits)  # another host has its own
        answer = super().step(line)
        event = line["input"]
        if event["type"] in ("request", "closed"):  # stage 3 keeps every room that was ever named
            for name in [event["command"]["room"]] if "command" in event else list(self.rooms):
                if not self.rooms[name].readers and not self.rooms[name].numbers:
                    del self.rooms[name]
        return answer

    def on_join(self, request: chat.Request, join: chat.Join) -> None:
        joined = [name for name, room in self.rooms.items() if request.connection in room.readers]
        if not self.is_name(join.room) or not self.is_name(join.name):
            self.refuse(request, join, "invalid")
        elif join.room not in joined and len(joined) >= self.limits["max_joined"]:
            self.refuse(request, join, "too_many_rooms")
        else:
            super().on_join(request, join)

    def on_say(self, request: chat.Request, say: chat.Say) -> None:
        room = self.rooms[say.room]
        if request.connection not in room.readers:
            self.refuse(request, say, "not_in_room" if self.is_name(say.room) else "invalid")
        elif not self.is_name(say.id) or not say.text:
            self.refuse(request, say, "invalid")
        elif len(say.text.encode()) > self.limits["max_text_bytes"]:
            self.refuse(request, say, "too_long")
        elif not room.numbers and sum(bool(one.numbers) for one in self.rooms.values()) >= self.limits["max_rooms"]:
            self.refuse(request, say, "too_many_rooms")
        else:
            super().on_say(request, say)

    def on_read(self, request: chat.Request, read: chat.Read) -> None:
        if self.is_name(read.room):
            super().on_read(request, read)
        else:
            self.refuse(request, read, "invalid")

    def on_leave(self, request: chat.Request, leave: chat.Leave) -> None:
        if self.is_name(leave.room):
            super().on_leave(request, leave)
        else:
            self.refuse(request, leave, "invalid")

    def is_name(self, name: str) -> bool:
        return 0 < len(name.encode()) <= int(self.limits["max_name_bytes"])

    def refuse(self, request: chat.Request, command: chat.Command, reason: str) -> None:
        self.reply(request, chat.Refused(command.room, getattr(command, "id", ""), reason))

    def last_in(self, room: str) -> int:
        return len(self.rooms[room].messages) if room in self.rooms else 0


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

CONFIG = chat.Config(id=1, broker=1, shown_messages=50, report_ms=0, silence_ms=0, ask_again_ms=0)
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
    if version != "1.1" or not has_key:
        return problem(400, "The handshake requires HTTP/1.1 and a 16-byte Sec-WebSocket-Key.")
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


def sync_folder(folder: Path) -> None:
    """A new file's name is stored in its folder, so syncing only the file could still lose it."""
    if sys.platform != "win32":
        descriptor = os.open(folder, os.O_RDONLY)
        os.fsync(descriptor)
        os.close(descriptor)


def default_file(port: int) -> Path:
    folder = Path(f"data/chat-1-{port}").absolute()
    folder.mkdir(parents=True, exist_ok=True)
    for parent in folder.parents[:2]:
        sync_folder(parent)
    return folder / "messages.jsonl"


class Server:
    def __init__(self, path: Path | None, restored: bool, hosts: list[str]) -> None:
        self.chat = Chat(CONFIG)
        self.hosts = {name.strip(" []").lower() for name in ["localhost", "127.0.0.1", "::1", *hosts] if name}
        self.log = 1  # names the history in the file
        self.room_logs: dict[str, int] = {}  # replaces it for rooms that were once deleted
        self.sockets: dict[str, WebSocket] = {}  # by session
        self.sessions = itertools.count(1)
        self.file = open_locked(path) if path else None
        # An open file still takes writes after it has been deleted. Some file systems always report 0 links.
        self.counts_links = self.file is not None and os.fstat(self.file.fileno()).st_nlink > 0
        if path:
            sync_folder(path.parent)
        records = self.read_file()
        for record in records:
            self.apply(record)
        if restored or not records:
            self.open_log()

    def open_log(self, **scope: str) -> None:
        """Starts a new log for one room, deleting its messages, or for all rooms, keeping theirs."""
        opened = {"type": "opened", "log": 1 + randbelow((1 << 32) - 1), **scope}
        self.save([opened])
        self.apply(opened)

    def apply(self, record: Json) -> None:
        if record["type"] == "message":
            values = (record[name] for name in ("room", "number", "id", "from", "text", "at"))
            self.chat.on_start([chat.Message(*values)])
        elif "room" in record:
            self.room_logs[record["room"]] = record["log"]
            for connection in self.chat.rooms.pop(record["room"], stage.Room()).readers:
                self.sockets[str(connection)].close(1013, "The room was deleted.")
        else:
            self.log, self.room_logs = record["log"], {}

    def log_of(self, room: str) -> int:
        return self.room_logs.get(room, self.log)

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

    def save(self, records: list[Json]) -> None:
        if self.file:
            try:
                self.file.write(b"".join(json.dumps(one).encode() + b"\n" for one in records))
                self.file.flush()
                os.fsync(self.file.fileno())
            except OSError as error:
                raise SystemExit(f"server: {self.file.name}: {error.strerror}") from error
            if self.counts_links and os.fstat(self.file.fileno()).st_nlink == 0:
                raise SystemExit(f"server: {self.file.name} has been deleted, so new messages would be lost. "
                                 "Stop the server before you delete its data")

    def tell(self, given: Json) -> None:
        """Tells the core what has happened, and does what it wants done."""
        now = {"mono": str(time.monotonic_ns() // 1000), "wall": str(time.time_ns() // 1000)}
        ready = self.chat.step({"now": now, "input": given})["ready"]
        for reply in ready["replies"]:
            if reply["result"]["type"] == "joined":
                reply["result"]["log"] = self.log_of(reply["result"]["room"])
            self.send(reply["session"], reply["result"])
        for push in ready["pushes"]:
            for session in push["sessions"]:
                self.send(session, push["event"])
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
        if version == "1.0":
            headers.setdefault("host", "localhost")  # only HTTP/1.1 requires the header
        if re.sub(r":\d+$", "", headers.get("host", "")).strip("[]").lower() not in self.hosts:
            return problem(421, "This server does not accept that Host header. To allow it, use --allow-host NAME.")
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
        if not self.chat.last_in(name):
            return problem(404, "No such room.")
        self.open_log(room=name)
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
        log = self.log_of(command["room"])
        if command.get("log", log) != log or command.get("after", 0) > self.chat.last_in(command["room"]):
            command.pop("after", None)  # the client's offset belongs to another history
        self.tell({"type": "request", "session": session, "request": "0", "command": command})


async def serve(server: Server, host: str, port: int) -> None:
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
    parser.add_argument("--allow-host", action="append", metavar="NAME",
                        help="also accept this name in the Host header (default: the names in LAB_ALLOW_HOSTS)")
    storage = parser.add_mutually_exclusive_group()
    storage.add_argument("--file", type=Path, help="where to store messages (default: in data/chat-1-PORT)")
    storage.add_argument("--in-memory", action="store_true", help="store nothing, and lose all messages on exit")
    parser.add_argument("--restored", action="store_true", help="use once after restoring FILE from a backup")
    flags = parser.parse_args()
    if len(sys.argv) == 1 and stat.S_ISFIFO(os.fstat(0).st_mode):
        return chat.run(Chat)
    port = flags.port or 4310
    try:
        file = None if flags.in_memory else flags.file or default_file(port)
        hosts = [flags.host, *(flags.allow_host or os.environ.get("LAB_ALLOW_HOSTS", "").split(","))]
        asyncio.run(serve(Server(file, flags.restored, hosts), flags.host, port))
    except (OSError, OverflowError) as error:
        raise SystemExit(f"server: {error}") from error
    except KeyboardInterrupt:
        pass


if __name__ == "__main__":
    main()
