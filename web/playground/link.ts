// A run in the fragment of a URL. It carries the plan's lines, and never options or code.
import { type Line, parseLines, printLines } from "./plan.ts";
import type { Scenario } from "./scenarios/scenario.ts";

export interface Shared {
  stage: string;
  lines: Line[];
  ms: number;
}

const MAX_LINK_LENGTH = 64_000;

export function fragmentOf(name: string, { stage, lines, ms }: Shared): string {
  return `#${new URLSearchParams({ play: name, stage, at: String(ms), plan: printLines(lines) })}`;
}

/** Returns nothing if the fragment is not for the playground `name`, and throws if it is invalid. */
export function parseFragment(fragment: string, name: string, scenario: Scenario): Shared | undefined {
  if (!fragment.startsWith(`#play=${name}&`)) return undefined;
  if (fragment.length > MAX_LINK_LENGTH) throw new Error(`It is longer than ${MAX_LINK_LENGTH} characters.`);
  const fields = new URLSearchParams(fragment.slice(1));
  const [stage, plan, ms] = [fields.get("stage") ?? "", fields.get("plan"), Number(fields.get("at"))];
  if (plan === null) throw new Error("It has no plan.");
  if (stage !== scenario.stage && stage !== scenario.challenge?.fix?.stage) throw new Error("Its stage is unknown.");
  if (!(ms >= 0 && ms <= scenario.durationMs)) throw new Error("Its time is outside the run.");
  return { stage, lines: parseLines(plan, scenario), ms };
}
