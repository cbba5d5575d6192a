// The queue's guided experiments and free play.
import { all, holds, isHealthy, not, says, some } from "../goals.ts";
import { upload, uploadAnew, uploadOnce } from "../systems/queue.ts";
import { cluster } from "./queue.ts";
import { client, type Move, type Scenario } from "./scenario.ts";

const ALBUM = ["owl", "crane", "heron", "wren", "lake", "peak", "hut", "sunset", "swift", "lark"].map(
  (name) => `${name}.jpg`,
);
const WORKERS = ["Worker 1", "Worker 2", "Worker 3"];

const pat = client(4);
const everyWorker = (label: string): Move[] => WORKERS.map((worker) => [worker, label]);
const done = (count: number) => holds("Done", /./, count);

function club(photos: number, changes?: Record<string, number>) {
  const lines = photos > 0 ? `450ms ${pat(upload(...ALBUM.slice(0, photos)))}` : "";
  const run = { lines, durationMs: 14_000, ending: "end", startMs: 1200, selected: undefined };
  return { ...cluster(6, 3, changes), ...run, stage: "full" };
}

const shortLease = (extend: number) => ({
  ...cluster(6, 2, { visibility_ms: 1200, work_ms: 4000, extend }),
  seed: 10,
  lines: `500ms client 3: ${upload("owl.jpg")}`,
  ending: "end",
  startMs: 400,
  durationMs: 12_000,
});

