"""A chat server on NATS JetStream. It serves the same page and WebSocket protocol as examples/03-chat."""

import asyncio
import contextlib
import re
import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import Annotated

import gateway
import msgspec
import strict_json
from aiohttp import WSCloseCode, WSMsgType, web
from chat_rooms import PAGE_MESSAGES, History, Json, Rejected, Room, Unknown
from gateway import EXAMPLES, UNAVAILABLE, Problem, file_route, invalid, unsupported_route

PROGRAMS = EXAMPLES / "03-chat/programs"
PAGE = PROGRAMS / "page"
PAGE_PARTS = EXAMPLES.parent / "lib/page"
PROTOCOL = "chat.1"
MAX_CONNECTIONS = 1000
MAX_JOINED_ROOMS = 20
MAX_NAME_BYTES = 64
MAX_TEXT_BYTES = 4000
MAX_LISTED_PEOPLE = 200
MAX_SAYS_PER_SECOND = 20
MAX_FRAME_BYTES = 65_536
PING_AFTER_S = 20  # and half as long again for the response
RETRY_FOR_S = 12
RETRY_DELAY_S = 0.25

Number = Annotated[int, msgspec.Meta(ge=0, lt=2**32)]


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


commands = msgspec.json.Decoder(Join | Leave | Say | Read, strict=False)
rooms: dict[tuple[str, int], Room] = {}  # by name and log
connections = asyncio.Semaphore(MAX_CONNECTIONS)


def is_name(text: str) -> bool:
    return 0 < len(text.encode()) <= MAX_NAME_BYTES


async def with_retries[T](operation: Callable[[], Awaitable[T]]) -> T:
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
        self.second_ends = 0.0
        self.says = 0  # in this second

    async def send(self, kind: str, fields: Json) -> None:
        with contextlib.suppress(ConnectionError):  # the receiving loop ends the session
            await self.socket.send_str(msgspec.json.encode({"type": kind, **fields}).decode())

    async def ask_to_reconnect(self) -> None:
        reason = b"NATS is unavailable, or the room's history has moved on. Reconnect to resume."
        await self.socket.close(code=WSCloseCode.TRY_AGAIN_LATER, message=reason)

    async def handle(self, text: str) -> None:
        try:
            command = strict_json.decode(text, commands)
        except ValueError as error:
            return await self.send("misunderstood", {"detail": str(error)})
        refusal = {"room": command.room, "id": command.id if isinstance(command, Say) else ""}
        try:
            await self.execute(command)
        except Rejected as rejected:
            await self.send("refused", {**refusal, "reason": str(rejected)})
        except UNAVAILABLE as error:
            gateway.log.warning("warning: %s", gateway.outage(error))
            if not isinstance(command, Say):  # a message may have been stored, so it cannot be refused
                await self.send("refused", {**refusal, "reason": "no_broker"})
            if not isinstance(command, Read):
                await self.ask_to_reconnect()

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
        extent = await with_retries(lambda: history.open(join.log, join.after or 0))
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

    def check_rate(self) -> None:
        if time.monotonic() >= self.second_ends:
            self.second_ends, self.says = time.monotonic() + 1, 0
        self.says += 1
        if self.says > MAX_SAYS_PER_SECOND:
            raise Rejected("too_fast")

    async def say(self, say: Say) -> None:
        if say.room not in self.joined:
            raise Rejected("not_in_room")
        if not is_name(say.id) or not say.text:
            raise Rejected("invalid")
        if len(say.text.encode()) > MAX_TEXT_BYTES:
            raise Rejected("too_long")
        self.check_rate()
        name, room = self.joined[say.room].name, self.joined[say.room].room
        try:
            number = await with_retries(lambda: room.history.append(say.id, name, say.text, room.log, say.seen))
        except Unknown:
            return await self.send("unknown", {"room": say.room, "id": say.id})
        await self.send("said", {"room": say.room, "id": say.id, "number": number})
        return await room.announce(number)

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


async def chat(request: web.Request) -> web.StreamResponse:
    offered = re.split(r"\s*,\s*", ",".join(request.headers.getall("Sec-WebSocket-Protocol", [PROTOCOL])))
    if request.headers.get("Upgrade", "").lower() != "websocket" or PROTOCOL not in offered:
        detail = f"This path requires a WebSocket, with subprotocol {PROTOCOL} or none."
        response = Problem(426, "no_web_socket", detail).response()
        response.headers["Upgrade"] = "websocket"
        return response
    if connections.locked():
        raise Problem(503, "too_busy", f"This server already has {MAX_CONNECTIONS} connections. Use another.")
    async with connections:
        socket = web.WebSocketResponse(
            protocols=[PROTOCOL], heartbeat=PING_AFTER_S, max_msg_size=MAX_FRAME_BYTES + 1, compress=False
        )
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
    if not is_name(room):
        raise invalid(f"A room's name has at most {MAX_NAME_BYTES} bytes")
    is_number = before is None or (re.fullmatch("[0-9]{1,10}", before) and int(before) < 2**32)
    if not is_number or len(request.query) > (before is not None):
        raise invalid("The only parameter is before, a message number")
    return web.json_response({"messages": await History(room).page(int(before) if before else None)})


def main() -> None:
    routes = [
        web.get("/chat", chat),
        web.get("/rooms/{room:[^/]+}/messages", messages),
        *(file_route(path, PROGRAMS.parent / "client.html") for path in ("/", "/client.html")),
        *(file_route(f"/{file.name}", file) for file in PAGE.iterdir()),
        *(file_route(f"/page/{file.name}", file) for kind in ("css", "js") for file in PAGE_PARTS.glob(f"*.{kind}")),
        file_route("/asyncapi.yaml", PROGRAMS / "asyncapi.yaml"),
        unsupported_route("DELETE", "/rooms/{room}", "deleting a room"),
        unsupported_route("GET", "/{page:state|metrics|openapi.yaml}", "/state, /metrics or /openapi.yaml"),
    ]
    gateway.serve(__doc__, routes)


if __name__ == "__main__":
    main()
