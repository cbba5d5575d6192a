// Two updaters copy the planner's plans to the DNS server, which tells members where the club's site is.
import { DNS, FIRST_PLAN, type GetPlan, PLANNER, type Plan, type Resolve, type Resolved } from "./given.ts";
import { type Caller, Node, run } from "./node_support.ts";

const [POLL_MS, PROBE_MS, CLEAN_MS] = [500, 200, 300];
const KEPT_PLANS = 2; // before the one that was applied, for a rollback

type Apply = { type: "apply"; number: number; servers: number[] };
type Message =
  | GetPlan
  | Plan
  | { type: "get_active" }
  | { type: "active"; number: number }
  | Apply
  | { type: "applied"; number: number }
  | { type: "clean"; below: number };

class Updater extends Node<never, Message> {
  plan = FIRST_PLAN;
  applied = 0;

  onStart(): void {
    this.setTimer("poll", this.id === "n3" ? POLL_MS : POLL_MS * 1.5); // the two take turns
  }

  onTimer(name: string): void {
    if (name === "poll") {
      this.send(PLANNER, { type: "get_plan" });
      this.setTimer("poll", POLL_MS);
    } else if (name === "probe") {
      this.send(DNS, { type: "apply", number: this.plan.number, servers: this.plan.servers });
    } else if (name === "clean") {
      this.send(DNS, { type: "clean", below: this.applied - KEPT_PLANS });
    }
  }

  onMessage(_sender: string, message: Message): void {
    if (message.type === "plan") {
      this.plan = message;
      this.send(DNS, { type: "get_active" });
    } else if (message.type === "active") {
      if (this.plan.number > message.number) {
        this.setTimer("probe", PROBE_MS); // stands for a health check of the plan's servers
      }
    } else if (message.type === "applied") {
      this.applied = message.number;
      this.setTimer("clean", CLEAN_MS);
    }
  }
}

class Dns extends Node<Resolve, Message, Resolved> {
  active = FIRST_PLAN.number;
  plans = new Map([[FIRST_PLAN.number, FIRST_PLAN.servers]]);

  servers(): number[] {
    return this.plans.get(this.active) ?? [];
  }

  onRequest(caller: Caller): void {
    this.reply(caller, { type: "resolved", plan: this.active, servers: this.servers() });
  }

  onMessage(sender: string, message: Message): void {
    if (message.type === "get_active") {
      this.send(sender, { type: "active", number: this.active });
    } else if (message.type === "apply") {
      this.apply(sender, message);
    } else if (message.type === "clean") {
      this.plans = new Map([...this.plans].filter(([number]) => number >= message.below));
    }
  }

  // ANCHOR: apply
  apply(sender: string, plan: Apply): void {
    // ANCHOR: exercise-no-address-apply
    if (plan.number <= this.active) return;
    // ANCHOR_END: exercise-no-address-apply
    const keepsAServer = this.servers().some((server) => plan.servers.includes(server));
    if (!keepsAServer) return; // moving all members at once would overload the new servers
    this.plans.set(plan.number, plan.servers);
    this.active = plan.number;
    this.send(sender, { type: "applied", number: plan.number });
  }
  // ANCHOR_END: apply
}

run({ updater: Updater, dns: Dns });
