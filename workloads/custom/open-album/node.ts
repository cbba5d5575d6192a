// The club's web server, and the two databases that store the albums.
import { ACCESS_LIST, type AccessQuery, type AccessReply, type Reply, type Request } from "./given.ts";
import { type Caller, Node, run } from "./node_support.ts";

const OTHER_DATABASE: Record<string, string> = { n2: "n3", n3: "n2" };
const TIMEOUT_MS = 300;
const COPY_INTERVAL_MS = 500;

// Messages between the web server and a database. A reply repeats the web server's name for the request.
type Query =
  | { type: "insert"; request: string; title: string }
  | { type: "select"; request: string; albums: number[] };
type Result =
  | { type: "inserted"; request: string; album: number }
  | { type: "selected"; request: string; titles: string[] };

// Messages between the databases.
type Replication = { type: "copy"; album: number; title: string } | { type: "copied"; album: number };

/** A member's request that has no reply yet. */
interface Pending {
  caller: Caller;
  member: string;
  query?: Query;
  database?: string; // where the query was last sent
}

class WebServer extends Node<Request, Query | Result | AccessQuery | AccessReply, Reply> {
  primary = "n2";
  pending: Record<string, Pending> = {};

  onRequest(caller: Caller, request: Request): void {
    const name = `${caller.client}-${caller.id}`;
    this.pending[name] = { caller, member: request.member };
    if (request.type === "create") this.askPrimary({ type: "insert", request: name, title: request.title });
    else this.send(ACCESS_LIST, { type: "lookup", request: name, member: request.member });
  }

  onMessage(sender: string, message: Result | AccessReply): void {
    const name = message.request;
    const pending = this.pending[name];
    if (!pending || ![ACCESS_LIST, pending.database].includes(sender)) return;
    this.cancelTimer(name);
    switch (message.type) {
      case "inserted":
        this.send(ACCESS_LIST, { type: "grant", request: name, member: pending.member, album: message.album });
        break;
      case "granted":
        this.reply(pending.caller, { type: "created" });
        delete this.pending[name];
        break;
      case "allowed":
        this.askPrimary({ type: "select", request: name, albums: message.albums });
        break;
      case "selected":
        this.reply(pending.caller, { type: "opened", titles: message.titles });
        delete this.pending[name];
        break;
    }
  }

  /** A database has not replied in time. */
  onTimer(name: string): void {
    const { query, database } = this.pending[name];
    if (!query || !database) return;
    this.primary = OTHER_DATABASE[database];
    this.askPrimary(query);
  }

  askPrimary(query: Query): void {
    const pending = this.pending[query.request];
    pending.query = query;
    pending.database = this.primary;
    this.send(this.primary, query);
    this.setTimer(query.request, TIMEOUT_MS);
  }
}

class Database extends Node<never, Query | Result | Replication> {
  titles = this.load<Record<number, string>>("titles", {}); // by album ID
  toCopy = this.load<Record<number, string>>("to_copy", {}); // until the other acknowledges them

  onStart(): void {
    this.setTimer("copy", COPY_INTERVAL_MS);
  }

  onMessage(sender: string, message: Query | Replication): void {
    switch (message.type) {
      case "insert":
        this.send(sender, { type: "inserted", request: message.request, album: this.insert(message.title) });
        break;
      case "select": {
        const titles = message.albums.filter((album) => album in this.titles).map((album) => this.titles[album]);
        this.send(sender, { type: "selected", request: message.request, titles });
        break;
      }
      case "copy":
        this.titles[message.album] = message.title;
        this.save("titles", this.titles);
        this.send(sender, { type: "copied", album: message.album });
        break;
      case "copied":
        delete this.toCopy[message.album];
        this.save("to_copy", this.toCopy);
        break;
    }
  }

  onTimer(): void {
    for (const [album, title] of Object.entries(this.toCopy)) {
      this.send(OTHER_DATABASE[this.id], { type: "copy", album: Number(album), title });
    }
    this.setTimer("copy", COPY_INTERVAL_MS);
  }

  insert(title: string): number {
    // ANCHOR: exercise-open-album-insert
    let album = Math.max(0, ...Object.keys(this.titles).map(Number)) + 1;
    const ownRemainder = this.id === "n2" ? 1 : 0; // n2 issues the odd IDs, and n3 the even ones
    if (album % 2 !== ownRemainder) album += 1;
    // ANCHOR_END: exercise-open-album-insert
    this.titles[album] = title;
    this.toCopy[album] = title;
    this.save("titles", this.titles);
    this.save("to_copy", this.toCopy);
    return album;
  }
}

run({ web_server: WebServer, database: Database });
