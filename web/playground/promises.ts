// The state of each promise at one moment.
import type { Tone } from "../../lib/page/cluster.js";
import type { Recording } from "./recording.ts";

/**
 * The checker also reports a step that could break a promise later, such as a vote that is not on disk. Where the
 * reader's goal is to break one, such a finding is only a warning, and the picture decides.
 */
export interface Judge {
  hasGoal: boolean;
  brokenAt(now: number): string | undefined;
}

/** Findings of lib/generic that are no promise: a Problem's two methods, an exception, and a limit of the simulator. */
const OTHER_FINDINGS = new Map([
  ["check", "breaks the program's own “check”"],
  ["invariant", "breaks the program's own “invariant”"],
  ["error", "stops with an error"],
  ["limit", "exceeds a limit of the simulator"],
]);

export const isPromise = (finding: string): boolean => !OTHER_FINDINGS.has(finding);

/** What a run with this finding does, such as "breaks the promise “one-leader”". */
export const failureOf = (finding: string): string => OTHER_FINDINGS.get(finding) ?? `breaks the promise “${finding}”`;

interface PromiseState {
  name: string;
  sentence: string;
  finding?: string;
  tone: Tone;
  state: string;
}

export function promisesAt({ run, system, findings, end }: Recording, now: number, judge?: Judge): PromiseState[] {
  const promises = run.promises.slice(0, run.options.promises);
  const found = findings.filter(({ at }) => at <= now);
  const others = found.filter(({ name }) => !promises.some((promise) => promise.name === name));
  const broken = judge?.brokenAt(now);
  // A scripted scenario announces no cluster and ignores its plan, and other findings end a run early.
  const checksLiveness = /^\S+ #\d+ heal\{/m.test(run.plan) && run.events[0]?.kind === "cluster" && others.length === 0;
  const stateOf = (name: string, isFound: boolean): [Tone, string] => {
    if (name === broken || (isFound && !judge?.hasGoal)) return ["bad", isPromise(name) ? "broken" : "found"];
    if (isFound) return ["warning", "flagged by the checker"];
    const isLiveness = system.liveness.includes(name);
    if (isLiveness && !checksLiveness) return ["quiet", "not checked here"];
    if (isLiveness && now < end) return ["quiet", "checked at the end"];
    // One failure can mask another: the checker files whatever follows a crash under a single promise.
    if (broken || found.length > 0) return ["quiet", "no finding"];
    return ["good", now < end ? "kept so far" : "kept"];
  };
  return [...promises, ...others.map(({ name }) => ({ name, sentence: "" }))].map(({ name, sentence }) => {
    const finding = found.find((one) => one.name === name)?.text;
    const [tone, state] = stateOf(name, finding !== undefined);
    return { name, sentence, finding, tone, state };
  });
}
