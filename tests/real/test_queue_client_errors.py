"""In every language, a producer or worker logs why it retries, and exits if retrying cannot help."""

import itertools
import json
import os

from realtest import free_port, wait_for
from scripted import NO_JSON, Scripted
from test_other_clients import ClientTest

LANGUAGES = ("C++", "Python", "TypeScript")
CLIENTS = list(itertools.product(LANGUAGES, ("producer", "worker")))
FORBIDDEN = (403, {}, b'{"detail": "not for you"}')


class ClientErrors(ClientTest):
    def scripted(self, *responses):
        server = Scripted(responses)
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server

    def assert_fails(self, client, *causes):
        self.assertGreater(client.wait(), 0, client.lines)
        self.assertFalse(client.said("Traceback"), client.lines)
        for cause in causes:
            self.assertTrue(client.said(cause), client.lines)

    def test_a_malformed_address_is_not_retried(self):
        for language, address in itertools.product(LANGUAGES, ("http://127.0.0.1:4100", "127.0.0.1:99999", "")):
            with self.subTest(language=language, address=address):
                self.assert_fails(self.client(language, "worker", address), "--server")

    def test_an_unreachable_broker_is_logged(self):
        for language, role in CLIENTS:
            with self.subTest(language=language, role=role):
                address = f"127.0.0.1:{free_port()}"
                client = self.client(language, role, address)
                client.wait_for_line(f"(?i){address}.*refused.*trying again")
                client.kill()

    def test_a_temporary_error_is_logged_and_a_permanent_one_ends_the_program(self):
        for language, role in CLIENTS:
            with self.subTest(language=language, role=role):
                server = self.scripted((429, {}, NO_JSON), *[FORBIDDEN] * 1000)
                client = self.client(language, role, server.address, *(("--count", 1) if role == "producer" else ()))
                self.assert_fails(client, "status 429", "trying again", "not for you")

    def test_a_server_that_is_not_a_broker_ends_the_program(self):
        for (language, role), body in itertools.product(CLIENTS, (b"null", b"{}")):
            with self.subTest(language=language, role=role, body=body):
                server = self.scripted(*[(200, {}, body)] * 1000)
                self.assert_fails(self.client(language, role, server.address), "not from a queue broker")

    def test_a_name_in_another_script_or_encoding_is_explained(self):
        broker = self.broker()
        for language, name in itertools.product(LANGUAGES, ("\u5199\u771f", os.fsdecode(b"caf\xe9"))):
            with self.subTest(language=language, name=ascii(name)):
                self.assert_fails(self.client(language, "producer", broker.address, "--queue", name), "a name is")

    def test_unusual_json_does_not_stop_a_worker(self):
        for language in LANGUAGES:
            with self.subTest(language):
                broker = self.broker()
                body = '{"payload":{"photo":"a.jpg","width":1,"by":"\u5199\u771f","n":' + "9" * 5000 + "}}"
                broker.ask_json("POST", "/queues/demo/tasks", body.encode())
                worker = self.client(language, "worker", broker.address, "--work-ms", 1)
                worker.wait_for_line("task 1  done in")
                worker.kill()

    def test_interrupted_work_is_never_acked(self):
        task = {"id": "1", "lease": "1-1", "payload": {"photo": "a.jpg", "width": 1}}
        for language in ("Python", "TypeScript"):
            with self.subTest(language):
                leased = (200, {}, json.dumps({"tasks": [task]}).encode())
                server = self.scripted(leased, FORBIDDEN, (204, {}, b""), FORBIDDEN)
                self.client(language, "worker", server.address, "--work-ms", 3_600_000, "--visibility-ms", 30).wait()
                self.assertEqual(server.seen[2][0], "POST /queues/demo/tasks/1/nack")

    def test_a_worker_continues_after_the_broker_is_reset(self):
        for language in LANGUAGES:
            with self.subTest(language):
                broker = self.broker(port=free_port())
                broker.enqueue()
                worker = self.client(language, "worker", broker.address, "--work-ms", 1)
                worker.wait_for_line("task 1  done in")
                broker.kill()
                empty = self.broker(port=broker.port)
                empty.enqueue()
                wait_for(lambda empty=empty: empty.counts()["completed"] == 1, "the new task")
                worker.kill()

    def test_a_producer_drops_nothing_while_the_broker_is_down(self):
        port = free_port()
        producer = self.start("producer", "--server", f"127.0.0.1:{port}", "--rate", 100_000, "--count", 1100)
        producer.wait_for_line("waiting for the broker")
        broker = self.broker(port=port)
        self.assertEqual(producer.wait(), 0, producer.lines)
        self.assertEqual(broker.counts()["pending"], 1100)
