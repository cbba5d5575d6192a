// A Raft server: Figure 2 of "In Search of an Understandable Consensus Algorithm", with its names.
//
// raft_support.ts defines the messages, calls the on* handlers, and provides the timer, the network,
// the disk and the state machine. The numbered steps are those of `./lab exercise start raft`.
import * as raft from "./raft_support.ts";

export class Node extends raft.Server {
  // Persistent state. log[0] is a sentinel that stands for the snapshot's last entry.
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

  // Since step 7: each session's latest write. This table is part of the state machine.
  sessions = new Map<number, raft.Session>();

  lastLogIndex(): number {
    return this.savedSnapshot().lastIndex + this.log.length - 1;
  }

  position(index: number): number {
    return index - this.savedSnapshot().lastIndex;
  }

  termAt(index: number): number {
    return this.log[this.position(index)].term;
  }

  onStart(saved: raft.Saved): void {
    // Step 5: a restarted server must keep every commitment that it made before the crash.
    this.currentTerm = saved.currentTerm;
    this.votedFor = saved.votedFor;
    this.log = saved.log;
    this.loadSnapshot();

    // Since step 7: let clients open sessions.
    this.acceptSessions();

    this.resetElectionTimer();
  }

  // ---- Leader election (section 5.2) ------------------------------------------------------------

  // Postpones this server's next election.
  resetElectionTimer(): void {
    // Step 1: wait at least one election timeout. Servers must rarely time out together.
    this.setTimer(this.randomBetween(this.electionTimeoutMs, 2 * this.electionTimeoutMs));
  }

  // Called with the term of every request and every reply.
  observeTerm(term: number): void {
    if (term <= this.currentTerm) return;
    // Step 1: this server's term is over. What must it stop doing, and what must it forget?
    if (this.role === "leader") this.resetElectionTimer();
    this.role = "follower";
    this.currentTerm = term;
    this.votedFor = null;

    // Save what changed.
    this.saveTermAndVote(this.currentTerm, this.votedFor);
  }

  // The timer has expired. It stays off until it is set again.
  onTimeout(): void {
    // Step 1: a cluster without a leader must get one, and a cluster with one must keep it.
    if (this.role === "leader") this.sendHeartbeats();
    else this.startElection();
  }

  // Runs again if the election times out without a winner.
  startElection(): void {
    // Step 1: try to become the leader of a new term.
    this.role = "candidate";
    this.currentTerm += 1;
    this.votedFor = this.id;
    this.votes.clear();
    this.resetElectionTimer();

    // Save what changed.
    this.saveTermAndVote(this.currentTerm, this.votedFor);

    // Ask for votes, and count our own.
    const lastLogIndex = this.lastLogIndex();
    const lastLogTerm = this.termAt(lastLogIndex);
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

    // Save a vote that we granted.
    if (voteGranted) this.saveTermAndVote(this.currentTerm, this.votedFor);

    // Tell the candidate.
    this.send(sender, { type: "RequestVoteReply", term: this.currentTerm, voteGranted });
  }

  // The election restriction (section 5.4.1).
  isLogUpToDate(candidate: raft.RequestVote): boolean {
    // Step 2: a candidate that may lack a committed entry must not get our vote.
    const lastLogTerm = this.termAt(this.lastLogIndex());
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

    // A no-op commits the entries of earlier terms without waiting for a client.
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

    // Step 2: accept the request only if Log Matching will still hold afterward.
    let index = request.prevLogIndex;
    if (!this.hasEntry(index, request.prevLogTerm)) {
      const conflictIndex = Math.min(index, this.lastLogIndex() + 1);
      this.send(sender, { type: "AppendEntriesReply", term: this.currentTerm, success: false, conflictIndex });
      return;
    }

    // Step 2: store the entries and acknowledge. A late request must not undo an acknowledgment.
    for (const entry of request.entries) {
      index += 1;
      if (!this.hasEntry(index, entry.term)) this.putEntry(index, entry);
    }
    this.send(sender, { type: "AppendEntriesReply", term: this.currentTerm, success: true, matchIndex: index });

    // Step 4: apply what the leader has committed, and never an entry that it doesn't have.
    this.commitUpTo(Math.min(request.leaderCommit, index));
  }

