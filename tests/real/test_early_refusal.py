"""Every HTTP client reports a refusal that arrives while it is still sending, and does not retry."""

import contextlib
import json
import socket
import subprocess
import sys
import tempfile
import threading
import unittest

from realtest import ROOT, RealTest
from test_other_clients import find_node

LARGE = 20_000_000  # more than the kernel buffers
EXAMPLES = ROOT / "examples"
IN_PYTHON = {
    "01-queue": f"print(client.Broker(SERVER, 'q', threading.Event()).ask('/tasks', {{'payload': 'x' * {LARGE}}}))",
    "02-store": f"client.Store([SERVER], 5).put('k', bytes({LARGE}))",
    "04-consensus": f"client.Cluster([SERVER], 5).put('k', bytes({LARGE}), once=False)",
}


class EarlyRefusal(RealTest):
    def assert_reported(self, command_for, lingers=False):
        """The server answers the request's first bytes with 413. It then closes, or lingers as ours do."""
        server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        body = json.dumps({"detail": "the body is too large"})
        response = f"HTTP/1.1 413 Too Large\r\nConnection: close\r\nContent-Length: {len(body)}\r\n\r\n{body}"

        def refuse_once():
            with server.accept()[0] as connection:
                connection.recv(100)
                connection.sendall(response.encode())
                connection.shutdown(socket.SHUT_WR)
                with contextlib.suppress(ConnectionError):
                    while lingers and connection.recv(1 << 16):
                        pass
            server.close()

        threading.Thread(target=refuse_once, daemon=True).start()
        done = subprocess.run(command_for(f"127.0.0.1:{server.getsockname()[1]}"), stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, timeout=60, check=False)
        self.assertRegex(done.stdout, "too.large")
        self.assertNotRegex(done.stdout, "trying again|[uU]nknown")

    def test_the_python_clients_report_it(self):
        for system, call in IN_PYTHON.items():
            with self.subTest(system):
                start = f"import sys, threading; sys.path.append({str(EXAMPLES / system)!r}); import client"
                self.assert_reported(lambda server, start=start, call=call: [
                    sys.executable, "-B", "-c", f"{start}; SERVER = {server!r}; {call}"])

    def test_the_typescript_clients_report_it(self):
        ask = f"import {{ ask }} from {json.dumps(str(EXAMPLES / '01-queue/client.ts'))};"
        self.assert_reported(lambda server: [find_node(), "--input-type=module", "-e", ask + (
            f"console.log(await ask('http://{server}/queues/q/tasks', {{ payload: 'x'.repeat({LARGE}) }}));")], True)
        for system, flags in (("02-store", []), ("04-consensus", ["--no-session"])):
            with self.subTest(system):
                self.assert_reported(lambda server, system=system, flags=flags: [
                    find_node(), EXAMPLES / system / "client.ts", "--server", server, *flags,
                    "put", "k", "x" * 120_000], True)

    def test_the_cpp_producer_reports_it(self):
        """All C++ clients share this connection."""
        tasks = self.enterContext(tempfile.NamedTemporaryFile("w"))
        tasks.write((json.dumps("x" * 60_000) + "\n") * 100)
        tasks.flush()
        status, said = self.run_to_end("producer", "--server", self.broker().address, "--batch", 100,
                                       "--payload-file", tasks.name)
        self.assertEqual(status, 1, said)
        self.assertIn("not stored: payload_too_large; use smaller payloads or a smaller --batch", said)
        self.assertNotIn("trying again", said)


if __name__ == "__main__":
    unittest.main()
