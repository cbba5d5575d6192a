// Three servers share one photo disk. They elect a leader as Raft does, and only the leader writes.
import type { Write, Written } from "./given.ts";
import { type Caller, Node, run, UNAVAILABLE } from "./node_support.ts";

const HEARTBEAT_MS = 100;
const MIN_TIMEOUT_MS = 300;
const MAX_TIMEOUT_MS = 600;
const TAKEOVER_MS = 1200; // until the previous leader has stopped, and its writes have reached the disk

type Message =
  // ANCHOR: exercise-writes-fail-Message
  | { type: "ask_pre_vote"; term: number }
  | { type: "pre_vote"; term: number }
  // ANCHOR_END: exercise-writes-fail-Message
  | { type: "ask_vote"; term: number }
  | { type: "vote"; term: number }
  | { type: "heartbeat"; term: number }
  | { type: "ack"; term: number };

class Server extends Node<Write, Message, Written> {
  term = this.load("term", 0);
  votedFor = this.load("voted_for", "");
  state = "follower";
  isWritable = false;
  // ANCHOR: exercise-writes-fail-Server
  #heartbeatAt = this.now();
  // ANCHOR_END: exercise-writes-fail-Server

  onStart(): void {
    this.resetElectionTimer();
  }

  onRequest(caller: Caller): void {
    this.reply(caller, this.isWritable ? { type: "written" } : { type: "error", code: UNAVAILABLE });
  }

  onTimer(name: string): void {
    // ANCHOR: exercise-writes-fail-onTimer
    if (name === "election") this.startPreVote();
    // ANCHOR_END: exercise-writes-fail-onTimer
    if (name === "heartbeat") this.sendHeartbeats();
    if (name === "takeover") this.isWritable = true;
  }

  onMessage(sender: string, { type, term }: Message): void {
    if (term > this.term) {
      this.record(term, "");
      this.become("follower");
    }
    const isCurrent = term === this.term;
    if (type === "ask_vote" && isCurrent && ["", sender].includes(this.votedFor)) {
      this.record(this.term, sender);
      this.resetElectionTimer();
      this.send(sender, { type: "vote", term: this.term });
    }
    if (type === "vote" && isCurrent && this.state === "candidate") {
      this.become("leader"); // with its own vote, it has two of three
      this.setTimer("takeover", TAKEOVER_MS);
      this.sendHeartbeats();
    }
    if (type === "heartbeat") {
      if (isCurrent) {
        this.become("follower");
        this.resetElectionTimer();
        // ANCHOR: exercise-writes-fail-onMessage
        this.#heartbeatAt = this.now();
        // ANCHOR_END: exercise-writes-fail-onMessage
      }
      this.send(sender, { type: "ack", term: this.term });
    }
    if (type === "ack" && isCurrent && this.state === "leader") {
      this.resetElectionTimer(); // a leader that no follower answers gives up
    }
    // ANCHOR: exercise-writes-fail-onMessage_2
    if (type === "ask_pre_vote" && !this.hasLeader()) {
      this.send(sender, { type: "pre_vote", term: this.term });
    }
    if (type === "pre_vote" && isCurrent && this.state === "pre-candidate") {
      this.startElection();
    }
    // ANCHOR_END: exercise-writes-fail-onMessage_2
  }

  // ANCHOR: exercise-writes-fail-startPreVote
  // ANCHOR: startPreVote-to-hasLeader
  startPreVote(): void {
    this.become("pre-candidate");
    this.resetElectionTimer();
    this.broadcast({ type: "ask_pre_vote", term: this.term });
  }

  hasLeader(): boolean {
    const silenceMs = this.now() - this.#heartbeatAt;
    return this.state === "leader" || silenceMs < MIN_TIMEOUT_MS;
  }
  // ANCHOR_END: startPreVote-to-hasLeader

  // ANCHOR_END: exercise-writes-fail-startPreVote
  startElection(): void {
    this.record(this.term + 1, this.id);
    this.become("candidate");
    this.resetElectionTimer();
    this.broadcast({ type: "ask_vote", term: this.term });
  }

  sendHeartbeats(): void {
    this.broadcast({ type: "heartbeat", term: this.term });
    this.setTimer("heartbeat", HEARTBEAT_MS);
  }

  become(state: string): void {
    this.state = state;
    this.isWritable = false;
    this.cancelTimer("heartbeat");
    this.cancelTimer("takeover");
  }

  record(term: number, votedFor: string): void {
    this.term = term;
    this.votedFor = votedFor;
    this.save("term", term);
    this.save("voted_for", votedFor);
  }

  resetElectionTimer(): void {
    this.setTimer("election", this.random(MIN_TIMEOUT_MS, MAX_TIMEOUT_MS));
  }

  broadcast(message: Message): void {
    for (const peer of this.peers) this.send(peer, message);
  }
}

run({ server: Server });
