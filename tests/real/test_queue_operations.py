"""The broker as an operator sees it: readiness, request headers, restarts, backup and restore."""

import json

import documented
from realtest import RealTest

TASKS = "/queues/demo/tasks"


class Operations(RealTest):
    def test_a_restored_backup_holds_the_tasks_of_its_time(self):
        backup, restore, _ = documented.blocks("examples/01-queue/README.md", "Backup and restore")
        data = self.folder / "data/queue-1-4100"
        for payload in ('"saved"', '"saved later"'):
            broker = self.broker("--data-dir", data)
            broker.enqueue(payload)
            self.assertEqual(broker.stop(), 0)
            documented.succeed(backup, self.folder)

        broker = self.broker("--data-dir", data)
        [task] = broker.lease()
        self.assertEqual(broker.end(task)[0], 204)
        broker.enqueue('"after the backup"')
        self.assertEqual(broker.stop(), 0)

        documented.succeed(restore, self.folder)
        broker = self.broker("--data-dir", data)
        self.assertEqual(broker.ask_json("GET", "/ready"), {"status": "ready"})
        broker.enqueue('"after the restore"')
        payloads = [task["payload"] for task in broker.lease(max=10)]
        self.assertEqual(payloads, ["saved", "saved later", "after the restore"])
        self.assertEqual(broker.end(task)[0], 409)  # its token has not been issued again

    def test_a_broker_in_a_new_folder_rejects_the_tokens_of_the_old_one(self):
        leased = []
        for name in ("lost", "new"):
            broker = self.broker("--data-dir", self.folder / name)
            broker.enqueue()
            leased += broker.lease()
        self.assertEqual([(task["id"], broker.end(task)[0]) for task in leased], [("1", 409), ("1", 204)])

    def test_the_metrics_sum_all_queues_and_show_a_slow_disk(self):
        broker = self.broker("--data-dir", self.folder / "data", "--sync-us", 30_000)
        for queue in ("one", "two", "two"):
            broker.enqueue(queue=queue)
        metrics = broker.metrics()
        self.assertEqual(metrics['lab_queue_tasks{state="available"}'], 3)
        self.assertGreater(metrics["lab_queue_oldest_task_age_seconds"], 0.06)  # two syncs since
        self.assertEqual(metrics['lab_disk_sync_duration_seconds_bucket{le="0.025"}'], 0)
        self.assertGreaterEqual(metrics["lab_disk_sync_duration_seconds_count"], 3)

    def test_full_keys_are_reported_and_a_lower_limit_still_accepts_other_tasks(self):
        data = ("--data-dir", self.folder / "data")
        broker = self.broker(*data, "--max-keys", 200)
        for first in (0, 100):
            tasks = [{"payload": 0, "idempotency_key": str(first + n)} for n in range(100)]
            broker.ask_json("POST", TASKS, {"tasks": tasks})
        broker.stop()
        broker = self.broker(*data, "--max-keys", 100, "--key-window-ms", 86_400_000)
        status, headers, answer = broker.ask("POST", TASKS, {"payload": 0, "idempotency_key": "new"})
        self.assertEqual((status, json.loads(answer)["reason"]), (429, "too_many_keys"))
        self.assertIn(int(headers["Retry-After"]), range(80_000, 86_401))
        broker.wait_for_line("warning: .*too_many_keys.*--max-keys")
        self.assertEqual(broker.ask_json("POST", TASKS, {"payload": 0, "idempotency_key": "0"}), {"ids": ["1"]})
        self.assertEqual(broker.enqueue(), 201)

    def test_the_log_is_compacted_although_no_run_writes_enough_for_a_snapshot(self):
        data = self.folder / "data"
        for _ in range(12):
            broker = self.broker("--data-dir", data)
            for _ in range(3):
                broker.ask_json("POST", TASKS, {"tasks": [{"payload": "x" * 60_000}] * 16})
                for task in broker.lease(max=16):
                    self.assertEqual(broker.end(task)[0], 204)
            self.assertEqual(broker.stop(), 0)
        segments = sorted(file.name for file in data.glob("segment-*.log"))
        self.assertGreater(segments[0], "segment-000000000001.log")

    def test_a_header_that_the_broker_would_ignore_is_rejected(self):
        broker = self.broker()
        for name, value, status in (
            ("If-Match", '"1"', 400),
            ("If-None-Match", "*", 400),
            ("Content-Range", "bytes 0-1/9", 400),
            ("Content-Encoding", "gzip", 415),
        ):
            with self.subTest(name):
                self.assertEqual(broker.ask("POST", TASKS, {"payload": 1}, {name: value})[0], status)
                self.assertEqual(broker.ask("PUT", "/queues/demo", {}, {name: value})[0], status)
        self.assertEqual(broker.state()["queues"], [])

    def test_the_idempotency_key_header_deduplicates(self):
        broker = self.broker()
        for key in ("k", '"k"'):
            body = broker.ask("POST", TASKS, {"payload": 1}, {"Idempotency-Key": key})[2]
            self.assertEqual(json.loads(body), {"ids": ["1"]})
        for key, body in (
            ("k", {"payload": 1, "idempotency_key": "other"}),
            ("k", {"tasks": [{"payload": 1}] * 2}),
            ("", {"payload": 1}),
            ("\xff", {"payload": 1}),
        ):
            self.assertEqual(broker.ask("POST", TASKS, body, {"Idempotency-Key": key})[0], 400)
        self.assertEqual(broker.counts()["pending"], 1)
