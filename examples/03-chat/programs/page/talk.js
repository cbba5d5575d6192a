// One person's side of the chat protocol, across reconnects. It follows the same rules as core/client.hpp:
//
// - It rejoins each room with the number of the last message it received, so it misses nothing.
// - It retries a message with the same ID until it gets a response, so the message is stored once.
// - It sends one message at a time, so a retried message is not overtaken by the next.
import { Connection, randomId } from './connection.js';

const SLOW_MS = 6000; // without a response; then the server is asked why
const REQUEST_TIMEOUT_MS = 30000; // then the connection is replaced
const MAX_PENDING = 100; // messages per room
const MAX_TEXT_BYTES = 10000; // no server accepts more, and this always fits into a frame
export const NO_RESPONSE = 'A request has had no response for several seconds.';
const TEMPORARY = new Set(['too_fast', 'too_busy', 'no_space', 'no_broker', 'not_in_room', 'left']);
const REASONS = {
  too_long: 'the message is too long (the default limit is 4,000 bytes)',
  no_space: "the broker's disk is full",
  no_broker: 'the broker is not responding',
  no_server: "this is the broker, so open a server's page instead",
};

const explain = (reason) => REASONS[reason] ?? reason.replaceAll('_', ' ');
const undelivered = (number) => `Your server acknowledged your message as number ${number}, but has not delivered it.`;
export const bytesOf = (text) => new TextEncoder().encode(text).length;

/**
 * A pending message gets `seen` and `log` when it is first sent, and `number` when the server acknowledges it.
 * @typedef {{id: string, text: string, seen?: number, log?: number, number?: number}} Pending
 * `last` is the last message received, and `known` the room's last when it was joined. `delay` describes a
 * request that is taking long.
 * @typedef {{name: string, log?: number, last: number, known: number, isJoined: boolean, pending: Pending[],
 *   isBack?: boolean, delay?: string, timer?: number}} Room
 */

export class Talk {
  /** @type {Map<string, Room>} */
  rooms = new Map();
  #page;
  #connection;
  #leaving = new Set(); // rooms that cannot be joined again until the server has acknowledged the leave
  #reading; // the one request for history in flight, since its response does not name the room