  // The only place where the log changes, on followers and on the leader.
  putEntry(index: number, entry: raft.Entry): void {
    // Step 2: make `entry` the last entry of the log, at `index`.
    this.log.splice(this.position(index));
    this.log.push(entry);

    // Save what changed.
    this.saveLog(index, [entry]);
  }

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

  sendAppendEntries(peer: number): void {
    if (this.nextIndex[peer] <= this.savedSnapshot().lastIndex) {
      this.send(peer, { type: "InstallSnapshot", term: this.currentTerm, snapshot: this.savedSnapshot() });
      return;
    }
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
    request.prevLogTerm = this.termAt(request.prevLogIndex);
    request.entries = this.batch(this.log, this.position(this.nextIndex[peer]));

    this.send(peer, request);
  }

  onAppendEntriesReply(sender: number, reply: Required<raft.AppendEntriesReply>): void {
    this.observeTerm(reply.term);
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

    // This reply may have completed a majority.
    this.advanceCommitIndex();
  }

  // ---- Commit (sections 5.3 and 5.4.2) ----------------------------------------------------------

  // The leader's commit rule. Figure 8 shows why counting replicas is not enough.
  advanceCommitIndex(): void {
    // Step 4: commit as much as no future leader can overwrite.
    const replicated = [this.lastLogIndex(), ...Object.values(this.matchIndex)].sort((a, b) => b - a);
    const index = replicated[this.majority - 1];
    if (index > this.commitIndex && this.termAt(index) === this.currentTerm) this.commitUpTo(index);
  }

  // `index` may be lower than commitIndex, which never decreases.
  commitUpTo(index: number): void {
    // Step 4: every committed command must be applied once, in log order.
    this.commitIndex = Math.max(this.commitIndex, index);
    while (this.lastApplied < this.commitIndex) {
      this.lastApplied += 1;
      const { command } = this.log[this.position(this.lastApplied)];

      // Since step 7: a write in a session may be a retry.
      if (this.sessionOf(command)[0] !== 0) {
        this.applyOnce(command);
        continue;
      }

      this.apply(command);
    }
    if (this.position(this.lastApplied) >= this.snapshotThreshold()) {
      this.compact({
        lastIndex: this.lastApplied,
        lastTerm: this.termAt(this.lastApplied),
        state: this.copyState(),
        // Since step 7: later writes must not change the snapshot's table.
        sessions: new Map(this.sessions),
      });
    }
  }

  // Since step 7: every node decides this at the same index, so all nodes agree on what is a retry.
  applyOnce(command: raft.Command): void {
    const [session, sequence] = this.sessionOf(command);
    let latest = this.sessions.get(session);
    if (!latest || sequence > latest.sequence) latest = { sequence, result: this.execute(command) };
    this.sessions.set(session, latest);
    if (sequence === latest.sequence) this.sendResult(command, latest.result);
    else this.rejectAsOld(command);
  }

  // ---- Snapshots (section 7) --------------------------------------------------------------------

  // A compacted entry is committed, so the current leader has the same entry.
  hasEntry(index: number, term: number): boolean {
    return this.position(index) < 0 || (index <= this.lastLogIndex() && this.termAt(index) === term);
  }

  compact(snapshot: raft.Snapshot): void {
    const matches = this.hasEntry(snapshot.lastIndex, snapshot.lastTerm);
    const kept = matches ? this.log.slice(this.position(snapshot.lastIndex) + 1) : [];
    this.log = [{ term: snapshot.lastTerm, command: raft.NO_OP }, ...kept];
    this.saveSnapshot(snapshot, kept);
  }

  loadSnapshot(): void {
    this.restoreState(this.savedSnapshot().state);
    this.commitIndex = this.lastApplied = this.savedSnapshot().lastIndex;

    // Since step 7: the sessions go wherever the state goes.
    this.sessions = new Map(this.savedSnapshot().sessions);
  }

  onInstallSnapshot(sender: number, { term, snapshot }: raft.InstallSnapshot): void {
    this.observeTerm(term);
    if (term < this.currentTerm) {
      this.send(sender, { type: "AppendEntriesReply", term: this.currentTerm, success: false });
      return;
    }
    this.role = "follower";
    this.resetElectionTimer();
    if (snapshot.lastIndex > this.commitIndex) {
      this.compact(snapshot);
      this.loadSnapshot();
    }
    this.send(sender, { type: "AppendEntriesReply", term, success: true, matchIndex: snapshot.lastIndex });
  }
}

if (import.meta.main ?? true) raft.serve(Node);
