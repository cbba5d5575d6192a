// The chat, stage 2: each room is a numbered log on disk. Joining sends the history, and new messages are broadcast.
import * as chat from "./chat_support.ts";

class Room {
  messages: chat.Message[] = []; // durable; message 1 is at index 0
  numbers = new Map<string, number>(); // by ID, including messages still being written
  people = new Map<chat.Connection, string>();
}

class Chat extends chat.Node {
  rooms = new chat.DefaultMap<string, Room>(() => new Room());

  onStart(saved: chat.Message[]): void {
    for (const message of saved) {
      const room = this.rooms.get(message.room);
      room.messages.push(message);
      room.numbers.set(message.id, message.number);
    }
  }

  onJoin(request: chat.Request, join: chat.Join): void {
    const room = this.rooms.get(join.room);
    const last = room.messages.length;
    const has = Math.min(last, join.after ?? Math.max(0, last - this.config.shownMessages));
    this.reply(request, { type: "joined", room: join.room, first: has + 1, last });
    for (const message of room.messages.slice(has)) this.send(request.connection, message);
    room.people.set(request.connection, join.name);
    this.sendPresence(join.room);
  }

  onSay(request: chat.Request, { room, id, text }: chat.Say): void {
    const { people, numbers } = this.rooms.get(room);
    const from = people.get(request.connection);
    if (from === undefined) {
      this.reply(request, { type: "refused", room, id, reason: "not_in_room" });
      return;
    }
    const number = numbers.get(id) ?? numbers.size + 1; // a retry keeps its number
    if (!numbers.has(id)) {
      numbers.set(id, number);
      const message = { room, number, id, from, text, at: this.unixTime };
      const recipients = [...people.keys()];
      this.save(message);
      this.whenDurable(() => this.publish(message, recipients));
    }
    this.whenDurable(() => this.reply(request, { type: "said", room, id, number }));
  }

  publish(message: chat.Message, recipients: chat.Connection[]): void {
    this.rooms.get(message.room).messages.push(message);
    for (const connection of recipients) this.send(connection, message);
  }

  onRead(request: chat.Request, read: chat.Read): void {
    this.reply(request, this.page(this.rooms.get(read.room).messages, read));
  }

  onLeave(request: chat.Request, { room }: chat.Leave): void {
    this.remove(request.connection, room);
    this.reply(request, { type: "left", room });
  }

  onClosed(connection: chat.Connection): void {
    for (const name of this.rooms.keys()) this.remove(connection, name);
  }

  remove(connection: chat.Connection, name: string): void {
    if (this.rooms.get(name).people.delete(connection)) this.sendPresence(name);
  }

  sendPresence(name: string): void {
    const room = this.rooms.get(name);
    const people = [...new Set(room.people.values())].sort();
    for (const connection of room.people.keys()) this.send(connection, { type: "presence", room: name, people });
  }
}

chat.run((config) => new Chat(config));
