// What an instance prints during one step, and what that says about why it ended.
import { parseGoroutines } from "./goroutines.ts";
import type { Program } from "./program.ts";

const MAX_OUTPUT_MIB = 16;
const MAX_WRITES = 100_000;
const MAX_LOG_LENGTH = 32 << 10;
/** Enough for a few thousand goroutines, which Go prints in about a second. */
const MAX_CRASH_REPORT_LENGTH = 3 << 20;
/** What Go's package log puts before a line. A replay has the time already. */
const TIMESTAMP = /^\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d(\.\d+)? /gm;
/** Maelstrom's Go package logs every message, which a replay shows already. */
const MESSAGE_LOG = /^(\S+\.go:\d+: )?(Received|Sent) \{.*\n/gm;
const OUT_OF_MEMORY =
  /^(fatal error: .*(out of memory|(cannot|failed to) allocate)|memory allocation of \d+ bytes failed)/m;

export const FLOOD =
  `floods the network: it wrote to stdout over ${MAX_WRITES} times, or over ${MAX_OUTPUT_MIB} MiB, ` +
  "without waiting once. Does it send in a loop without a pause?";

export class Output {
  readonly #decoder = new TextDecoder();
  #messages = "";
  #writes = 0;
  #log = "";
  #logFd = 2;
  /** All that Go has printed since a fatal error. It spans steps, because Go sleeps before it prints the stacks. */
  crashReport = "";

  get isCrashReportFull(): boolean {
    return this.crashReport.length > MAX_CRASH_REPORT_LENGTH;
  }

  /** How much it has written to stdout in this step, where 1 is the limit. */
  get volume(): number {
    return Math.max(this.#writes / MAX_WRITES, this.#messages.length / (MAX_OUTPUT_MIB << 20));
  }

  /** Everything but stdout is a log, even a file. */
  write(fd: number, bytes: Buffer): void {
    if (fd !== 1) {
      const text = bytes.toString();
      if (this.crashReport !== "" || text === "fatal error: ") {
        this.crashReport += text;
        return;
      }
      if (fd !== this.#logFd && this.#log !== "" && !this.#log.endsWith("\n")) this.#log += "\n";
      this.#logFd = fd;
      this.#log += text;
      if (this.#log.length > 4 * MAX_LOG_LENGTH) this.#shortenLog();
      return;
    }
    this.#messages += this.#decoder.decode(bytes, { stream: true });
    this.#writes++;
  }

  /** An unfinished line stays for the next step. */
  takeMessages(): string[] {
    const lines = this.#messages.split("\n");
    this.#messages = lines.pop() ?? "";
    this.#writes = 0;
    return lines.filter((line) => line.trim() !== "");
  }

  takeLog(): string {
    this.#shortenLog();
    const log = this.#log.toWellFormed();
    this.#log = "";
    return log === "" || log.endsWith("\n") ? log : `${log}\n`;
  }

  #shortenLog(): void {
    const log = this.#log.replace(TIMESTAMP, "").replace(MESSAGE_LOG, "");
    const half = MAX_LOG_LENGTH / 2;
    this.#log = log.length <= MAX_LOG_LENGTH ? log : `${log.slice(0, half)}\n(output omitted)\n${log.slice(-half)}`;
  }
}

/** The rest of a sentence about a node. `how` is what the host saw, such as "exited with status 2". */
export function causeOfEnd(how: string, log: string, { memoryMib, standardLibrary }: Program): string {
  if (OUT_OF_MEMORY.test(log)) {
    return (
      `outgrew the memory limit of ${memoryMib} MiB. Does it keep every message, or start goroutines that never ` +
      "end? --memory-limit raises this limit."
    );
  }
  const panic = /^(panic: |fatal error: |thread '.*panicked at .*\n?).*/m.exec(log);
  if (!panic) {
    const last = log.trimEnd().split("\n").at(-1);
    return last ? `${how} after it logged: ${last.slice(0, 300).toWellFormed()}` : how;
  }
  const frame = parseGoroutines(log.slice(panic.index), standardLibrary ?? "").at(0)?.frames[0];
  return panic[0].slice(0, 300).toWellFormed() + (frame ? `, at ${frame.place}` : "");
}
