"""An order takes a credit from n2 and a frame from n3: both, or neither."""

from dataclasses import dataclass

from node_support import Caller, Node, run

SHOP, CREDITS, STOCK = "n1", "n2", "n3"

@dataclass
class Order:
    order: int
    credit: int
    frame: int

@dataclass
class OrderOk:
    committed: bool

@dataclass
class Read: ...

@dataclass
class ReadOk:
    committed: list[int]
    prepared: list[int]

@dataclass
class Message:  # between the nodes
    order: int

@dataclass
class Prepare(Message):
    item: int

class Yes(Message): ...
class No(Message): ...
class Commit(Message): ...
class Abort(Message): ...


# ANCHOR: Shop
class Shop(Node):
    def on_start(self) -> None:
        self.voting: dict[int, tuple[Caller, set[str]]] = {}  # for each undecided order, who has voted yes
        self.committed: set[int] = set()
        # Since step 2: an order that was undecided at a crash is forgotten, which aborts it.
        self.committed = self.load("committed", set[int], self.committed)

    def on_request(self, caller: Caller, request: Order) -> None:
        """The first phase."""
        # Step 1: begin it.
        self.voting[request.order] = (caller, set())
        self.send(CREDITS, Prepare(request.order, request.credit))
        self.send(STOCK, Prepare(request.order, request.frame))
        # Since step 2: a vote may never come.
        self.set_timer(str(request.order), 600)

    def on_message(self, sender: str, message: Yes | No) -> None:
        order = message.order
        # Step 1: handle a vote.
        if order not in self.voting:
            return self.send(sender, Commit(order) if order in self.committed else Abort(order))
        if isinstance(message, No):
            return self.decide(order, commit=False)
        _, voters = self.voting[order]
        voters.add(sender)
        if len(voters) == 2:
            self.decide(order, commit=True)

    def decide(self, order: int, commit: bool) -> None:
        """The second phase."""
        # Step 1: record the decision, and announce it.
        caller, _ = self.voting.pop(order)
        if commit:
            self.committed.add(order)
        # Since step 2: the commit point. An abort needs no record.
        if commit:
            self.save("committed", self.committed)
        # Since step 1: announce the decision.
        for peer in self.peers:
            self.send(peer, Commit(order) if commit else Abort(order))
        self.reply(caller, OrderOk(commit))

    # Since step 2: until it has decided, the coordinator may abort.
    def on_timer(self, name: str) -> None:
        if int(name) in self.voting:
            self.decide(int(name), commit=False)
# ANCHOR_END: Shop


# ANCHOR: Participant
class Participant(Node):
    def on_start(self) -> None:
        self.prepared: dict[int, int] = {}  # by order, the item that is held for it
        self.committed: dict[int, int] = {}  # by order, the item that it got
        # Since step 2: recovery.
        self.prepared = self.load("prepared", dict[int, int], self.prepared)
        self.committed = self.load("committed", dict[int, int], self.committed)
        for order in self.prepared:
            self.on_timer(str(order))

    def on_request(self, caller: Caller, request: Read) -> None:
        self.reply(caller, ReadOk(sorted(self.committed), sorted(self.prepared)))

    def on_message(self, sender: str, message: Prepare | Commit | Abort) -> None:
        order = message.order
        # Step 1: handle a prepare, a commit or an abort.
        if isinstance(message, Prepare):
            taken = [*self.prepared.values(), *self.committed.values()]
            if message.item not in taken:
                self.prepared[order] = message.item
        elif order in self.prepared:
            item = self.prepared.pop(order)
            if isinstance(message, Commit):
                self.committed[order] = item
        # Since step 2: a vote must be durable before it is sent.
        self.save("prepared", self.prepared)
        self.save("committed", self.committed)
        self.set_timer(str(order), 1000)
        # Since step 1: the vote.
        if isinstance(message, Prepare):
            self.send(SHOP, Yes(order) if order in self.prepared else No(order))

    # Since step 2: repeat a yes until the decision arrives.
    def on_timer(self, name: str) -> None:
        if int(name) in self.prepared:
            self.send(SHOP, Yes(int(name)))
            self.set_timer(name, 1000)
# ANCHOR_END: Participant


run({"shop": Shop, "credits": Participant, "stock": Participant})
