"""The chat, stage 2: each room is a numbered log on disk. Joining sends the history, and new messages are broadcast."""

from collections import defaultdict
from dataclasses import dataclass, field

import chat_support as chat


@dataclass
class Room:
    messages: list[chat.Message] = field(default_factory=list)  # durable; message 1 is at index 0
    numbers: dict[str, int] = field(default_factory=dict)  # by ID, including messages still being written
    people: dict[chat.Connection, str] = field(default_factory=dict)


class Chat(chat.Node):
    def __init__(self, config: chat.Config) -> None:
        super().__init__(config)
        self.rooms: defaultdict[str, Room] = defaultdict(Room)

    def on_start(self, saved: list[chat.Message]) -> None:
        for message in saved:
            room = self.rooms[message.room]
            room.messages.append(message)
            room.numbers[message.id] = message.number

    def on_join(self, request: chat.Request, join: chat.Join) -> None:
        room = self.rooms[join.room]
        last = len(room.messages)
        has = max(0, last - self.config.shown_messages) if join.after is None else min(last, join.after)
        self.reply(request, chat.Joined(join.room, first=has + 1, last=last))
        for message in room.messages[has:]:
            self.send(request.connection, message)
        room.people[request.connection] = join.name
        self.send_presence(join.room)

    def on_say(self, request: chat.Request, say: chat.Say) -> None:
        room = self.rooms[say.room]
        sender = room.people.get(request.connection)
        if sender is None:
            self.reply(request, chat.Refused(say.room, say.id, "not_in_room"))
            return
        if say.id not in room.numbers:  # otherwise it is a retry
            number = room.numbers[say.id] = len(room.numbers) + 1
            message = chat.Message(say.room, number, say.id, sender, say.text, self.unix_time)
            recipients = list(room.people)
            self.save(message)
            self.when_durable(lambda: self.publish(message, recipients))
        said = chat.Said(say.room, say.id, room.numbers[say.id])
        self.when_durable(lambda: self.reply(request, said))

    def publish(self, message: chat.Message, recipients: list[chat.Connection]) -> None:
        self.rooms[message.room].messages.append(message)
        for connection in recipients:
            self.send(connection, message)

    def on_read(self, request: chat.Request, read: chat.Read) -> None:
        self.reply(request, self.page(self.rooms[read.room].messages, read))

    def on_leave(self, request: chat.Request, leave: chat.Leave) -> None:
        self.remove(request.connection, leave.room)
        self.reply(request, chat.Left(leave.room))

    def on_closed(self, connection: chat.Connection) -> None:
        for name in self.rooms:
            self.remove(connection, name)

    def remove(self, connection: chat.Connection, name: str) -> None:
        if self.rooms[name].people.pop(connection, None) is not None:
            self.send_presence(name)

    def send_presence(self, name: str) -> None:
        people = self.rooms[name].people
        presence = chat.Presence(name, sorted(set(people.values())))
        for connection in people:
            self.send(connection, presence)


if __name__ == "__main__":
    chat.run(Chat)
