// Reads the stacks that Go prints when it crashes, and summarizes them in terms of the reader's own functions.

/** With the heading and the notes, these fit the 12 rows that an explanation has for them. */
const MAX_PLACES = 8;
const GOROUTINE = /^goroutine \d+ [^[\n]*\[([^\],]*).*\n((?:.+\n)*)/gm;
const FRAME = /^(?!created by )(\S.*)\(.*\)\n\t(.*\.go):(\d+)/gm;
/** The compiler generates such a function for each go statement. */
const GO_STATEMENT = /\.gowrap\d+$/;
const DEPENDENCY = /@v\d|\/vendor\//;

const RUNNING = "running";
const SENDING = "waiting to send on a channel";
const LOCKING = "waiting for a lock";
/** In the order in which they are listed. A healthy node has many other waits, but seldom these. */
const SUSPICIOUS = [RUNNING, SENDING, LOCKING];

export interface Goroutine {
  activity: string;
  /** The calls in the reader's own code, innermost first. */
  frames: { name: string; place: string }[];
}

export interface Stacks {
  node: string;
  goroutines: Goroutine[];
  isIncomplete: boolean;
}

/** The folder that the standard library was compiled from, or nothing if the module is not a Go program. */
export function standardLibraryOf(module: Buffer): string | undefined {
  const end = module.indexOf("runtime/proc.go\0");
  return end < 0 ? undefined : module.toString("utf8", module.lastIndexOf(0, end) + 1, end);
}

/** Turns "example.com/node/store.(*Log).Append" into "Log.Append". */
function shortName(name: string): string {
  return name.replace(/^.*\//, "").replace(/^[^.]+\.\(\*?(.*?)\)/, "$1");
}

/** `state` is Go's word for it, and `callee` is the function that the reader's code has called. */
function activityOf(state: string, callee: string): string {
  if (/^(run|preempted|GC |garbage)/.test(state)) return RUNNING;
  if (state.startsWith("chan send")) return SENDING;
  if (state.includes("Mutex")) return LOCKING;
  if (!callee.startsWith("runtime.")) return `waiting in ${shortName(callee)}`;
  if (state.startsWith("chan receive")) return "waiting to receive from a channel";
  return state.startsWith("select") ? "waiting in a select" : RUNNING; // the runtime is allocating for it
}

/** Leaves out the goroutines that wait for stdin, and those that have none of the reader's functions. */
export function parseGoroutines(text: string, standardLibrary: string): Goroutine[] {
  const isOwn = ([, name, file]: string[]) =>
    name.startsWith("main.") || !(file.startsWith(standardLibrary) || DEPENDENCY.test(file));
  return [...text.matchAll(GOROUTINE)].flatMap(([, state, stack]) => {
    const calls = [...stack.matchAll(FRAME)];
    const frames = calls
      .filter(isOwn)
      .filter(([, name], index) => index === 0 || !GO_STATEMENT.test(name))
      .map(([, name, file, line]) => ({ name: shortName(name), place: `${file.split("/").at(-1)}:${line}` }));
    const callee = calls[calls.findIndex(isOwn) - 1]?.[1] ?? "runtime.";
    return frames.length === 0 || state === "IO wait" ? [] : [{ activity: activityOf(state, callee), frames }];
  });
}

export function isSuspicious({ activity }: Goroutine): boolean {
  return SUSPICIOUS.includes(activity);
}

function listOf([...nodes]: Set<string>): string {
  nodes.sort((a, b) => Number(a.slice(1)) - Number(b.slice(1)));
  return nodes.length > 3 ? `${nodes[0]} and ${nodes.length - 1} more nodes` : nodes.join(", ");
}

/** A table with one row for each place, or no rows if there are no nodes. */
export function describeStacks(all: Stacks[]): string[] {
  const groups = new Map<string, { nodes: Set<string>; count: number; rank: number }>();
  for (const { node, goroutines } of all) {
    for (const { activity, frames } of goroutines) {
      const calls = frames.slice(0, activity === RUNNING ? 5 : 2).map(({ name, place }) => `${place} in ${name}`);
      const text = `${activity} at ${calls.join(", from ")}`;
      const { nodes, count } = groups.get(text) ?? { nodes: new Set<string>(), count: 0 };
      groups.set(text, { nodes: nodes.add(node), count: count + 1, rank: [...SUSPICIOUS, activity].indexOf(activity) });
    }
  }
  if (groups.size === 0) {
    const nodes = listOf(new Set(all.map(({ node }) => node)));
    return nodes ? [`No goroutine of ${nodes} was waiting in your code. Does a handler return without a reply?`] : [];
  }
  const sorted = [...groups].sort(([, a], [, b]) => a.rank - b.rank || b.count - a.count);
  const rows = sorted.slice(0, MAX_PLACES).map(([text, { nodes, count }]) => `  ${listOf(nodes)}: ${count} ${text}`);
  if (sorted.length > MAX_PLACES) rows.push(`  (${sorted.length - MAX_PLACES} more places are not shown)`);
  if (all.some(({ isIncomplete }) => isIncomplete)) rows.push("  (there were too many goroutines to count them all)");
  if (sorted.some(([text]) => text.startsWith(LOCKING))) {
    rows.push("Go does not record who holds a lock. Look for a return or a wait between Lock and Unlock.");
  }
  return ["Where the goroutines were when the run ended:", ...rows];
}
