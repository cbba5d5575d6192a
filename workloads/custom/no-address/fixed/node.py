"""Two updaters copy the planner's plans to the DNS server, which tells members where the club's site is."""

from dataclasses import dataclass

from given import DNS, FIRST_PLAN, PLANNER, GetPlan, Plan, Resolve, Resolved
from node_support import Caller, Node, run

POLL_MS, PROBE_MS, CLEAN_MS = 500, 200, 300
KEPT_PLANS = 2  # before the one that was applied, for a rollback


@dataclass
class GetActive:
    pass


@dataclass
class Active:
    number: int


@dataclass
class Apply:
    number: int
    servers: list[int]


@dataclass
class Applied:
    number: int


@dataclass
class Clean:
    below: int


class Updater(Node):
    def on_start(self) -> None:
        self.plan = FIRST_PLAN
        self.applied = 0
        self.set_timer("poll", POLL_MS if self.id == "n3" else POLL_MS * 3 // 2)  # the two take turns

    def on_timer(self, name: str) -> None:
        if name == "poll":
            self.send(PLANNER, GetPlan())
            self.set_timer("poll", POLL_MS)
        elif name == "probe":
            self.send(DNS, Apply(self.plan.number, self.plan.servers))
        elif name == "clean":
            self.send(DNS, Clean(self.applied - KEPT_PLANS))

    def on_message(self, sender: str, message: Plan | Active | Applied) -> None:
        match message:
            case Plan():
                self.plan = message
                self.send(DNS, GetActive())
            case Active():
                if self.plan.number > message.number:
                    self.set_timer("probe", PROBE_MS)  # stands for a health check of the plan's servers
            case Applied():
                self.applied = message.number
                self.set_timer("clean", CLEAN_MS)


class Dns(Node):
    def on_start(self) -> None:
        self.active = FIRST_PLAN.number
        self.plans = {FIRST_PLAN.number: FIRST_PLAN.servers}

    def servers(self) -> list[int]:
        return self.plans.get(self.active, [])

    def on_request(self, caller: Caller, request: Resolve) -> None:
        self.reply(caller, Resolved(self.active, self.servers()))

    def on_message(self, sender: str, message: GetActive | Apply | Clean) -> None:
        match message:
            case GetActive():
                self.send(sender, Active(self.active))
            case Apply():
                self.apply(sender, message)
            case Clean():
                self.plans = {number: servers for number, servers in self.plans.items() if number >= message.below}

    # ANCHOR: apply
    def apply(self, sender: str, plan: Apply) -> None:
        # ANCHOR: exercise-no-address-apply
        if plan.number <= self.active:
            return
        # ANCHOR_END: exercise-no-address-apply
        keeps_a_server = any(server in plan.servers for server in self.servers())
        if not keeps_a_server:
            return  # moving all members at once would overload the new servers
        self.plans[plan.number] = plan.servers
        self.active = plan.number
        self.send(sender, Applied(plan.number))
    # ANCHOR_END: apply


run({"updater": Updater, "dns": Dns})
