"""The server behind ./lab up: what it serves, whose requests it takes, and what it reports."""

import json
import os
import tempfile
import threading
import unittest
from http.client import HTTPConnection
from pathlib import Path
from unittest import mock

from book_server.builds import Builds
from book_server.server import BookServer


class Server(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name)
        self.write("examples/1/system.toml", 'name = "queue"\nport = 4100\n[[server]]\n')
        self.write("examples/2/system.toml", 'name = "store"\nport = 4201\n[[server]]\n[[server]]\nport_offset = 1\n')
        self.write("src/web/parts.json", '["queue", "exercise:raft"]')
        self.write("book/index.html", "<html><head></head>front")
        self.write("book/404.html", "<html><head></head>missing")
        self.write("secret.html", "secret")
        self.builds = Builds(self.root, self.root / ".lab")
        with mock.patch.dict(os.environ, LAB_ALLOW_HOSTS="one.example, Two.example"):
            server = BookServer(0, self.root, self.builds)
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.port = server.server_address[1]

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def ask(self, method, path, body=None, **headers):
        connection = HTTPConnection("127.0.0.1", self.port)
        self.addCleanup(connection.close)
        connection.request(method, path, body, headers)
        response = connection.getresponse()
        return response.status, response.read().decode()

    def request(self, names, **headers):
        return self.ask("POST", "/lab/builds", names, **({"Origin": f"http://127.0.0.1:{self.port}"} | headers))[0]

    def requested(self):
        file = self.root / ".lab/run/requested"
        return file.read_text().split() if file.exists() else []

    def status(self, **lab):
        if lab:
            self.write("build/release/tools/lab/lab", f"#!/bin/sh\necho '{json.dumps({'up': True, **lab})}'\n")
            (self.root / "build/release/tools/lab/lab").chmod(0o755)
        return json.loads(self.ask("GET", "/lab/builds")[1])

    def test_pages_are_marked_and_nothing_outside_the_book_is_served(self):
        status, page = self.ask("GET", "/")
        self.assertEqual(status, 200)
        self.assertRegex(page, 'name="lab-served".*name="lab-builds".*front')
        for path in ("/nothing.html", "/../secret.html"):
            status, page = self.ask("GET", path)
            self.assertEqual(status, 404)
            self.assertIn("missing", page)

    def test_the_latest_request_comes_first_and_the_defaults_last(self):
        self.assertEqual(self.request("web:exercise:raft web:queue"), 202)
        self.builds.add_defaults()
        self.assertEqual(self.request("store"), 202)
        self.assertEqual(self.requested()[:5], ["store", "web:exercise:raft", "web:queue", "queue", "web:bundles"])

    def test_the_systems_come_first_until_a_page_of_session_1_opens(self):
        self.builds.add_defaults()
        self.assertEqual(self.requested()[:4], ["queue", "store", "web:bundles", "web:queue"])
        self.assertEqual(self.request("session-1"), 202)
        order = ["web:queue", "queue", "exercise_queue", "web:exercise:hand-out", "store"]
        self.assertEqual([name for name in self.requested() if name in order], order)

    def test_only_known_names_are_accepted(self):
        for names in ("queue chat", "web:", "web:--help", "web:store", "queue;true", b"\xff", "queue " * 400):
            self.assertEqual(self.request(names), 400, names)
        self.assertEqual(self.requested(), [])

    def test_only_its_own_pages_may_request(self):
        rebound = f"example.org:{self.port}"
        others = [{"Origin": "null"}, {"Origin": "http://127.0.0.1:1"}]
        for headers in [*others, {"Origin": f"http://{rebound}", "Host": rebound}]:
            self.assertEqual(self.request("queue", **headers), 403, headers)
        self.assertEqual(self.ask("POST", "/lab/builds", "queue")[0], 403)
        self.assertEqual(self.requested(), [])

    def test_a_page_under_an_allowed_host_name_may_request(self):
        self.assertEqual(self.request("queue", Host="two.example", Origin="https://two.example"), 202)
        self.assertEqual(self.request("queue", Host="two.example", Origin="https://one.example"), 403)

    def test_progress_before_the_lab_program_exists(self):
        self.write(".lab/log/setup-step.log", "[0/12]\n[3/12] Building CXX object lab.o\n")
        status = self.status()
        self.assertEqual((status["building"], status["progress"]["done"], status["progress"]["total"]), ("lab", 3, 12))
        self.assertEqual(status["pendingDashboards"], {"4100": "queue", "4201": "store", "4202": "store"})

    def test_progress_of_a_system_and_of_the_site(self):
        def systems(detail):
            queue = {"name": "queue", "state": "ready", "detail": ""}
            return [queue, {"name": "store", "state": "building", "detail": detail}]

        status = self.status(systems=systems("1 of 9"), builds_ahead="", failed_builds=["web:queue"])
        self.assertEqual((status["building"], status["failed"]), ("store", ["web:queue"]))
        self.assertEqual(list(status["pendingDashboards"]), ["4201", "4202"])
        status = self.status(systems=systems(""), builds_ahead="web:exercise:raft: 9 of 9")
        self.assertEqual(status["building"], "web:exercise:raft")
        self.assertEqual(status["progress"], {"done": 9, "total": 9, "secondsLeft": 0})
