"""The shop charges a member at n2, and has n3 print. The simulator plays the printer."""

from dataclasses import dataclass

from node_support import Caller, Node, run

CREDITS, PRINTER = "n2", "n3"
OPENING_BALANCE = 10

@dataclass
class Order:
    order: int
    member: str
    price: int

@dataclass
class OrderOk:
    accepted: bool

@dataclass
class Read: ...

@dataclass
class ReadOk:
    balances: dict[str, int]

@dataclass
class Message:  # between the nodes
    order: int

@dataclass
class Result(Message):
    ok: bool

class Charge(Order): ...
class Charged(Result): ...
class Print(Message): ...
class Printed(Result): ...
class Refund(Order): ...
class Refunded(Message): ...

# Since step 1: an unfinished order, and the step whose result it is waiting for.
@dataclass
class Saga:
    step: str
    request: Order


# ANCHOR: Shop
class Shop(Node):
    # Since step 1: load the saga log, and treat each of its steps as timed out.
    def on_start(self) -> None:
        self.sagas = self.load("sagas", dict[int, Saga], dict[int, Saga]())
        self.callers: dict[int, Caller] = {}
        for order in list(self.sagas):
            self.on_timer(str(order))

    def on_request(self, caller: Caller, request: Order) -> None:
        """Takes an order."""
        # Step 1: run the saga. You will need more handlers.
        self.callers[request.order] = caller
        self.advance(request, "charge")

    # Since step 1: a result counts only while its step is the current one.
    def on_message(self, sender: str, message: Charged | Printed | Refunded) -> None:
        saga = self.sagas.get(message.order)
        if saga is None:
            return
        if saga.step == "charge" and isinstance(message, Charged):
            self.advance(saga.request, "print" if message.ok else "done")
        elif saga.step == "print" and isinstance(message, Printed):
            self.advance(saga.request, "done" if message.ok else "refund")
        elif saga.step == "refund" and isinstance(message, Refunded):
            self.advance(saga.request, "done")

    # Since step 1: give up on a charge, but never on a refund, or on a print, which cannot be undone.
    def on_timer(self, name: str) -> None:
        saga = self.sagas.get(int(name))
        if saga is not None:
            next_step = "refund" if saga.step == "charge" else saga.step
            self.advance(saga.request, next_step)

    # Since step 1: log the next step, and then take it.
    def advance(self, request: Order, step: str) -> None:
        order = request.order
        if step == "done":
            del self.sagas[order]
        else:
            self.sagas[order] = Saga(step, request)
        self.save("sagas", self.sagas)
        if step == "charge":
            self.send(CREDITS, Charge(order, request.member, request.price))
        elif step == "print":
            self.send(PRINTER, Print(order))
        elif step == "refund":
            self.send(CREDITS, Refund(order, request.member, request.price))
        self.set_timer(str(order), 600)
        if step != "charge" and order in self.callers:
            caller = self.callers.pop(order)
            self.reply(caller, OrderOk(accepted=step == "print"))
# ANCHOR_END: Shop


# ANCHOR: Credits
class Credits(Node):
    def on_start(self) -> None:
        self.balances = self.load("balances", dict[str, int], dict[str, int]())
        # Since step 2: by order, whether it is paid. False is final.
        self.paid = self.load("paid", dict[int, bool], dict[int, bool]())

    def on_request(self, caller: Caller, request: Read) -> None:
        self.reply(caller, ReadOk(self.balances))

    def on_message(self, sender: str, message: Charge | Refund) -> None:
        if isinstance(message, Charge):
            ok = self.charge(message)
            self.send(sender, Charged(message.order, ok))
        else:
            self.refund(message)
            self.send(sender, Refunded(message.order))

    def charge(self, message: Charge) -> bool:
        balance = self.balances.get(message.member, OPENING_BALANCE)
        ok = balance >= message.price

        # Since step 2: only an order's first message can charge.
        if message.order in self.paid:
            return self.paid[message.order]
        self.paid[message.order] = ok
        self.save("paid", self.paid)

        if ok:
            self.balances[message.member] = balance - message.price
            self.save("balances", self.balances)
        return ok

    def refund(self, message: Refund) -> None:
        balance = self.balances.get(message.member, OPENING_BALANCE)

        # Since step 2: only a paid order is refunded, but every refund leaves a record.
        was_paid = self.paid.get(message.order, False)
        self.paid[message.order] = False
        self.save("paid", self.paid)
        if not was_paid:
            return

        self.balances[message.member] = balance + message.price
        self.save("balances", self.balances)
# ANCHOR_END: Credits


run({"shop": Shop, "credits": Credits})
