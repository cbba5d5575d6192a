"""Each command-line client writes to and reads from each server of its system, or says why it cannot."""

import sys
import tomllib
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[1] / folder) for folder in ("", "lab", "real", "small_host")]
from chosen import is_chosen
from cluster import BUILD, EXAMPLES, Node, ask_any, new_cluster, run, start_all
from labtest import LabTest, free_port, wait_for
from realtest import Program

CPP, CORE, SMALL_HOST = "C++", "--core", "small host"


class Pairing(LabTest):
    """One server of one system. The table at the end sets `name`, `folder`, `kind` and `server`."""

    def setUp(self):
        super().setUp()
        port = free_port()
        self.nodes = [Node(self, [], port)]  # only for sending requests, unless it is replaced below
        if self.kind != SMALL_HOST:
            self.addCleanup(self.lab, "down")
            core = ["--core", self.server] if self.kind == CORE else []
            self.lab_ok("up", self.name, *core, "-d", f"--port={self.name}={port}")
        elif self.name == "chat":
            self.start(self.server, "--in-memory", "--port", port).wait_for_line(str(port))
        elif self.name == "queue":
            self.nodes = [Node(self, self.command(self.server), port).start()]
        else:
            self.nodes = start_all(new_cluster(self, self.command(self.server), 3))
        self.servers = [word for node in self.nodes for word in ("--server", f"127.0.0.1:{node.port}")]

    def command(self, file):
        interpreter = {".py": [sys.executable, "-B"], ".ts": ["node"]}.get(Path(file).suffix, [])
        return [*interpreter, (EXAMPLES if interpreter else BUILD / "examples") / self.folder / file]

    def start(self, file, *arguments):
        program = Program("/usr/bin/env", *self.command(file), *arguments)
        self.addCleanup(program.clean_up)
        return program

    def client(self, file, *arguments, status=0, **options):
        done = run(*self.command(file), *self.servers, *arguments, **options)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done


class Queue:
    def test_every_client(self):
        # With several tasks in hand, the C++ worker acks them together, which only the C++ broker supports.
        for suffix, flags in {"": ["--concurrency=4"], ".py": [], ".ts": []}.items():
            self.client(f"producer{suffix}", "--queue", f"mail{suffix}", "--count=4", "--rate=100")
            worker = self.start(f"worker{suffix}", *self.servers, "--queue", f"mail{suffix}", "--work-ms=1", *flags)
            wait_for(lambda lines=worker.lines: sum("  done in " in line for line in lines) == 4, f"worker{suffix}")
            worker.stop()
        if self.kind == SMALL_HOST:
            self.assertIn("The small host has only these routes", self.client("completed.py", status=1).stderr)
            return
        self.client("completed.py", "--queue=mail", "--seconds=0")
        ask = self.nodes[0].ask
        self.assertEqual(ask("GET", "/queues/mail").json["completed"], 4)
        self.assertIn("mail.ts", [one["queue"] for one in ask("GET", "/queues").json["queues"]])
        self.assertEqual(ask("GET", "/queues/nothing").json["reason"], "no_such_queue")
        self.assertIn(b"out of range", ask("PUT", "/queues/mail", {"max_attempts": 101}).body)
        if self.kind == CORE:
            for request in (("PUT", "/queues/mail", {"max_length": 10}), ("GET", "/queues/mail/tasks/1")):
                self.assertIn(b"this core does not implement that request", ask(*request).body)


class Store:
    def test_every_client(self):
        ask_any(self.nodes, "PUT", "/kv/elected", "yes")
        for file in ("client.py", "client.ts"):
            self.client(file, "put", "key", file)
            self.assertEqual(self.client(file, "get", "key").stdout, file)


class Chat:
    def test_every_client(self):
        for file in ("client.py", "client.ts"):
            self.client(file, "--name=Pat", input=f"hello from {file}\n")
            self.assertIn(f"Pat: hello from {file}", self.client(file, "--name=Ann", input="hello Pat\n").stdout)
        self.assertEqual(self.nodes[0].ask("GET", "/").body, (EXAMPLES / "03-chat/client.html").read_bytes())


class Consensus:
    def test_every_client(self):
        leader, _ = ask_any(self.nodes, "PUT", "/kv/elected", "yes")
        for file in ("client.py", "client.ts"):
            note = self.client(file, "put", "key", file).stderr
            self.assertEqual("continuing as with --no-session" in note, self.kind != CPP, note)
            self.assertEqual(self.client(file, "get", "key").stdout, file)
        address = f"127.0.0.1:{leader.port}"
        self.assertIn("The cover is lake.jpg", self.client("fencing.py", "--server", address).stdout)
        code = f"import client; client.Cluster(['{address}'], 30).put('key', b'once')"
        library = run(sys.executable, "-Bc", code, cwd=EXAMPLES / self.folder)
        self.assertEqual("client.NoSessions" in library.stderr, self.kind != CPP, library.stderr)


for checks, folder, script in [
    (Queue, "01-queue", "stages/4-log/queue"),
    (Store, "02-store", "node"),
    (Chat, "03-chat", "server"),
    (Consensus, "04-consensus", "node"),
]:
    system = tomllib.loads((EXAMPLES / folder / "system.toml").read_text())
    servers = {"cpp": (CPP, "")} | {f"{language}_core": (CORE, core) for language, core in system["cores"].items()}
    servers |= {f"{suffix}_host": (SMALL_HOST, f"{script}.{suffix}") for suffix in ("py", "ts")}
    for title, (kind, server) in servers.items() if is_chosen(system["name"]) else ():
        row = {"name": system["name"], "folder": folder, "kind": kind, "server": server}
        globals()[f"{system['name']}_{title}"] = type(f"{system['name']}_{title}", (checks, Pairing), row)
