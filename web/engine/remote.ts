// Calls a function in a Worker, one request at a time, and replaces the Worker if it hangs.
import { NotBuilt, NotDownloaded, startWorker, unverified, verify } from "./assets.ts";

type Reply<Result> = { alive: true } | { result: Result } | { error: string; name: string };

export interface CallOptions {
  signal?: AbortSignal;
  /** The longest pause between signs of progress. Downloads, which precede the first, do not count. */
  timeoutSeconds?: number;
}

/** Silence is no verdict on the code, because the device may not have run the Worker. */
export class Stalled extends Error {}

const HEARTBEAT_MS = 250;

export class Remote<Request, Result> {
  readonly #script: string;
  #worker: Worker | undefined;
  #previous: Promise<unknown> = Promise.resolve();

  constructor(script: string) {
    this.#script = script;
  }

  call(request: Request, options: CallOptions = {}): Promise<Result> {
    const result = this.#previous.then(() => this.#send(request, options));
    this.#previous = result.catch(() => {});
    const { signal } = options;
    // A call that is waiting for its turn can be canceled too.
    return new Promise((resolve, reject) => {
      signal?.addEventListener("abort", () => reject(signal.reason));
      result.then(resolve, reject);
    });
  }

  async #send(request: Request, { signal, timeoutSeconds = 30 }: CallOptions): Promise<Result> {
    signal?.throwIfAborted();
    const downloads = this.#worker ? [] : [this.#script];
    this.#worker ??= startWorker(this.#script);
    const worker = this.#worker;
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    const terminate = (reason: unknown) => {
      worker.terminate();
      this.#worker = undefined;
      reject(reason);
    };
    // Counting ticks ignores the time that a laptop spends asleep.
    let silentSeconds: number | undefined;
    const watchdog = setInterval(() => {
      if (silentSeconds === undefined || ++silentSeconds <= timeoutSeconds) return;
      const reason = "Either this device is very busy, or the code is stuck. Try again.";
      terminate(new Stalled(`Stopped after ${timeoutSeconds} seconds without progress. ${reason}`));
    }, 1000);
    const abort = () => terminate(signal?.reason);
    signal?.addEventListener("abort", abort);
    worker.onerror = (event) => terminate(event.message ? new Error(event.message) : new NotDownloaded());
    worker.onmessage = ({ data }: MessageEvent<Reply<Result> & { downloads: string[] }>) => {
      downloads.push(...data.downloads);
      if ("error" in data) downloads.push(this.#script); // a chunk that it imports may be gone
      if ("alive" in data) silentSeconds = 0;
      else if ("result" in data) resolve(data.result);
      else if (data.name === "NotBuilt") reject(new NotBuilt(data.error));
      // The Worker may have cached a failed import.
      else terminate(data.name === "NotDownloaded" ? new NotDownloaded() : new Error(data.error));
    };
    worker.postMessage(request);
    return promise.finally(async () => {
      clearInterval(watchdog);
      signal?.removeEventListener("abort", abort);
      if (downloads.length === 0) return;
      // With a file of another version, neither a result nor an error means anything.
      await verify(downloads).catch((error) => {
        terminate(error);
        throw error;
      });
    });
  }
}

/** The Worker's side. The handler's first call to `alive` starts the timeout. */
export function serve<Request, Result>(handle: (request: Request, alive: () => void) => Promise<Result>): void {
  const reply = (message: Reply<Result>) => postMessage({ ...message, downloads: unverified.splice(0) });
  self.onmessage = async ({ data }: MessageEvent<Request>) => {
    let due = 0;
    const alive = () => {
      if (performance.now() < due) return;
      due = performance.now() + HEARTBEAT_MS;
      reply({ alive: true });
    };
    try {
      reply({ result: await handle(data, alive) });
    } catch (error) {
      reply(error instanceof Error ? { error: error.message, name: error.name } : { error: String(error), name: "" });
    }
  };
}
