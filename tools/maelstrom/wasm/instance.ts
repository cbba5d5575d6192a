// One node: a program for wasip1, whose clocks, random numbers and input all come from the simulator.
import { Files } from "./files.ts";
import { parseGoroutines, type Stacks } from "./goroutines.ts";
import { ERRNO, Memory } from "./memory.ts";
import { causeOfEnd, FLOOD, Output } from "./output.ts";
import { type Program, WASI } from "./program.ts";

/** JavaScript Promise Integration, which lets a call from WebAssembly wait. TypeScript's library lacks it. */
const { Suspending, promising } = WebAssembly as unknown as {
  Suspending: new (call: (...words: number[]) => Promise<number>) => WebAssembly.ImportValue;
  promising: (entry: WebAssembly.ExportValue) => () => Promise<void>;
};

/** A step that computes for longer is a loop. sim/wasm_host.cpp interrupts the loops that never read the clock. */
const BUSY_LIMIT_MS = 5000;
/** Each reading of the clock takes this long, so that two differ and a loop that watches it ends. */
const READING_NS = 20n;
const WALL_CLOCK = 0;
const ABSOLUTE_TIME = 1;
const EVENT = { clock: 0, read: 1 };

export interface Report {
  /** The lines that it wrote to stdout. */
  out: string[];
  log: string;
  /** When its next timer expires, in microseconds. */
  wake?: number;
  ended?: string;
  problem?: string;
  isLooping?: boolean;
}

class Exit extends Error {}

function processorMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

// A stack can overflow deep inside a library, far below the function that recurses.
Error.stackTraceLimit = 200;

