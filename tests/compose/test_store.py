"""The store in containers: the highest that runs leads, and a level says what a cut costs."""

import json

from composetest import ComposeTest

NUMBERS = (1, 2, 3)


class Store(ComposeTest):
    folder = "02-store"
    port_variables = tuple(f"STORE_PORT_{number}" for number in NUMBERS)

    def wait_for_leader(self, leader: int, *followers):
        def follow():
            views = [json.loads(self.ask(n, "/cluster") or b"{}") for n in (leader, *followers)]
            return all(view.get("leader") == leader for view in views)

        self.wait_for(follow, f"node {leader} to lead")

    def put(self, number: int, value: bytes):
        self.wait_for(lambda: self.ask(number, "/kv/a", "PUT", value) is not None, f"{value} stored")

    def test_the_store_goes_on_whatever_container_fails(self):
        self.with_each_compose(self.break_it)

    def break_it(self):
        self.wait_for_leader(3, 1, 2)
        for number in NUMBERS:
            self.check_container(f"store-{number}", published=True)
            self.check_core(f"store-{number}")
        self.put(1, b"one")
        self.wait_for(lambda: self.ask(3, "/kv/a") == b"one", "the same by another node")

        self.compose("kill", "store-3")
        self.wait_for_leader(2, 1)
        self.put(1, b"two")
        self.compose("start", "store-3")
        self.wait_for_leader(3, 1, 2)
        self.wait_for(lambda: self.ask(3, "/kv/a?level=one") == b"two", "what was written meanwhile")

        self.compose("pause", "store-2", "store-3")
        self.wait_for(lambda: self.ask(1, "/kv/a") is None, "node 1 to notice that it is alone")
        self.assertEqual(self.ask(1, "/kv/a?level=one"), b"two")
        self.compose("unpause", "store-2", "store-3")

        self.compose("kill")
        self.compose("start")
        self.wait_for(lambda: self.ask(1, "/kv/a") == b"two", "what was stored before")
