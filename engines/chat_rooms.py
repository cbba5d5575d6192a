"""A chat room on NATS. Its history is a replicated stream, and presence is plain publish/subscribe."""

import asyncio
import contextlib
import time
import uuid
import zlib
from dataclasses import dataclass
from typing import Any

import gateway
import msgspec
from gateway import UNAVAILABLE, connection, jetstream
from nats.aio.msg import Msg
from nats.js.errors import NotFoundError

Json = dict[str, Any]

MAX_ROOMS = 250
KEPT_MESSAGES = 10_000
KEPT_BYTES = 4_000_000
PAGE_MESSAGES = 50
HEARTBEAT_S = 1
PRESENCE_TIMEOUT_S = 5
THIS_SERVER = uuid.uuid4().hex


class Rejected(Exception):
    """Nothing was changed. The argument is a reason from the chat's asyncapi.yaml."""


@dataclass
class Extent:
    log: int  # identifies the history
    first: int
    last: int


class History:
    """A message's number is its sequence number in the stream."""

    def __init__(self, room: str) -> None:
        self.room = room
        self.stream = "room-" + room.encode().hex()  # a room's name may contain NATS wildcards

    async def extent(self) -> Extent:
        info = await gateway.stream_info(self.stream)
        return Extent(zlib.crc32(str(info.created).encode()) or 1, max(1, info.state.first_seq), info.state.last_seq)

    async def open(self) -> Extent:
        with contextlib.suppress(NotFoundError):
            return await self.extent()
        if (await jetstream.account_info()).streams >= MAX_ROOMS:
            raise Rejected("too_many_rooms")
        await jetstream.add_stream(
            name=self.stream,
            num_replicas=gateway.REPLICAS,
            duplicate_window=gateway.DUPLICATE_WINDOW_S,
            max_msgs=KEPT_MESSAGES,
            max_bytes=KEPT_BYTES,
        )
        return await self.extent()

    async def append(self, message_id: str, sender: str, text: str) -> int:
        body = msgspec.json.encode({"id": message_id, "from": sender, "text": text, "at": int(time.time())})
        stored = await jetstream.publish(self.stream, body, headers={"Nats-Msg-Id": message_id.encode().hex()})
        return stored.seq

    async def get(self, number: int) -> Json:
        stored = await jetstream.get_msg(self.stream, number)
        return {"room": self.room, "number": number, **msgspec.json.decode(stored.data or b"")}

    async def page(self, before: int | None) -> list[Json]:
        try:
            extent = await self.extent()
        except NotFoundError:
            return []
        end = extent.last + 1 if before is None else min(before, extent.last + 1)
        return [await self.get(number) for number in range(max(extent.first, end - PAGE_MESSAGES), end)]


class Announcement(msgspec.Struct):
    server: str
    people: list[str]
    last: int


class Room:
    """What this server knows about a room in which it has members. Announcements may be lost, so they repeat."""

    def __init__(self, history: History, extent: Extent) -> None:
        self.history = history
        self.log = extent.log
        self.extent = extent
        self.members: list[str] = []
        self.people: list[str] = []  # on all servers
        self.changed = asyncio.Event()  # replaced after each change
        self.subject = f"announce.{history.stream}.{extent.log}"
        self.servers: dict[str, tuple[float, list[str]]] = {}
        self.task = asyncio.create_task(self.run())

    async def announce(self, last: int = 0) -> None:
        with contextlib.suppress(*UNAVAILABLE):
            await connection.publish(self.subject, msgspec.json.encode(Announcement(THIS_SERVER, self.members, last)))

    async def on_announcement(self, message: Msg) -> None:
        announcement = msgspec.json.decode(message.data, type=Announcement)
        now = time.monotonic()
        self.servers = {server: entry for server, entry in self.servers.items() if entry[0] > now}
        self.servers[announcement.server] = (now + PRESENCE_TIMEOUT_S, announcement.people)
        self.people = sorted({name for _, names in self.servers.values() for name in names})
        self.extent.last = max(self.extent.last, announcement.last)
        self.changed.set()
        self.changed = asyncio.Event()

    async def run(self) -> None:
        subscription = await connection.subscribe(self.subject, cb=self.on_announcement)
        try:
            while True:
                await self.announce()
                await asyncio.sleep(HEARTBEAT_S)
                with contextlib.suppress(*UNAVAILABLE):
                    self.extent = await self.history.extent()
        finally:
            with contextlib.suppress(*UNAVAILABLE):
                await subscription.unsubscribe()
