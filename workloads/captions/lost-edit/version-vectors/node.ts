// Each node keeps every caption that no other has replaced. Captions never repeat.
import { type Caller, Node, run } from "./node_support.ts";

type Request = { type: "edit"; caption: string } | { type: "read" };
type Reply = { type: "edit_ok" } | { type: "read_ok"; captions: string[] };
type Vector = Record<string, number>;
type State = { type: "state"; versions: Record<string, Vector> }; // each caption's version vector

/** Whether each counter in `a` is at least as high as in `b`. A missing counter is 0. */
// ANCHOR: covers-to-Phone
function covers(a: Vector, b: Vector): boolean {
  return Object.keys(b).every((node) => b[node] <= (a[node] ?? 0));
}

function isBefore(a: Vector, b: Vector): boolean {
  return covers(b, a) && !covers(a, b);
}

class Phone extends Node<Request, State, Reply> {
  state: State = { type: "state", versions: {} };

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
      this.reply(caller, { type: "read_ok", captions: Object.keys(this.state.versions) });
      return;
    }
    const seen: Vector = {};
    for (const vector of Object.values(this.state.versions)) {
      for (const node in vector) seen[node] = Math.max(vector[node], seen[node] ?? 0);
    }
    seen[this.id] = (seen[this.id] ?? 0) + 1;
    this.store({ type: "state", versions: { [request.caption]: seen } });
    this.reply(caller, { type: "edit_ok" });
  }

  onMessage(_sender: string, theirs: State): void {
    const both = { ...this.state.versions, ...theirs.versions };
    const latest: Record<string, Vector> = {};
    for (const [caption, vector] of Object.entries(both)) {
      const isOutdated = Object.values(both).some((other) => isBefore(vector, other));
      if (!isOutdated) latest[caption] = vector;
    }
    this.store({ type: "state", versions: latest });
  }

  store(state: State): void {
    if (JSON.stringify(state) !== JSON.stringify(this.state)) this.save("state", state);
    this.state = state;
  }

  view(): unknown {
    return this.state.versions;
  }
}
// ANCHOR_END: covers-to-Phone

run(Phone);
