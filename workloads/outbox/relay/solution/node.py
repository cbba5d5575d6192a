"""The shop records orders on its disk, and the printer prints them."""

from dataclasses import dataclass

from node_support import Caller, Node, run

PRINTER = "n2"

@dataclass
class Order:
    photo: int

@dataclass
class OrderOk: ...

@dataclass
class Read: ...

@dataclass
class ReadOk:
    photos: list[int]

@dataclass
class Print:  # between the nodes; the shop numbers its orders from 1
    order: int
    photo: int

@dataclass
class Printed:
    order: int


# ANCHOR: Shop
class Shop(Node):
    def on_start(self) -> None:
        self.orders = self.load("orders", list[int], list[int]())  # the photo of each
        # Since step 1: the orders that the printer has not acknowledged.
        self.outbox = self.load("outbox", set[int], set[int]())
        self.on_timer("relay")

    def on_request(self, caller: Caller, request: Order | Read) -> None:
        if isinstance(request, Read):
            return self.reply(caller, ReadOk(self.orders))
        self.orders.append(request.photo)
        self.save("orders", self.orders)
        # Since step 1: one handler's saves are one transaction.
        self.outbox.add(len(self.orders))
        self.save("outbox", self.outbox)

        self.send(PRINTER, Print(len(self.orders), request.photo))
        self.reply(caller, OrderOk())

    # Step 1: the relay, with on_timer and on_message.
    def on_timer(self, name: str) -> None:
        for order in sorted(self.outbox):
            self.send(PRINTER, Print(order, self.orders[order - 1]))
        self.set_timer("relay", 500)

    # Since step 1: only an acknowledgment removes an entry.
    def on_message(self, sender: str, message: Printed) -> None:
        self.outbox.discard(message.order)
        self.save("outbox", self.outbox)
# ANCHOR_END: Shop


# ANCHOR: Printer
class Printer(Node):
    def on_start(self) -> None:
        self.prints = self.load("prints", list[int], list[int]())  # adding a photo prints it
        # Since step 2: the orders that have been printed.
        self.inbox = self.load("inbox", set[int], set[int]())

    def on_request(self, caller: Caller, request: Read) -> None:
        self.reply(caller, ReadOk(self.prints))

    def on_message(self, sender: str, message: Print) -> None:
        # Since step 2: acknowledge a duplicate too, because the first acknowledgment may have been lost.
        if message.order in self.inbox:
            return self.send(sender, Printed(message.order))
        self.inbox.add(message.order)
        self.save("inbox", self.inbox)

        self.prints.append(message.photo)
        self.save("prints", self.prints)
        # Since step 1: this waits until the print is durable.
        self.send(sender, Printed(message.order))
# ANCHOR_END: Printer


run({"shop": Shop, "printer": Printer})
