"""The course's producer and workers on NATS."""

import json
import re
import sys

from natstest import NODES, ROOT, QueueTest, others, responds, wait_for

STREAM = QueueTest.STREAM


def numbers(pattern, *programs):
    return [int(number) for program in programs for number in re.findall(pattern, "\n".join(program.lines))]


class QueueOnNats(QueueTest):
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
        leader = self.leader_of(f"STREAM.INFO.{STREAM}")
        self.queue = self.gateway("nats_queue.py", nodes=[leader])
        self.enqueue("wren")
        self.kill_nodes(*others(leader))
        owl = {"payload": "owl", "idempotency_key": "owl"}
        for _ in range(2):
            status, _, body = self.queue.ask("POST", "/queues/club.mail/tasks", owl)
            self.assertEqual((status, json.loads(body).get("outcome")), (503, "unknown"))
        wait_for(lambda: not responds(self.queue, "/ready"), "the gateway to report the outage")
        self.queue.kill()
        self.start_nodes(*others(leader))
        self.queue = self.gateway("nats_queue.py")
        self.assertEqual(self.enqueue("wren"), first)
        self.assertEqual([self.enqueue("owl"), self.enqueue("owl")], ["2", "2"])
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

    def test_a_worker_with_another_lease_length_is_told_what_to_change(self):
        status, said = self.run_to_end("worker", "--server", self.queue.address)
        self.assertEqual(status, 1)
        self.assertIn("Set visibility_ms to 5000", said)

    def test_a_key_that_a_full_queue_rejected_is_stored_later_and_survives_its_task(self):
        self.enqueue("wren")
        config = self.ask_nats(f"$JS.API.STREAM.INFO.{STREAM}")["config"]
        self.ask_nats(f"$JS.API.STREAM.UPDATE.{STREAM}", config | {"max_msgs": 1})
        wait_for(lambda: self.ask_nats(f"$JS.API.STREAM.INFO.{STREAM}")["config"]["max_msgs"] == 1, "the limit")
        owl = {"payload": "owl", "idempotency_key": "owl"}
        self.assertEqual([self.post("tasks", owl)[0] for _ in range(2)], [429, 429])
        self.assertEqual(self.enqueue("wren"), "1")
        wait_for(lambda: self.end(self.lease(), "ack") == 204, "an ack")
        wait_for(lambda: self.post("tasks", owl)[0] == 201, "room in the queue")
        self.assertEqual(self.lease()["payload"], "owl")
        self.kill_nodes(*NODES)
        self.start_nodes(*NODES)
        self.assertEqual([self.enqueue("wren"), self.enqueue("owl")], ["1", "2"])

    def test_an_ack_needs_a_majority(self):
        self.enqueue("wren")
        leader = self.leader_of(f"CONSUMER.INFO.{STREAM}.workers")
        self.queue = self.gateway("nats_queue.py", nodes=[leader])
        task = self.lease()
        self.kill_nodes(*others(leader))
        status = self.queue.ask("POST", f"/queues/club.mail/tasks/{task['id']}/ack", {"lease": task["lease"]})[0]
        self.assertIn(status, (503, 409))  # 409 if the lease has already expired

    def test_no_worker_gets_a_task_that_nats_redelivers_while_it_is_leased(self):
        self.enqueue("wren")
        held = self.lease()
        self.ask_nats(f"$JS.ACK.{STREAM}.workers.1.1.1.0.0", "-NAK")  # as if an election had lost the delivery
        for task in json.loads(self.post("leases", {"worker": "bob", "wait_ms": 500})[1])["tasks"]:
            self.assertGreaterEqual(task["expires_at_ms"], held["expires_at_ms"] + 4000, "two holders")

    def test_every_node_syncs_before_it_acknowledges(self):
        for node in self.nodes.values():
            self.assertTrue(node.ask_json("GET", "/varz")["jetstream"]["config"].get("sync_always"))

    def test_a_completed_task_stays_completed_when_all_nodes_are_killed(self):
        self.post("tasks", {"payload": "wren"})
        self.enqueue("owl")
        wait_for(lambda: self.end(self.lease(), "ack") == 204, "an ack")
        self.kill_nodes(*NODES)
        self.start_nodes(*NODES)
        self.queue = self.gateway("nats_queue.py")
        self.assertEqual(self.end(self.lease(), "ack"), 204)
        self.assertEqual(json.loads(self.post("leases", {"worker": "bob", "wait_ms": 7000})[1])["tasks"], [])

    def test_a_queue_of_an_older_gateway_keeps_its_tasks(self):
        config = {"name": STREAM, "num_replicas": 3, "retention": "workqueue", "max_msgs": 100_000}
        self.ask_nats(f"$JS.API.STREAM.CREATE.{STREAM}", config)
        self.ask_nats(STREAM, '"old"')
        self.assertEqual(self.lease()["payload"], "old")
        self.assertEqual(self.enqueue("wren"), self.enqueue("wren"))