  /** `page` has a function for each thing to display: see client.js. */
  constructor(name, page) {
    this.name = name;
    this.#page = page;
    this.#connection = new Connection({
      opened: () => {
        page.status(true);
        for (const room of this.rooms.values()) this.#join(room);
      },
      closed: () => {
        page.status(false);
        this.#leaving.clear();
        this.#reading?.reject(new Error('the connection was lost'));
        for (const room of this.rooms.values()) {
          room.isJoined = false;
          clearTimeout(room.timer);
        }
      },
      received: (event) => this.#receive(event),
      cause: (text) => page.cause(text || this.#delay),
    });
  }

  /** `pending` holds messages from before a reload. */
  enter(name, pending) {
    const room = { name, last: 0, known: 0, isJoined: false, pending };
    this.rooms.set(name, room);
    for (const message of pending) this.#page.pending(room, message, 'pending');
    this.#join(room);
  }

  leave(room) {
    if (this.#connection.isOpen && !this.#leaving.has(room.name)) {
      this.#leaving.add(room.name);
      this.#connection.send({ type: 'leave', room: room.name });
    }
    this.#remove(room);
  }

  checkReadiness() {
    if (this.#connection.isOpen) this.#connection.checkReadiness();
  }

  /** Returns an error message if the text cannot be queued. */
  say(room, text) {
    if (bytesOf(text) > MAX_TEXT_BYTES) return `Not sent: ${explain('too_long')}.`;
    if (room.pending.length >= MAX_PENDING) return `Not sent: ${MAX_PENDING} messages are already waiting.`;
    const message = { id: randomId(), text };
    room.pending.push(message);
    this.#page.pending(room, message, 'pending');
    if (room.pending.length === 1) this.#sendFirst(room);
    this.#page.save();
  }

  get isReading() {
    return this.#reading !== undefined;
  }

  /** One page of the messages before number `before`. Throws an Error that names the cause. */
  async readOlder(room, before) {
    if (!room.isJoined) throw new Error('there is no connection');
    const timer = setTimeout(() => this.#connection.reconnect(), REQUEST_TIMEOUT_MS);
    try {
      return await new Promise((resolve, reject) => {
        this.#reading = { resolve, reject };
        this.#connection.send({ type: 'read', room: room.name, before });
      });
    } finally {
      clearTimeout(timer);
      this.#reading = undefined;
    }
  }

  get #delay() {
    return [...this.rooms.values()].find(({ delay }) => delay)?.delay ?? '';
  }

  // ---- Requests ---------------------------------------------------------------------------------

  #join(room) {
    if (this.#leaving.has(room.name)) return;
    const known = room.log === undefined ? {} : { log: room.log, after: room.last };
    this.#request(room, { type: 'join', name: this.name, ...known });
  }

  #sendFirst(room) {
    const [first] = room.pending;
    if (!first || !room.isJoined) return;
    const newest = Math.max(room.last, room.known);
    if (first.log !== room.log) {
      // After a reset, a message that was already sent may have any number in the new log.
      Object.assign(first, { log: room.log, seen: first.seen === undefined ? newest : 0 });
      this.#page.save(); // before sending, so that a retry after a reload is recognized
    }
    first.number = undefined;
    this.#request(room, { type: 'say', id: first.id, seen: first.seen, text: first.text });
  }

  #request(room, command) {
    if (!this.#connection.isOpen) return;
    this.#connection.send({ ...command, room: room.name });
    this.#after(room, SLOW_MS, () => {
      const number = command.type === 'say' && room.pending[0]?.number;
      room.delay = number ? undelivered(number) : NO_RESPONSE;
      this.#connection.checkReadiness();
      this.#after(room, REQUEST_TIMEOUT_MS - SLOW_MS, () => this.#connection.reconnect());
    });
  }

  #after(room, ms, action) {
    clearTimeout(room.timer);
    room.timer = setTimeout(action, ms);
  }

  /** The message is no longer pending. With a `failure`, it stays on the page and shows it. */
  #settle(room, id, failure) {
    const index = room.pending.findIndex((message) => message.id === id);
    if (index < 0) return;
    const [message] = room.pending.splice(index, 1);
    this.#page.settled(room, message, failure);
    this.#page.save();
    if (index > 0) return; // a duplicated tab has sent it
    if (room.delay) this.checkReadiness(); // which withdraws the report of that delay
    room.delay = '';
    clearTimeout(room.timer);
    this.#sendFirst(room);
  }

  // ---- What the server sends --------------------------------------------------------------------

  #receive(event) {
    if (event.type === 'misunderstood') return this.#page.error(`The server rejected a request: ${event.detail}`);
    if (event.type === 'page') return this.#reading?.resolve(event.messages);
    const room = this.rooms.get(event.room);
    if (event.type === 'left' && this.#leaving.delete(event.room) && room) this.#join(room);
    if (room && !this.#leaving.has(room.name)) this.#on[event.type]?.(room, event);
  }

  #on = {
    joined: (room, { log, first, last }) => {
      const isBack = room.log === log && last >= room.last;
      if (isBack) {
        if (first > room.last + 1) this.#page.gap(room, room.last + 1, first - 1);
        if (last >= first) this.#page.note(room, 'While you were away');
      } else if (room.log !== undefined) {
        this.#page.reset(room);
        for (const message of room.pending) message.log = undefined;
      }
      Object.assign(room, { log, last: first - 1, known: last, isJoined: true, isBack });
      if (room.pending.length === 0) room.delay = ''; // a new connection does not end a message's wait
      this.#page.joined(room, first);
      clearTimeout(room.timer);
      this.checkReadiness(); // a successful join does not show that the broker is back
      this.#sendFirst(room);
    },

    message: (room, message) => {
      const { number, id } = message;
      if (number <= room.last) return;
      room.last = number;
      const [first] = room.pending;
      if (first?.seen === number - 1 && first.id !== id) first.seen = number; // certainly not ours
      this.#page.message(room, message, room.isBack || number > room.known);
      this.#settle(room, id);
      if (number > room.known) this.#page.cause(this.#delay); // the history arrives even without the broker
    },

    // The message itself follows, unless it is older than what this connection receives.
    said: (room, { id, number }) => {
      if (number <= room.last) this.#settle(room, id);
      else if (room.pending[0]?.id === id) room.pending[0].number = number;
    },

    refused: (room, { id, reason }) => {
      if (!room.isJoined) return this.#onJoinRejected(room, reason);
      if (!id) return this.#reading?.reject(new Error(explain(reason)));
      const [first] = room.pending;
      if (id !== first?.id) return;
      if (!TEMPORARY.has(reason)) {
        this.#page.refused(room, first);
        return this.#settle(room, id, `Not sent: ${explain(reason)}.`);
      }
      this.#page.pending(room, first, `pending, retrying: ${explain(reason)}`);
      this.#after(room, 1000, () => this.#sendFirst(room));
    },

    unknown: (room, { id }) => this.#settle(room, id, 'Delivery unknown: the room has dropped that history.'),

    presence: (room, presence) => this.#page.presence(room, presence),
  };

  #onJoinRejected(room, reason) {
    const why = `Cannot join ${room.name}: ${explain(reason)}.`;
    if (TEMPORARY.has(reason)) {
      this.#page.cause(why);
      return this.#after(room, 1000, () => this.#join(room));
    }
    this.#remove(room, why);
  }

  #remove(room, ...why) {
    clearTimeout(room.timer);
    this.rooms.delete(room.name);
    this.#page.removed(room);
    const fateOf = ({ seen, text }) => `${seen === undefined ? 'Not sent' : 'Delivery unknown'}: ${text}`;
    this.#page.error([...why, ...room.pending.map(fateOf)].join(' '));
  }
}
