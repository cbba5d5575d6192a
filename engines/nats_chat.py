"""A chat server on NATS JetStream. It serves the same page and WebSocket protocol as examples/03-chat."""

import asyncio
import contextlib
import re
import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Annotated, TypeVar

import gateway
import msgspec
from aiohttp import WSCloseCode, WSMsgType, web
from chat_rooms import PAGE_MESSAGES, History, Json, Rejected, Room
from gateway import UNAVAILABLE, Problem, unsupported_route

ROOT = Path(__file__).resolve().parents[1]
PAGE = ROOT / "examples/03-chat/programs/page"
MAX_CONNECTIONS = 1000
MAX_JOINED_ROOMS = 20
MAX_NAME_BYTES = 64
MAX_TEXT_BYTES = 4000
MAX_LISTED_PEOPLE = 200
RETRY_FOR_S = 12
RETRY_DELAY_S = 0.25

Number = Annotated[int, msgspec.Meta(ge=0, lt=2**32)]
T = TypeVar("T")


class Command(msgspec.Struct, tag=str.lower, forbid_unknown_fields=True):
    room: str


class Join(Command):
    name: str
    log: Number | None = None
    after: Number | None = None


class Leave(Command):
    pass


class Say(Command):
    id: str
    seen: Number
    text: str


class Read(Command):
    before: Number | None = None


@dataclass
class Membership:
    room: Room
    name: str
    delivery: asyncio.Task[None]


commands = msgspec.json.Decoder(Join | Leave | Say | Read)
rooms: dict[tuple[str, int], Room] = {}  # by name and log
connections = asyncio.Semaphore(MAX_CONNECTIONS)


def is_name(text: str) -> bool:
    return 0 < len(text.encode()) <= MAX_NAME_BYTES


async def with_retries(operation: Callable[[], Awaitable[T]]) -> T:
    """Waits out an election. The operation must be idempotent."""
    deadline = time.monotonic() + RETRY_FOR_S
    while time.monotonic() < deadline:
        with contextlib.suppress(*UNAVAILABLE):
            return await operation()
        await asyncio.sleep(RETRY_DELAY_S)
    return await operation()


