"""What the host of all programs owes to whoever runs them: connections, addresses, proxies."""

import http.client
import os
import resource
import socket
import unittest
from unittest import mock

from realtest import Broker, RealTest, wait_for


def few_files():
    """As a shell has it after `ulimit -Sn 1024`."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (1024, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))


class Host(RealTest):
    def test_idle_connections_take_no_file_from_the_disk(self):
        hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
        broker = self.broker("--data-dir", self.folder / "data", "--max-connections", 1000, preexec_fn=few_files)
        idle = [socket.create_connection(("127.0.0.1", broker.port)) for _ in range(990)]
        for connection in idle:
            self.addCleanup(connection.close)
        payload = '"' + "x" * 60_000 + '"'
        for _ in range(300):  # more than one segment of the log
            broker.enqueue(payload)
        more = [socket.create_connection(("127.0.0.1", broker.port)) for _ in range(40)]
        for connection in more:
            self.addCleanup(connection.close)
        self.assertEqual(broker.ask("GET", "/queues")[0], 503)
        for connection in idle + more:
            connection.close()
        wait_for(lambda: broker.ask("GET", "/queues")[0] == 200, "an answer when they have gone")

    def test_programs_find_each_other_by_ipv6(self):
        broker = Broker("--listen", "::1")
        self.addCleanup(broker.clean_up)
        port = broker.wait_for_line(r"listening on http://\[::1\]:(\d+)$").group(1)
        worker = self.start("worker", "--server", f"[::1]:{port}")
        worker.wait_for_line(rf"connected to \[::1\]:{port}")

    def test_a_forwarded_host_is_accepted_once_it_is_in_the_environment(self):
        with mock.patch.dict(os.environ, LAB_ALLOW_HOSTS="one.example, two.example"):
            broker = self.broker()
        for host, status in (("one.example", 200), ("two.example:8080", 200), ("three.example", 421)):
            actual, _, body = broker.ask("GET", "/health", headers={"Host": host})
            self.assertEqual(actual, status, host)
        self.assertIn(b"LAB_ALLOW_HOSTS=three.example ./lab up", body)

    def test_pages_behind_a_proxy_that_speaks_tls(self):
        broker = self.broker("--allow-host", "me.example", "--allow-origin", "http://book.example")
        for host, origin, status in (
            ("me.example", "https://me.example", 200),
            (broker.address, f"http://{broker.address}", 200),
            (broker.address, "http://book.example", 200),
            (broker.address, "http://127.0.0.1:9999", 403),
            ("me.example", "https://other.example", 403),
        ):
            with self.subTest(host=host, origin=origin):
                connection = http.client.HTTPConnection("127.0.0.1", broker.port)
                headers = {"Host": host, "Origin": origin}
                connection.request("POST", "/queues/demo/tasks", '{"payload":1}', headers)
                self.assertEqual(connection.getresponse().status // 100, status // 100)
                connection.close()


if __name__ == "__main__":
    unittest.main()