/** V8 has names for the functions on its stack, but no lines. */
function causeOfTrap({ message, stack = "" }: Error): string {
  const names: string[] = stack.match(/[^\s$]+(?= \(wasm:)/g) ?? [];
  const repeated = names.findLast((name, index) => names.indexOf(name) < index);
  return `crashed (${message})${repeated ? ` in a recursion of ${repeated}` : ""}`;
}

export class Instance {
  readonly #program: Program;
  readonly #exports: WebAssembly.Exports;
  readonly #memory = new Memory(() => this.#exports.memory as WebAssembly.Memory);
  readonly #files = new Files();
  readonly #output = new Output();
  #random: number;
  #input = Buffer.alloc(0);
  #nowNs = 0n;
  #wallAheadNs = 0n;
  #stepStart = { realMs: 0, processorMs: 0 };
  /** Go treats a failed reading of the clock as a fatal error, and prints the stacks of all its goroutines. */
  #mustCrash = false;
  #resume: (() => void) | undefined;
  #abort: ((reason: Exit) => void) | undefined;
  #running: Promise<void> | undefined;
  #finishStep: (report: Partial<Report>) => void = () => {};

  constructor(program: Program, seed: number) {
    const { module, args, environment } = program;
    this.#program = program;
    this.#random = seed;
    const missing = WebAssembly.Module.imports(module).map(({ name }) => [name, () => ERRNO.notImplemented]);
    const calls = {
      ...Object.fromEntries(missing),
      ...this.#files.calls(this.#memory),
      ...this.#memory.listCalls("args", ["node", ...args]),
      ...this.#memory.listCalls("environ", environment),
      ...this.#calls(),
    };
    this.#exports = new WebAssembly.Instance(module, { [WASI]: calls }).exports;
  }

  /** Runs until the program waits or ends. `message` may be empty. */
  async run(nowUs: bigint, wallUs: bigint, message: string): Promise<Report> {
    if (nowUs * 1000n > this.#nowNs) this.#nowNs = nowUs * 1000n;
    this.#wallAheadNs = (wallUs - nowUs) * 1000n;
    if (message) this.#input = Buffer.concat([this.#input, Buffer.from(`${message}\n`)]);
    const report = await this.#step();
    if (this.#output.volume > 1) return { out: [], log: "", problem: FLOOD };
    const log = this.#output.takeLog();
    const ended = report.ended && causeOfEnd(report.ended, this.#output.crashReport || log, this.#program);
    return { ...report, out: this.#output.takeMessages(), log, ended, isLooping: this.#mustCrash };
  }

  get hasCrashed(): boolean {
    return this.#output.crashReport !== "";
  }

  /** Makes a Go program crash, unless it already has. Other programs have no stacks to show. */
  async stacks(node: string): Promise<Stacks | undefined> {
    const { standardLibrary } = this.#program;
    if (standardLibrary === undefined) return undefined;
    this.#mustCrash = true;
    if (this.#resume) await this.#step();
    const goroutines = parseGoroutines(this.#output.crashReport, standardLibrary);
    return this.hasCrashed ? { node, goroutines, isIncomplete: this.#output.isCrashReportFull } : undefined;
  }

  /** Unwinds the waiting program, because V8 never frees the memory of a suspended one. */
  async stop(): Promise<void> {
    this.#abort?.(new Exit("was stopped"));
    await this.#running;
  }

  #step(): Promise<Partial<Report>> {
    this.#stepStart = { realMs: performance.now(), processorMs: processorMs() };
    return new Promise((resolve) => {
      const resume = this.#resume;
      this.#resume = undefined;
      this.#finishStep = resolve;
      if (resume) resume();
      else this.#running = this.#start();
    });
  }

  /** The real time is checked first because it is much cheaper to read. */
  #isBusyForTooLong(): boolean {
    const start = this.#stepStart;
    return performance.now() - start.realMs > BUSY_LIMIT_MS && processorMs() - start.processorMs > BUSY_LIMIT_MS;
  }

  async #start(): Promise<void> {
    try {
      await promising(this.#exports._start)();
      this.#finishStep({ ended: "exited with status 0" });
    } catch (error) {
      this.#finishStep({ ended: error instanceof Exit ? error.message : causeOfTrap(error as Error) });
    }
  }

  /** Ends the step, and returns at the next. */
  #wait(untilNs?: bigint): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#resume = resolve;
      this.#abort = reject;
      this.#finishStep({ wake: untilNs === undefined ? undefined : Number((untilNs + 999n) / 1000n) });
    });
  }

  #calls(): WebAssembly.ModuleImports {
    const memory = this.#memory;
    return {
      clock_time_get: (clock: number, _precision: bigint, at: number) => {
        if (this.#program.standardLibrary !== undefined && !this.hasCrashed) {
          this.#mustCrash ||= this.#output.volume > 1 || this.#isBusyForTooLong();
          if (this.#mustCrash) return ERRNO.notImplemented;
        }
        this.#nowNs += READING_NS;
        memory.view.setBigUint64(at, clock === WALL_CLOCK ? this.#nowNs + this.#wallAheadNs : this.#nowNs, true);
        return ERRNO.ok;
      },
      random_get: (at: number, length: number) => {
        const bytes = memory.bytes(at, length);
        for (let index = 0; index < length; index++) bytes[index] = this.#nextRandom();
        return ERRNO.ok;
      },
      fd_write: (fd: number, list: number, count: number, at: number) => {
        let total = 0;
        for (const bytes of memory.buffers(list, count)) {
          this.#output.write(fd, bytes);
          total += bytes.length;
        }
        // A flood may go on a little, so that Go reads its clock and shows where the loop is.
        if (this.#output.volume > 2 || this.#output.isCrashReportFull) throw new Exit("crashed");
        return memory.put(at, total);
      },
      fd_read: new Suspending((fd, list, count, at) => this.#read(fd, list, count, at)),
      poll_oneoff: new Suspending((list, events, count, at) => this.#poll(list, events, count, at)),
      sched_yield: () => ERRNO.ok,
      proc_exit: (status: number) => {
        throw new Exit(`exited with status ${status}`);
      },
    };
  }

  /** SplitMix32. */
  #nextRandom(): number {
    this.#random = (this.#random + 0x9e3779b9) | 0;
    let mixed = Math.imul(this.#random ^ (this.#random >>> 16), 0x21f0aaad);
    mixed = Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97);
    return mixed ^ (mixed >>> 15);
  }

  async #read(fd: number, list: number, count: number, at: number): Promise<number> {
    if (fd !== 0) return this.#memory.put(at, 0);
    while (this.#input.length === 0) {
      if (!this.#files.doesStdinBlock) return ERRNO.again;
      await this.#wait();
    }
    const before = this.#input.length;
    for (const bytes of this.#memory.buffers(list, count)) this.#input = this.#input.subarray(this.#input.copy(bytes));
    return this.#memory.put(at, before - this.#input.length);
  }

  /** A subscription has 48 bytes, and an event 32. Both begin with the same 8 bytes of the program's own. */
  async #poll(list: number, events: number, count: number, at: number): Promise<number> {
    const { view } = this.#memory;
    const calledNs = this.#nowNs;
    const subscriptions = [];
    for (let start = list; start < list + 48 * count; start += 48) {
      subscriptions.push({ start, type: view.getUint8(start + 8) });
    }
    // This is computed again after each wait, because the wall clock may have jumped.
    const dueNs = ({ start }: { start: number }) => {
      const timeout = view.getBigUint64(start + 24, true);
      if ((view.getUint16(start + 40, true) & ABSOLUTE_TIME) === 0) return calledNs + timeout;
      return view.getUint32(start + 16, true) === WALL_CLOCK ? timeout - this.#wallAheadNs : timeout;
    };
    const isReady = (one: { start: number; type: number }) =>
      one.type === EVENT.read ? this.#input.length > 0 : one.type !== EVENT.clock || dueNs(one) <= this.#nowNs;
    const timers = subscriptions.filter(({ type }) => type === EVENT.clock);
    while (!subscriptions.some(isReady) && !this.#mustCrash) {
      await this.#wait(timers.map(dueNs).sort((a, b) => Number(a - b))[0]);
    }
    const ready = subscriptions.filter(isReady);
    for (const [index, { start, type }] of ready.entries()) {
      const event = this.#memory.bytes(events + 32 * index, 32).fill(0);
      this.#memory.bytes(start, 8).copy(event);
      event[10] = type;
    }
    return this.#memory.put(at, ready.length);
  }
}
