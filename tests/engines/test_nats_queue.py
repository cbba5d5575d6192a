"""The course's producer and workers on NATS."""

import json
import re
import sys

from natstest import NODES, ROOT, NatsTest, responds, wait_for


def numbers(pattern, *programs):
    return [int(number) for program in programs for number in re.findall(pattern, "\n".join(program.lines))]


class QueueOnNats(NatsTest):
    def setUp(self):
        super().setUp()
        self.queue = self.gateway("nats_queue.py")

    def post(self, path, body, headers=()):
        """Retries during an election, as the clients do."""

        def attempt():
            status, _, answer = self.queue.ask("POST", f"/queues/club.mail/{path}", body, headers)
            return status != 503 and (status, answer)

        return wait_for(attempt, f"a response to {path}")

    def enqueue(self, key):
        return json.loads(self.post("tasks", {"payload": key, "idempotency_key": key})[1])["ids"][0]

    def lease(self):
        body = {"worker": "ann", "wait_ms": 30_000}
        return wait_for(lambda: json.loads(self.post("leases", body)[1])["tasks"], "a task")[0]

    def end(self, task, verb):
        return self.post(f"tasks/{task['id']}/{verb}", {"lease": task["lease"]})[0]

    def test_work_continues_and_no_task_is_lost_while_each_node_is_killed(self):
        flags = ("--work-ms", 50, "--visibility-ms", 5000)
        workers = [self.worker(self.queue, name, *flags) for name in ("ann", "bob")]
        producer = self.start("producer", "--server", self.queue.address, "--rate", 4)

        def stored():
            return numbers(r"task (\d+)  stored", producer)

        def processed():
            return set(numbers(r"task (\d+) .*(?:done in|no longer this worker's)", *workers))

        def wait_for_new_work():
            newest = max(stored(), default=0)
            wait_for(lambda: max(processed(), default=0) > newest + 5, "new tasks to be stored and processed")

        for number in NODES:
            wait_for_new_work()
            self.nodes[number].kill()
            wait_for_new_work()
            self.rejoin(number)
        producer.stop()
        wait_for(lambda: set(stored()) <= processed(), "every acknowledged task")
        self.assertEqual(len(stored()), len(set(stored())))

    def test_tasks_and_keys_survive_the_loss_of_the_majority_and_the_gateway(self):
        first = self.enqueue("wren")
        self.nodes[1].kill()
        self.nodes[2].kill()
        status, _, body = self.queue.ask("POST", "/queues/club.mail/tasks", {"payload": "owl"})
        self.assertEqual((status, json.loads(body)["outcome"]), (503, "unknown"))
        wait_for(lambda: not responds(self.queue, "/ready"), "the gateway to report the outage")
        self.queue.kill()
        self.start_nodes(1, 2)
        self.queue = self.gateway("nats_queue.py")
        self.assertEqual(self.enqueue("wren"), first)
        wait_for(lambda: self.lease()["payload"] == "wren", "the first task")

    def test_an_expired_or_returned_lease_is_redelivered_and_fenced(self):
        self.enqueue("wren")
        expired, returned = self.lease(), self.lease()
        self.assertEqual([self.end(expired, verb) for verb in ("ack", "nack", "extend")], [409] * 3)
        self.assertEqual([self.end(returned, verb) for verb in ("extend", "nack", "ack")], [204, 204, 409])
        last = self.lease()
        self.assertEqual([task["attempt"] for task in (expired, returned, last)], [1, 2, 3])
        acks = [{"id": task["id"], "lease": task["lease"]} for task in (expired, last)]
        answer = json.loads(self.post("acks", {"tasks": acks})[1])
        self.assertEqual(answer, {"done": ["1"], "refused": [{"id": "1", "reason": "stale_lease"}]})
        wait_for(lambda: self.queue.counts("club.mail").get("completed") == 1, "the count")

    def test_the_python_worker_keeps_a_long_task_by_extending_its_lease(self):
        self.assertEqual(self.run_to_end("producer", "--server", self.queue.address, "--count", 1)[0], 0)
        flags = ("--server", self.queue.address, "--visibility-ms", 5000, "--work-ms", 6000)
        self.start(sys.executable, "-B", ROOT / "examples/01-queue/worker.py", *flags)
        self.queue.wait_for_line("task 1 completed")

    def test_rejected_requests_store_nothing_and_a_payload_is_kept_byte_for_byte(self):
        for expected, path, body in [
            (501, "tasks", {"payload": 1, "delay_ms": 5}),
            (501, "tasks", {"payload": 1, "max_attempts": 2}),
            (501, "tasks", {"tasks": [{"payload": 1}, {"payload": 2}]}),
            (501, "leases", {"worker": "ann", "visibility_ms": 60}),
            (501, "dead/1/retry", None),
            (400, "tasks", {}),
            (400, "tasks", {"payload": 1, "tasks": [{"payload": 2}]}),
            (400, "tasks", {"payload": 1, "idempotency_key": "two\r\nlines"}),
            (400, "tasks", '{"payload": NaN}'),
            (400, "tasks", r'{"payload": "\ud800"}'),
            (400, "tasks", '{"payload": "é"}'.encode("latin-1")),
            (400, "tasks", '{"payload": ' + "[" * 32 + "]" * 32 + "}"),
            (400, "tasks", '{"payload": ' + "[" * 100_000),
            (400, "leases", {"worker": "ann", "wait_ms": -1}),
            (413, "tasks", {"payload": "x" * 70_000}),
            (404, "nothing", None),
        ]:
            with self.subTest(path=path, body=str(body)[:60]):
                status, answer = self.post(path, body)
                self.assertEqual((status, json.loads(answer)["outcome"]), (expected, "not_done"))
        self.assertEqual(self.post("tasks", {"payload": 1}, {"Origin": "http://other.example"})[0], 403)
        self.assertEqual(self.post("tasks", {"payload": 1}, {"Host": "other.example"})[0], 421)
        self.assertEqual(self.queue.ask("GET", "/queues/*")[0], 400)
        self.assertEqual(self.queue.ask("GET", "/")[0], 501)
        status, said = self.run_to_end("worker", "--server", self.queue.address)
        self.assertEqual(status, 1)
        self.assertIn("Set visibility_ms to 5000", said)

        payload = '{"b":  1.10, "a": [1e999, "é[\\""]}'.encode()
        for key in ("wren", '"wren"'):
            answer = self.post("tasks", b'{"tasks": [{"payload": %s}]}' % payload, {"Idempotency-Key": key})
            self.assertEqual(answer, (201, b'{"ids":["1"]}\n'))
        self.assertIn(payload, self.post("leases", {"worker": "ann", "wait_ms": 30_000})[1])
