# ANCHOR: all
# ANCHOR: exercise-slow-line-intro
"""The chat, stage 3: each connection has an offset into the room's log, and one loop delivers from there."""
# ANCHOR_END: exercise-slow-line-intro

from collections import defaultdict
from dataclasses import dataclass, field

import chat_support as chat


@dataclass
class Reader:
    """One connection in one room."""

    name: str
    # ANCHOR: exercise-slow-line-Reader
    next: int  # the number of the next message to send
    # ANCHOR_END: exercise-slow-line-Reader
    has_presence: bool = False  # it was sent the current user list


@dataclass
class Room:
    messages: list[chat.Message] = field(default_factory=list)  # durable; message 1 is at index 0
    numbers: dict[str, int] = field(default_factory=dict)  # by ID, including messages still being written
    readers: dict[chat.Connection, Reader] = field(default_factory=dict)


class Chat(chat.Node):
    def __init__(self, config: chat.Config) -> None:
        super().__init__(config)
        # ANCHOR: exercise-rooms-init
        self.rooms: defaultdict[str, Room] = defaultdict(Room)
        # ANCHOR_END: exercise-rooms-init
        self.slow: set[chat.Connection] = set()  # their send buffers are full

    # ANCHOR: on_start
    def on_start(self, saved: list[chat.Message]) -> None:
        for message in saved:
            # ANCHOR: exercise-rooms-on_start
            room = self.rooms[message.room]
            # ANCHOR_END: exercise-rooms-on_start
            room.messages.append(message)
            room.numbers[message.id] = message.number
    # ANCHOR_END: on_start

    def on_join(self, request: chat.Request, join: chat.Join) -> None:
        # ANCHOR: exercise-rooms-on_join
        room = self.rooms[join.room]
        # ANCHOR_END: exercise-rooms-on_join
        last = len(room.messages)
        # ANCHOR: exercise-slow-line-on_join
        has = max(0, last - self.config.shown_messages) if join.after is None else min(last, join.after)
        self.reply(request, chat.Joined(join.room, first=has + 1, last=last))
        room.readers[request.connection] = Reader(join.name, next=has + 1)
        # ANCHOR_END: exercise-slow-line-on_join
        self.presence_changed(join.room)

    # ANCHOR: serve
    def serve(self, name: str) -> None:
        # ANCHOR: exercise-rooms-serve
        room = self.rooms[name]
        # ANCHOR_END: exercise-rooms-serve
        people = sorted({reader.name for reader in room.readers.values()})
        for connection, reader in room.readers.items():
            if connection in self.slow:
                continue
            # ANCHOR: exercise-slow-line-serve
            while reader.next <= len(room.messages):
                self.send(connection, room.messages[reader.next - 1])
                reader.next += 1
            # ANCHOR_END: exercise-slow-line-serve
            if not reader.has_presence:
                self.send(connection, chat.Presence(name, people))
                reader.has_presence = True
    # ANCHOR_END: serve

    # ANCHOR: on_backlog
    def on_backlog(self, connection: chat.Connection, full: bool) -> None:
        if full:
            self.slow.add(connection)
        else:
            self.slow.discard(connection)
            # ANCHOR: exercise-rooms-on_backlog
            for name in self.rooms:
                self.serve(name)
            # ANCHOR_END: exercise-rooms-on_backlog
    # ANCHOR_END: on_backlog

    def on_say(self, request: chat.Request, say: chat.Say) -> None:
        # ANCHOR: exercise-rooms-on_say
        room = self.rooms[say.room]
        # ANCHOR_END: exercise-rooms-on_say
        sender = room.readers.get(request.connection)
        if sender is None:
            self.reply(request, chat.Refused(say.room, say.id, "not_in_room"))
            return
        # ANCHOR: exercise-broadcast-on_say
        if say.id not in room.numbers:  # otherwise it is a retry
            number = room.numbers[say.id] = len(room.numbers) + 1
            message = chat.Message(say.room, number, say.id, sender.name, say.text, self.unix_time)
            self.save(message)
            self.when_durable(lambda: self.publish(message))
        # ANCHOR_END: exercise-broadcast-on_say
        # ANCHOR: hold
        said = chat.Said(say.room, say.id, room.numbers[say.id])
        self.when_durable(lambda: self.reply(request, said))
        # ANCHOR_END: hold

    # ANCHOR: publish
    def publish(self, message: chat.Message) -> None:
        # ANCHOR: exercise-rooms-publish
        room = self.rooms[message.room]
        # ANCHOR_END: exercise-rooms-publish
        room.messages.append(message)
        # ANCHOR: exercise-slow-line-publish
        self.serve(message.room)
        # ANCHOR_END: exercise-slow-line-publish
    # ANCHOR_END: publish

    def on_read(self, request: chat.Request, read: chat.Read) -> None:
        # ANCHOR: exercise-rooms-on_read
        self.reply(request, self.page(self.rooms[read.room].messages, read))
        # ANCHOR_END: exercise-rooms-on_read

    def on_leave(self, request: chat.Request, leave: chat.Leave) -> None:
        self.remove(request.connection, leave.room)
        self.reply(request, chat.Left(leave.room))

    # ANCHOR: exercise-rooms-on_closed
    # ANCHOR: on_closed-to-remove
    def on_closed(self, connection: chat.Connection) -> None:
        self.slow.discard(connection)
        for name in self.rooms:
            self.remove(connection, name)

    def remove(self, connection: chat.Connection, name: str) -> None:
        if self.rooms[name].readers.pop(connection, None) is not None:
            self.presence_changed(name)
    # ANCHOR_END: on_closed-to-remove

    def presence_changed(self, name: str) -> None:
        for reader in self.rooms[name].readers.values():
            reader.has_presence = False
        self.serve(name)
    # ANCHOR_END: exercise-rooms-on_closed


if __name__ == "__main__":
    chat.run(Chat)
# ANCHOR_END: all
