import { upload } from "../systems/queue.ts";
import type { Scenario } from "./scenario.ts";

/** The first `promises` promises are checked. */
function cluster(promises: number, workers: number) {
  const timing = "visibility_ms=3000 extend=0 wait_ms=10000 work_ms=2400";
  const reliable = "slow_percent=0 fail_percent=0 poison_percent=0 attempts=5";
  return {
    system: "queue",
    seed: 1,
    options: `any_options{promises=${promises} queue=options{clients=${workers + 1} workers=${workers} ${timing} ${reliable}}}`,
    conditions: "client_min=180ms client_max=220ms",
    clients: [...Array.from({ length: workers }, (_, index) => `Worker ${index + 1}`), "Pat"],
    lines: `500ms client ${workers + 1}: ${upload(100, "owl.jpg", "crane.jpg", "heron.jpg")}`,
    durationMs: 9000,
    ending: "heal{nodes=[1] rest_down=false}",
    startMs: 1500,
    selected: "c1",
  };
}

const ALBUM = ["owl", "crane", "heron", "wren", "swift"].map((bird) => `${bird}.jpg`);

export const queue: Record<string, Scenario> = {
  queue: { ...cluster(6, 2), stage: "full", title: "Your broker", durationMs: 15_000, ending: "end" },

  "kill-a-worker": {
    ...cluster(6, 3),
    stage: "full",
    title: "Kill a worker",
    lines: `450ms client 4: ${upload(100, ...ALBUM)}`,
    durationMs: 12_000,
    startMs: 1200,
    challenge: {
      task: "Pat has uploaded five photos, and each worker takes one. What happens to Worker 1's photo if it dies now?",
      goal: { fact: "recovered" },
      hint: "Select a worker that holds a photo, and crash it.",
      solution: "1201ms client-crash{client=1 down=3600s}",
      shortcut: "Kill Worker 1",
      lesson:
        "The worker never finished, but its photo was not lost: the lease ran out, and another worker took over. " +
        "Now select the broker and crash that too.",
    },
  },

  "lost-reply": {
    ...cluster(6, 2),
    stage: "4-log",
    title: "Store one upload twice",
    lines: `1000ms client 3: ${upload(100, "owl.jpg")}`,
    durationMs: 6000,
    startMs: 1100,
    selected: "c3",
    challenge: {
      task: "Pat's upload is on its way, and his client retries until it gets a reply. Make the broker store owl.jpg twice.",
      goal: { fact: "duplicate" },
      hint: "Step forward until the reply “accepted” is in flight. Select that message and drop it.",
      solution: "1300ms cut{client=3}",
      lesson: "Pat's client cannot tell a lost request from a lost reply, so it retried a request that had succeeded.",
      fix: { stage: "full", lesson: "The retry has the same idempotency key, so this broker stores the photo once." },
    },
  },

  "lose-a-photo": {
    ...cluster(3, 2),
    stage: "1-fifo",
    title: "Lose a photo",
    challenge: {
      task: "This broker forgets a task as soon as it hands it out. Break no-task-lost with one fault, and play to the end.",
      goal: { promise: "no-task-lost" },
      hint: "Crash a worker while it holds a photo.",
      solution: "1501ms client-crash{client=1 down=3600s}",
      lesson: "The only record of the photo was in the worker's memory, so nobody will ever process it.",
      fix: {
        stage: "2-lease",
        lesson: "The broker keeps a task until it is acknowledged, and redelivers it when its lease expires.",
      },
    },
  },

  "late-ack": {
    ...cluster(4, 2),
    stage: "2-lease",
    title: "Acknowledge someone else's photo",
    challenge: {
      task: "A lease lasts three seconds. Make the broker accept an acknowledgment from a worker whose lease has expired.",
      goal: { promise: "stale-lease-refused" },
      hint: "Freeze Worker 1, play until its photo goes to Worker 2, and resume it before Worker 2 finishes.",
      solution: "1501ms client-pause{client=1 for=3200ms}",
      lesson: "The broker checked only the task's ID, so it deleted a task that the late worker no longer held.",
      fix: {
        stage: "3-fencing",
        lesson: "Each lease has its own token, so the broker rejects the late acknowledgment.",
      },
    },
  },

  "forgetful-broker": {
    ...cluster(6, 2),
    stage: "3-fencing",
    title: "Lose an acknowledged upload",
    selected: "n1",
    challenge: {
      task: "The broker has told Pat that it has his photos. Break survives-restart without touching a worker.",
      goal: { promise: "survives-restart" },
      hint: "Crash the broker, restart it, and play to the end.",
      solution: "1501ms crash{node=1 power=false at_sync=false down=800ms}",
      lesson: "The broker acknowledged photos that existed only in its memory.",
      fix: {
        stage: "4-log",
        lesson: "The broker logs each change before it replies, and replays the log when it restarts.",
      },
    },
  },
};
