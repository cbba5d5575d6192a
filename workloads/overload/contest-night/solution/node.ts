// The club's web server. It gets each thumbnail from the renderer, which can do ten a second.
import { type Caller, type ErrorReply, Node, run, UNAVAILABLE } from "./node_support.ts";

const RENDERER = "n2";
const CLIENT_TIMEOUT_MS = 3000;
const ATTEMPT_TIMEOUT_MS = 800;
const MAX_ATTEMPTS = 3;

// Since step 1: each request earns a token, and tokens pay for retries.
const RETRY_COST = 10;
const MAX_TOKENS = 5 * RETRY_COST;

// Since step 3: 600 ms of work, so that an admitted request is done before its first timeout.
const MAX_PENDING = 6;

type Request = { type: "thumbnail"; photo: number }; // no two have the same photo
type Reply = { type: "thumbnail_ok" } | ErrorReply;
/** To the renderer. The deadline is on its wall clock. */
type Render = { type: "render"; photo: number; deadline?: number };
/** From the renderer, with its wall clock when it sent this. It skips a job that would miss its deadline. */
type Result = { type: "rendered" | "skipped"; photo: number; clock: number };
/** The client gives up at `expires`, by now(). */
type Pending = { caller: Caller; photo: number; expires: number; attempts: number };

class Web extends Node<Request, Render | Result, Reply> {
  pending = new Map<number, Pending>(); // by photo

  // Since step 1: the retry budget.
  tokens = MAX_TOKENS;

  // Since step 2: the renderer's clock is at least this far ahead of now().
  offset: number | undefined;

  // ANCHOR: onRequest
  onRequest(caller: Caller, { photo }: Request): void {
    const pending = { caller, photo, expires: this.now() + CLIENT_TIMEOUT_MS, attempts: 0 };

    // Since step 3: shed what the renderer could not do soon.
    if (this.pending.size >= MAX_PENDING) {
      this.reply(caller, { type: "error", code: UNAVAILABLE });
      return;
    }

    // Since step 1: the cap keeps a long calm from paying for a storm.
    this.tokens = Math.min(this.tokens + 1, MAX_TOKENS);

    this.pending.set(photo, pending);
    this.attempt(pending);
  }
  // ANCHOR_END: onRequest

  // ANCHOR: onMessage
  onMessage(_sender: string, message: Result): void {
    const pending = this.pending.get(message.photo);
    if (pending && message.type === "rendered") this.finish(pending, { type: "thumbnail_ok" });

    // Since step 2: a delayed message understates the offset, so the largest sample is the best.
    this.offset = Math.max(this.offset ?? -Infinity, message.clock - this.now());
  }
  // ANCHOR_END: onMessage

  onTimer(name: string): void {
    const pending = this.pending.get(Number(name)) as Pending;
    if (this.now() >= pending.expires) this.finish(pending, { type: "error", code: UNAVAILABLE });
    else if (pending.attempts < MAX_ATTEMPTS && this.mayRetry()) this.attempt(pending);
    else this.setTimer(name, pending.expires - this.now()); // an earlier attempt may still succeed
  }

  mayRetry(): boolean {
    // Step 1: decide whether the renderer can afford a retry.
    if (this.tokens < RETRY_COST) return false;
    this.tokens -= RETRY_COST;

    return true;
  }

  // ANCHOR: attempt
  attempt(pending: Pending): void {
    const job: Render = { type: "render", photo: pending.photo };

    // Step 2: give the job a deadline.
    if (this.offset !== undefined) job.deadline = pending.expires + this.offset;

    this.send(RENDERER, job);
    const backoffMs = this.random(100, 200) * 2 ** pending.attempts; // exponential, with jitter
    pending.attempts += 1;
    this.setTimer(String(pending.photo), Math.min(ATTEMPT_TIMEOUT_MS + backoffMs, pending.expires - this.now()));
  }
  // ANCHOR_END: attempt

  finish({ caller, photo }: Pending, reply: Reply): void {
    this.reply(caller, reply);
    this.pending.delete(photo);
    this.cancelTimer(String(photo));
  }

  view(): unknown {
    return { pending: this.pending.size };
  }
}

run(Web);
