// The reader's answer to one exercise in one language, and its earlier versions. theme/README.md lists the keys.
import type { Files } from "../engine/command.ts";
import type { Step } from "./exercise.ts";

/** See theme/storage.js. */
declare const stored: {
  load(key: string): string | null;
  keys(): string[];
  save(items: Record<string, string | null>): void;
  isSaved(): boolean;
};

export interface Answer {
  files: Files;
  /** The step whose starter the reader began with. */
  start: number;
}

export interface KeptAnswer extends Answer {
  at: number;
  /** Why it was kept, such as "passed step 2" or "before Reset". */
  reason: string;
}

/** The newest version with each of these reasons is never evicted. theme/work.js writes the last one. */
const LASTING = /^(passed( step \d+)?|before Reset|before an import)$/;
const MAX_OTHER_VERSIONS = 8;
const SAME_MOMENT_MS = 1000;
/** Safari, whose engine the other browsers on iOS use too, deletes the storage of a site that is not visited. */
export const MAY_EXPIRE = /AppleWebKit/.test(navigator.userAgent) && !/Chrome\//.test(navigator.userAgent);
const saves = new EventTarget();

// Safari may refuse, so the editor warns in any case. Firefox would interrupt the reader to ask for permission.
if (MAY_EXPIRE) navigator.storage?.persist?.().catch(() => false);

/** False if storage is full or blocked. The code then lasts as long as the page, which asks before it closes. */
export const isSaved = (): boolean => stored.isSaved();
export const saveAgain = (): void => stored.save({});

export const haveSameText = (a: Files, b: Files): boolean =>
  Object.keys({ ...a, ...b }).every((name) => a[name] === b[name]);

export const areSame = (a: Answer, b: Answer): boolean => a.start === b.start && haveSameText(a.files, b.files);

export class SavedAnswer {
  readonly #exercise: string;
  readonly #steps: Step[];
  readonly #names: string[];
  /** EXERCISE/LANGUAGE, where the language is its source files' extension. */
  readonly #id: string;

  constructor(exercise: string, steps: Step[]) {
    this.#exercise = exercise;
    this.#steps = steps;
    this.#names = Object.keys(steps[0].starter);
    this.#id = `${exercise}/${this.#names[0].replace(/.*\./, "").replace("hpp", "cpp")}`;
  }

  /** An answer that equals its starter, because every edit was undone, is no work. */
  isWork({ files, start }: Answer): boolean {
    return !haveSameText(files, this.#stepOf(start).starter);
  }

  /** Returns nothing if the reader has no work here. */
  load(): Answer | undefined {
    const { step, starter } = this.#stepOf(Number(stored.load(`course-start/${this.#id}`)));
    const texts = this.#names.map((name) => [name, stored.load(this.#keyOf(name)) ?? starter[name]]);
    const answer = { files: Object.fromEntries(texts), start: step };
    return this.isWork(answer) ? answer : undefined;
  }

  /** Saves every file, so that the answer does not depend on a starter that may change. */
  save(answer: Answer): void {
    const isWork = this.isWork(answer);
    const items = this.#names.map((name) => [this.#keyOf(name), answer.files[name]]);
    items.push([`course-start/${this.#id}`, String(answer.start)]);
    stored.save(Object.fromEntries(items.map(([key, text]) => [key, isWork ? text : null])));
    saves.dispatchEvent(new Event(this.#id));
  }

  /** Calls `onChange` whenever an editor in this or another tab, or an import, may have changed the answer. */
  watch(onChange: () => void): void {
    saves.addEventListener(this.#id, onChange);
    addEventListener("storage", onChange);
  }

  /** Newest first. A version may lack a file that was saved separately. */
  get versions(): KeptAnswer[] {
    return [...this.#kept(), ...this.#backups()].sort((a, b) => b.at - a.at);
  }

  keep(answer: Answer, reason: string): void {
    if (!this.isWork(answer) || Object.values(answer.files).join("").trim() === "") return;
    const earlier = this.#kept();
    const added = { ...answer, reason, at: Math.max(Date.now(), (earlier[0]?.at ?? 0) + 1) };
    const all = [added, ...earlier];
    const lasting = all.filter((one) => LASTING.test(one.reason) && one === all.find((o) => o.reason === one.reason));
    const isCopy = (one: KeptAnswer) => one !== [...lasting, ...all].find((other) => areSame(one, other));
    const others = all.filter((one) => !lasting.includes(one) && !isCopy(one)).slice(0, MAX_OTHER_VERSIONS);
    const evicted = all.filter((one) => !lasting.includes(one) && !others.includes(one));
    stored.save({
      [`course-version/${this.#id}/${added.at}`]: JSON.stringify({ ...answer, reason }),
      ...Object.fromEntries(evicted.map(({ at }) => [`course-version/${this.#id}/${at}`, null])),
    });
  }

  #stepOf(number: number): Step {
    return this.#steps.find(({ step }) => step === number) ?? this.#steps[0];
  }

  #keyOf(file: string): string {
    return `course-answer/${this.#exercise}/${file}`;
  }

  /** Newest first. An import may have brought a damaged one, which is left out. */
  #kept(): KeptAnswer[] {
    const prefix = `course-version/${this.#id}/`;
    const keys = stored.keys().filter((key) => key.startsWith(prefix) && /^\d+$/.test(key.slice(prefix.length)));
    const versions = keys.flatMap((key) => {
      try {
        const { files, start, reason } = JSON.parse(stored.load(key) ?? "");
        const texts = this.#names.filter((name) => typeof files[name] === "string").map((name) => [name, files[name]]);
        const at = Number(key.slice(prefix.length));
        return { files: Object.fromEntries(texts), start: this.#stepOf(start).step, reason: String(reason), at };
      } catch {
        return [];
      }
    });
    return versions.sort((a, b) => b.at - a.at);
  }

  /** The copies of single files that earlier releases kept. Any of them may have passed, so none is evicted. */
  #backups(): KeptAnswer[] {
    const copies = stored.keys().flatMap((key) => {
      const [, time, original] = key.match(/^course-backup\/(\d+)\/(.*)/) ?? [];
      const name = this.#names.find((one) => this.#keyOf(one) === original);
      return name ? { name, at: Number(time), text: stored.load(key) ?? "" } : [];
    });
    const versions: KeptAnswer[] = [];
    for (const { name, at, text } of copies.sort((a, b) => b.at - a.at)) {
      const last = versions.at(-1);
      if (last && last.at - at < SAME_MOMENT_MS && !(name in last.files)) last.files[name] = text;
      else versions.push({ files: { [name]: text }, start: this.#steps[0].step, reason: "backup", at });
    }
    return versions;
  }
}
