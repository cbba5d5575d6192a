"""With http_proxy set, requests to the course's own servers do not go to the proxy."""

import http.server
import os
import subprocess
import sys
import threading

from labtest import ROOT
from machine import Machine


class Proxy(Machine):
    def serve(self, status):
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(status)
                self.end_headers()
                self.wfile.write(b'{"completed": 0}')

            def log_message(self, *_):
                pass

        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Handler))
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        self.addCleanup(server.shutdown)
        return f"127.0.0.1:{server.server_port}"

    def setUp(self):
        super().setUp()
        self.server = self.serve(200)
        self.environment["http_proxy"] = f"http://{self.serve(503)}"

    def succeeds(self, *command):
        environment = self.environment | {"PATH": os.environ["PATH"]}
        return subprocess.run(command, env=environment, capture_output=True, check=False).returncode == 0

    def test_the_printed_command_lets_curl_reach_a_server(self):
        curl = f"curl --fail http://{self.server}/"
        self.assertFalse(self.succeeds("sh", "-c", curl))
        [export] = [line for line in self.lab("up", "queue").stderr.splitlines() if "export" in line]
        self.assertTrue(self.succeeds("sh", "-c", f"{export}; {curl}"))

    def test_nothing_is_said_if_the_proxy_is_bypassed_already(self):
        for exempt in ("*", "example.org, 127.0.0.1"):
            self.environment["no_proxy"] = exempt
            self.assertNotIn("proxy", self.lab("doctor").stderr)

    def test_what_lab_starts_bypasses_it_and_keeps_the_readers_exceptions(self):
        self.environment["NO_PROXY"] = "example.org"
        self.install("python3")
        self.stub("exercise", 'echo "$no_proxy"')
        (self.root / "tools/exercise").symlink_to(self.bin)
        done = self.lab("exercise", "list")
        self.assertEqual((done.stdout, done.stderr), ("127.0.0.1,localhost,example.org\n", ""))

    def test_the_script_that_counts_tasks_ignores_it(self):
        script = ROOT / "examples/01-queue/completed.py"
        self.assertTrue(self.succeeds(sys.executable, "-B", script, "--server", self.server, "--seconds", "0"))
