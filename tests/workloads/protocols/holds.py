"""A shop asks a store to hold items, and the store loses one. The first argument names the store's class."""

import sys
from dataclasses import dataclass
from typing import Any

from node_support import Caller, Node, Operation, Problem, run

ORDERS = 20


@dataclass
class Order:
    order: int


@dataclass
class Hold:
    order: int


@dataclass
class Heartbeat:
    pass


@dataclass
class Advert:
    number: int


@dataclass
class OrderOk:
    pass


class Shop(Node):
    def on_start(self) -> None:
        self.set_timer("heartbeat", 50)

    def on_timer(self, name: str) -> None:
        self.send("n2", Heartbeat())
        self.set_timer(name, 50)

    def on_request(self, caller: Caller, request: Order) -> None:
        self.send("n2", Hold(request.order))
        self.reply(caller, OrderOk())


class Store(Node):
    def on_start(self) -> None:
        self.held = self.load("held", list[int], [])

    def on_message(self, sender: str, message: Hold | Heartbeat | Advert) -> None:
        if isinstance(message, Hold):
            self.held.append(message.order)
            self.after_hold(message.order)

    def after_hold(self, order: int) -> None:
        self.save("held", self.held)


class Impatient(Store):
    def after_hold(self, order: int) -> None:
        super().after_hold(order)
        if order == 7:
            self.set_timer("release", 1000)

    def on_timer(self, name: str) -> None:
        self.held.remove(7)


class Forgetful(Store):
    def after_hold(self, order: int) -> None:
        if order != 7:
            super().after_hold(order)


class Indexed(Impatient):
    def after_hold(self, order: int) -> None:
        super().after_hold(order)
        self.save("capacity", ORDERS)
        self.save("shelves", {str(one): "top" for one in self.held})
        self.save("latest", {"order": order, "context": {"caller": {"client": "c1", "id": order}}})


class Talkative(Shop):
    def on_request(self, caller: Caller, request: Order) -> None:
        for number in range(30):
            self.send("n2", Advert(number))
        super().on_request(caller, request)


class Fragile(Store):
    def after_hold(self, order: int) -> None:
        self.send("n1", Heartbeat())
        self.set_timer("break", 1)

    def on_timer(self, name: str) -> None:
        raise ValueError("the shelf is broken")


class AllHeld(Problem):
    roles = ["shop", "item_store"]

    def check(self, history: list[Operation], views: dict[str, Any]) -> str | None:
        if len(history) < ORDERS:  # so that shrinking cannot remove the unrelated orders
            return None
        lost = [one.request.order for one in history if one.request.order not in views["n2"]["held"]]
        return f"order {lost[0]} is not held at n2" if lost else None


run({"shop": Talkative if "talkative" in sys.argv else Shop, "item_store": globals()[sys.argv[1]]}, AllHeld)
