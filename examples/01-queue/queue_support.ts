// Connects a queue core to its host, the simulator or a broker, which sends one JSON line per event and
// reads one line in return (src/reference/any-language.md). You do not need to change this file.
import { createInterface } from "node:readline";

export const MS = 1000; // times are in microseconds

export type Json = Record<string, unknown>; // IDs, times and other 64-bit integers are strings in it
export type Lease = { incarnation: string; number: string };
export type Held = { task: string; lease: Lease };

/** Each type of command has only the fields that name it. */
export type Command = {
  type: string;
  queue: string;
  tasks: { payload: string; max_attempts: number; delay_ms: number }[]; // enqueue
  worker: string; // lease
  wait_ms: number; // lease
  max: number; // lease, list_dead
  visibility_ms: number; // lease, extend
  held: Held; // ack, nack, extend; ack_many has an array
  after: string; // list_dead
  task: string; // retry_dead, drop_dead
};

/** A change to a task, as the log stores it. `at` is String(this.wall). */
export type LogRecord = { task: string } & (
  | { type: "task_enqueued"; at: string; queue: string; payload: string; delay_ms: number; max_attempts: number;
      hops: 0 }
  | { type: "task_leased"; at: string; lease: Lease; worker: string; attempt: number; visibility_ms: number }
  | { type: "lease_extended"; at: string; visibility_ms: number }
  | { type: "task_returned"; at: string; reason: string; delay_ms: number }
  | { type: "task_failed"; at: string; reason: string }
  | { type: "task_completed"; at: string }
  | { type: "task_retried" | "task_dropped" }
);

/** `last_control` is the seq of the last write. */
export type Recovered = { log: { records: LogRecord[] }[]; last_control: string };
export type Request = { type: "request"; session: string; request: string; command: Command };
export type Event =
  | Request
  | { type: "start"; incarnation: string; recovered: Recovered }
  | { type: "persisted"; seq: string } // the writes up to this one are durable
  | { type: "closed"; session: string } // its client has disconnected, and must get no more replies
  | { type: "timeout" };

type Config = { max_queue_length: number; default_attempts: number; backoff_ms: number; max_backoff_ms: number };
type Line = { now: { mono: string; wall: string }; input: Event; config?: Config; seed?: string; show?: boolean };

export const refused = (reason: string): Json => ({ type: "refused", reason });

export abstract class Core {
  protected readonly config: Config;
  protected incarnation = "0"; // counts the starts of the broker
  protected mono = 0; // the monotonic clock, which is meaningless after a restart
  protected wall = 0; // the wall clock, which may jump
  #random: number;
  #replies: Json[] = [];
  #writes: Json[] = [];

  constructor(config: Config, seed: bigint) {
    this.config = config;
    this.#random = Number(BigInt.asUintN(32, seed));
  }

  abstract step(event: Event): void;

  /** When, by `mono`, the core needs a timeout event. */
  nextTimeout(): number {
    return Infinity;
  }

  /** What the dashboard shows. */
  queueInfos(): Json[] {
    return [];
  }

  /** Like Math.random(), but determined by the seed. */
  protected random(): number {
    this.#random = (Math.imul(this.#random, 1_664_525) + 1_013_904_223) >>> 0;
    return this.#random / 2 ** 32;
  }

  protected reply({ session, request }: Request, result: Json): void {
    this.#replies.push({ session, request, result });
  }

  /** Appends records to the log, atomically. `seq` is one more than that of the previous write. */
  protected write(seq: number, records: LogRecord[]): void {
    this.#writes.push({ lane: "control", seq: String(seq), kind: "log", covers: "0", records: [...records] });
  }

  /** Maps one parsed input line to its answer, without any I/O. */
  answer({ now, input, show }: Line): Json {
    [this.mono, this.wall] = [Number(now.mono), Number(now.wall)];
    if (input.type === "start") this.incarnation = input.incarnation;
    this.step(input);
    const [replies, writes, timeout] = [this.#replies.splice(0), this.#writes.splice(0), this.nextTimeout()];
    return {
      ready: { replies, writes, loads: [], messages: [], pushes: [], closes: [] },
      next_timeout: timeout === Infinity ? undefined : String(timeout),
      queues: show ? this.queueInfos() : undefined,
    };
  }
}

/** Answers the host's lines on standard input. In a terminal, prints how to start a host instead. */
export function serve(CoreClass: new (config: Config, seed: bigint) => Core): void {
  if (process.stdin.isTTY) {
    console.error("This core needs a host. To run it in a broker, with workers:");
    console.error(`  ./lab up queue --core 'node "${process.argv[1]}"'`);
    process.exit(1);
  }
  // The host kills this process, so Node would never save its cache. With it, restarts skip stripping types.
  if (process.env.NODE_COMPILE_CACHE) process.getBuiltinModule("node:module").flushCompileCache();
  console.log = console.error; // console.log() in a handler must not corrupt the protocol
  let core: Core | undefined;
  createInterface({ input: process.stdin }).on("line", (text) => {
    const line: Line = JSON.parse(text);
    // The first line, and the first after each crash.
    if (line.config) core = new CoreClass(line.config, BigInt(line.seed ?? 0));
    process.stdout.write(`${JSON.stringify(core?.answer(line))}\n`);
  });
}
