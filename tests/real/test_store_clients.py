"""The store's clients give the right result, or name the cause and exit with an error."""

import functools
import http.server
import runpy
import subprocess
import sys
import threading
import unittest

from realtest import BUILD, GIVE_UP_AFTER_S, RealTest, free_port
from test_other_clients import find_node
from test_store import EXAMPLE, NODE, Node


def run(*command, stdin=subprocess.DEVNULL):
    return subprocess.run(command, stdin=stdin, capture_output=True, timeout=GIVE_UP_AFTER_S, check=False)


def in_each_language(name: str) -> list:
    return [[sys.executable, "-B", EXAMPLE / f"{name}.py"], [find_node(), EXAMPLE / f"{name}.ts"]]


class Clients(RealTest):
    def setUp(self):
        super().setUp()
        self.node = Node(NODE, "--in-memory", "--port", 0, "--peer-port", free_port(), "--request-timeout-ms", 1000)
        self.addCleanup(self.node.clean_up)
        self.node.wait_until_it_listens()
        self.node.put_until_done("a", "1")

    def assert_fails(self, status: int, cause: str, *arguments, server=None):
        for client in in_each_language("client"):
            with self.subTest(client=client[-1].name, arguments=arguments, server=server):
                done = run(*client, "--server", server or self.node.address, *arguments)
                self.assertRegex(done.stderr.decode(), cause)
                self.assertNotIn(b"Traceback", done.stderr)
                self.assertEqual((done.returncode, done.stdout), (status, b""))

    def test_bad_arguments_are_named(self):
        for server in (f"http://{self.node.address}", "127.0.0.1:port", "127.0.0.1:99999"):
            self.assert_fails(2, "must be HOST:PORT", "get", "a", server=server)
        for flag in ("--timeout-s=nan", "--patience-s=-1"):
            self.assert_fails(2, "timeout must be", flag, "get", "a")

    def test_a_permanent_rejection_is_named(self):
        for key in ("", "..", b"caf\xe9", "k" * 513):
            self.assert_fails(1, "^not done: .*key", "put", key, "x")
        self.assert_fails(1, "no such key", "get", "b")

    def test_text_in_any_script_is_stored_unchanged(self):
        text = "湖/озеро 🏔?%+\u2028"
        for number, client in enumerate(in_each_language("client")):
            run(*client, "--server", self.node.address, "put", f"{text}{number}", text)
            done = run(*client, "--server", self.node.address, "get", f"{text}{number}")
            self.assertEqual(done.stdout.decode(), text)

    def test_retries_are_reported_and_end(self):
        self.node.stop()
        self.assert_fails(1, "retrying.*\nnot done: .*cannot connect", "--timeout-s=3", "put", "a", "2")

    def test_a_server_that_is_no_store_is_named(self):
        handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=self.folder)
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.assert_fails(1, "HTTP 404.*store node", "get", "a", server=f"127.0.0.1:{server.server_port}")

    def test_a_reset_cluster_is_reported_once(self):
        client = runpy.run_path(EXAMPLE / "client.py")
        store = client["Store"]([self.node.address], 0)
        for request in (lambda: store.put("a", b"2"), lambda: store.get("a")):
            store.versions["a"] = "90.1"  # from before the reset
            self.assertRaisesRegex(client["NotDone"], "was reset", request)
            self.assertTrue(request())

    def test_shards_gives_up_on_a_store_that_does_not_respond(self):
        self.node.pause()
        status, said = self.run_to_end(BUILD / "examples/02-store/shards", *["--server", self.node.address] * 4)
        self.assertEqual(status, 1)
        self.assertIn("no response", said)


if __name__ == "__main__":
    unittest.main()
