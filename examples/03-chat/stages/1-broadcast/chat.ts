// The chat, stage 1: one server and one room. Every message is broadcast to the connected users.
import * as chat from "./chat_support.ts";

class Chat extends chat.Node {
  people = new Map<string, chat.Connection>();
  names = new Map<chat.Connection, string>();
  room = "";
  last = 0; // the latest message number

  onJoin(request: chat.Request, { room, name }: chat.Join): void {
    this.names.set(request.connection, name);
    this.people.set(name, request.connection);
    this.room = room;
    this.reply(request, { type: "joined", room, first: this.last + 1, last: this.last });
    this.broadcastPresence();
  }

  onSay(request: chat.Request, { room, id, text }: chat.Say): void {
    const from = this.names.get(request.connection);
    if (from === undefined) {
      this.reply(request, { type: "refused", room, id, reason: "not_in_room" });
      return;
    }
    const number = ++this.last;
    this.broadcast({ room, number, id, from, text, at: this.unixTime });
    this.reply(request, { type: "said", room, id, number });
  }

  onLeave(request: chat.Request, { room }: chat.Leave): void {
    this.onClosed(request.connection);
    this.reply(request, { type: "left", room });
  }

  onRead(request: chat.Request): void {
    this.reply(request, { type: "page", messages: [] }); // this stage stores no messages
  }

  onClosed(connection: chat.Connection): void {
    const name = this.names.get(connection);
    if (name === undefined) return;
    this.names.delete(connection);
    this.people.delete(name);
    this.broadcastPresence();
  }

  broadcastPresence(): void {
    this.broadcast({ type: "presence", room: this.room, people: [...this.people.keys()].sort() });
  }

  broadcast(event: chat.Message | chat.Presence): void {
    for (const connection of this.people.values()) this.send(connection, event);
  }
}

chat.run((config) => new Chat(config));
