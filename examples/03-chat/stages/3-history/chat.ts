// ANCHOR: all
// ANCHOR: exercise-slow-line-intro
// The chat, stage 3: each connection has an offset into the room's log, and one loop delivers from there.
// ANCHOR_END: exercise-slow-line-intro
import * as chat from "./chat_support.ts";

/** One connection in one room. */
type Reader = {
  name: string;
  // ANCHOR: exercise-slow-line-Reader
  next: number; // the number of the next message to send
  // ANCHOR_END: exercise-slow-line-Reader
  hasPresence: boolean; // it was sent the current user list
};

class Room {
  messages: chat.Message[] = []; // durable; message 1 is at index 0
  numbers = new Map<string, number>(); // by ID, including messages still being written
  readers = new Map<chat.Connection, Reader>();
}

export class Chat extends chat.Node {
  // ANCHOR: exercise-rooms-Chat
  rooms = new chat.DefaultMap<string, Room>(() => new Room());
  // ANCHOR_END: exercise-rooms-Chat
  slow = new Set<chat.Connection>(); // their send buffers are full

  // ANCHOR: onStart
  onStart(saved: chat.Message[]): void {
    for (const message of saved) {
      // ANCHOR: exercise-rooms-onStart
      const room = this.rooms.get(message.room);
      // ANCHOR_END: exercise-rooms-onStart
      room.messages.push(message);
      room.numbers.set(message.id, message.number);
    }
  }
  // ANCHOR_END: onStart

  onJoin(request: chat.Request, join: chat.Join): void {
    // ANCHOR: exercise-rooms-onJoin
    const room = this.rooms.get(join.room);
    // ANCHOR_END: exercise-rooms-onJoin
    const last = room.messages.length;
    // ANCHOR: exercise-slow-line-onJoin
    const has = Math.min(last, join.after ?? Math.max(0, last - this.config.shownMessages));
    this.reply(request, { type: "joined", room: join.room, first: has + 1, last });
    room.readers.set(request.connection, { name: join.name, next: has + 1, hasPresence: false });
    // ANCHOR_END: exercise-slow-line-onJoin
    this.presenceChanged(join.room);
  }

  // ANCHOR: serve
  serve(name: string): void {
    // ANCHOR: exercise-rooms-serve
    const room = this.rooms.get(name);
    // ANCHOR_END: exercise-rooms-serve
    const names = [...room.readers.values()].map((reader) => reader.name);
    const people = [...new Set(names)].sort();
    for (const [connection, reader] of room.readers) {
      if (this.slow.has(connection)) continue;
      // ANCHOR: exercise-slow-line-serve
      for (; reader.next <= room.messages.length; reader.next++) {
        this.send(connection, room.messages[reader.next - 1]);
      }
      // ANCHOR_END: exercise-slow-line-serve
      if (!reader.hasPresence) this.send(connection, { type: "presence", room: name, people });
      reader.hasPresence = true;
    }
  }
  // ANCHOR_END: serve

  // ANCHOR: onBacklog
  onBacklog(connection: chat.Connection, full: boolean): void {
    if (full) {
      this.slow.add(connection);
    } else {
      this.slow.delete(connection);
      // ANCHOR: exercise-rooms-onBacklog
      for (const name of this.rooms.keys()) this.serve(name);
      // ANCHOR_END: exercise-rooms-onBacklog
    }
  }
  // ANCHOR_END: onBacklog

  onSay(request: chat.Request, { room, id, text }: chat.Say): void {
    // ANCHOR: exercise-rooms-onSay
    const { readers, numbers } = this.rooms.get(room);
    // ANCHOR_END: exercise-rooms-onSay
    const from = readers.get(request.connection)?.name;
    if (from === undefined) {
      this.reply(request, { type: "refused", room, id, reason: "not_in_room" });
      return;
    }
    // ANCHOR: exercise-broadcast-onSay
    const number = numbers.get(id) ?? numbers.size + 1; // a retry keeps its number
    if (!numbers.has(id)) {
      numbers.set(id, number);
      const message = { room, number, id, from, text, at: this.unixTime };
      this.save(message);
      this.whenDurable(() => this.publish(message));
    }
    // ANCHOR_END: exercise-broadcast-onSay
    // ANCHOR: hold
    this.whenDurable(() => this.reply(request, { type: "said", room, id, number }));
    // ANCHOR_END: hold
  }

  // ANCHOR: publish
  publish(message: chat.Message): void {
    // ANCHOR: exercise-rooms-publish
    const room = this.rooms.get(message.room);
    // ANCHOR_END: exercise-rooms-publish
    room.messages.push(message);
    // ANCHOR: exercise-slow-line-publish
    this.serve(message.room);
    // ANCHOR_END: exercise-slow-line-publish
  }
  // ANCHOR_END: publish

  onRead(request: chat.Request, read: chat.Read): void {
    // ANCHOR: exercise-rooms-onRead
    this.reply(request, this.page(this.rooms.get(read.room).messages, read));
    // ANCHOR_END: exercise-rooms-onRead
  }

  onLeave(request: chat.Request, { room }: chat.Leave): void {
    this.remove(request.connection, room);
    this.reply(request, { type: "left", room });
  }

  // ANCHOR: onClosed-to-remove
  onClosed(connection: chat.Connection): void {
    this.slow.delete(connection);
    // ANCHOR: exercise-rooms-onClosed
    for (const name of this.rooms.keys()) this.remove(connection, name);
    // ANCHOR_END: exercise-rooms-onClosed
  }

  remove(connection: chat.Connection, name: string): void {
    // ANCHOR: exercise-rooms-remove
    if (this.rooms.get(name).readers.delete(connection)) this.presenceChanged(name);
    // ANCHOR_END: exercise-rooms-remove
  }
  // ANCHOR_END: onClosed-to-remove

  presenceChanged(name: string): void {
    // ANCHOR: exercise-rooms-presenceChanged
    for (const reader of this.rooms.get(name).readers.values()) reader.hasPresence = false;
    // ANCHOR_END: exercise-rooms-presenceChanged
    this.serve(name);
  }
}

if (import.meta.main ?? true) chat.run((config) => new Chat(config));
// ANCHOR_END: all
