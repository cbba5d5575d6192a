"""What the queue's support files do for a broker in Python or TypeScript: idempotency keys, and another core's data."""

import json
import random
import re
import shlex
import shutil
import subprocess
import time
import unittest
from pathlib import Path

from realtest import RealTest, wait_for
from test_any_language import EXAMPLE, core

CONFIG = {"default_attempts": 5, "backoff_ms": 1000, "max_backoff_ms": 1000, "max_keys": 2, "key_window_ms": 60_000}
ERRATIC = Path(__file__).with_name("erratic_broker")
EMPTY = {"snapshot": [], "covered": "0", "log": [], "last_control": "0", "last_bulk": "0"}


class SupportTests:
    language: str
    seconds = 0

    @property
    def command(self):
        return core(self.language, EXAMPLE / "stages/4-log")

    def start_core(self, log=(), command=None, config=CONFIG):
        """Plays the host, so that the test decides when a write is durable and what time it is."""
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
        self.process = self.enterContext(subprocess.Popen(shlex.split(command or self.command), **pipes))
        self.restart_core(log, config)

    def restart_core(self, log, config, seed=1):
        self.log = list(log)
        recovered = EMPTY | {"log": self.log, "last_control": str(len(self.log))}
        self.tell({"type": "start", "incarnation": "1", "recovered": recovered}, config=config, seed=str(seed))

    def tell(self, event, **more):
        """Returns the IDs or the reason in each reply, by session."""
        now = str(self.seconds * 10**6)
        line = json.dumps({"now": {"mono": now, "wall": now}, "input": event, **more})
        print(line, file=self.process.stdin, flush=True)
        ready = json.loads(self.process.stdout.readline())["ready"]
        self.log += ready["writes"]
        return {one["session"]: one["result"].get("reason") or one["result"]["tasks"] for one in ready["replies"]}

    def enqueue(self, session, *keys):
        """A key may be followed by a colon and a payload in base64."""
        tasks = [{"payload": payload, "delay_ms": 0, "max_attempts": 0, "key": key}
                 for key, _, payload in (one.partition(":") for one in keys)]
        command = {"type": "enqueue", "queue": "mail", "tasks": tasks}
        return self.tell({"type": "request", "session": session, "request": "1", "command": command})

    def sync(self):
        return self.tell({"type": "persisted", "lane": "control", "seq": str(len(self.log))})

    def stored(self, *keys):
        return (self.enqueue("1", *keys) or self.sync())["1"]

    def test_a_key_is_in_its_tasks_write_and_a_repeat_waits_for_that_write(self):
        self.start_core()
        self.assertEqual([self.enqueue(session, "owl") for session in "123"], [{}, {}, {}])
        for session in "12":
            self.tell({"type": "closed", "session": session})
        [write] = self.log
        self.assertEqual([record["type"] for record in write["records"]], ["task_enqueued", "key_used"])
        self.assertEqual(self.sync(), {"3": ["1"]})

    def test_a_key_with_another_payload_is_rejected_unless_it_was_stored_without_a_hash(self):
        self.start_core()
        self.assertEqual([self.enqueue("1", "owl:AAAA"), self.enqueue("2", "wren", "owl:AAAB")], [{}, {}])
        self.assertEqual(self.sync(), {"1": ["1"], "2": "key_reused"})
        self.assertEqual([self.stored("wren:AAAA", "wren:AAAB"), len(self.log)], ["key_reused", 1])
        del self.log[0]["records"][1]["payload_hash"]
        self.start_core(self.log)
        self.assertEqual(self.stored("owl:AAAB"), ["1"])

    def test_this_core_and_the_full_broker_compare_each_others_keys(self):
        def enqueue(key, payload):
            body = f'{{"payload": {payload}, "idempotency_key": "{key}"}}'.encode()
            status, _, answer = broker.ask("POST", "/queues/mail/tasks", body)
            return status, json.loads(answer).get("id") or json.loads(answer)["ids"][0]

        payloads = ["1.0", '"é"', '{"a":  1e2}', f'"{"x" * 60_000}"', "[1,2]", "[1, 2]"]
        for count, flags in ((2, ()), (4, ("--core", self.command)), (6, ()), (6, ("--core", self.command))):
            broker = self.broker("--data-dir", self.folder, *flags)
            for number, payload in enumerate(payloads[:count], 1):
                self.assertEqual(enqueue(number, payload), (201, str(number)))
                self.assertEqual(enqueue(number, "1"), (422, str(number)))
            broker.kill()

    def test_a_core_that_does_not_replay_its_log_is_stopped_with_an_explanation(self):
        mine = shutil.copytree(EXAMPLE / "stages/4-log", self.folder / "mine")
        shutil.copy(EXAMPLE / "package.json", mine)
        for file in (mine / "queue.py", mine / "queue.ts"):
            file.write_text(re.sub(r"on_start\(|onStart\(", "unused(", file.read_text()))
        flags = ("--data-dir", self.folder / "data", "--core", core(self.language, mine))
        broker = self.broker(*flags)
        broker.enqueue()
        broker.kill()
        broker = self.broker(*flags)
        self.assertRaises(OSError, broker.enqueue)
        broker.wait_for_line("gave a write the number 1 instead of 2")

    def test_tasks_without_keys_are_never_repeats(self):
        self.start_core()
        self.assertEqual([self.stored("", "owl", ""), self.stored("", "owl")], [["1", "2", "3"], ["4", "2"]])

    def test_keys_are_limited_and_expire_and_a_restart_changes_neither(self):
        self.start_core()
        self.stored("owl")
        self.seconds = 59
        self.assertEqual([self.stored(key) for key in ("wren", "lark", "owl")], [["2"], "too_many_keys", ["1"]])
        self.seconds = 60
        self.assertEqual(self.stored("owl"), ["3"])
        self.start_core(self.log)
        self.assertEqual([self.stored(key) for key in ("wren", "lark", "owl")], [["2"], "too_many_keys", ["3"]])
        self.seconds = 119
        self.assertEqual(self.stored("lark", "owl"), ["4", "3"])

    def test_a_key_stays_with_its_task_whenever_the_core_writes_it(self):
        for file in (*EXAMPLE.glob("queue_support.*"), *ERRATIC.iterdir(), EXAMPLE / "package.json"):
            shutil.copy(file, self.folder)
        for base in ("Broker", "Core"):
            self.start_core(command=f"env BASE={base} {core(self.language, self.folder)}")
            for seed in range(20):
                with self.subTest(base=base, seed=seed):
                    self.upload_with_faults(random.Random(seed))

    def upload_with_faults(self, chance):
        """Payloads repeat, so a task is identified by its delay. Each key is the delay, or empty."""
        config, unanswered, acknowledged, durable = CONFIG | {"max_keys": 1000}, {}, [], 0
        self.restart_core([], config, chance.getrandbits(32))

        def note(replies):
            for session, ids in replies.items():
                delays = unanswered.pop(session)
                if ids != "queue_full":
                    acknowledged.extend(zip(ids, delays, strict=True))

        for session in map(str, range(300)):
            action = chance.choices(["enqueue", "sync", "close", "crash"], [10, 6, 3, 1])[0]
            if action == "enqueue":
                delays = unanswered[session] = chance.choices(range(int(session) // 3, int(session) // 3 + 9), k=3)
                tasks = [{"payload": "AAAA" * (delay % 5), "delay_ms": delay, "max_attempts": 0,
                          "key": str(delay) if delay % 3 else ""} for delay in delays]
                command = {"type": "enqueue", "queue": "mail", "tasks": tasks}
                note(self.tell({"type": "request", "session": session, "request": "1", "command": command}))
            elif action == "sync" and durable < len(self.log):
                durable = chance.randint(durable + 1, len(self.log))
                note(self.tell({"type": "persisted", "lane": "control", "seq": str(durable)}))
            elif action == "close" and unanswered:
                del unanswered[gone := chance.choice(list(unanswered))]
                note(self.tell({"type": "closed", "session": gone}))
            elif action == "crash":
                durable = chance.randint(durable, len(self.log))
                self.restart_core(self.log[:durable], config, chance.getrandbits(32))
                unanswered.clear()
        while durable < len(self.log):
            durable = len(self.log)
            note(self.sync())

        self.assertEqual(unanswered, {})
        self.assertGreater(len(acknowledged), 30)
        stored = {}
        for write in self.log:
            tasks = {one["task"]: one["delay_ms"] for one in write["records"] if one["type"] == "task_enqueued"}
            keys = {one["task"]: int(one["key"]) for one in write["records"] if one["type"] == "key_used"}
            self.assertEqual(keys, {task: delay for task, delay in tasks.items() if delay % 3})
            self.assertFalse(set(keys.values()) & set(stored.values()), "a key's task was stored twice")
            stored |= tasks
        self.assertLessEqual(set(acknowledged), stored.items())

    def test_a_core_without_a_log_refuses_a_folder_that_holds_tasks(self):
        data = ("--data-dir", self.folder)
        for _ in range(2):  # its own folder stays usable
            broker = self.broker(*data, "--core", core(self.language))
            broker.enqueue()
            broker.stop()
        broker = self.broker(*data, "--core", self.command)
        broker.enqueue('"owl"')
        broker.stop()
        for folder in (EXAMPLE, EXAMPLE / "stages/3-fencing"):
            status, output = self.run_to_end("broker", "--port", 0, *data, "--core", core(self.language, folder))
            self.assertEqual(status, 1)
            self.assertRegex(output, "holds tasks.*--data-dir.*--fresh")
        leased = self.broker(*data, "--core", self.command).lease(max=9)
        self.assertEqual([task["payload"] for task in leased], ["owl"])

    def test_the_full_broker_reads_keys_that_have_expired_and_were_used_again(self):
        data, owl = ("--data-dir", self.folder), {"payload": 1, "idempotency_key": "owl"}
        broker = self.broker(*data, "--core", self.command, "--key-window-ms", 1000)
        wait_for(lambda: broker.ask_json("POST", "/queues/mail/tasks", owl)["ids"] == ["2"], "the key to expire")
        broker.kill()
        self.assertEqual(self.broker(*data).ask_json("POST", "/queues/mail/tasks", owl)["ids"], ["2"])

    def test_a_snapshot_or_an_unknown_record_is_refused(self):
        for found in ({"snapshot": [{"type": "tasks_numbered"}]}, {"log": [{"records": [{"type": "queue_set"}]}]}):
            start = {"type": "start", "incarnation": "1", "recovered": EMPTY | found}
            line = json.dumps({"now": {"mono": "0", "wall": "0"}, "input": start, "config": CONFIG, "seed": "1"})
            done = subprocess.run(shlex.split(self.command), input=line, capture_output=True, text=True, check=False)
            self.assertEqual((done.returncode, done.stdout), (1, ""))
            self.assertIn("only the full broker can read", done.stderr)

    def test_an_idle_worker_pauses_although_the_stage_replies_at_once(self):
        broker = self.broker("--core", self.command)
        interpreter, *_, script = shlex.split(self.command)
        self.start(interpreter, EXAMPLE / f"worker{script[-3:]}", "--server", broker.address)

        def requests():
            return sum(count for name, count in broker.metrics().items() if re.search("requests_total.*leases", name))

        first, started = wait_for(requests, "a lease request"), time.monotonic()
        time.sleep(1)
        self.assertLess((requests() - first) / (time.monotonic() - started), 20)  # load can only make it lower


class Python(SupportTests, RealTest):
    language = "Python"


class TypeScript(SupportTests, RealTest):
    language = "TypeScript"


if __name__ == "__main__":
    unittest.main()
