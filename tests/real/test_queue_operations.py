"""The broker as an operator sees it: readiness, request headers, restarts, backup and restore."""

import json
import shutil
import subprocess

from realtest import RealTest

TASKS = "/queues/demo/tasks"


class Operations(RealTest):
    def test_a_restored_backup_holds_the_tasks_of_its_time(self):
        data, backup = self.folder / "data", self.folder / "backup"
        broker = self.broker("--data-dir", data)
        broker.enqueue('"saved"')
        self.assertEqual(broker.stop(), 0)
        subprocess.run(["cp", "-a", data, backup], check=True)

        broker = self.broker("--data-dir", data)
        [task] = broker.lease()
        self.assertEqual(broker.end(task)[0], 204)
        broker.enqueue('"after the backup"')
        self.assertEqual(broker.stop(), 0)

        shutil.move(data, self.folder / "data.old")
        subprocess.run(["cp", "-a", backup, data], check=True)
        broker = self.broker("--data-dir", data)
        self.assertEqual(broker.ask_json("GET", "/ready"), {"status": "ready"})
        broker.enqueue('"after the restore"')
        self.assertEqual([task["payload"] for task in broker.lease(max=10)], ["saved", "after the restore"])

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
