// One person's side of the chat, over all connections. What a client must do right is told in
// core/client.hpp, and this does the same:
//
// - It remembers the last message of each room, and joins with its number when it comes back: so it
//   gets what it has missed.
// - It says a thing again, with the same id, until it is told what came of it: so it is in the room
//   once.
// - It says one thing at a time: so what must be said again is not overtaken by the next.

const AGAIN_MS = { first: 300, most: 5000 }; // between attempts to connect; doubled with each
const PATIENCE_MS = 30000; // without an answer; then another connection is tried
const REFUSED_FOR_NOW = new Set(['too_fast', 'too_busy', 'no_space', 'not_in_room', 'left']);

/**
 * A line is what somebody said, or a note of this page. What is on its way to the room has no number,
 * and a `state` in words.
 * @typedef {{id?: string, number?: number, from?: string, text?: string, at?: number, note?: string,
 *   state?: string}} Line
 * @typedef {{name: string, log?: number, last: number, isThere: boolean, lines: Line[],
 *   unsaid: Map<string, any>, unread: number, people: string[], others: number}} Room
 */

export class Talk {
  /** @type {Map<string, Room>} */
  rooms = new Map();
  #socket;
  #failures = 0;
  #timer;

  /** Calls `changed(room)` when there is something to show in it, `status(isConnected)` and `trouble(words)`. */
  constructor(name, { changed, status, trouble }) {
    Object.assign(this, { name, changed, status, trouble });
    addEventListener('online', () => this.#connect());
    setInterval(() => this.#giveUpOnSilence(), 1000);
    this.#connect();
  }

  enter(name) {
    if (this.rooms.has(name)) return;
    const room = { name, last: 0, isThere: false, lines: [], unsaid: new Map(), unread: 0, people: [], others: 0 };
    this.rooms.set(name, room);
    this.#join(room);
  }

  say(room, text) {
    const bytes = [...crypto.getRandomValues(new Uint8Array(16))];
    const id = bytes.map((byte) => byte.toString(16).padStart(2, '0')).join('');
    const line = { id, from: this.name, text, state: 'on its way' };
    room.unsaid.set(id, { line, ask: { type: 'say', room: room.name, id, seen: room.last, text } });
    if (room.unsaid.size === 1) this.#sayFirst(room);
    this.changed(room);
  }

  /** Whether older messages are kept than those that are shown. */
  hasOlder(room) {
    const first = room.lines.find((line) => line.number)?.number ?? 1;
    return first > 1 && !room.isWhole;
  }

  async readOlder(room) {
    const first = room.lines.find((line) => line.number).number;
    const answer = await fetch(`/rooms/${encodeURIComponent(room.name)}/messages?before=${first}`).catch(() => null);
    if (!answer?.ok) return this.trouble('Older messages cannot be read now. Try again later.');
    const { messages } = await answer.json();
    room.isWhole = messages.length === 0;
    room.lines.unshift(...(room.isWhole ? [{ note: 'The room keeps nothing older.' }] : messages));
    this.changed(room);
  }

  // ---- The connection ---------------------------------------------------------------------------

  #connect() {
    if (this.#socket && this.#socket.readyState <= WebSocket.OPEN) return;
    clearTimeout(this.#timer);
    const socket = new WebSocket(location.origin.replace(/^http/, 'ws') + '/chat', 'chat.1');
    this.#socket = socket;
    socket.onopen = () => {
      this.#failures = 0;
      this.status(true);
      for (const room of this.rooms.values()) this.#join(room);
    };
    socket.onmessage = ({ data }) => this.#hear(JSON.parse(data));
    socket.onclose = () => this.#onGone(socket);
  }

  #onGone(socket) {
    if (socket !== this.#socket) return;
    this.#socket = null;
    this.status(false);
    for (const room of this.rooms.values()) {
      room.isThere = false;
      for (const unsaid of room.unsaid.values()) unsaid.toldAt = undefined;
    }
    const pause = Math.min(AGAIN_MS.first * 2 ** this.#failures++, AGAIN_MS.most);
    this.#timer = setTimeout(() => this.#connect(), pause * (0.5 + Math.random() / 2));
  }

  #giveUpOnSilence() {
    const waiting = [...this.rooms.values()].flatMap((room) => [...room.unsaid.values()]);
    const isLate = waiting.some(({ toldAt }) => toldAt < Date.now() - PATIENCE_MS);
    if (!isLate || !this.#socket) return;
    this.#socket.close();
    this.#onGone(this.#socket);
  }

  #tell(ask) {
    if (this.#socket?.readyState === WebSocket.OPEN) this.#socket.send(JSON.stringify(ask));
  }

  #join({ name, log, last }) {
    const known = log === undefined ? {} : { log, after: last };
    this.#tell({ type: 'join', room: name, name: this.name, ...known });
  }

  #sayFirst(room) {
    const [unsaid] = room.unsaid.values();
    if (!unsaid || !room.isThere) return; // it is said once this is there
    unsaid.toldAt = Date.now();
    this.#tell(unsaid.ask);
  }

  // ---- What the server says ---------------------------------------------------------------------

  #hear(told) {
    if (told.type === 'misunderstood') return this.trouble(told.detail);
    const room = this.rooms.get(told.room);
    if (!room || !(told.type in this.#on)) return;
    this.#on[told.type](room, told);
    this.changed(room);
  }

  #on = {
    joined: (room, { log, first, last }) => {
      if (room.log !== undefined && (room.log !== log || last < room.last)) {
        room.lines.push({ note: 'The room has begun anew: what was said before is gone.' });
        for (const { ask } of room.unsaid.values()) ask.seen = last;
      } else if (room.log !== undefined && first > room.last + 1) {
        room.lines.push({ note: `Messages ${room.last + 1} to ${first - 1} are gone: you were away for too long.` });
      }
      if (room.log !== undefined && last >= first) room.lines.push({ note: 'While you were away' });
      if (room.log === undefined) room.known = last; // what was said before one has come is not new
      Object.assign(room, { log, last: first - 1, isThere: true });
      this.#sayFirst(room);
    },

    message: (room, { number, id, from, text, at }) => {
      if (number <= room.last) return; // from before a cut
      room.last = number;
      if (number > room.known) room.unread++;
      const line = room.unsaid.get(id)?.line ?? {};
      if (room.unsaid.delete(id)) this.#sayFirst(room);
      room.lines.push(Object.assign(line, { number, id, from, text, at, state: '' }));
    },

    // The message itself comes, too, unless the room has dropped it since.
    said: (room, { id, number }) => number <= room.last && this.#settle(room, id, 'said, and gone by now'),

    refused: (room, { id, reason }) => {
      if (!id) return this.#refuseRoom(room, reason);
      if (REFUSED_FOR_NOW.has(reason)) return setTimeout(() => this.#sayFirst(room), 1000);
      this.#settle(room, id, `not said: ${reason.replaceAll('_', ' ')}`);
    },

    unknown: (room, { id }) => this.#settle(room, id, 'perhaps said: nobody can tell any more'),

    presence: (room, { people, others }) => Object.assign(room, { people, others }),
  };

  #refuseRoom(room, reason) {
    if (reason === 'left') return;
    this.rooms.delete(room.name);
    this.trouble(
      reason === 'no_server'
        ? 'This is the broker. Open the page of a server to talk.'
        : `You cannot enter ${room.name}: ${reason.replaceAll('_', ' ')}.`,
    );
  }

  /** It stays where it is, and says why. */
  #settle(room, id, state) {
    const unsaid = room.unsaid.get(id);
    if (!unsaid) return;
    room.unsaid.delete(id);
    room.lines.push(Object.assign(unsaid.line, { state }));
    this.#sayFirst(room);
  }
}
