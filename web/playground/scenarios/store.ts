import { get, put } from "../systems/store.ts";
import type { Scenario } from "./scenario.ts";

/** Client N connects to node N, so Pat starts at node 3, which the stages make the leader. */
const CLUSTER = {
  system: "store",
  seed: 1,
  options: "options{nodes=3 clients=3 heartbeat_ms=300 silence_ms=900 steady_ms=300 request_timeout_ms=1500}",
  conditions: "client_min=90ms client_max=110ms peer_min=90ms peer_max=110ms",
  clients: ["Ann", "Bob", "Pat"],
  lines: `2500ms client 3: ${put(100, "lake.jpg", "quorum")}`,
  durationMs: 9000,
  ending: "end",
  startMs: 3200,
  selected: "n3",
};

export const store: Record<string, Scenario> = {
  store: { ...CLUSTER, stage: "full", title: "Your store", durationMs: 15_000 },

  "single-replica": {
    ...CLUSTER,
    stage: "1-one-node",
    title: "Hide Pat's own photo from him",
    durationMs: 6000,
    challenge: {
      task: "These three nodes never talk to each other. Pat has saved a cover photo. Make his next read find nothing.",
      goal: { promise: "never-older" },
      hint: "Crash Node 3, and play until Pat has connected to another node. Then select Pat and read.",
      solution: `3201ms crash{node=3 power=false at_sync=false down=3600s}\n3800ms client 3: ${get(1, "quorum")}`,
      lesson: "The photo is safe on Node 3's disk, but that node is a single point of failure.",
      fix: {
        stage: "2-copies",
        lesson: "The leader replicated the write before acknowledging it, so another node can serve it.",
      },
    },
  },

  "split-brain": {
    ...CLUSTER,
    stage: "3-bully",
    title: "Give two photos the same version",
    challenge: {
      task:
        "The highest node that can be reached is the leader. Get two leaders at once, have each accept a write, " +
        "and break values-as-written.",
      goal: { promise: "values-as-written" },
      hint: "Partition Node 3 and play until Node 2 leads too. Then have Pat and Bob each write at level one.",
      solution: `
        3201ms partition{left=[3] for=3600s}
        5000ms client 3: ${put(1, "snow.jpg", "one")}
        5001ms client 2: ${put(2, "hut.jpg", "one")}`,
      lesson: "Both leaders counted on from the same version, so no later repair can tell which photo is newer.",
      fix: {
        stage: "3-epochs",
        lesson: "A leader needs a majority's votes and its own epoch, so two writes never share a version.",
      },
    },
  },

  "stale-read": {
    ...CLUSTER,
    stage: "3-epochs",
    title: "Read an old photo at level quorum",
    selected: "n1",
    challenge: {
      task:
        "This stage answers every read from one replica. Have Ann read lake.jpg after Pat was told that a newer photo " +
        "is saved, both at level quorum.",
      goal: { promise: "linearizable" },
      hint: "Partition Node 1. Have Pat write, play until his write is saved, and have Ann read.",
      solution: `
        3201ms partition{left=[1] for=3600s}
        3300ms client 3: ${put(1, "snow.jpg", "quorum")}
        4000ms client 1: ${get(2, "quorum")}`,
      lesson: "The write reached a majority, but the read asked only the node that missed it.",
      fix: {
        stage: "full",
        lesson: "A quorum read needs a majority too. Ann gets the new photo or an error, never the old photo.",
      },
    },
  },
};
