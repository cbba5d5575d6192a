"""The same requests to our servers and to the NATS gateways. Every difference must be a row in engines/README.md."""

import json
import re
from concurrent.futures import ThreadPoolExecutor

from natstest import ROOT, ChatConnection, NatsTest, RealTest, wait_for
from test_chat import ChatTest

README = (ROOT / "engines/README.md").read_text()
UNSUPPORTED = "501 unsupported"
BAD = "400 bad_request"


class Conformance:
    def expect(self, request, actual, ours, difference=None, on_nats=UNSUPPORTED):
        with self.subTest(str(request)[:100]):
            self.assertEqual(actual, on_nats if difference and isinstance(self, NatsTest) else ours)
            if difference:
                self.assertIn(f"\n| {difference} |", README)

    def ask(self, request, body=None, headers=()):
        """Retries during an election, as the clients do."""

        def attempt():
            status, _, answer = self.server.ask(*request.split(), body, headers)
            return status != 503 and (status, answer.rstrip())

        return wait_for(attempt, request)

    def http(self, request, body, ours, difference=None, headers=(), **more):
        """`ours` is a status, followed by the reason if the API specifies one."""
        status, answer = self.ask(request, body, headers)
        actual = str(status)
        if status == 501 or (status >= 400 and " " in ours):
            actual += " " + json.loads(answer).get("reason", "")
        self.expect((request, headers, body), actual, ours, difference, **more)

    def check_common_routes(self):
        for request, headers, ours in [
            ("GET /health", {}, "200"),
            ("GET /ready", {}, "200"),
            ("GET /nothing", {}, "404"),
            ("POST /health", {}, "405"),
            ("GET /health", {"Host": "other.example"}, "421"),
            ("POST /health", {"Origin": "http://other.example"}, "403"),
        ]:
            self.http(request, None, ours, headers=headers)
        for path in ("/state", "/metrics", "/openapi.yaml"):
            self.http(f"GET {path}", None, "200", "`/state`, `/metrics`, `/openapi.yaml`")


