// A protocol under an open-loop load (lib/generic/load.hpp). Single messages are too many to follow, so it shows rates.
import type { Run } from "../../engine/events.ts";
import { isClient, oncePer, SILENT, type System } from "./system.ts";

export const SECOND = 1_000_000;

/** What happened in one second. `jobs` are the messages from n1. */
export type Rates = Record<"requests" | "jobs" | "served" | "rejected", number>;

export const hasLoad = (run: Run): boolean => run.plan.includes('"repeat":');
/** Only the overload lesson has jobs and goodput. Other workloads use a load just to send many requests. */
export const hasGoodput = (run: Run): boolean => run.system === "overload" && hasLoad(run);

/** For each whole second of the run's events, which may stop soon after a finding. */
export const ratesOf = oncePer((run: Run): Rates[] => {
  const events = run.events.filter(({ kind }) => kind === "call" || kind === "send" || kind === "outcome");
  const length = Math.floor((events.at(-1)?.at ?? 0) / SECOND) + 1;
  const rates = Array.from({ length }, () => ({ requests: 0, jobs: 0, served: 0, rejected: 0 }));
  for (const { at, kind, node, data } of events) {
    const second = rates[Math.floor(at / SECOND)];
    if (kind === "call") second.requests++;
    if (kind === "send" && node === 1) second.jobs++;
    if (kind === "outcome" && data?.reply) second[data.reply.type === "error" ? "rejected" : "served"]++;
  }
  rates.pop();
  return rates;
});

export const underLoad = (picture: System): System => ({
  ...picture,
  legend: {},
  timeout: undefined,
  observe(cast, say) {
    const views = picture.observe(cast, SILENT);
    const rates = ratesOf(cast.run);
    for (const [index, { requests, jobs, served, rejected }] of rates.entries()) {
      const sent = hasGoodput(cast.run) ? `${jobs} jobs sent, ` : "";
      const text = `In the last second: ${requests} requests, ${sent}${served} served, ${rejected} rejected.`;
      say({ at: (index + 1) * SECOND, text, tone: served === 0 && requests > 0 ? "warning" : "good" });
    }
    return {
      see: (event) => event.kind === "state" && views.see(event),
      table: (now, isDown) => views.table(now, isDown),
      status(actor, now) {
        if (!isClient(actor)) return { ...views.status(actor, now), timer: 0 };
        const { served = 0 } = rates[Math.min(Math.floor(now / SECOND), rates.length) - 1] ?? {};
        return { role: `${served} served/s`, tone: served > 0 ? "good" : "bad", timer: 0 };
      },
    };
  },
});
