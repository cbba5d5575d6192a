// The reader's answer to one exercise in one language, and its earlier versions. theme/README.md lists the keys.
import type { Files } from "../engine/command.ts";
import type { Language, Step } from "./exercise.ts";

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

/** The first and the last pass of a step are never evicted. tools/exercise/submissions.py reads this reason too. */
const PASS = /^passed( step \d+)?$/;
/** Of the versions with each of these reasons, the newest and the largest last. theme/work.js writes the second. */
const LASTING = /^(before Reset|before an import)$/;
const MAX_LASTING_PER_REASON = 8;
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

/** Whether this browser has downloaded a language's compiler or interpreter, and so probably has it in its cache. */
export const hasDownloaded = (language: Language): boolean => stored.load(`lab-downloaded/${language}`) !== null;
export const rememberDownload = (language: Language): void => stored.save({ [`lab-downloaded/${language}`]: "" });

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

  /** The lasting ones and the others, each newest first. A version may lack a file that was saved separately. */
  get versions(): [KeptAnswer[], KeptAnswer[]] {
    const kept = this.#kept();
    const lasting = this.#lastingAmong(kept);
    const others = [...kept.filter((one) => !lasting.includes(one)), ...this.#backups()];
    return [lasting, others.sort((a, b) => b.at - a.at)];
  }

  /** The version that the last Reset kept, unless the reader has worked on the answer since. */
  undoOfReset(): Answer | undefined {
    const [newest] = this.#kept();
    return newest?.reason === "before Reset" && !this.load() ? newest : undefined;
  }

  /**
   * `step` is 0 if the exercise has no steps. A reader's short fix can equal our solution, so that counts as the
   * step's pass unless the reader has passed with other code.
   */
  keepPass(answer: Answer, step: number): void {
    const reason = step ? `passed step ${step}` : "passed";
    const isTrial = this.#isOurs(answer) && this.#kept().some((one) => one.reason === reason && !this.#isOurs(one));
    this.keep(answer, isTrial ? `our solution ${reason}` : reason);
  }

  keep(answer: Answer, reason: string): void {
    if (!this.isWork(answer) || Object.values(answer.files).join("").trim() === "") return;
    const earlier = this.#kept();
    const added = { ...answer, reason, at: Math.max(Date.now(), (earlier[0]?.at ?? 0) + 1) };
    const all = [added, ...earlier];
    const lasting = this.#lastingAmong(all);
    const isCopy = (one: KeptAnswer) => one !== [...lasting, ...all].find((other) => areSame(one, other));
    const others = all.filter((one) => !lasting.includes(one) && !isCopy(one)).slice(0, MAX_OTHER_VERSIONS);
    const evicted = all.filter((one) => !lasting.includes(one) && !others.includes(one));
    stored.save({
      [`course-version/${this.#id}/${added.at}`]: JSON.stringify({ ...answer, reason }),
      ...Object.fromEntries(evicted.map(({ at }) => [`course-version/${this.#id}/${at}`, null])),
    });
  }

  /** Whether this is our solution to any step. Pasting may have changed its white space. */
  #isOurs({ files }: Answer): boolean {
    const textOf = (one: Files) => this.#names.map((name) => one[name]?.replace(/\s/g, "")).join();
    return this.#steps.some(({ solution }) => textOf(solution) === textOf(files));
  }

  /** `versions` has the newest first. */
  #lastingAmong(versions: KeptAnswer[]): KeptAnswer[] {
    const lasting = [...new Set(versions.map(({ reason }) => reason))].flatMap((reason) => {
      const alike = versions.filter((one) => one.reason === reason);
      if (!PASS.test(reason)) return LASTING.test(reason) ? this.#newestAndLargest(alike) : [];
      const own = alike.filter((one) => !this.#isOurs(one));
      const [last = alike[0], ...earlier] = own;
      return earlier.every((one) => areSame(one, last)) ? [last] : [last, ...earlier.slice(-1)];
    });
    return versions.filter((one) => lasting.includes(one));
  }

  /** So no number of small edits, each followed by a Reset, displaces real work. `versions` has the newest first. */
  #newestAndLargest(versions: KeptAnswer[]): KeptAnswer[] {
    const linesOf = (files: Files) => Object.values(files).flatMap((text) => text.split("\n"));
    const given = new Set(this.#steps.flatMap(({ starter }) => linesOf(starter)));
    const ownLines = ({ files }: Answer) => linesOf(files).filter((line) => !given.has(line)).length;
    const [newest, ...older] = versions.filter((one) => one === versions.find((other) => areSame(one, other)));
    return [newest, ...older.sort((a, b) => ownLines(b) - ownLines(a))].slice(0, MAX_LASTING_PER_REASON);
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