class QueueApi(Conformance):
    TASKS = "POST /queues/club.mail/tasks"
    LEASES = "POST /queues/club.mail/leases"

    def lease(self):
        body = {"worker": "ann", "wait_ms": 30_000, "visibility_ms": 5000}
        return wait_for(lambda: json.loads(self.ask(self.LEASES, body)[1])["tasks"], "a task")[0]

    def test_responds_as_documented(self):
        self.check_common_routes()
        self.check_invalid_enqueues()
        self.check_invalid_leases()
        self.expect("an empty lease", self.ask(self.LEASES, {"worker": "ann", "wait_ms": 50.0}), (200, b'{"tasks":[]}'))
        self.http("GET /queues/club.mail", None, "404 no_such_queue")  # nothing so far has created it
        self.check_one_task()
        self.check_features()

    def check_invalid_enqueues(self):
        for body in [
            "",
            [],
            {},
            {"tasks": []},
            {"tasks": [{"payload": 1}] * 101},
            {"payload": 1, "tasks": [{"payload": 2}]},
            {"payload": 1, "priority": 2},
            *({"payload": 1, "idempotency_key": key} for key in ("", None, 5, "two\r\nlines", "k" * 201)),
            *({"payload": 1, "delay_ms": delay} for delay in (-1, "0", 0.5, False, None, 10**10)),
            *({"payload": 1, "max_attempts": attempts} for attempts in (0, 101)),
            '{"payload": 1, "payload": 2}',
            '{"tasks": [{"payload": 1, "payload": 2}]}',
            '{"payload": NaN}',
            '{"payload": "é"}'.encode("latin-1"),
            '{"payload": 1}'.encode("utf-16"),
            '{"payload": ' + "[" * 32 + "]" * 32 + "}",
            '{"payload": ' + "[" * 100_000,
        ]:
            self.http(self.TASKS, body, BAD)
        for name, value, ours in [
            ("Content-Encoding", "gzip", "415"),
            ("If-None-Match", "*", BAD),
            ("If-Match", '"1"', BAD),
            ("Content-Range", "bytes 0-1/2", BAD),
            ("Idempotency-Key", "owl", BAD),
        ]:
            self.http(self.TASKS, {"payload": 1, "idempotency_key": "wren"}, ours, headers={name: value})
        self.http(self.TASKS, {"payload": "x" * 65_535}, "413 payload_too_large")
        self.http(f"{self.TASKS}?delay_ms=5", {"payload": 1}, BAD)
        for name in ("*", ".hidden", "q" * 101, "%C3%A9"):
            self.http(f"POST /queues/{name}/tasks", {"payload": 1}, "400 bad_name")

    def check_invalid_leases(self):
        for field, value in [("wait_ms", -1), ("wait_ms", 30_001), ("max", 0), ("max", 101), ("visibility_ms", 0)]:
            self.http(self.LEASES, {"worker": "ann", field: value}, BAD)
        self.http(self.LEASES, {}, BAD)
        self.http(self.LEASES, {"worker": "a b"}, "400 bad_name")
        self.http(self.LEASES, {"worker": "ann"}, BAD, headers={"Idempotency-Key": "wren"})

    def check_one_task(self):
        payload = '{"b":  1.10, "b": [1e999, null, "é[\\""]}'.encode()
        first = (201, b'{"ids":["1"]}')

        def enqueue(key):
            return self.ask(self.TASKS, b'{"tasks": [{"payload": %s}]}' % payload, {"Idempotency-Key": key})

        def check_another_payload():
            status, answer = self.ask(self.TASKS, {"payload": 1, "idempotency_key": "wren"})
            facts = [json.loads(answer).get(name) for name in ("reason", "idempotency_key", "id")]
            self.expect("a key with another payload", [status, *facts], [422, "key_reused", "wren", "1"])

        with ThreadPoolExecutor() as pool:
            self.expect("one key at once", list(pool.map(enqueue, ["wren", '"wren"'] * 3)), [first] * 6)
        check_another_payload()
        self.assertIn(payload, self.ask(self.LEASES, {"worker": "ann", "wait_ms": 30_000, "visibility_ms": 5000})[1])
        for verb in ("ack", "nack", "extend"):
            for task, lease, ours in [
                ("1", "9-9", "409 stale_lease"),
                ("1", "zz", BAD),
                *((task, "1-1", "404 no_such_task") for task in ("0", "99", "one")),
            ]:
                self.http(f"{self.TASKS}/{task}/{verb}", {"lease": lease}, ours)
        self.http("POST /queues/other/tasks/1/ack", {"lease": "1-1"}, "404 no_such_task")
        self.http("POST /queues/club.mail/acks", {"tasks": []}, BAD)
        acks = {"tasks": [{"id": "1", "lease": "9-9"}, {"id": "99", "lease": "1-1"}]}
        refused = [{"id": "1", "reason": "stale_lease"}, {"id": "99", "reason": "no_such_task"}]
        self.expect(
            acks, json.loads(self.ask("POST /queues/club.mail/acks", acks)[1]), {"done": [], "refused": refused}
        )
        task = self.lease()  # after the first lease has expired
        self.assertEqual(list(task), ["id", "lease", "attempt", "max_attempts", "expires_at_ms", "payload"])
        for verb, more, ours in [
            ("extend", {"visibility_ms": 5000}, "204"),
            ("ack", {}, "204"),
            ("ack", {}, "409 stale_lease"),
        ]:
            self.http(f"{self.TASKS}/1/{verb}", {"lease": task["lease"], **more}, ours)
        self.expect("the key of a completed task", enqueue("wren"), first)
        check_another_payload()

    def check_features(self):
        other = json.loads(self.ask("POST /queues/other/tasks", {"payload": 1, "idempotency_key": "wren"})[1])
        self.expect("the first ID of a second queue", other["ids"], ["2"], "task IDs", ["1"])
        self.http("POST /queues/other/tasks", {"payload": "x" * 65_534}, "201")
        leased = json.loads(self.ask("POST /queues/other/leases", {"worker": "ann", "max": 2, "wait_ms": 30_000})[1])
        self.expect("max 2", len(leased["tasks"]), 2, "tasks per lease request", 1)
        self.expect(
            "counts", "pending" in json.loads(self.ask("GET /queues/other")[1]), True, "`GET /queues/{q}`", False
        )
        self.http("POST /queues/other/tasks", r'{"payload": "\ud800"}', "201", "payloads", on_nats="400")
        for request, body, ours, difference in [
            (self.LEASES, {"worker": "ann", "visibility_ms": 60}, "200", "lease length"),
            (self.TASKS, {"tasks": [{"payload": 1}, {"payload": 2}]}, "201", "atomic batches"),
            (self.TASKS, {"payload": 1, "delay_ms": 5}, "201", "`delay_ms`, `max_attempts`"),
            (self.TASKS, {"payload": 1, "max_attempts": 2}, "201", "`delay_ms`, `max_attempts`"),
            ("PUT /queues/other", {"max_length": 5}, "204", "settings, listing, task lookup, dashboard"),
            ("GET /queues", None, "200", "settings, listing, task lookup, dashboard"),
            ("GET /queues/club.mail/tasks/1", None, "200", "settings, listing, task lookup, dashboard"),
            ("GET /", None, "200", "settings, listing, task lookup, dashboard"),
            ("GET /queues/other/dead", None, "200", "dead letters"),
        ]:
            self.http(request, body, ours, difference)