export const queueExperiments: Record<string, Scenario> = {
  "kill-a-worker": {
    ...club(10),
    title: "Kill a worker",
    steps: [
      ["Pat has uploaded ten photos. A server, the broker, lends one to each worker for a limited time: a lease. " +
        "What happens to Worker 1's photo if it dies now?",
        "Kill Worker 1", [["Worker 1", "Crash"]],
        all(says("Worker 1", /crashed/), holds("Done", /attempt 2/), holds("Leased", /./))],
      ["Nobody told the broker, but the lease ran out, and another worker has finished the photo. " +
        "What if the broker itself dies?",
        "Kill the broker", [["Broker", "Crash"]], all(says("Broker", /crashed/), holds("Expired", /./))],
      ["The workers have nowhere to report a finished photo (an ack). Are the unfinished photos gone?",
        "Restart the broker", [["Broker", "Restart"]], done(10)],
    ],
    lesson:
      "All ten thumbnails are made. The broker keeps each photo on disk until a worker confirms that it is finished. " +
      "After its restart, it rejects an ack that it already has, or whose lease ran out while it was down.",
  },

  "sleeping-worker": {
    ...club(3),
    title: "A worker falls asleep",
    steps: [
      ["Each worker has a photo. Worker 2 is about to freeze, like a laptop whose lid is closed.",
        "Freeze Worker 2", [["Worker 2", "Freeze"]], all(says("Worker 2", /frozen/), holds("Done", /attempt 2/))],
      ["To the broker, that looked like a crash: the lease ran out, and another worker made the thumbnail. " +
        "But Worker 2 still has the photo.",
        "Wake Worker 2", [["Worker 2", "Resume"]], holds("Rejected acks", /Worker 2/)],
    ],
    lesson:
      "Worker 2 finished too, and its ack was rejected. " +
      "The thumbnail was made twice, because a slow worker and a dead one look the same.",
  },

  "same-photo": {
    ...club(0),
    options: cluster(2, 3).options,
    stage: "never-removes",
    title: "A broker written in a hurry",
    steps: [
      ["Three workers are waiting for work. Each should get a different photo.",
        "Upload three photos", [pat(upload(...ALBUM.slice(0, 3)))], some(/owl\.jpg/, 3)],
    ],
    breaks: "one-holder",
    lesson:
      "All three workers have owl.jpg, while the other photos wait. Press Play, and they will get it again and again.",
    fix: { stage: "1-fifo", lesson: "Each photo goes to one worker." },
  },

  "same-run": {
    ...club(3),
    title: "The same run again",
    selected: "c1",
    panels: ["table", "plan"],
    task:
      "The trace hash below sums up everything that happens in this run. " +
      "Switch to the other seed and back, and compare. " +
      "Then crash a worker, undo that, and crash it again at the same moment.",
    tabs: { "Seed 1": { seed: 1 }, "Seed 2": { seed: 2 } },
  },

  "four-uploads": {
    ...club(0),
    title: "The same upload, four times",
    steps: [
      ["Pat uploads owl.jpg with an idempotency key. The reply has the ID of its task.",
        "Upload with a key", [pat(upload("owl.jpg"))], says("Pat", /upload 1 is task 1/)],
      ["It is task 1. Which ID will the same request get now?",
        "Send it again", [pat(upload("owl.jpg"))], says("Pat", /upload 2 is task 1/)],
      ["Task 1 again, and nothing new was stored. Will the broker know the key after a crash?",
        "Restart the broker and send it",
        ["crash{node=1 power=true at_sync=false down=600ms}", 1200, pat(upload("owl.jpg"))],
        says("Pat", /upload 3 is task 1/)],
      ["It does, because the key is on disk with the photo. And without that key?",
        "Send it without the key", [pat(uploadAnew("owl.jpg"))], says("Pat", /upload 4 is task 2/)],
    ],
    lesson:
      "Only the first and the last request stored a photo. " +
      "The broker recognizes a repetition by its key, never by its content.",
  },

  "async-upload": {
    ...club(0),
    seed: 2,
    title: "Stored is not done",
    steps: [
      ["How long does Pat have to wait for his upload? Watch the clock.",
        "Upload a photo", [pat(upload("wren.jpg"))], all(says("Pat", /stored/), not(done(1)))],
      ["One round trip, and Pat is free to go. But there is no thumbnail yet.", "Wait for the thumbnail", [], done(1)],
    ],
    lesson: "The work happened after Pat's reply, and nobody tells him that it is finished. He has to check back.",
  },

  "who-knew": {
    ...club(1, { max_queue_length: 1 }),
    seed: 10,
    title: "Who knew what?",
    steps: [
      ["This queue has room for one photo, and it already has one.",
        "Upload to a full queue", [pat(upload("hut.jpg"))], says("Pat", /queue full/)],
      ["Pat got an error, so he knows that nothing was stored.",
        "Let him retry", [], all(says("Pat", /upload 2 is task/), done(2))],
      ["The retry succeeded. During the next upload, the broker will crash.",
        "Upload into a crash",
        [pat(upload("crane.jpg")), 100, "crash{node=1 power=true at_sync=false down=800ms}"], says("Pat", /no reply/)],
      ["You saw that this upload never arrived. Pat saw only a broken connection, and cannot know.",
        "Let him retry", [], says("Pat", /upload 3 is task/)],
    ],
    lesson: "Pat knew of the first failure, but not of the second. Retrying with the same key is correct either way.",
  },

  "no-workers": {
    ...club(0),
    title: "Nobody is working",
    steps: [
      ["All three workers are about to die.", "Kill all workers", everyWorker("Crash"), some(/crashed/, 3)],
      ["What will Pat notice when he uploads more photos?",
        "Upload six photos", ALBUM.slice(0, 6).flatMap((photo) => [pat(upload(photo)), 500]),
        all(says("Pat", /stored upload 6/), some(/crashed/, 3))],
      ["Nothing: every upload was stored as quickly as ever. The only change is the backlog.",
        "Restart the workers", everyWorker("Restart"), done(6)],
    ],
    lesson: "The backlog has drained. Pat and the workers never had to run at the same time.",
  },

  "short-lease": {
    ...shortLease(1),
    stage: "full",
    title: "How long is too long?",
    selected: undefined,
    task:
      "A lease lasts only 1.2 seconds here, and the work can take much longer. " +
      "How often is the photo processed? Play both versions, and watch the ring.",
    tabs: { "Renews its lease": {}, "Does not renew": { options: shortLease(0).options } },
  },

  "broker-dies": {
    ...club(6),
    title: "Kill the broker",
    steps: [
      ["Three photos are in progress, and three are waiting. What will the workers do without a broker?",
        "Kill the broker", [["Broker", "Crash"]], all(says("Broker", /crashed/), holds("Expired", /./, 3))],
      ["They finished their photos, but nobody took their acks, and the leases have run out. What about Pat?",
        "Upload a photo", [pat(upload("hut.jpg"))], says("Pat", /uploading/)],
      ["His client keeps trying to connect, and so do the workers. Which photos will the broker remember?",
        "Restart the broker", [["Broker", "Restart"]], done(7)],
    ],
    lesson:
      "Everyone reconnected, and no photo was lost, because all that the broker had acknowledged was on disk. " +
      "Those marked “attempt 2” were made twice.",
  },

  "full-queue": {
    ...club(0, { max_queue_length: 4 }),
    title: "Fill the queue",
    steps: [
      ["This queue holds at most four photos. If Pat sends six in one request, will four be stored, or none?",
        "Upload six at once", [pat(uploadOnce(...ALBUM.slice(0, 6)))],
        all(says("Pat", /queue full/), not(holds(undefined, /./)))],
      ["None: a batch is accepted completely or not at all. Now the workers stop, and Pat sends one photo at a time.",
        "Kill the workers and upload five",
        [...everyWorker("Crash"), ...ALBUM.slice(0, 5).flatMap((photo) => [500, pat(upload(photo))])],
        all(says("Pat", /queue full, will retry/), holds("Waiting", /./, 4))],
      ["The fifth is rejected, and Pat's client will wait and retry. That is backpressure.",
        "Restart the workers", everyWorker("Restart"), all(isHealthy, done(5))],
    ],
    lesson:
      "Once there was room, the retry succeeded. " +
      "The limit slowed Pat down, and the broker never held more than it could.",
  },

  "poison-photo": {
    ...cluster(5, 2, { attempts: 3, backoff_ms: 1000, work_ms: 600 }),
    stage: "retries-at-once",
    title: "The photo that always fails",
    lines: `500ms client 3: ${upload("wren.jpg is poison", "owl.jpg", "crane.jpg")}`,
    ending: "end",
    startMs: 400,
    durationMs: 10_000,
    selected: undefined,
    task: "wren.jpg is really a text file, so every worker fails at it. Play both versions, and count its attempts.",
    tabs: { "Retries at once": {}, "Backoff and dead letter": { stage: "3-fencing" } },
  },
};
