"""Billing tops up the members' print credits: it charges a card, and then credits the account."""

from given import CARDS, LEDGER, LOW, Balances, Charge, Charged, Credit, Credited, GetBalances, Rejected
from node_support import Node, run

POLL_MS = 500


class Billing(Node):
    def on_start(self) -> None:
        self.last_number = self.load("last_number", int, 0)
        self.outbox: dict[str, str] = self.load("outbox", dict[str, str], {})  # the member of each key
        self.set_timer("poll", POLL_MS)

    def on_timer(self, name: str) -> None:
        for key, member in self.outbox.items():
            self.send(CARDS, Charge(key, member))
        self.send(LEDGER, GetBalances())
        self.set_timer("poll", POLL_MS)

    def on_message(self, sender: str, message: Balances | Charged | Credited | Rejected) -> None:
        match message:
            case Balances():
                self.on_balances(message.credits)
            case Charged():
                self.on_charged(message.key)
            case Credited():
                self.finish_top_up(message.key)
            case Rejected():
                pass  # the next poll tries again

    # ANCHOR: on_balances
    def on_balances(self, credits: dict[str, int]) -> None:
        for member, balance in credits.items():
            # ANCHOR: exercise-five-charges-on_balances
            is_in_progress = member in self.outbox.values()
            if balance < LOW and not is_in_progress:
                self.start_top_up(member)
            # ANCHOR_END: exercise-five-charges-on_balances
    # ANCHOR_END: on_balances

    def start_top_up(self, member: str) -> None:
        self.last_number += 1
        key = f"top-up-{self.last_number}"
        self.outbox[key] = member
        self.save("last_number", self.last_number)
        self.save("outbox", self.outbox)
        self.send(CARDS, Charge(key, member))

    def on_charged(self, key: str) -> None:
        if key in self.outbox:
            self.send(LEDGER, Credit(key, self.outbox[key]))

    def finish_top_up(self, key: str) -> None:
        self.outbox.pop(key, None)
        self.save("outbox", self.outbox)


run({"billing": Billing})
