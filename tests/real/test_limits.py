"""Each system at its limits: the response, the log, the metrics, and a restart."""

import json
import shlex
import sys
import time
from contextlib import closing
from http.client import HTTPConnection

from clustertest import ClusterTest
from realtest import GIVE_UP_AFTER_S, ROOT, RealTest, free_port, wait_for
from test_any_language import core
from test_chat import ChatTest, Member
from test_store import FLAGS, NODE, Node, StoreTest
from test_store_languages import PYTHON, typescript

TASKS = "/queues/demo/tasks"
LIMIT = 200_000
SMALL = ("--max-start-bytes", LIMIT)
VALUE = "x" * 10_000


def python(path: str) -> str:
    return shlex.join([sys.executable, "-B", str(ROOT / "examples" / path)])


def usage(server, limit: str) -> tuple:
    metrics = server.metrics()
    return tuple(metrics[f'lab_limit_{part}{{limit="{limit}"}}'] for part in ("used", "capacity"))


def fill(node, value: str, full_status: int) -> tuple[str, str]:
    """Writes new keys until the node is full. Returns the last acknowledged key and the error's detail."""
    keys = [0]

    def rejection():
        status, _, body = node.ask("PUT", f"/kv/{len(keys)}", value)
        if status == 204:
            keys.append(len(keys))
        return status == full_status and json.loads(body)["detail"]

    detail = wait_for(rejection, "a full node")
    return str(keys[-1]), detail


