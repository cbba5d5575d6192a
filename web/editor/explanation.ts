// The explanation of a failed run or unit test, as the simulator reports it. Times are in microseconds.

export interface Step {
  at: number;
  /** "missing" is something that should have happened. */
  kind: "request" | "message" | "reply" | "timer" | "start" | "fault" | "note" | "missing";
  /** The actor that it happens to, unless it concerns all. */
  node: string | null;
  /** A whole sentence. */
  text: string;
  /** What its arrows do not say. */
  label: string;
  /** The end of a fault. */
  until: number | null;
}

/** A write is an arrow from a node to itself. */
export interface Arrow {
  /** An index into `events`. */
  event: number;
  from: string;
  to: string;
  label: string;
  sent: number;
  arrived: number | null;
  /** It has not arrived only because the run ended. */
  in_flight: boolean;
  /** The line of the reader's code that made it, such as "node.py:12", or "". */
  place: string;
  /** A rule or a test rejects this very output. */
  rejected: boolean;
}

/** See lib/sim/report.hpp. */
export interface Explanation {
  summary: string;
  promise: string;
  /** When the violation was found. */
  at: number;
  /** The marked event, as an index into `events`. */
  cause: number;
  cause_label: string;
  cause_at: number;
  /** From left to right. An example without messages has none. */
  actors: string[];
  names: Record<string, string>;
  events: Step[];
  /** The text omits this many of the first `events`. */
  earlier: number;
  /** How many events of the run are not in `events`. */
  omitted: number;
  messages: Arrow[];
  /** The caption of the state, whose rows are `views`. */
  subject: string;
  columns: string[];
  views: { node: string; cells: string[] }[];
  /** What a terminal shows. */
  text?: string;
  /** A unit test may have advice, and a run has a rule and a page to read. */
  advice?: string;
  rule?: string;
  read?: string;
}

export const markOf = (isRejected?: boolean): string => (isRejected ? "✕ Goes wrong here" : "▲ Noticed here");

/** From the output of `replay --explain --events`, or for the first failure of `test --events`. */
export function explanationIn(stdout: string): Explanation | undefined {
  const line = stdout.match(/^\{"(?:explanation|test)":[^\n]*/m);
  if (!line) return undefined;
  const { report, explanation: text, rule, read, earlier = 0 } = JSON.parse(line[0]);
  return { ...report, text, rule, read, earlier };
}
