// Gives a core its inputs, one at a time, and carries out the writes, messages and replies that the core asks for.
//
// Everything runs on one event loop, so nothing needs a lock. Inputs and answers are the JSON of the line protocol, in
// which 64-bit integers are strings and times are in microseconds.
import { randomInt } from "node:crypto";
import { inspect } from "node:util";
import { jsonResponse, type Request, type Route } from "./api.ts";
import { startHttpServer } from "./http_server.ts";
import { type Json, Log, stop } from "./log.ts";
import { NOTICE, type Options } from "./options.ts";
import { Peers } from "./peers.ts";

type Core = (line: Json) => Json; // from an input to its answer
export type MakeCore = (config: Json, seed: bigint) => Core;

const monotonicUs = (): number => Number(process.hrtime.bigint() / 1000n);

/** An adapter extends this class with the routes of its system. */
export abstract class Host {
  readonly options: Options;
  readonly core: Core;
  readonly peers: Peers;
  log!: Log; // opened by run()
  timer?: NodeJS.Timeout;
  deadlineUs?: string; // of the timer
  waiting = new Map<string, (result: Json) => void>(); // by session: the clients that wait for a reply
  lastSession = 0;

  constructor(options: Options, makeCore: MakeCore, config: Json) {
    const cluster = { self: options.id, members: options.members.map((id) => ({ id })) };
    this.options = options;
    this.core = makeCore({ ...config, ...cluster }, BigInt(randomInt(2 ** 47)));
    this.peers = new Peers(options, (sender, message) => this.receive(sender, message));
  }

  abstract routes(): Route[];

  /** Called with every message that this node sends or receives. */
  observe(_sender: number, _receiver: number, _message: Json): void {}

  startCore(recovered: Json, incarnation: number): void {
    this.step({ type: "start", recovered, incarnation: String(incarnation) });
  }

  /** Ctrl-C may kill the process at any point, because everything acknowledged is already on disk. */
  async run(): Promise<void> {
    const { listen, port, dataDir } = this.options;
    try {
      this.log = await Log.open(dataDir);
      const { recovered, incarnation } = this.log.start(this.options);
      this.startCore(recovered, incarnation);
      const health: Route = ["GET", "/health", () => jsonResponse(200, { status: "ok" })];
      await startHttpServer(this.options, [...this.routes(), health]);
      await this.peers.start(this.log);
      console.log(`Listening on http://${listen}:${port}, with data in ${dataDir} (incarnation ${incarnation})`);
      const hasWrites = recovered.log.length > 0 || recovered.snapshot.length > 0;
      if (hasWrites) console.log(`Recovered the log up to write ${recovered.last_control}`);
      else console.log("Started empty: the log has no writes");
      console.log(NOTICE);
      if (this.log.waitingNotice()) console.log(this.log.waitingNotice());
    } catch (error) {
      stop(`Cannot start: ${(error as Error).message}. Check the ports, the addresses and --data-dir.`);
    }
  }

  // ANCHOR: step
  step(input: Json): void {
    try {
      let writes = this.runCore(input);
      while (writes.length > 0) {
        // The core holds back whatever depends on these writes until it gets "persisted".
        this.log.store(writes);
        const { lane, seq } = writes[writes.length - 1];
        writes = this.runCore({ type: "persisted", lane, seq });
      }
    } catch (error) {
      stop(`${inspect(error)}\nStopping, because the core's state may be half changed.`);
    }
  }

  /** Sends the core's messages and replies, and returns its writes. */
  runCore(input: Json): Json[] {
    const now = { mono: String(monotonicUs()), wall: String(Date.now() * 1000) };
    const answer = this.core({ now, input });
    this.setTimer(answer.next_timeout);
    const { messages, replies, writes } = answer.ready;
    for (const { to, message } of messages) {
      this.observe(this.options.id, to, message);
      this.peers.send(to, message);
    }
    for (const { session, result } of replies) this.waiting.get(session)?.(result);
    return writes;
  }
  // ANCHOR_END: step

  setTimer(deadlineUs: string | undefined): void {
    if (deadlineUs === this.deadlineUs) return; // if every step restarted the timer, a busy node might never time out
    this.deadlineUs = deadlineUs;
    clearTimeout(this.timer);
    if (deadlineUs === undefined) return;
    const delayMs = Math.max(0, Math.ceil((Number(deadlineUs) - monotonicUs()) / 1000));
    this.timer = setTimeout(() => {
      this.deadlineUs = undefined;
      if (monotonicUs() < Number(deadlineUs)) this.setTimer(deadlineUs); // Node's timers can be slightly early
      else this.step({ type: "timeout" });
    }, Math.min(delayMs, 2 ** 31 - 1)); // Node takes any longer delay for 1 ms
  }

  receive(sender: number, message: Json): void {
    this.observe(sender, this.options.id, message);
    this.step({ type: "receive", from: sender, message });
  }

  // ANCHOR: ask
  /** Gives a client's command to the core, and waits for the result. */
  async ask(request: Request, command: Json): Promise<Json> {
    request.closed.throwIfAborted();
    const session = String(++this.lastSession);
    const { promise, resolve, reject } = Promise.withResolvers<Json>();
    this.waiting.set(session, resolve);
    request.closed.addEventListener("abort", reject);
    this.step({ type: "request", session, request: session, command });
    try {
      return await promise;
    } finally {
      // This also runs if the client disconnects first, which rejects the promise.
      request.closed.removeEventListener("abort", reject);
      this.waiting.delete(session);
      this.step({ type: "closed", session });
    }
  }
  // ANCHOR_END: ask
}
