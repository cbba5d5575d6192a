// An observed-remove set, with a version vector instead of tombstones.
import { type Caller, Node, run } from "./node_support.ts";

type Request = { type: "add" | "remove"; tag: string } | { type: "read" };
type Reply = { type: "add_ok" | "remove_ok" } | { type: "read_ok"; tags: string[] };
type Add = [tag: string, node: string, count: number];
type State = { type: "state"; adds: Add[]; seen: Record<string, number> }; // how many of each node's adds

// ANCHOR: has-to-Phone
function has(state: State, add: Add): boolean {
  return state.adds.some((other) => String(other) === String(add)); // === does not compare the contents of arrays
}

function hasSeen(state: State, add: Add): boolean {
  const [_tag, node, count] = add;
  return count <= (state.seen[node] ?? 0);
}

class Phone extends Node<Request, State, Reply> {
  state: State = { type: "state", adds: [], seen: {} };

  onStart(): void {
    this.state = this.load("state", this.state);
    this.setTimer("gossip", this.random(1, 200));
  }

  onTimer(_name: string): void {
    this.send(this.peers[this.random(0, this.peers.length - 1)], this.state);
    this.setTimer("gossip", 200);
  }

  onRequest(caller: Caller, request: Request): void {
    if (request.type === "read") {
      const present = new Set(this.state.adds.map(([tag]) => tag));
      this.reply(caller, { type: "read_ok", tags: [...present] });
      return;
    }
    // Both an add and a remove drop the tag's earlier adds.
    const adds = this.state.adds.filter(([tag]) => tag !== request.tag);
    const seen = { ...this.state.seen };
    if (request.type === "add") {
      seen[this.id] = (seen[this.id] ?? 0) + 1;
      adds.push([request.tag, this.id, seen[this.id]]);
    }
    this.store({ type: "state", adds, seen });
    this.reply(caller, { type: `${request.type}_ok` });
  }

  onMessage(_sender: string, theirs: State): void {
    // An add that a node has seen, and no longer has, was removed.
    const kept = this.state.adds.filter((add) => has(theirs, add) || !hasSeen(theirs, add));
    const gained = theirs.adds.filter((add) => !hasSeen(this.state, add));
    const seen = { ...this.state.seen };
    for (const node in theirs.seen) seen[node] = Math.max(theirs.seen[node], seen[node] ?? 0);
    this.store({ type: "state", adds: [...kept, ...gained], seen });
  }

  store(state: State): void {
    if (JSON.stringify(state) !== JSON.stringify(this.state)) this.save("state", state);
    this.state = state;
  }

  view(): unknown {
    return { adds: this.state.adds, seen: this.state.seen };
  }
}
// ANCHOR_END: has-to-Phone

run(Phone);
