// <lab-history>: checks a dropped file with ./lab linearize or ./lab isolation, compiled to WebAssembly.
// Each link inside the tag becomes the button of an example.
import "./history.css";
import { button, element } from "../editor/dom.ts";
import { fetchAsset, NotBuilt, startWorker, verify } from "../engine/assets.ts";
import type { Job, Result, Update } from "./worker.ts";

const WORKER = "history-worker.js";
const LARGEST_MIB = 64;
const MODELS = ["register", "cas", "kv", "lock"];
const LEVELS = ["read-uncommitted", "read-committed", "snapshot-isolation", "serializable", "strict-serializable"];
const HEADINGS = { holds: "No violation", violated: "Violation", undecided: "Undecided", invalid: "Not checked" };

/** The flags that fit the first operations of a file, in JSON or EDN. `cas` also covers a plain register. */
function detect(start: string): string {
  if (/\[\s*\[\s*[":](r|append)\b/.test(start)) return "--level serializable";
  if (/[":]f"?[\s:"]+(acquire|release)\b/.test(start)) return "--model lock";
  return /[":]f"?[\s:"]+(get|put|append)\b/.test(start) ? "--model kv" : "--model cas";
}

function choices(label: string, flag: string, names: string[]): HTMLElement {
  return element("optgroup", { label }, ...names.map((name) => new Option(name, `${flag} ${name}`)));
}

class LabHistory extends HTMLElement {
  #module?: WebAssembly.Module;
  #file?: File;
  #running = new AbortController();
  #flags = element("select", { onchange: () => this.#check() });
  #initial = element("input", { placeholder: "null", size: 8, onchange: () => this.#check() });
  #status = element("p", { role: "status", className: "history-status" });
  #details = element("div", {});

  /** Returns the parts of web/build that are still missing; see theme/playground.js. */
  async start(): Promise<string[]> {
    try {
      this.#module = await WebAssembly.compile(await (await fetchAsset("history_checker.wasm")).arrayBuffer());
    } catch (error) {
      if (error instanceof NotBuilt) return ["history"];
      throw error;
    }
    const examples = [...this.querySelectorAll("a")].map((link) => button(link.text, () => this.#tryExample(link), ""));
    const picker = element("input", { type: "file", hidden: true });
    picker.onchange = () => {
      this.#check(picker.files?.[0]);
      picker.value = ""; // so that the same file can be chosen again after a new run
    };
    this.#flags.append(
      new Option("detect from the file", ""),
      choices("Linearizability", "--model", MODELS),
      choices("Transactions", "--level", LEVELS),
    );
    const choose = button("Choose a file", () => picker.click(), "");
    this.replaceChildren(
      element(
        "p",
        { className: "history-drop" },
        `Drop a history here, of at most ${LARGEST_MIB} MiB.`,
        choose,
        picker,
      ),
      element("p", {}, "Or try:", ...examples),
      element(
        "p",
        {},
        element("label", {}, "Check as ", this.#flags),
        element("label", {}, "Initial value ", this.#initial),
      ),
      this.#status,
      this.#details,
    );
    // mdBook would turn the page.
    this.addEventListener("keydown", (event) => event.key.startsWith("Arrow") && event.stopPropagation());
    // The whole page takes the file, because a browser would open one that misses the box.
    document.addEventListener("dragover", (event) => event.preventDefault());
    document.addEventListener("drop", (event) => {
      const files = event.dataTransfer?.files;
      if (!files?.length) return;
      event.preventDefault();
      this.#reveal();
      if (files.length > 1) this.#reject("Drop one file at a time.");
      else this.#check(files[0]);
    });
    return [];
  }

  async #tryExample(link: HTMLAnchorElement): Promise<void> {
    const response = await fetch(link.href).catch(() => undefined);
    if (!response?.ok) return this.#reject("The example could not be downloaded. Check your connection and try again.");
    this.#flags.value = this.#initial.value = "";
    await this.#check(new File([await response.blob()], link.pathname.split("/").at(-1) ?? ""));
  }

  async #check(file = this.#file): Promise<void> {
    if (!file || !this.#module) return;
    this.#file = file;
    if (file.size > LARGEST_MIB << 20) {
      return this.#reject(
        `${file.name} is larger than ${LARGEST_MIB} MiB. Check it with ./lab linearize or ./lab isolation.`,
      );
    }
    const signal = this.#reset("Reading the file…");
    const cancel = button(
      "Cancel",
      () =>
        this.#reset(
          "Canceled.",
          button("Check again", () => this.#check(), ""),
        ),
      "",
    );
    const seconds = element("span", {});
    this.#details.append(element("p", {}, element("progress", { ariaLabel: "Checking" }), seconds, cancel));
    const start = await file
      .slice(0, 1 << 20)
      .text()
      .catch(() => "");
    const args = (this.#flags.value || detect(start)).split(" ");
    const initial = args[0] === "--model" ? this.#initial.value.trim() : "";
    const input = new Blob([`${file.name.replaceAll("\n", " ")}\n${initial}\n`, file]);
    const bytes = await input.arrayBuffer().catch(() => undefined);
    const update = await verify([WORKER]).catch((error: Error) => error);
    if (signal.aborted) return;
    if (update) return this.#reject(update.message);
    if (!bytes) return this.#reject(`${file.name} cannot be read. If it is a file that has changed, choose it again.`);

    const about = `${file.name}, checked with ${args.join(" ")}${initial && ` --initial ${initial}`}`;
    const began = performance.now();
    const timer = setInterval(
      () => seconds.replaceChildren(`${Math.round((performance.now() - began) / 1000)} s`),
      1000,
    );
    const worker = startWorker(WORKER);
    signal.onabort = () => {
      clearInterval(timer);
      worker.terminate();
    };
    worker.onerror = () => this.#reject("The checker could not load, or ran out of memory. Try again, or use ./lab.");
    worker.onmessage = ({ data }: MessageEvent<Update>) => {
      if (signal.aborted) return;
      if (typeof data === "string") this.#status.textContent = `${data}…`;
      else this.#show(data, about, file.name);
    };
    worker.postMessage({ module: this.#module, args, bytes } satisfies Job, [bytes]);
  }

  /** Stops any check and replaces its output. The signal fires at the next reset. */
  #reset(status: string, ...details: Node[]): AbortSignal {
    this.#running.abort();
    this.#running = new AbortController();
    const hadFocus = this.#details.contains(document.activeElement);
    this.#status.textContent = status;
    delete this.#status.dataset.verdict;
    this.#details.replaceChildren(...details);
    if (hadFocus) this.#flags.focus();
    return this.#running.signal;
  }

  #reject(reason: string): void {
    this.#reset(`${HEADINGS.invalid}: ${reason}`);
    this.#status.dataset.verdict = "invalid";
    this.#reveal();
  }

  /** Scrolls as little as possible to show the verdict, and as much as fits between it and `last`. */
  #reveal(last?: Element): void {
    last?.scrollIntoView({ block: "nearest", behavior: "instant" });
    this.#status.scrollIntoView({ block: "nearest", behavior: "instant" });
  }

  #show({ verdict, text, svg, nothing_checked }: Result, about: string, name: string): void {
    const output = element("pre", {}, text);
    const signal = this.#reset(`${nothing_checked ? "Nothing to check" : HEADINGS[verdict]}: ${about}`, output);
    this.#status.dataset.verdict = nothing_checked ? "undecided" : verdict;
    if (!svg) {
      this.#reveal(output);
      return;
    }
    const url = URL.createObjectURL(new Blob([svg], { type: "image/svg+xml" }));
    signal.onabort = () => URL.revokeObjectURL(url);
    const save = element("a", { href: url, download: `${name.replace(/\.\w+$/, "")}.svg` }, "Save as SVG");
    const picture = element("img", { src: url, alt: "The counterexample, which the text below also describes" });
    picture.onload = () => signal.aborted || this.#reveal(save);
    this.#details.prepend(picture, element("p", {}, save));
  }
}

customElements.define("lab-history", LabHistory);
