// Raft, stage 1: leader election (sections 5.1 and 5.2 of the paper). There is no log yet.
//
// raft_support.ts defines the messages, calls the on* handlers, and provides the timer and the network.
import * as raft from "./raft_support.ts";

export class Node extends raft.Server {
  role: "follower" | "candidate" | "leader" = "follower";
  currentTerm = 0;
  votedFor: number | null = null; // in this term
  votes = new Set<number>(); // for this node, in this term

  onStart(): void {
    this.resetElectionTimer();
  }

  resetElectionTimer(): void {
    this.setTimer(this.randomBetween(this.electionTimeoutMs, 2 * this.electionTimeoutMs));
  }

  onTimeout(): void {
    if (this.role === "leader") {
      this.sendHeartbeats();
      return;
    }
    const term = this.currentTerm + 1;
    this.observeTerm(term);
    this.role = "candidate";
    this.votedFor = this.id;
    this.resetElectionTimer();
    for (const peer of this.peers) this.send(peer, { type: "RequestVote", term, lastLogIndex: 0, lastLogTerm: 0 });
    this.onRequestVoteReply(this.id, { type: "RequestVoteReply", term, voteGranted: true });
  }

  observeTerm(term: number): void {
    // ANCHOR: exercise-two-leaders-observeTerm
    if (term <= this.currentTerm) return;
    if (this.role === "leader") this.resetElectionTimer();
    this.role = "follower";
    this.votedFor = null;
    this.votes.clear();
    this.currentTerm = term;
    // ANCHOR_END: exercise-two-leaders-observeTerm
  }

  onRequestVote(sender: number, request: raft.RequestVote): void {
    this.observeTerm(request.term);
    // ANCHOR: exercise-two-leaders-onRequestVote
    const voteGranted = request.term === this.currentTerm && (this.votedFor === null || this.votedFor === sender);
    if (voteGranted) {
      this.votedFor = sender;
      this.resetElectionTimer();
    }
    this.send(sender, { type: "RequestVoteReply", term: this.currentTerm, voteGranted });
    // ANCHOR_END: exercise-two-leaders-onRequestVote
  }

  onRequestVoteReply(sender: number, reply: raft.RequestVoteReply): void {
    this.observeTerm(reply.term);
    if (this.role !== "candidate" || reply.term !== this.currentTerm || !reply.voteGranted) return;
    this.votes.add(sender);
    if (this.votes.size < this.majority) return;
    this.role = "leader";
    this.sendHeartbeats();
  }

  sendHeartbeats(): void {
    const emptyLog = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
    for (const peer of this.peers) this.send(peer, { type: "AppendEntries", term: this.currentTerm, ...emptyLog });
    this.setTimer(this.heartbeatMs);
  }

  onAppendEntries(sender: number, request: raft.AppendEntries): void {
    this.observeTerm(request.term);
    if (request.term < this.currentTerm) {
      this.send(sender, { type: "AppendEntriesReply", term: this.currentTerm, success: false });
      return;
    }
    this.role = "follower";
    this.resetElectionTimer();
  }

  onAppendEntriesReply(_sender: number, reply: raft.AppendEntriesReply): void {
    this.observeTerm(reply.term);
  }

  onClientRequest(): boolean {
    return false;
  }
}

if (import.meta.main ?? true) raft.serve(Node);
