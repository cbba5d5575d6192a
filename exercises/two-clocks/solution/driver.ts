// Passes the checker's calls to settings.ts. You do not need to change this file.
import { serve } from "./calls.ts";
import { apply, type Request, toEntry } from "./settings.ts";

serve({
  replay({ log, count }: { log: (Request & { logged_at: number; applied_at: number })[]; count: number }) {
    const entries = log.map(({ kind, number, logged_at }) => toEntry({ kind, number }, logged_at));
    const settings = { photoMb: 10, closedUntil: 0 };
    for (let i = 0; i < count; i++) apply(entries[i], log[i].applied_at, settings);
    return { photo_mb: settings.photoMb, closed_until: settings.closedUntil };
  },
});
