"""The small hosts in Python and TypeScript. Besides Raft, they run the queue and the store."""

import functools
import json
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from cluster import EXAMPLES, ROOT, Node, ask_any, free_port, new_cluster, run, start_all, wait_for
from homework_suite import HomeworkTests, solution_in
from raft_suite import BAD_WRITE_HEADERS, RaftHostTests

TASKS, LEASES = "/queues/demo/tasks", "/queues/demo/leases"
IN_MEMORY = os.environ | {"TMPDIR": "/dev/shm"}  # on a busy disk, a sync can take longer than an election timeout


class ScriptTests(RaftHostTests, HomeworkTests):
    interpreter: list
    suffix: str
    test_flags: list  # run a project's test

    @property
    def command(self):
        return self.program("04-consensus/node")

    @functools.cached_property
    def homework_command(self):
        project, _ = self.export(lambda _: solution_in(self.suffix[1:]))
        return [*self.interpreter, project / f"node{self.suffix}"]

    def program(self, name):
        return [*self.interpreter, EXAMPLES / f"{name}{self.suffix}"]

    def server(self, name):
        # To look up a name, Python needs its own module queue, which queue.py would hide.
        flags = ["--listen=localhost"] if self.suffix == ".py" else []
        return Node(self, [*self.program(name), *flags], free_port()).start()

    def test_a_worker_completes_a_producers_tasks_and_one_that_another_worker_abandoned(self):
        for core in ("01-queue/queue", "01-queue/stages/4-log/queue"):
            broker = self.server(core)
            server = ["--server", f"127.0.0.1:{broker.port}"]
            self.assertEqual(run(*self.program("01-queue/producer"), *server, "--count", "3").returncode, 0)
            self.assertTrue(broker.ask("POST", LEASES, {"worker": "dies", "visibility_ms": 100}).json["tasks"])
            command = [*self.program("01-queue/worker"), *server, "--work-ms", "1"]
            worker = self.enterContext(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
            self.addCleanup(worker.kill)
            lines = sorted(worker.stdout.readline()[:12] for _ in range(3))
            self.assertEqual(lines, [f"task {task}  done" for task in (1, 2, 3)])

    def test_tasks_survive_a_power_failure_and_lease_tokens_never_repeat(self):
        broker, payload = self.server("01-queue/stages/4-log/queue"), {"id": 2**63 + 1, "é\u2028": [None, 0.5]}
        self.assertEqual(broker.ask("POST", TASKS, {"tasks": [{"payload": payload}] * 2}).json, {"ids": ["1", "2"]})
        (first,) = broker.ask("POST", LEASES, {"worker": "ann", "visibility_ms": 3_600_000}).json["tasks"]
        broker.cut_power()
        (second,) = broker.start().ask("POST", LEASES, {"worker": "bob"}).json["tasks"]
        self.assertEqual((second["id"], second["payload"]), ("2", payload))
        for task, verb, status in [(2, "ack", 409), (1, "extend", 204), (1, "nack", 204), (1, "ack", 409)]:
            self.assertEqual(broker.ask("POST", f"{TASKS}/{task}/{verb}", {"lease": first["lease"]}).status, status)

    def test_a_broker_in_a_new_folder_rejects_the_tokens_of_the_old_one(self):
        tokens = []
        for _ in range(2):
            broker = self.server("01-queue/stages/4-log/queue")
            broker.ask("POST", TASKS, {"payload": 1})
            tokens.append(broker.ask("POST", LEASES, {"worker": "ann"}).json["tasks"][0]["lease"])
        acks = [broker.ask("POST", f"{TASKS}/1/ack", {"lease": token}) for token in tokens]
        self.assertEqual([ack.status for ack in acks], [409, 204])

    def test_a_queue_without_a_log_refuses_stored_tasks_and_has_its_own_default_folder(self):
        broker = self.server("01-queue/stages/4-log/queue")
        broker.ask("POST", TASKS, {"payload": "owl"})
        broker.kill()
        for core in ("01-queue/queue", "01-queue/stages/3-fencing/queue"):
            done = run(*self.program(core), *broker.command[-2:])
            self.assertEqual(done.returncode, 1)
            self.assertRegex(done.stdout + done.stderr, "holds tasks.*--data-dir")
        (task,) = broker.start().ask("POST", LEASES, {"worker": "ann", "max": 9}).json["tasks"]
        self.assertEqual(task["payload"], "owl")

        command = [*self.program("01-queue/queue"), f"--port={free_port()}"]
        process = self.enterContext(subprocess.Popen(command, cwd=broker.home, stdout=subprocess.PIPE, text=True))
        self.addCleanup(process.kill)
        self.assertRegex(next(line for line in process.stdout if "Listening" in line), r"data/queue-\w+-in-memory ")

    def test_a_queue_that_does_not_replay_its_log_stops_before_it_overwrites_a_task(self):
        broker = self.server("01-queue/stages/4-log/queue")
        broker.ask("POST", TASKS, {"payload": "owl"})
        broker.kill()
        finished = list(broker.command)
        folder = broker.home / "examples/unfinished"
        shutil.copytree(EXAMPLES / "01-queue/stages/4-log", folder)
        shutil.copy(EXAMPLES / "01-queue/package.json", folder)
        (folder.parent / "small_host").symlink_to(EXAMPLES / "small_host")
        core = broker.command[len(self.interpreter)] = folder / f"queue{self.suffix}"
        core.write_text(re.sub(r"on_start\(|onStart\(", "unused(", core.read_text()))
        self.assertEqual(broker.start().ask("POST", TASKS, {"payload": "wren"}).status, 0)
        broker.wait_for_output("gave a write the number 1 instead of 2")
        broker.kill()
        broker.command = finished
        (task,) = broker.start().ask("POST", LEASES, {"worker": "ann", "max": 9}).json["tasks"]
        self.assertEqual(task["payload"], "owl")

    def test_a_store_node_that_waits_for_the_others_rejects_writes(self):
        node = new_cluster(self, self.program("02-store/stages/2-copies/store"), 2)[1].start()
        reply = node.ask("PUT", "/kv/alps?level=one", b"lake")
        self.assertEqual((reply.status, reply.json["reason"]), (503, "bootstrapping"))

    def test_an_idempotency_key_stores_a_task_once(self):
        def enqueue(*keys):
            tasks = [{"payload": key, "idempotency_key": key} for key in keys]
            return broker.ask("POST", TASKS, {"tasks": tasks}).json["ids"]

        for core in ("01-queue/queue", "01-queue/stages/1-fifo/queue", "01-queue/stages/4-log/queue"):
            broker = self.server(core)
            self.assertEqual([enqueue("owl"), enqueue("wren", "owl", "wren")], [["1"], ["2", "1", "2"]])
            retry, reuse = (broker.ask("POST", TASKS, {"payload": payload}, {"Idempotency-Key": '"owl"'})
                            for payload in ("owl", "lark"))
            self.assertEqual((retry.json["ids"], reuse.status, reuse.json["id"]), (["1"], 422, "1"))
            other_queue = broker.ask("POST", "/queues/mail/tasks", {"payload": 1, "idempotency_key": "owl"})
            self.assertEqual(other_queue.json["ids"], ["3"])
        broker.cut_power()
        broker.start()
        self.assertEqual(enqueue("wren", "lark"), ["2", "4"])
        leased = broker.ask("POST", LEASES, {"worker": "ann", "max": 10}).json["tasks"]
        self.assertEqual([task["payload"] for task in leased], ["owl", "wren", "lark"])
        conflict = broker.ask("POST", TASKS, {"payload": 1, "idempotency_key": "owl"}, {"Idempotency-Key": "wren"})
        self.assertEqual(conflict.status, 400)

    def test_a_worker_that_disconnects_while_it_waits_gets_no_task(self):
        broker, body = self.server("01-queue/queue"), json.dumps({"worker": "gone", "wait_ms": 30_000})
        with socket.create_connection(("127.0.0.1", broker.port)) as client:
            head = f"POST {LEASES} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {len(body)}\r\n\r\n"
            client.sendall((head + body).encode())
            broker.ask("GET", "/health")
            client.shutdown(socket.SHUT_WR)
            self.assertEqual(client.recv(1), b"")
        broker.ask("POST", TASKS, {"payload": 1})
        self.assertEqual(len(broker.ask("POST", LEASES, {"worker": "ann"}).json["tasks"]), 1)

    def test_the_queue_rejects_bad_bodies(self):
        broker = self.server("01-queue/queue")
        tasks = [b"", b"[]", b"null", b'{"payload": NaN}', b'{"payload": "\xff"}', b"[" * 100_000, {"tasks": []},
                 b'{"payload": %s}' % (b"[" * 900 + b"]" * 900), {"payload": 1, "delay": 1},
                 {"payload": 1, "delay_ms": True}, {"tasks": [{"payload": 1}, {}]},
                 *({"payload": 1, "idempotency_key": key} for key in (7, "", "a b", "k" * 201))]
        others = [(LEASES, {"worker": 7}), (LEASES, {"worker": "ann", "max": 0}), (f"{TASKS}/1/ack", {"lease": "x"}),
                  ("/queues/a%20b/tasks", {"payload": 1})]
        for path, body in [(TASKS, body) for body in tasks] + others:
            self.assertEqual(broker.ask("POST", path, body).status, 400, str(body)[:50])
        self.assertEqual(broker.ask("POST", TASKS, {"payload": "x" * 2**16}).status, 413)
        self.assertEqual(broker.ask("POST", TASKS, b'\xef\xbb\xbf{"payload": 1}\r\n').json, {"ids": ["1"]})

    def test_the_queue_and_the_store_reject_the_headers_that_the_full_servers_reject(self):
        broker, store = self.server("01-queue/queue"), self.server("02-store/stages/1-one-node/store")
        for name, status in BAD_WRITE_HEADERS.items():
            self.assertEqual(store.ask("PUT", "/kv/a", b"x", {name: "1"}).status, status, name)
            self.assertEqual(broker.ask("POST", LEASES, {"worker": "ann"}, {name: "1"}).status, status, name)
            enqueued = broker.ask("POST", TASKS, {"payload": 1}, {name: "1"})
            self.assertEqual(enqueued.status, 201 if name == "Idempotency-Key" else status, name)

    def test_the_one_node_store_keeps_its_keys(self):
        node = self.server("02-store/stages/1-one-node/store")
        self.assertEqual(node.ask("PUT", "/kv/alps", b"\xff\n").headers["ETag"], '"1.1"')
        for query in ("level=most", "at-least=3", "levle=one"):
            self.assertEqual(node.ask("PUT", f"/kv/alps?{query}", b"x").status, 400)
        self.assertEqual(node.ask("PUT", "/kv/alps", b"x", {"If-Match": '"9.9"'}).status, 400)
        node.cut_power()
        self.assertEqual(node.start().ask("GET", "/kv/alps").body, b"\xff\n")
        self.assertEqual([node.ask(method, "/kv/alps").status for method in ("DELETE", "GET")], [204, 404])

    def test_the_store_replicates_and_replaces_its_leader(self):
        first, second, third = start_all(new_cluster(self, self.program("02-store/node"), 3))
        first.wait_for_output("node 3 is the leader")
        self.assertEqual(ask_any([first], "PUT", "/kv/alps?level=all", b"lake")[1].status, 204)
        third.cut_power()
        wait_for(lambda: first.ask("GET", "/cluster").json.get("leader") == 2, "a new leader")
        self.assertEqual(second.ask("GET", "/kv/alps?level=one").body, b"lake")
        ask_any([first], "PUT", "/kv/alps", b"peak")
        third.start()
        wait_for(lambda: third.ask("GET", "/kv/alps?level=one").body == b"peak", "the missed write")

    def test_the_commands_that_the_sessions_print_start_their_programs(self):
        text = "".join(page.read_text() for page in sorted(ROOT.glob("src/*/*.md"))).replace("\\\n", "")
        commands = re.findall(rf"(?m)^\$ \./lab run (\w+) (examples/0[124]-\S+\{self.suffix})(.*)", text)
        self.assertGreaterEqual(len(commands), 6)
        for interpreter, file, flags in commands:
            if not flags:  # a client of the queue
                self.assertEqual(run(interpreter, ROOT / file, "--help").returncode, 0)
                continue
            port = free_port()
            flags = re.sub(r"\b4\d(\d\d)\b", lambda match, port=port: str(port + int(match[1])), flags)
            node = Node(self, [interpreter, ROOT / file, *flags.split()], port).start()
            self.assertEqual(node.ask("GET", "/health").status, 200)

    def export(self, edit=lambda source: source):
        """Exports an answer whose support file predates the small host. Returns the project and the command."""
        home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        answer, project = home / "raft", home / "my project"
        answer.mkdir()
        (answer / f"node{self.suffix}").write_text(edit(self.command[-1].read_text()))
        (answer / f"raft_support{self.suffix}").touch()
        (answer / "util").mkdir()
        for name in ("helper", "util/quorum", "random"):  # the unused random.py must not hide Python's module
            (answer / f"{name}{self.suffix}").touch()
        command = [ROOT / "tools/exercise/exercise", "project", answer, project]
        done = run(*command)
        self.assertEqual(done.returncode, 0, done.stderr)
        return project, command

    def test_a_project_passes_its_test_and_is_never_overwritten(self):
        helper = {".py": "import os, helper, util.quorum\n", ".ts": 'import "./util/quorum.ts";\n'}[self.suffix]
        project, command = self.export(lambda source: helper + source)
        done = run(*self.interpreter, *self.test_flags, cwd=project, env=IN_MEMORY)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("is the leader", done.stdout + done.stderr)
        self.assertLessEqual({"LICENSE", "README", "docker-compose"}, {path.stem for path in project.iterdir()})
        (project / "Dockerfile").write_text("mine")
        self.assertIn("Nothing was written", run(*command).stderr)
        self.assertEqual((project / "Dockerfile").read_text(), "mine")

    def test_a_projects_test_fails_if_the_readers_raft_forgets_its_log(self):
        project, _ = self.export(lambda source: source.replace(".log = saved.log", ".ignored = saved.log"))
        done = run(*self.interpreter, *self.test_flags, cwd=project, env=IN_MEMORY)
        self.assertEqual(done.returncode, 1)
        self.assertIn("hello again", done.stdout + done.stderr)

    def test_an_exception_in_the_readers_code_stops_the_node(self):
        project, _ = self.export(lambda source: source.replace('.role = "candidate"', ".misspelled()"))
        done = run(*new_cluster(self, [*self.interpreter, project / f"node{self.suffix}"], 2)[0].command)
        self.assertEqual(done.returncode, 1)
        self.assertIn("misspelled", done.stderr)


class Python(ScriptTests, unittest.TestCase):
    interpreter = [sys.executable, "-B"]
    suffix = ".py"
    test_flags = ["test_cluster.py"]


class TypeScript(ScriptTests, unittest.TestCase):
    interpreter = ["node"]
    suffix = ".ts"
    test_flags = ["--test", "cluster.test.ts"]
