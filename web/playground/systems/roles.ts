// The nodes and clients of a workload's run: their roles, names, requests and places.
import { inColumn, type Place } from "../../../lib/page/layout.js";
import { type Data, offerIn, type Run } from "../../engine/events.ts";
import { type Actor, actorOf, type Cast, numberOf, oncePer, words } from "./system.ts";

const offerOf = oncePer((run: Run) => offerIn(run.events));

export const roleOf = (node: Actor, run: Run): string => offerOf(run).roles[numberOf(node) - 1] ?? "node";

/** Such as `lin-kv`, in a run of Maelstrom programs. */
export const isService = (node: Actor, run: Run): boolean =>
  run.options.names?.[numberOf(node) - 1]?.startsWith("n") === false;

export const hasRoles = (run: Run): boolean => new Set(offerOf(run).roles).size > 1;

/** "Lock server", "Editor 2" or "Node 3", as in the simulator's explanations. */
export function nameByRole(node: number, run: Run): string {
  if (!hasRoles(run)) return `Node ${node}`;
  const { roles } = offerOf(run);
  const role = roleOf(`n${node}`, run);
  const name = words(role.replaceAll("-", " ")).replace(/^./, (first) => first.toUpperCase());
  const count = (among: string[]) => among.filter((one) => one === role).length;
  return count(roles) > 1 ? `${name} ${count(roles.slice(0, node))}` : name;
}

/** Some requests that the workload's generator makes for this client. */
export function samplesOf(client: number, run: Run): Data[] {
  const { roles, requests } = offerOf(run);
  return requests[roles[(client - 1) % roles.length]] ?? [];
}

/** Replaces "Editor 1 (n2)", "n2 (editor)", "Editor 1", "n2" and "c2" with the names in the picture, except in data. */
export function withNames(text: string, { run, nodes, name }: Cast): string {
  if (run.options.names) return text; // real processes have IDs of their own
  const byRole = new Map(nodes.map((node) => [nameByRole(numberOf(node), run), node]));
  const usual = [...byRole.keys()].map((one) => one.replace(/[^\w ]/g, "\\$&")).join("|");
  const mention = new RegExp(`\\b(${usual})\\b(?: \\(n\\d+\\))?|(?<![=.\\w"])([nc]\\d+)\\b(?![-:]\\w|=)`, "g");
  return text
    .replace(/\b(n\d+) \(([\w-]+)\)/g, (whole, node, role) => (role === roleOf(node, run) ? node : whole))
    .replace(/ \(c\d+\)/g, "")
    .replace(mention, (_, known, id) => name(byRole.get(known) ?? id) || "another client");
}

/** Scales coordinates so that they span the range. */
function spread(values: number[], low: number, high: number): number[] {
  const [least, most] = [Math.min(...values), Math.max(...values)];
  return values.map((one) => low + (high - low) * (most - least < 0.01 ? 0.5 : (one - least) / (most - least)));
}

/** The nodes form a ring, with those that have clients on its left. Each client is on its node's side. */
const placesOf = oncePer(({ run, nodes, clients }: Cast): Map<Actor, Place> => {
  const homeOf = (client: Actor): Actor => {
    const first = run.events.find((event) => event.kind === "connect" && actorOf(event) === client);
    return first ? `n${first.data?.node}` : nodes[(numberOf(client) - 1) % nodes.length];
  };
  const homes = clients.map(homeOf);
  const served = nodes.filter((node) => homes.includes(node));
  const ring = [...served, ...nodes.filter((node) => !homes.includes(node)).reverse()];
  const angles = ring.map((_, index) => Math.PI * (1 + (served.length - 1 - 2 * index) / ring.length));
  const isRight = (node: Actor) => Math.cos(angles[ring.indexOf(node)]) > 0.01;
  const [left, right] = served.some(isRight) ? [0.33, 0.67] : [0.46, 0.86];
  const margin = ring.length > 4 ? 0.16 : 0.25;
  const xs = spread(angles.map(Math.cos), left, right);
  const ys = spread(angles.map(Math.sin), margin, 1 - margin);
  const places = new Map(ring.map((node, index) => [node, { x: xs[index], y: ys[index] }]));
  for (const isRightSide of [false, true]) {
    const side = clients
      .map((client, index) => ({ client, home: homes[index] }))
      .filter(({ home }) => isRight(home) === isRightSide)
      .sort((a, b) => ys[ring.indexOf(a.home)] - ys[ring.indexOf(b.home)]);
    for (const [index, { client }] of side.entries()) {
      places.set(client, inColumn(index, side.length, isRightSide ? 0.88 : 0.125));
    }
  }
  return places;
});

export const placeOf = (actor: Actor, cast: Cast): Place => placesOf(cast).get(actor) as Place;
