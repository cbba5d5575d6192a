// Each node keeps the caption with the highest timestamp, and gossips its state.
import { type Caller, Node, run } from "./node_support.ts";

type Request = { type: "edit"; caption: string } | { type: "read" };
type Reply = { type: "edit_ok" } | { type: "read_ok"; captions: string[] };
type State = { type: "state"; time: number; node: string; caption: string }; // time 0: no caption yet

// ANCHOR: Phone
class Phone extends Node<Request, State, Reply> {
  state: State = { type: "state", time: 0, node: "", caption: "" };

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
      this.reply(caller, { type: "read_ok", captions: this.state.time ? [this.state.caption] : [] });
      return;
    }
    // ANCHOR: exercise-lost-edit-onRequest
    // The stored caption has the highest timestamp that this node has seen.
    this.onMessage(this.id, { type: "state", time: this.state.time + 1, node: this.id, caption: request.caption });
    // ANCHOR_END: exercise-lost-edit-onRequest
    this.reply(caller, { type: "edit_ok" });
  }

  onMessage(_sender: string, theirs: State): void {
    const { time, node } = this.state;
    if (theirs.time > time || (theirs.time === time && theirs.node > node)) this.store(theirs);
  }

  store(state: State): void {
    if (JSON.stringify(state) !== JSON.stringify(this.state)) this.save("state", state);
    this.state = state;
  }

  view(): unknown {
    return this.state.time ? { caption: this.state.caption, time: this.state.time, from: this.state.node } : {};
  }
}
// ANCHOR_END: Phone

run(Phone);
