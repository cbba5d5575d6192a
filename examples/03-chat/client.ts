// Talk in a room from a terminal. Node 22.18 or newer runs this as it stands.
//
//   node examples/03-chat/client.ts --name Ann --room alps --server 127.0.0.1:4301
//
// Each line that you type is said. It is said again until a server confirms it, always with the
// same id: so it is in the room once. After a cut the client joins with the number of the last
// message that it has, and gets what it has missed.
import { randomBytes } from "node:crypto";
import { createInterface } from "node:readline";
import { parseArgs } from "node:util";

type Told = Record<string, any>;

const pauseMs = { first: 250, longest: 5_000 }; // between attempts to connect; doubled with each
const silenceMs = 15_000; // then the server is asked for a sign; after as much again it is given up
const refusedForGood = ["invalid", "too_long", "room_full"];

// One person in one room, over all connections.
class Room {
  unsaid = new Map<string, Told>(); // by id
  private servers: string[];
  private name: string;
  private room: string;
  private show: (line: string) => void;
  private socket: WebSocket | undefined;
  private isThere = false;
  private log: number | undefined;
  private last = 0; // message that it has
  private failures = 0;
  private heardAt = 0;

  constructor(servers: string[], name: string, room: string, show: (line: string) => void) {
    [this.servers, this.name, this.room, this.show] = [servers, name, room, show];
    setInterval(() => this.watch(), 1_000);
    this.connect();
  }

  say(text: string): void {
    const id = randomBytes(16).toString("hex");
    const said = { type: "say", room: this.room, id, seen: this.last, text };
    this.unsaid.set(id, said);
    if (this.unsaid.size === 1) this.sayFirst();
  }

  // One at a time: what must be said again would be overtaken by the next.
  private sayFirst(): void {
    const [first] = this.unsaid.values();
    if (first && this.isThere) this.tell(first);
  }

  private settle(id: string): void {
    if (this.unsaid.delete(id)) this.sayFirst();
  }

  private tell(told: Told): void {
    if (this.socket?.readyState === WebSocket.OPEN) this.socket.send(JSON.stringify(told));
  }

  private connect(): void {
    const server = this.servers[0];
    const socket = new WebSocket(`ws://${server}/chat`, "chat.1");
    this.socket = socket;
    this.heardAt = Date.now();
    socket.onopen = () => this.join();
    socket.onmessage = ({ data }) => {
      this.heardAt = Date.now();
      const line = this.hear(JSON.parse(data));
      if (line) this.show(line);
    };
    socket.onclose = () => this.onGone(socket, `no connection to ${server}`);
  }

  private join(): void {
    const known = this.log === undefined ? {} : { log: this.log, after: this.last };
    this.tell({ type: "join", room: this.room, name: this.name, ...known });
  }

  private onGone(socket: WebSocket, why: string): void {
    if (socket !== this.socket) return; // it was given up before
    this.socket = undefined;
    this.isThere = false;
    this.show(`-- ${why}; connecting again`);
    this.servers.push(this.servers.shift()!); // the next one
    const pause = Math.min(pauseMs.first * 2 ** this.failures++, pauseMs.longest);
    setTimeout(() => this.connect(), pause * (0.5 + Math.random() / 2));
  }

  // A connection may be dead without a word. To leave a room where nobody is does no harm, and is
  // answered.
  private watch(): void {
    const silence = Date.now() - this.heardAt;
    if (this.socket && silence > 2 * silenceMs) {
      this.socket.close();
      this.onGone(this.socket, "the server is silent");
    } else if (silence > silenceMs) {
      this.tell({ type: "leave", room: "-" });
    }
  }

  // What a person reads of it, if anything.
  private hear(told: Told): string | undefined {
    switch (told.type) {
      case "joined":
        return this.onJoined(told);
      case "message": {
        if (told.number <= this.last) return undefined; // from before a cut
        this.last = told.number;
        const at = new Date(told.at * 1_000).toTimeString().slice(0, 5);
        return `${at} ${told.from}: ${told.text}`;
      }
      case "presence": {
        const others = told.others > 0 ? ` and ${told.others} others` : "";
        return `-- here: ${told.people.join(", ")}${others}`;
      }
      case "said":
        this.settle(told.id);
        return undefined;
      case "unknown":
        this.settle(told.id);
        return "-- perhaps said: nobody can tell any more";
      case "refused":
        return this.onRefused(told);
      case "misunderstood":
        return `-- misunderstood: ${told.detail}`;
    }
    return undefined;
  }

  private onJoined({ log, first, last }: Told): string | undefined {
    const isAnew = this.log !== undefined && (this.log !== log || last < this.last);
    const gone = this.log === log ? first - this.last - 1 : 0;
    [this.log, this.last, this.isThere, this.failures] = [log, first - 1, true, 0];
    for (const said of this.unsaid.values()) {
      if (isAnew) said.seen = last; // there it is new
    }
    this.sayFirst();
    if (isAnew) return "-- the room has begun anew";
    return gone > 0 ? `-- ${gone} messages are gone` : undefined;
  }

  // For now, or for good.
  private onRefused({ id, reason }: Told): string | undefined {
    const said = this.unsaid.get(id);
    if (!refusedForGood.includes(reason)) {
      setTimeout(() => (said ? this.sayFirst() : this.join()), 1_000);
      return undefined;
    }
    this.settle(id);
    if (said) return `-- refused: ${reason}`;
    console.error("The server takes no such name, or no such room.");
    process.exit(1);
  }
}

function main(): void {
  const text = { type: "string" } as const;
  const options = { name: text, room: text, server: { ...text, multiple: true } as const };
  const usage = "node client.ts --name NAME [--room darkroom] [--server HOST:PORT]...";
  if (process.argv.includes("--help")) return console.log(usage);
  let flags;
  try {
    flags = parseArgs({ options }).values;
    if (!flags.name) throw new Error("--name says who you are");
  } catch (error) {
    console.error(`${(error as Error).message}\n${usage}`);
    process.exit(2);
  }
  const servers = flags.server ?? ["127.0.0.1:4301", "127.0.0.1:4302"];
  // Nothing that somebody says moves the cursor or changes a colour.
  const show = (line: string) => console.log(line.replace(/[\p{C}\p{Zl}\p{Zp}]/gu, "?"));
  const room = new Room(servers, flags.name, flags.room ?? "darkroom", show);
  const input = createInterface({ input: process.stdin });
  input.on("line", (line) => {
    if (line.trim() !== "") room.say(line);
  });
  input.on("close", () => setInterval(() => {
    if (room.unsaid.size === 0) process.exit(0);
  }, 50));
}

main();
