// ANCHOR: all
// A Raft server: Figure 2 of "In Search of an Understandable Consensus Algorithm", with its names.
//
// raft_support.ts defines the messages, calls the on* handlers, and provides the timer, the network,
// the disk and the state machine. The numbered steps are those of `./lab exercise start raft`.
import * as raft from "./raft_support.ts";

export class Node extends raft.Server {
  // Persistent state. log[0] is a sentinel, so the first real entry has index 1.
  currentTerm = 0;
  votedFor: number | null = null;
  log: raft.Entry[] = [{ term: 0, command: raft.NO_OP }];
  // Volatile state.
  role: "follower" | "candidate" | "leader" = "follower";
  commitIndex = 0;
  lastApplied = 0;
  votes = new Set<number>();
  // Volatile state on leaders, for each peer.
  nextIndex: Record<number, number> = {};
  matchIndex: Record<number, number> = {};

  lastLogIndex(): number {
    return this.log.length - 1;
  }

  // ANCHOR: onStart
  onStart(saved: raft.Saved): void {
    // Step 5: a restarted server must keep every commitment that it made before the crash.
    this.currentTerm = saved.currentTerm;
    this.votedFor = saved.votedFor;
    this.log = saved.log;

    this.resetElectionTimer();
  }
  // ANCHOR_END: onStart

  // ---- Leader election (section 5.2) ------------------------------------------------------------

  // Postpones this server's next election.
  resetElectionTimer(): void {
    // Step 1: wait at least one election timeout. Servers must rarely time out together.
    this.setTimer(this.randomBetween(this.electionTimeoutMs, 2 * this.electionTimeoutMs));
  }

  // ANCHOR: observeTerm
  // Called with the term of every request and every reply.
  observeTerm(term: number): void {
    if (term <= this.currentTerm) return;
    // Step 1: this server's term is over. What must it stop doing, and what must it forget?
    if (this.role === "leader") this.resetElectionTimer();
    this.role = "follower";
    this.currentTerm = term;
    this.votedFor = null;

    // Since step 5: save what changed.
    this.saveTermAndVote(this.currentTerm, this.votedFor);
  }
  // ANCHOR_END: observeTerm

  // The timer has expired. It stays off until it is set again.
  onTimeout(): void {
    // Step 1: a cluster without a leader must get one, and a cluster with one must keep it.
    if (this.role === "leader") this.sendHeartbeats();
    else this.startElection();
  }

  // ANCHOR: startElection-to-onRequestVote
  // Runs again if the election times out without a winner.
  startElection(): void {
    // Step 1: try to become the leader of a new term.
    this.role = "candidate";
    this.currentTerm += 1;
    this.votedFor = this.id;
    this.votes.clear();
    this.resetElectionTimer();

    // Since step 5: save what changed.
    this.saveTermAndVote(this.currentTerm, this.votedFor);

    // Since step 1: ask for votes, and count our own.
    const lastLogIndex = this.lastLogIndex();
    const lastLogTerm = this.log[lastLogIndex].term;
    for (const peer of this.peers) {
      this.send(peer, { type: "RequestVote", term: this.currentTerm, lastLogIndex, lastLogTerm });
    }
    this.countVote(this.id);
  }

  onRequestVote(sender: number, request: raft.RequestVote): void {
    this.observeTerm(request.term);
    // Step 1: always reply. No term may ever have two leaders.
    const canVote = request.term === this.currentTerm && (this.votedFor === null || this.votedFor === sender);
    const voteGranted = canVote && this.isLogUpToDate(request);
    if (voteGranted) {
      this.votedFor = sender;
      this.resetElectionTimer();
    }

    // Since step 5: save a vote that we granted.
    if (voteGranted) this.saveTermAndVote(this.currentTerm, this.votedFor);

    // Since step 1: tell the candidate.
    // ANCHOR: send
    this.send(sender, { type: "RequestVoteReply", term: this.currentTerm, voteGranted });
    // ANCHOR_END: send
  }
  // ANCHOR_END: startElection-to-onRequestVote

  // The election restriction (section 5.4.1).
  isLogUpToDate(candidate: raft.RequestVote): boolean {
    // Step 2: a candidate that may lack a committed entry must not get our vote.
    const lastLogTerm = this.log[this.lastLogIndex()].term;
    if (candidate.lastLogTerm < lastLogTerm) return false;
    if (candidate.lastLogTerm === lastLogTerm && candidate.lastLogIndex < this.lastLogIndex()) return false;

    return true;
  }

  onRequestVoteReply(sender: number, reply: raft.RequestVoteReply): void {
    this.observeTerm(reply.term);
    // Step 1: replies can be late. Which ones count?
    if (this.role === "candidate" && reply.term === this.currentTerm && reply.voteGranted) {
      this.countVote(sender);
    }
  }

  // The network may deliver a vote twice.
  countVote(voter: number): void {
    // Step 1: decide whether this server has won.
    this.votes.add(voter);
    if (this.votes.size >= this.majority) this.becomeLeader();
  }

  becomeLeader(): void {
    this.role = "leader";
    // Step 3: what does a new leader know about its peers' logs, and what does it only guess?
    for (const peer of this.peers) {
      this.nextIndex[peer] = this.lastLogIndex() + 1;
      this.matchIndex[peer] = 0;
    }

    // Since step 4: a no-op commits the entries of earlier terms without waiting for a client.
    this.putEntry(this.lastLogIndex() + 1, { term: this.currentTerm, command: raft.NO_OP });

    this.sendHeartbeats();
  }

