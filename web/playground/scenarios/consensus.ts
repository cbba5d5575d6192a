import { write } from "../systems/consensus.ts";
import type { Scenario } from "./scenario.ts";

const options = (nodes: number, electionTimeoutMs: number): string =>
  `options{nodes=${nodes} clients=1 election_timeout_ms=${electionTimeoutMs} heartbeat_ms=400 max_entries=1 sessions=0}`;

const CLUSTER = {
  system: "consensus",
  seed: 1,
  options: options(3, 1500),
  conditions: "client_min=90ms client_max=110ms peer_min=90ms peer_max=110ms",
  clients: ["Pat"],
  lines: `100ms timeout{node=1}\n700ms client 1: ${write(100, "5 MB")}`,
  durationMs: 9000,
  ending: "end",
  startMs: 1700,
  selected: "n1",
};

/** No election timeout expires within the run, so the reader decides who starts an election. */
const MANUAL = options(3, 20_000);

const crash = (node: number, down: string): string => `crash{node=${node} power=false at_sync=false down=${down}}`;

export const consensus: Record<string, Scenario> = {
  consensus: { ...CLUSTER, stage: "full", title: "Your Raft", options: options(5, 1500), durationMs: 15_000 },

  "two-votes": {
    ...CLUSTER,
    stage: "votes-twice",
    title: "Elect two leaders at once",
    options: options(5, 1500),
    lines: "",
    durationMs: 5000,
    startMs: 500,
    challenge: {
      task: "A leader needs three of five votes, but these nodes vote for everyone who asks. Get two leaders in one term.",
      goal: { fact: "two-leaders" },
      hint: "While the run is paused, make Node 1 time out, and then Node 3. Press play.",
      solution: "501ms timeout{node=1}\n502ms timeout{node=3}",
      lesson: "Any two majorities share a node, but that helps only if the shared node refuses to vote twice.",
      fix: { stage: "3-disk", lesson: "Each node has one vote per term, so at most one candidate gets a majority." },
    },
  },

  "forgotten-vote": {
    ...CLUSTER,
    stage: "1-election",
    title: "Make a node vote twice",
    options: MANUAL,
    lines: "50ms partition{left=[3] for=500ms}\n100ms timeout{node=1}\n450ms pause{node=1 inside=false for=3s}",
    durationMs: 5000,
    startMs: 600,
    selected: "n2",
    challenge: {
      task:
        "Node 1 won term 1 with Node 2's vote and then froze. Node 3 missed the election. " +
        "Votes are kept only in memory, so make Node 3 a second leader of term 1.",
      goal: { fact: "two-leaders" },
      hint: "Crash and restart Node 2, and then make Node 3 time out.",
      solution: `601ms ${crash(2, "200ms")}\n1000ms timeout{node=3}`,
      lesson: "Node 2 forgot its term and its vote when it restarted, so it voted in term 1 again.",
      fix: {
        stage: "3-disk",
        lesson: "A node writes its vote to disk before it replies, and still knows it after a restart.",
      },
    },
  },

  "stale-leader": {
    ...CLUSTER,
    stage: "no-election-restriction",
    title: "Elect a leader that lacks a committed write",
    options: MANUAL,
    lines: `${CLUSTER.lines}\n650ms partition{left=[3] for=1200ms}`,
    durationMs: 5000,
    selected: "n3",
    challenge: {
      task: "Pat's write is committed, but Node 3 never got it. These voters don't compare logs. Make the cluster lose the write.",
      goal: { fact: "lost-commit" },
      hint: "Crash Node 1, so that it cannot bring Node 3 up to date. Once the partition has healed, make Node 3 time out.",
      solution: `1701ms ${crash(1, "3600s")}\n1900ms timeout{node=3}`,
      lesson: "Followers copy their leader's log, so a leader without a committed entry erases it everywhere.",
      fix: { stage: "3-disk", lesson: "Node 2 denies its vote, because Node 3's log is less up to date than its own." },
    },
  },

  "figure-8": {
    ...CLUSTER,
    stage: "commit-by-counting",
    title: "Reproduce Figure 8",
    options: MANUAL,
    lines: `
      100ms timeout{node=1}
      600ms partition{left=[1] for=900ms}
      700ms client 1: ${write(100, "5 MB")}
      850ms ${crash(1, "800ms")}
      900ms timeout{node=3}
      1150ms drop{from=3 to=2 lane=control number=1}
      1300ms ${crash(3, "400ms")}`,
    startMs: 1900,
    challenge: {
      task:
        "Nodes 1 and 3 each have a different entry 2, and neither is replicated. A leader here commits any entry " +
        "that is on a majority. Have Node 1 commit its entry 2, and then have Node 3 overwrite it.",
      goal: { fact: "lost-commit" },
      hint:
        "Crash Node 3, and time out Node 1 until it wins. Step until it commits entry 2, and partition it before " +
        "entry 3 reaches Node 2. Then restart Node 3 and time it out until it wins.",
      solution: `
        1901ms ${crash(3, "1400ms")}
        1950ms timeout{node=1}
        2250ms timeout{node=1}
        2900ms partition{left=[1] for=3600s}
        3500ms timeout{node=3}
        3800ms timeout{node=3}`,
      lesson:
        "Entry 2 was on a majority, but its term was older than that of Node 3's last entry, so Node 3 could still win.",
      fix: {
        stage: "3-disk",
        lesson:
          "A leader counts replicas only for entries of its own term. Entry 2 is still overwritten, but it was never committed.",
      },
    },
  },

  "power-cut": {
    ...CLUSTER,
    stage: "2-log",
    title: "Lose an acknowledged write",
    challenge: {
      task: "Pat's write is committed on all three nodes, but their logs are only in memory. Get a leader that doesn't have it.",
      goal: { fact: "lost-commit" },
      hint: "Crash all three nodes, restart them, and play until they elect a leader.",
      solution: [1, 2, 3].map((node) => `1701ms ${crash(node, "400ms")}`).join("\n"),
      lesson: "Replication protects against losing a minority, but one power cut can empty the memory of every node.",
      fix: {
        stage: "3-disk",
        lesson: "Each node writes an entry to disk before acknowledging it, and reloads its log on restart.",
      },
    },
  },
};