class ChatApi(Conformance):
    def chat(self, connection, kind, fields, ours):
        response = connection.ask(kind, **fields)
        self.expect((kind, fields), {name: response.get(name) for name in ours}, ours)

    def test_responds_as_documented(self):
        self.check_common_routes()
        self.check_commands()
        self.check_limits()
        self.check_http()

    def check_commands(self):
        connection = ChatConnection(self, self.server, "a.> {é}")
        message = {"id": "two\r\nlines", "seen": 0, "text": "<b>\N{CAMERA}</b>"}
        stored = {"type": "said", "id": message["id"], "number": 1}
        for kind, fields, ours in [
            ("say", message | {"text": ""}, {"reason": "not_in_room"}),
            ("read", {}, {"messages": []}),
            ("leave", {}, {"type": "left"}),
            ("join", {"name": "é" * 33}, {"reason": "invalid"}),
            ("join", {"name": "Ann", "room": ""}, {"reason": "invalid"}),
            *(
                ("join", {"name": "Ann", "after": bad}, {"type": "misunderstood"})
                for bad in (-1, "1", None, 2**32, 0.5)
            ),
            ("leave", {"delete_room": True}, {"type": "misunderstood"}),
            ("shout", {}, {"type": "misunderstood"}),
            ("join", {"name": "Ann"}, {"type": "joined", "first": 1, "last": 0}),
            ("say", message, stored),
            ("say", message | {"seen": 1.0}, stored),
            ("say", message | {"id": ""}, {"reason": "invalid"}),
            ("say", message | {"id": "long", "text": "x" * 4001}, {"reason": "too_long", "id": "long"}),
            ("read", {"before": 1}, {"messages": []}),
            ("join", {"name": "Ann", "after": 1}, {"first": 2, "last": 1}),
            ("join", {"name": "Ann", "after": 1, "log": 0}, {"first": 1, "last": 1}),
            ("join", {"name": "Ann", "after": 7}, {"first": 1, "last": 1}),
            ("say", message | {"id": "second"}, {"number": 2}),
        ]:
            self.chat(connection, kind, fields, ours)
        messages = connection.ask("read")["messages"]
        self.assertEqual([one["text"] for one in messages], [message["text"]] * 2)
        self.assertEqual(sorted(messages[0]), ["at", "from", "id", "number", "room", "text"])
        self.assertEqual(json.loads(self.ask("GET /rooms/a.%3E%20%7B%C3%A9%7D/messages")[1])["messages"], messages)
        for text in (b"", b"[]", b'{"type":"read","room":"a","room":"b"}', b"[" * 60_000):
            connection.socket.send(text)
            self.expect(text, connection.response()["type"], "misunderstood")

    def check_limits(self):
        connection = ChatConnection(self, self.server)
        connection.ask("join", name="Ann")

        def is_limited():
            for _ in range(50):
                connection.send("say", id="same", seen=0, text="again")
            return "too_fast" in [connection.response().get("reason") for _ in range(50)]

        wait_for(is_limited, "the rate limit")
        read = b'{"type":"read","room":"alps"}'
        for size, kind, ours in [(65_536, 1, "page"), (65_537, 1, "1009"), (50, 2, "1003")]:
            connection = ChatConnection(self, self.server)
            connection.socket.send(read.ljust(size), kind)
            self.assertRegex(str(connection.response()), ours)

    def check_http(self):
        for query in ("before=x", "before=", "before=4294967296", "after=1", "before=1&before=2"):
            self.http(f"GET /rooms/alps/messages?{query}", None, BAD)
        self.http(f"GET /rooms/{'r' * 65}/messages", None, BAD)
        self.http("GET /chat", None, "426 no_web_socket")
        upgrade = {"Upgrade": "websocket", "Connection": "Upgrade", "Sec-WebSocket-Version": "13"}
        upgrade |= {"Sec-WebSocket-Key": "A" * 22 + "==", "Sec-WebSocket-Protocol": "chat.2"}
        self.http("GET /chat", None, "426", headers=upgrade)
        self.http("DELETE /rooms/alps", None, "403 broker_only", "deleting a room")
        for file in ["asyncapi.yaml", *re.findall(r'"([\w/]+\.(?:css|js))"', self.ask("GET /")[1].decode())]:
            self.http(f"GET /{file}", None, "200")


class OurQueue(QueueApi, RealTest):
    def setUp(self):
        super().setUp()
        self.server = self.broker()


class NatsQueue(QueueApi, NatsTest):
    def setUp(self):
        super().setUp()
        self.server = self.gateway("nats_queue.py")


class OurChat(ChatApi, ChatTest):
    def setUp(self):
        super().setUp()
        self.server = self.one


class NatsChat(ChatApi, NatsTest):
    def setUp(self):
        super().setUp()
        self.server = self.gateway("nats_chat.py")