class Queue(RealTest):
    def poll(self, broker) -> HTTPConnection:
        worker = self.enterContext(closing(HTTPConnection("127.0.0.1", broker.port, timeout=GIVE_UP_AFTER_S)))
        worker.request("POST", "/queues/idle/leases", json.dumps({"worker": "ann", "wait_ms": 30_000}))
        return worker

    def test_waiting_workers_leave_connections_for_producers(self):
        for flags in ((), ("--core", core("Python")), ("--core", core("TypeScript"))):
            with self.subTest(flags):
                broker = self.broker("--max-connections", 9, *flags)
                waiting = [self.poll(broker) for _ in range(3)]
                wait_for(lambda broker=broker: broker.metrics()["lab_requests_open"] == 3, "three long polls")
                for _ in range(12):
                    self.assertEqual(json.load(self.poll(broker).getresponse())["reason"], "too_many_waiting")
                broker.enqueue()
                waiting[0].close()
                gave_up = 'lab_http_requests_total{method="POST",route="/queues/{queue}/leases",code="499"}'
                wait_for(lambda broker=broker, name=gave_up: broker.metrics().get(name) == 1, "the closed poll")
                broker.stop()
                self.assertEqual(sum("--max-connections" in line for line in broker.lines), 1)

    def test_the_backlog_has_neither_delays_nor_moved_dead_letters(self):
        broker = self.broker()
        broker.ask_json("PUT", "/queues/demo", {"max_attempts": 1, "max_length": 5, "dead_letters_to": "morgue"})
        broker.enqueue()
        broker.end(broker.lease()[0], "nack")
        due = time.monotonic() + 0.5
        broker.ask_json("POST", TASKS, {"payload": 1, "delay_ms": 500})
        wait_for(lambda: broker.counts()["delayed"] == 0, "the end of the delay")
        metrics = broker.metrics()
        self.assertLessEqual(metrics["lab_queue_oldest_task_age_seconds"], time.monotonic() - due)
        self.assertEqual([metrics[f'lab_queue_tasks{{state="{state}"}}'] for state in ("available", "dead")], [1, 1])
        self.assertEqual(usage(broker, "queue_length"), (1, 5))

    def test_a_core_restarts_from_a_line_of_more_than_64_mib(self):
        flags = ("--data-dir", self.folder / "data", "--core", python("01-queue/stages/4-log/queue.py"))
        broker = self.broker(*flags)
        for _ in range(55):
            broker.ask_json("POST", TASKS, {"tasks": [{"payload": VALUE * 6}] * 16})
        broker.kill()
        self.assertEqual(self.broker(*flags).enqueue(), 55 * 16 + 1)

    def test_a_core_uses_the_reserve_for_its_workers_and_stops_at_its_end(self):
        flags = ("--data-dir", self.folder / "data", "--core", python("01-queue/stages/4-log/queue.py"))
        broker = self.broker(*flags, *SMALL)
        wait_for(lambda: broker.ask("POST", TASKS, {"payload": VALUE})[0] == 507, "the limit")
        [task] = broker.lease(visibility_ms=3_600_000)
        with self.assertRaises(ConnectionError):
            for _ in range(1000):
                self.assertEqual(broker.end(task, "extend")[0], 204)
        self.assertEqual(broker.wait(), 1)
        self.assertTrue(broker.said("exceeds the reserve"))
        broker = self.broker(*flags)
        self.assertIn(usage(broker, "start_bytes")[0], range(LIMIT * 5 // 4 - 500, LIMIT * 5 // 4 + 1))
        self.assertEqual(len(broker.lease()), 1)


class Store(StoreTest):
    flags = ("--core", python("02-store/node.py"), *SMALL, "--snapshot-bytes", 10_000)

    def test_deletes_make_room_below_the_start_limit(self):
        key, detail = fill(self.nodes[1], VALUE, 507)
        self.assertIn("--max-start-bytes", detail)
        self.kill(1)
        self.start_node(1)
        self.assertEqual(self.nodes[1].get_when_heard(key), VALUE.encode())
        for number in range(1, int(key) + 1):
            wait_for(lambda number=number: self.nodes[1].ask("DELETE", f"/kv/{number}")[0] == 204, "a delete")
        self.nodes[1].put_until_done("new", VALUE)


class SingleStoreNode(RealTest):
    def test_a_delete_makes_room_when_all_data_is_in_the_snapshot(self):
        for language, command in {"Python": PYTHON, "TypeScript": typescript()}.items():
            with self.subTest(language):
                port = free_port()
                node = Node(NODE, "--id", 1, "--port", port, "--peers", f"1=127.0.0.1:{port + 1}", *FLAGS, *SMALL,
                            "--core", command, "--snapshot-bytes", 10_000,
                            "--data-dir", self.folder / language)
                self.addCleanup(node.clean_up)
                node.wait_until_it_listens()
                node.put_until_done("key", VALUE * 2)
                node.put("key", VALUE * 15)  # the overwritten value makes a snapshot due
                wait_for(lambda node=node: 0 < usage(node, "start_bytes")[0] - LIMIT < len(VALUE), "a snapshot")
                self.assertEqual(node.put("new", VALUE), "no_room")
                wait_for(lambda node=node: node.ask("DELETE", "/kv/key")[0] == 204, "a delete")
                node.put_until_done("new", VALUE)


class Raft(ClusterTest):
    def test_a_full_store_names_its_limit(self):
        node = self.cluster(1).wait_for_leader()
        self.assertIn("64 MiB", fill(node, VALUE * 100, 413)[1])
        node.wait_for_line("warning: a limit was reached.*64 MiB")
        used, capacity = usage(node, "stored_bytes")
        self.assertEqual((used // 10**6, capacity), (67, 64 << 20))

    def test_a_leader_at_the_start_limit_rejects_forwarded_writes(self):
        cluster = self.cluster(3, "--core", python("04-consensus/node.py"), "--election-timeout-ms", 2000)
        cluster.wait_until_ready()
        cluster.kill_all()
        leader = cluster.start(1, *SMALL)
        cluster.flags = ("--core", python("04-consensus/node.py"), "--election-timeout-ms", 60_000)
        follower = cluster.start(2)
        key, _ = fill(follower, VALUE, 507)
        self.assertEqual(leader.put("more", VALUE)[0], 507)
        self.assertEqual(follower.get(key), VALUE.encode())


class Chat(ChatTest):
    flags = ("--max-rooms", 1)

    def test_the_limit_of_rooms_is_logged_and_measured(self):
        Member(self, [self.one], "Ann").say("one")
        Member(self, [self.one], "Bob", room="rome").say("two")
        self.one.wait_for_line("warning: a limit was reached.*--max-rooms")
        self.assertEqual(usage(self.broker, "rooms"), (1, 1))


class ChatInPython(ChatTest):
    flags = ("--core", python("03-chat/stages/4-two-servers/chat.py"), "--max-start-bytes", 65_536)

    def test_the_start_limit_counts_separators_as_they_are_escaped(self):
        ann = Member(self, [self.one], "Ann")
        for _ in range(12):
            ann.room.say("\u2028" * 1300)
        self.broker.wait_for_line("warning: a limit was reached.*--max-start-bytes")
        wait_for(lambda: len(ann.heard()) == 9, "the messages that fit, at 7,800 bytes each")
