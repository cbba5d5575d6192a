// The queue's challenges.
import { chips, firstOf, holds, says, some } from "../goals.ts";
import { upload } from "../systems/queue.ts";
import type { Scenario } from "./scenario.ts";

/** In the order of the plan's format. */
const DEFAULTS = {
  ...{ visibility_ms: 3000, extend: 0, wait_ms: 10_000, work_ms: 2400 },
  ...{ slow_percent: 0, fail_percent: 0, poison_percent: 0, max_queue_length: 1000, attempts: 5, backoff_ms: 100 },
};

/** The first `promises` promises are checked. Pat is the client after the workers. */
export function cluster(promises: number, workers: number, changes: Record<string, number> = {}) {
  const settings = Object.entries({ ...DEFAULTS, ...changes }).map(([name, value]) => `${name}=${value}`);
  const options = `clients=${workers + 1} workers=${workers}`;
  return {
    system: "queue",
    seed: 1,
    options: `any_options{promises=${promises} queue=options{${options} ${settings.join(" ")}}}`,
    conditions: "client_min=180ms client_max=220ms",
    clients: [...Array.from({ length: workers }, (_, index) => `Worker ${index + 1}`), "Pat"],
    lines: `500ms client ${workers + 1}: ${upload("owl.jpg", "crane.jpg", "heron.jpg")}`,
    durationMs: 9000,
    ending: "heal{nodes=[1] rest_down=false}",
    startMs: 1500,
    selected: "c1",
  };
}

const brokerIsDown = says("Broker", /crashed|frozen/);

export const queue: Record<string, Scenario> = {
  queue: { ...cluster(6, 2), stage: "full", title: "Your broker", durationMs: 15_000, ending: "end" },

  "lost-reply": {
    ...cluster(6, 2, { key_window_ms: 0 }), // so this broker remembers no keys
    stage: "4-log",
    title: "Store one upload twice",
    lines: `1000ms client 3: ${upload("owl.jpg")}`,
    durationMs: 6000,
    startMs: 1100,
    selected: "c3",
    task:
      "Pat's upload is on its way, and his client retries until it gets a reply. Make the broker store a photo twice.",
    challenge: {
      goal: holds(undefined, /\.jpg \(2\)/),
      miss: firstOf(
        [
          [says("Pat", /crashed|frozen/), "Pat's client is not running, so it cannot retry."],
          [brokerIsDown, "The broker is not running, so no retry can reach it."],
        ],
        "No photo was stored twice. Pat retries only if he gets no reply, and that does harm only if his upload did " +
          "arrive.",
      ),
      hint: "Step forward until the reply “accepted” is in flight. Select that message and drop it.",
      solution: "1300ms cut{client=3}",
    },
    lesson: "Pat's client cannot tell a lost request from a lost reply, so it retried a request that had succeeded.",
    fix: {
      stage: "full",
      options: cluster(6, 2).options,
      lesson: "A retry has the same idempotency key, so this broker stores the photo once.",
    },
  },

  "lose-a-photo": {
    ...cluster(3, 2),
    stage: "1-fifo",
    title: "Lose a photo",
    task:
      "This broker forgets a task as soon as it hands it out. " +
      "Without touching the broker, lose one of Pat's photos for good.",
    challenge: {
      goal: holds("Lost", /with Worker/),
      miss: firstOf(
        [
          [holds("Lost", /restart/),
            "Those photos were lost in the broker's restart, which comes later. Lose one through a worker."],
          [says("Broker", /crashed|frozen/),
            "The broker is not running. Leave it alone, and lose a photo through a worker."],
          [some(/frozen/), "A frozen worker keeps its photo in memory, and will finish it when it resumes."],
        ],
        "No photo is lost: every worker that took one has finished it.",
      ),
      hint: "Crash a worker while it holds a photo, and press Play.",
      solution: "1501ms client-crash{client=1 down=3600s}",
    },
    breaks: "no-task-lost",
    lesson: "The broker had forgotten the photo and the worker no longer has it, so nobody will ever process it.",
    fix: {
      stage: "2-lease",
      lesson: "The broker keeps a task until it is acknowledged, and offers it again when its lease expires.",
    },
  },

  "late-ack": {
    ...cluster(4, 2),
    stage: "2-lease",
    title: "Acknowledge someone else's photo",
    task:
      "A lease lasts three seconds. Make the broker accept a worker's ack for a photo that it has since handed out " +
      "again.",
    challenge: {
      goal: holds("Done", /late ack/),
      miss: firstOf(
        [
          [holds("Rejected acks", /./),
            "The late ack came after the photo was done, so it was rejected. Resume the worker sooner."],
          [some(/frozen/),
            "The frozen worker has not sent its ack. Rewind, and resume it while the other worker has its photo."],
          [some(/crashed/), "A crashed process sends nothing. You need a worker that is only late."],
        ],
        "Every ack came from the photo's latest holder. " +
          "Keep a worker from sending its ack until the photo is redelivered.",
      ),
      hint: "Freeze Worker 1, play until its photo goes to Worker 2, and resume it before Worker 2 finishes.",
      solution: "1501ms client-pause{client=1 for=3200ms}",
    },
    breaks: "stale-lease-refused",
    lesson: "The broker checked only the task's ID, so it deleted a task that the late worker no longer held.",
    fix: { stage: "3-fencing", lesson: "Each lease has its own token, so the broker rejects the late ack." },
  },

  "forgetful-broker": {
    ...cluster(6, 2),
    stage: "3-fencing",
    title: "Lose an acknowledged upload",
    selected: "n1",
    task: "The broker has told Pat that it has his photos. Make it lose one, without touching a worker.",
    challenge: {
      goal: holds("Lost", /restart/),
      miss: (picture) =>
        brokerIsDown(picture)
          ? "The broker is not running, so nobody can tell what it remembers. Bring it back."
          : `${chips(picture, "Done").length} photos are done and none is lost. ` +
            "The broker must forget an unfinished one.",
      hint: "Crash the broker, and restart it.",
      solution: "1501ms crash{node=1 power=false at_sync=false down=800ms}",
    },
    breaks: "survives-restart",
    lesson: "The broker acknowledged photos that existed only in its memory.",
    fix: {
      stage: "4-log",
      lesson: "The broker logs each change before it replies, and replays the log when it restarts.",
    },
  },
};
