// ANCHOR: exercise-untag-intro
// Each node gossips all adds and the IDs of the removed ones, and merges both by union.
// ANCHOR_END: exercise-untag-intro
import { type Caller, Node, run } from "./node_support.ts";

type Request = { type: "add" | "remove"; tag: string } | { type: "read" };
type Reply = { type: "add_ok" | "remove_ok" } | { type: "read_ok"; tags: string[] };
// ANCHOR: exercise-untag-State
// ANCHOR: State
type State = {
  type: "state";
  adds: Record<string, string>; // the tag of each add, by the add's unique ID
  removed: string[]; // IDs of adds
};
// ANCHOR_END: State

const union = (a: string[], b: string[]): string[] => [...new Set([...a, ...b])];
// ANCHOR_END: exercise-untag-State

// ANCHOR: Phone
class Phone extends Node<Request, State, Reply> {
  // ANCHOR: exercise-untag-Phone
  state: State = { type: "state", adds: {}, removed: [] };
  // ANCHOR_END: exercise-untag-Phone

  onStart(): void {
    this.state = this.load("state", this.state);
    this.setTimer("gossip", this.random(1, 200));
  }

  onTimer(_name: string): void {
    this.send(this.peers[this.random(0, this.peers.length - 1)], this.state);
    this.setTimer("gossip", 200);
  }

  onRequest(caller: Caller, request: Request): void {
    // ANCHOR: exercise-untag-onRequest
    if (request.type === "read") {
      this.reply(caller, { type: "read_ok", tags: this.tags() });
      return;
    }
    const { adds, removed } = this.state;
    const ids = Object.keys(adds);
    if (request.type === "add") {
      // The saved adds only grow, so this node never uses a number twice.
      const newId = `${this.id}:${ids.length + 1}`;
      this.store({ type: "state", adds: { ...adds, [newId]: request.tag }, removed });
    } else {
      const observed = ids.filter((id) => adds[id] === request.tag);
      this.store({ type: "state", adds, removed: union(removed, observed) });
    }
    // ANCHOR_END: exercise-untag-onRequest
    this.reply(caller, { type: `${request.type}_ok` });
  }

  // ANCHOR: exercise-untag-onMessage
  onMessage(_sender: string, theirs: State): void {
    const adds = { ...this.state.adds, ...theirs.adds };
    const removed = union(this.state.removed, theirs.removed);
    this.store({ type: "state", adds, removed });
  }

  tags(): string[] {
    const present = new Set<string>();
    for (const [id, tag] of Object.entries(this.state.adds)) {
      if (!this.state.removed.includes(id)) present.add(tag);
    }
    return [...present];
  }
  // ANCHOR_END: exercise-untag-onMessage

  store(state: State): void {
    if (JSON.stringify(state) !== JSON.stringify(this.state)) this.save("state", state);
    this.state = state;
  }

  view(): unknown {
    // ANCHOR: exercise-untag-view
    return { tags: this.tags(), adds: this.state.adds, removed: this.state.removed };
    // ANCHOR_END: exercise-untag-view
  }
}
// ANCHOR_END: Phone

run(Phone);
