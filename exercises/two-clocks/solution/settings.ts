// The club's settings. Each node applies the same entries in the same order. Times are minutes since midnight.

export type Request = {
  kind: "photo_mb" | "close_uploads" | "open_uploads";
  number: number; // megabytes, or for how many minutes to close uploads
};

// What the leader appends to the log.
// ANCHOR: exercise-two-clocks-Entry
export type Entry = { request: Request; closedUntil: number };
// ANCHOR_END: exercise-two-clocks-Entry

export type Settings = { photoMb: number; closedUntil: number };

// ANCHOR: toEntry-to-apply
// Runs once, on the leader.
export function toEntry(request: Request, now: number): Entry {
  // ANCHOR: exercise-two-clocks-toEntry
  return { request, closedUntil: now + request.number };
  // ANCHOR_END: exercise-two-clocks-toEntry
}

// Runs on every node, with that node's clock.
// ANCHOR: exercise-two-clocks-apply
export function apply(entry: Entry, _now: number, settings: Settings): void {
  const { kind, number } = entry.request;
  if (kind === "photo_mb") settings.photoMb = number;
  if (kind === "close_uploads") settings.closedUntil = entry.closedUntil;
  if (kind === "open_uploads") settings.closedUntil = 0;
}
// ANCHOR_END: exercise-two-clocks-apply
// ANCHOR_END: toEntry-to-apply
