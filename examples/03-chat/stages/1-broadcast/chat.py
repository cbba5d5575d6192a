"""The chat, stage 1: one server and one room. Every message is broadcast to the connected users."""

import chat_support as chat


class Chat(chat.Node):
    def __init__(self, config: chat.Config) -> None:
        super().__init__(config)
        self.people: dict[str, chat.Connection] = {}
        self.names: dict[chat.Connection, str] = {}
        self.room = ""
        self.last = 0  # the latest message number

    def on_join(self, request: chat.Request, join: chat.Join) -> None:
        self.names[request.connection] = join.name
        self.people[join.name] = request.connection
        self.room = join.room
        self.reply(request, chat.Joined(join.room, first=self.last + 1, last=self.last))
        self.broadcast(chat.Presence(self.room, sorted(self.people)))

    def on_say(self, request: chat.Request, say: chat.Say) -> None:
        sender = self.names.get(request.connection)
        if sender is None:
            self.reply(request, chat.Refused(say.room, say.id, "not_in_room"))
            return
        self.last += 1
        self.broadcast(chat.Message(say.room, self.last, say.id, sender, say.text, self.unix_time))
        self.reply(request, chat.Said(say.room, say.id, self.last))

    def on_leave(self, request: chat.Request, leave: chat.Leave) -> None:
        self.on_closed(request.connection)
        self.reply(request, chat.Left(leave.room))

    def on_read(self, request: chat.Request, read: chat.Read) -> None:
        self.reply(request, chat.Page([]))  # this stage stores no messages

    def on_closed(self, connection: chat.Connection) -> None:
        if connection in self.names:
            self.people.pop(self.names.pop(connection), None)
            self.broadcast(chat.Presence(self.room, sorted(self.people)))

    def broadcast(self, event: chat.Message | chat.Presence) -> None:
        for connection in self.people.values():
            self.send(connection, event)


if __name__ == "__main__":
    chat.run(Chat)