class Session:
    def __init__(self, socket: web.WebSocketResponse) -> None:
        self.socket = socket
        self.joined: dict[str, Membership] = {}

    async def send(self, kind: str, fields: Json) -> None:
        with contextlib.suppress(ConnectionError):  # the receiving loop ends the session
            await self.socket.send_str(msgspec.json.encode({"type": kind, **fields}).decode())

    async def ask_to_reconnect(self) -> None:
        reason = b"NATS is unavailable, or the room's history has moved on. Reconnect to resume."
        await self.socket.close(code=WSCloseCode.TRY_AGAIN_LATER, message=reason)

    async def handle(self, text: str) -> None:
        try:
            command = commands.decode(text)
        except (msgspec.DecodeError, RecursionError) as error:
            return await self.send("misunderstood", {"detail": str(error)})
        refusal = {"room": command.room, "id": command.id if isinstance(command, Say) else ""}
        try:
            await self.execute(command)
        except Rejected as rejected:
            await self.send("refused", {**refusal, "reason": str(rejected)})
        except UNAVAILABLE as error:
            gateway.log.warning("warning: %s", gateway.outage(error))
            if isinstance(command, Say):  # it may have been stored, so it cannot be refused
                await self.ask_to_reconnect()
            else:
                await self.send("refused", {**refusal, "reason": "no_broker"})

    async def execute(self, command: Command) -> None:
        if not is_name(command.room):
            raise Rejected("invalid")
        match command:
            case Join():
                await self.join(command)
            case Say():
                await self.say(command)
            case Read(room, before):
                await self.send("page", {"messages": await with_retries(lambda: History(room).page(before))})
            case Leave(room):
                await self.leave(room)
                await self.send("left", {"room": room})

    async def join(self, join: Join) -> None:
        if not is_name(join.name):
            raise Rejected("invalid")
        await self.leave(join.room)
        if len(self.joined) >= MAX_JOINED_ROOMS:
            raise Rejected("too_many_rooms")
        history = History(join.room)
        extent = await with_retries(history.open)
        after = extent.last - PAGE_MESSAGES
        if join.after is not None and join.after <= extent.last and join.log in (None, extent.log):
            after = join.after
        first = max(extent.first, after + 1)
        await self.send("joined", {"room": join.room, "log": extent.log, "first": first, "last": extent.last})
        if (join.room, extent.log) not in rooms:
            rooms[join.room, extent.log] = Room(history, extent)
        room = rooms[join.room, extent.log]
        room.members.append(join.name)
        self.joined[join.room] = Membership(room, join.name, asyncio.create_task(self.deliver(room, first)))
        await room.announce()

    async def leave(self, name: str) -> None:
        if member := self.joined.pop(name, None):
            member.delivery.cancel()
            member.room.members.remove(member.name)
            if not member.room.members:
                rooms.pop((name, member.room.log)).task.cancel()
            await member.room.announce()

    async def say(self, say: Say) -> None:
        if not is_name(say.id) or not say.text:
            raise Rejected("invalid")
        if len(say.text.encode()) > MAX_TEXT_BYTES:
            raise Rejected("too_long")
        if say.room not in self.joined:
            raise Rejected("not_in_room")
        member = self.joined[say.room]
        if say.seen + 1 < member.room.extent.first:
            return await self.send("unknown", {"room": say.room, "id": say.id})
        number = await with_retries(lambda: member.room.history.append(say.id, member.name, say.text))
        await member.room.announce(number)
        await self.send("said", {"room": say.room, "id": say.id, "number": number})

    async def deliver(self, room: Room, number: int) -> None:
        """Each member has its own offset, so a slow client delays only itself."""
        people: list[str] = []
        while room.extent.log == room.log and number >= room.extent.first:
            if people != room.people:
                people = room.people
                listed = {"people": people[:MAX_LISTED_PEOPLE], "others": len(people[MAX_LISTED_PEOPLE:])}
                await self.send("presence", {"room": room.history.room, **listed})
            elif number <= room.extent.last:
                try:
                    await self.send("message", await room.history.get(number))
                    number += 1
                except UNAVAILABLE:
                    await asyncio.sleep(RETRY_DELAY_S)
            else:
                await room.changed.wait()
        await self.ask_to_reconnect()


async def chat(request: web.Request) -> web.WebSocketResponse:
    if connections.locked():
        raise Problem(503, "too_busy", f"This server already has {MAX_CONNECTIONS} connections. Use another.")
    async with connections:
        socket = web.WebSocketResponse(protocols=["chat.1"], heartbeat=40, max_msg_size=65_536, compress=False)
        await socket.prepare(request)
        session = Session(socket)
        try:
            async for frame in socket:
                if frame.type == WSMsgType.TEXT:
                    await session.handle(frame.data)
                else:
                    await socket.close(code=WSCloseCode.UNSUPPORTED_DATA)
        finally:
            for room in list(session.joined):
                await session.leave(room)
        return socket


async def messages(request: web.Request) -> web.Response:
    room, before = request.match_info["room"], request.query.get("before")
    if not is_name(room) or not (before is None or re.fullmatch("[0-9]{1,10}", before)):
        raise Problem(400, "invalid", f"A room's name has at most {MAX_NAME_BYTES} bytes, and before is a number.")
    return web.json_response({"messages": await History(room).page(int(before) if before else None)})


def file_route(path: str, file: Path) -> web.RouteDef:
    async def send(_: web.Request) -> web.FileResponse:
        return web.FileResponse(file, headers={"Cache-Control": "no-cache"})

    return web.get(path, send)


def main() -> None:
    routes = [
        web.get("/chat", chat),
        web.get("/rooms/{room:[^/]+}/messages", messages),
        file_route("/", PAGE / "client.html"),
        *(file_route(f"/{file.name}", file) for file in PAGE.iterdir()),
        *(file_route(f"/page/{file.name}", file) for kind in ("css", "js") for file in ROOT.glob(f"lib/page/*.{kind}")),
        unsupported_route("DELETE", "/rooms/{room}", "deleting a room"),
        unsupported_route("GET", "/{page:state|metrics}", "/state or /metrics"),
    ]
    gateway.serve(__doc__, routes)


if __name__ == "__main__":
    main()