  // Heartbeats prevent elections, and they retry entries that were lost.
  sendHeartbeats(): void {
    // Step 1: as long as this server leads, no peer that it can reach may time out.
    for (const peer of this.peers) this.sendAppendEntries(peer);
    this.setTimer(this.heartbeatMs);
  }

  // ---- Log replication (section 5.3) ------------------------------------------------------------

  onAppendEntries(sender: number, request: raft.AppendEntries): void {
    this.observeTerm(request.term);
    // Step 1: the sender claims to lead. Decide whether to believe it, and act accordingly.
    if (request.term < this.currentTerm) {
      this.send(sender, { type: "AppendEntriesReply", term: this.currentTerm, success: false });
      return;
    }
    this.role = "follower";
    this.resetElectionTimer();

    // ANCHOR: accept
    // Step 2: accept the request only if Log Matching will still hold afterward.
    let index = request.prevLogIndex;
    if (this.log[index]?.term !== request.prevLogTerm) {
      const conflictIndex = Math.min(index, this.lastLogIndex() + 1);
      this.send(sender, { type: "AppendEntriesReply", term: this.currentTerm, success: false, conflictIndex });
      return;
    }

    // Step 2: store the entries and acknowledge. A late request must not undo an acknowledgment.
    for (const entry of request.entries) {
      index += 1;
      if (this.log[index]?.term !== entry.term) this.putEntry(index, entry);
    }
    this.send(sender, { type: "AppendEntriesReply", term: this.currentTerm, success: true, matchIndex: index });
    // ANCHOR_END: accept

    // Step 4: apply what the leader has committed, and never an entry that it doesn't have.
    this.commitUpTo(Math.min(request.leaderCommit, index));
  }

  // ANCHOR: putEntry
  // The only place where the log changes, on followers and on the leader.
  putEntry(index: number, entry: raft.Entry): void {
    // Step 2: make `entry` the last entry of the log, at `index`.
    this.log.splice(index);
    this.log.push(entry);

    // Since step 5: save what changed.
    this.saveLog(index, [entry]);
  }
  // ANCHOR_END: putEntry

  // ANCHOR: onClientRequest
  // Returns whether the command was accepted. Its client gets a reply when it is applied.
  onClientRequest(command: raft.Command): boolean {
    // Step 3: only a leader accepts a command, and the command must reach every log.
    if (this.role === "leader") {
      this.putEntry(this.lastLogIndex() + 1, { term: this.currentTerm, command });
      for (const peer of this.peers) {
        if (this.nextIndex[peer] === this.lastLogIndex()) this.sendAppendEntries(peer);
      }
      this.advanceCommitIndex(); // a cluster of one has no replies to wait for
      return true;
    }

    return false;
  }
  // ANCHOR_END: onClientRequest

  sendAppendEntries(peer: number): void {
    const request: raft.AppendEntries = {
      type: "AppendEntries",
      term: this.currentTerm,
      prevLogIndex: 0,
      prevLogTerm: 0,
      entries: [],
      leaderCommit: this.commitIndex,
    };
    // Step 3: give the peer what it may lack, in a form that it can verify.
    request.prevLogIndex = this.nextIndex[peer] - 1;
    request.prevLogTerm = this.log[request.prevLogIndex].term;
    request.entries = this.batch(this.log, this.nextIndex[peer]);

    this.send(peer, request);
  }

  onAppendEntriesReply(sender: number, reply: Required<raft.AppendEntriesReply>): void {
    this.observeTerm(reply.term);
    // ANCHOR: progress
    // Step 3: learn from the reply, which may be late, repeated or out of order.
    if (this.role !== "leader" || reply.term !== this.currentTerm) return;
    if (reply.success) {
      if (reply.matchIndex <= this.matchIndex[sender]) return;
      this.matchIndex[sender] = reply.matchIndex;
      this.nextIndex[sender] = reply.matchIndex + 1;
    } else {
      if (reply.conflictIndex <= this.matchIndex[sender] || reply.conflictIndex >= this.nextIndex[sender]) return;
      this.nextIndex[sender] = reply.conflictIndex;
    }
    if (this.nextIndex[sender] <= this.lastLogIndex()) this.sendAppendEntries(sender);

    // Since step 4: this reply may have completed a majority.
    this.advanceCommitIndex();
    // ANCHOR_END: progress
  }

  // ---- Commit (sections 5.3 and 5.4.2) ----------------------------------------------------------

  // ANCHOR: exercise-lost-change-advanceCommitIndex
  // The leader's commit rule. Figure 8 shows why counting replicas is not enough.
  // ANCHOR: advanceCommitIndex
  advanceCommitIndex(): void {
    // Step 4: commit as much as no future leader can overwrite.
    const replicated = [this.lastLogIndex(), ...Object.values(this.matchIndex)].sort((a, b) => b - a);
    const index = replicated[this.majority - 1];
    if (this.log[index].term === this.currentTerm) this.commitUpTo(index);
  }
  // ANCHOR_END: advanceCommitIndex
  // ANCHOR_END: exercise-lost-change-advanceCommitIndex

  // `index` may be lower than commitIndex, which never decreases.
  // ANCHOR: commitUpTo
  commitUpTo(index: number): void {
    // Step 4: every committed command must be applied once, in log order.
    this.commitIndex = Math.max(this.commitIndex, index);
    while (this.lastApplied < this.commitIndex) {
      this.lastApplied += 1;
      this.apply(this.log[this.lastApplied].command);
    }
  }
  // ANCHOR_END: commitUpTo
}

if (import.meta.main ?? true) raft.serve(Node);
// ANCHOR_END: all
