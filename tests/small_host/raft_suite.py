"""What every small host must do with Raft. The tests see only the process, its ports and its data folder."""

import itertools
import json
import os
import random
import shutil
import signal
import socket
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

from cluster import BUILD, GIVE_UP_AFTER_S, ask_any, form, new_cluster, run, start_all, wait_for

FAULT_SECONDS = float(os.environ.get("SMALL_HOST_SECONDS", 0))  # each kind of fault happens at least once
MIB = 2**20
IP_MINTTL = 21
BAD_WRITE_HEADERS = {"If": 400, "If-Match": 400, "If-None-Match": 400, "If-Unmodified-Since": 400, "Range": 400,
                     "Content-Range": 400, "Idempotency-Key": 400, "Content-Encoding": 415}
BAD_REQUESTS = [
    *((status, "POST", "/kv/a/append", b"x", {name: "1"}) for name, status in BAD_WRITE_HEADERS.items()),
    (400, "DELETE", "/kv/a", None, {"If-None-Match": "*"}),
    (400, "PUT", "/kv/a", b"x", {"Raft-Cluster": "1"}),
    (400, "PUT", "/kv/" + "k" * 513, b"x"),
    (400, "PUT", "/kv/%ff", b"x"),
    (400, "PUT", "/kv/%z", b"x"),
    (400, "GET", "/kv/a?consistency=eventual"),
    (400, "GET", "/kv/a?consistancy=stale"),
    (400, "PUT", "/kv/a", b"x", {"If-Match": "17"}),
    (400, "PUT", "/kv/a", b"x", {"If-Match": '"1"', "If-None-Match": "*"}),
    (400, "POST", "/kv/a/append", b"x", {"If-Match": '"1"'}),
    (400, "PUT", "/kv/a", b"x", {"Raft-Session": "1", "Raft-Sequence": "1"}),
    (400, "POST", "/sessions"),
    (403, "POST", "/kv/a/append", b"x", {"Origin": "http://example.test"}),
    (421, "GET", "/kv/a", None, {"Host": "example.test"}),
    (404, "GET", "/metrics"),
    (405, "POST", "/kv/a", b"x"),
    (413, "PUT", "/kv/a", b"x" * (MIB + 1)),
    (413, "PUT", "/kv/a", [b"x" * MIB, b"x"]),  # a list is sent in chunks
    (501, "PUT", "/kv/a", b"0\r\n\r\n", {"Transfer-Encoding": "gzip, chunked"}),
]


def send_raw(port, data):
    """Returns the start of the response, or nothing if the node closes the connection."""
    with socket.create_connection(("127.0.0.1", port), GIVE_UP_AFTER_S) as connection, suppress(ConnectionError):
        connection.sendall(data)
        return connection.recv(12, socket.MSG_WAITALL)
    return b""


def record_operations(process, nodes, stopping):
    """One client's reads and writes, as events for ./lab linearize."""
    events, node = [], nodes[0]
    while not stopping.wait(0.02):
        method, key = random.choice(["GET", "PUT"]), random.choice("abc")
        value = f"{process}-{len(events)}" if method == "PUT" else None
        call = {"process": process, "f": method.lower(), "key": key, "value": value}
        events.append(call | {"type": "invoke", "time": time.monotonic_ns()})
        reply = node.ask(method, f"/kv/{key}", value, timeout=2)
        outcome = {200: "ok", 204: "ok", 404: "ok", 503: "fail", 504: "info", 0: "info"}[reply.status]
        value = reply.body.decode() if reply.status == 200 else value
        events.append(call | {"type": outcome, "value": value, "time": time.monotonic_ns()})
        if outcome != "ok":
            node = random.choice([other for other in nodes if other.process.returncode is None] or nodes)
    return events


def kill_leader(leader, others):
    leader.cut_power()
    ask_any(others, "PUT", "/kv/probe", b"during")
    leader.start()


def pause_leader(leader, others):
    leader.process.send_signal(signal.SIGSTOP)
    ask_any(others, "PUT", "/kv/probe", b"during")
    leader.process.send_signal(signal.SIGCONT)


def kill_all(leader, others):
    for node in (leader, *others):
        node.cut_power()
    start_all([leader, *others])


class RaftHostTests:
    command: list  # starts a node, given flags
    oversized_message = b"x" * 17 * MIB

    def cluster(self, count):
        return start_all(new_cluster(self, self.command, count))

    def lone_node(self):
        """One of two nodes, which is not started yet."""
        return new_cluster(self, self.command, 2)[0]

    def assert_refuses(self, command, words, status=1):
        done = run(*command)
        self.assertEqual(done.returncode, status, done.stderr)
        self.assertIn(words, done.stderr)

    def test_keys_can_be_written_read_and_deleted(self):
        nodes = self.cluster(2)

        def ask(*request):
            return ask_any(nodes, *request)[1]

        key, value = "/kv/caf%C3%A9%2F%0A%E2%80%A8", bytes(range(256))
        self.assertEqual(ask("GET", key).status, 404)
        version = ask("PUT", key, [value[:99], value[99:]], {"Content-Encoding": "identity"}).headers["ETag"]
        self.assertEqual(ask("GET", key).headers["ETag"], version)
        self.assertEqual(ask("PUT", key, b"", {"If-None-Match": "*"}).status, 412)
        self.assertEqual(ask("POST", f"{key}/append", b"!").status, 204)
        self.assertEqual(ask("DELETE", key, None, {"If-Match": version}).status, 412)
        found = ask("GET", key)
        self.assertEqual(found.body, value + b"!")
        self.assertEqual(ask("DELETE", key, None, {"If-Match": found.headers["ETag"]}).status, 204)
        self.assertEqual(ask("GET", key).status, 404)

    def test_a_follower_names_the_leader_and_serves_stale_reads(self):
        nodes, value = self.cluster(2), random.randbytes(MIB)  # more than one read from a socket returns

        def refusal():  # repeated if the leader changes meanwhile
            leader, _ = ask_any(nodes, "GET", "/kv/a")
            reply, state = nodes[2 - leader.id].ask("GET", "/kv/a"), leader.ask("GET", "/cluster").json
            return reply.headers["Raft-Leader"] == str(leader.id) and state["role"] == "leader" and (reply, state)

        reply, state = wait_for(refusal, "a follower that names the leader")
        self.assertEqual((reply.status, reply.json["outcome"]), (503, "not_done"))
        self.assertIn(f"node {state['id']}", reply.json["detail"])
        nodes[state["id"] - 1].wait_for_output(f"term {state['term']}: node {state['id']} is the leader")
        leader, _ = ask_any(nodes, "PUT", "/kv/a", value)
        wait_for(lambda: nodes[2 - leader.id].ask("GET", "/kv/a?consistency=stale").body == value, "the stale read")

    def test_a_paused_follower_blocks_nobody_and_catches_up(self):
        *others, paused = self.cluster(3)
        ask_any([*others, paused], "PUT", "/kv/a", b"first")
        paused.process.send_signal(signal.SIGSTOP)
        for number in range(200):  # with the repeats in each heartbeat, this fills the buffers of the connection
            ask_any(others, "PUT", "/kv/a", value := bytes([number]) * 10_000)
        paused.process.send_signal(signal.SIGCONT)
        wait_for(lambda: paused.ask("GET", "/kv/a?consistency=stale").body == value, "the last value")

    def test_a_follower_catches_up_in_batches_that_suit_a_slow_link(self):
        """A follower syncs each message's entries at once, so the growth of its log shows the size of a batch."""
        *others, late = form(new_cluster(self, self.command, 3))
        late.kill()
        for number in range(30):
            ask_any(others, "PUT", f"/kv/{number}", b"x" * 10_000)
        late.start()
        wait_for(lambda: late.ask("GET", "/kv/29?consistency=stale").status == 200, "the last value")
        sizes = [int(line) for line in (late.home / "synced.history").read_text().split()]
        self.assertLess(max(after - before for before, after in itertools.pairwise(sizes)), 50_000)

    def test_bad_input_gets_an_error_and_the_node_keeps_running(self):
        node = self.lone_node().start()
        for status, *request in BAD_REQUESTS:
            with self.subTest(request=str(request)[:100]):
                reply = node.ask(*request)
                self.assertEqual(reply.status, status)
                self.assertEqual(reply.json["outcome"], "not_done")
        put = b"PUT /kv/a HTTP/1.1\r\nHost: localhost\r\n"
        for status, head in [(400, b"hello"), (400, put + b"Content-Length: -1"), (431, put + b"X: " + b"x" * 20_000),
                             (400, put + b"Transfer-Encoding: chunked\r\n\r\n-1"),
                             (200, b"GET /health HTTP/1.0"), (100, put + b"Content-Length: 5\r\nExpect: 100-continue")]:
            self.assertEqual(send_raw(node.port, head + b"\r\n\r\n"), b"HTTP/1.1 %d" % status)
        for garbage in (put + b"\r\n", b"null" + b" " * 50 + b"\n", self.oversized_message):
            self.assertEqual(send_raw(node.peer_port, garbage).strip(b"\n"), b"")  # apart from keepalive bytes
        node.wait_for_output("because it exceeds 16 MiB")
        self.assertEqual(node.ask("GET", "/health").status, 200)

    def test_it_listens_only_on_the_loopback_address(self):
        node = self.lone_node().start()
        for port in (node.port, node.peer_port):
            self.assertIn(f"0100007F:{port:04X} 00000000:0000 0A", Path("/proc/net/tcp").read_text())

    def test_each_outage_of_a_peer_is_reported_once(self):
        node, peer = new_cluster(self, self.command, 2)
        report = f"cannot reach node 2 at 127.0.0.1:{peer.peer_port}: connection refused"
        node.start().wait_for_output("term 3")
        peer.start()
        node.wait_for_output("Connected to node 2")
        self.assertEqual(node.output().lower().count(report), 1)
        peer.kill()
        wait_for(lambda: node.output().count("Cannot reach node 2") >= 2, "a report of the second outage")

    def test_a_node_warns_if_it_does_not_listen_on_its_own_address(self):
        for name, listen, warns in [("127.0.0.2", "127.0.0.1", True), ("127.0.0.2", "127.0.0.2", False),
                                    ("localhost", "127.0.0.1", False)]:
            node = self.lone_node()
            node.command = [str(word).replace("=1=127.0.0.1", f"=1={name}") for word in node.command]
            node.command.append(f"--peer-listen={listen}")
            self.assertEqual("--peer-listen" in node.start().output(), warns, node.output())

    def test_a_silent_connection_is_replaced(self):
        node, peer = new_cluster(self, self.command, 2)
        listener = self.enterContext(socket.create_server(("127.0.0.1", peer.peer_port)))
        listener.settimeout(GIVE_UP_AFTER_S)
        node.start()
        silent = self.enterContext(listener.accept()[0])
        silent.setsockopt(socket.IPPROTO_IP, IP_MINTTL, 255)  # the kernel now drops this connection's packets
        replacement = self.enterContext(listener.accept()[0])
        replacement.settimeout(GIVE_UP_AFTER_S)
        self.assertTrue(replacement.recv(1))

    def test_bad_flags_are_named(self):
        command = self.lone_node().command
        for flag in ("--id=3", "--port=70000", "--port=x", "--peers=1=nowhere", "--peers=1=a:1,1=a:2", "--colour=red"):
            name = flag.partition("=")[0]
            self.assert_refuses([word for word in command if not str(word).startswith(f"{name}=")] + [flag], name, 2)
        self.assertIn("no dashboard", run(*self.command, "--help").stdout)

    def test_a_port_that_is_taken_is_named(self):
        node = self.lone_node()
        with socket.create_server(("127.0.0.1", node.port)):
            self.assert_refuses(node.command, str(node.port))

    def test_a_torn_record_is_dropped_and_the_log_stays_usable(self):
        nodes = self.cluster(2)
        ask_any(nodes, "PUT", "/kv/a", b"kept")
        ask_any(nodes, "PUT", "/kv/b", b"torn")
        for node in nodes:
            node.kill()
            os.truncate(node.log, node.log.stat().st_size - 3)
        self.assertIn("torn", start_all(nodes)[0].output())
        ask_any(nodes, "PUT", "/kv/c", b"later")
        kill_all(nodes[0], nodes[1:])
        self.assertIn("(incarnation 3)", nodes[0].output())
        nodes[0].wait_for_output("Recovered the log")
        self.assertEqual([ask_any(nodes, "GET", f"/kv/{key}")[1].body for key in "ac"], [b"kept", b"later"])

    def test_a_folder_that_is_in_use_foreign_or_damaged_is_refused(self):
        node, other = new_cluster(self, self.command, 2)
        node.start().wait_for_output("term 2: node 1 starts an election")
        intruder = [*other.command[:-1], f"--data-dir={node.data}"]
        self.assert_refuses(intruder, "in use")
        node.cut_power()
        intact = node.log.read_bytes()
        self.assert_refuses(intruder, "belongs to")
        self.assertEqual(node.log.read_bytes(), intact)
        for position in (0, len(intact) // 2, len(intact) - 5):
            damaged = bytearray(intact)
            damaged[position] ^= 1
            node.log.write_bytes(damaged)
            self.assert_refuses(node.command, "damaged")
            self.assertEqual(node.log.read_bytes(), damaged)

    def test_a_node_that_has_lost_its_log_is_ignored_until_it_has_that_log_again(self):
        first, second, third = nodes = self.cluster(3)
        ask_any(nodes, "PUT", "/kv/seat", b"free")
        wait_for(lambda: all(node.ask("GET", "/kv/seat?consistency=stale").status == 200 for node in nodes), "copies")
        third.kill()
        ask_any([first, second], "PUT", "/kv/seat", b"ann")
        first.kill()
        second.kill()
        kept = second.data.rename(second.home / "kept")
        start_all([second, third])
        for node, other in ((second, third), (third, second)):
            node.wait_for_output(f"Ignoring node {other.id}: either node 2 has lost its log")
            self.assertIn(f"This node's data is in {node.data}.", node.output())
            wait_for(lambda node=node: node.output().count("starts an election") >= 3, "elections that fail")
        self.assertNotIn("is the leader", second.output() + third.output())
        second.kill()
        shutil.rmtree(second.data)
        kept.rename(second.data)
        second.start()
        self.assertEqual(ask_any([second, third], "GET", "/kv/seat")[1].body, b"ann")

    def test_a_new_cluster_needs_every_node_even_after_its_cores_have_written(self):
        first, second, third = new_cluster(self, self.command, 3)
        for _ in range(2):
            first.kill()
            second.kill()
            for node in start_all([first, second]):
                node.wait_for_output("Waiting for node 3,")
                wait_for(lambda node=node: node.output().count("starts an election") >= 3, "elections that fail")
            self.assertNotIn("is the leader", first.output() + second.output())
        second.kill()  # node 1 passes its ID on
        self.assertEqual(ask_any([first, third.start()], "PUT", "/kv/a", b"1")[1].status, 204)

    def test_two_new_folders_form_no_second_cluster_until_the_third_is_new_too(self):
        *others, old = nodes = form(new_cluster(self, self.command, 3))
        for node in others:
            node.kill()
            shutil.rmtree(node.data)
        for node in start_all(others):
            node.wait_for_output("Ignoring node 3")
            wait_for(lambda node=node: node.output().count("starts an election") >= 3, "elections that fail")
        self.assertEqual([node.ask("PUT", "/kv/a", b"1").status for node in others], [503, 503])
        old.kill()
        shutil.rmtree(old.data)
        old.start()
        self.assertEqual(ask_any(nodes, "PUT", "/kv/a", b"1")[1].status, 204)

    def test_a_node_stops_when_its_log_is_deleted_but_not_when_it_is_moved_or_linked(self):
        nodes = self.cluster(2)
        moved = nodes[0].data.rename(nodes[0].home / "moved")
        os.link(moved / "log", backup := nodes[0].home / "backup")
        ask_any(nodes, "PUT", "/kv/a", b"kept")
        backup.unlink()
        ask_any(nodes, "PUT", "/kv/a", b"kept")
        shutil.rmtree(moved)
        self.assertNotIn(204, [node.ask("PUT", "/kv/a", b"lost").status for node in nodes])
        self.assertEqual(nodes[0].process.wait(GIVE_UP_AFTER_S), 1)
        self.assertIn("has been deleted", nodes[0].output())

    def test_a_log_that_never_had_a_link_does_not_count_as_deleted(self):
        node, unlinked = self.lone_node(), self.enterContext(tempfile.TemporaryFile())
        node.data.mkdir(parents=True)
        node.log.symlink_to(f"/proc/{os.getpid()}/fd/{unlinked.fileno()}")  # like a file system that reports no links
        node.start().wait_for_output("term 2")

    def test_only_the_nodes_own_first_record_is_dropped_as_torn(self):
        node = self.lone_node().start()
        node.kill()
        own = node.log.read_bytes()
        for foreign in (b"LABW\1\0\2\0", b"notes", b'{"type": "opened"}\n', b"\xef\xbb\xbf" + own):
            node.log.write_bytes(foreign)
            self.assert_refuses(node.command, "another program")
            self.assertEqual(node.log.read_bytes(), foreign)
        for torn in (own[:25], own[:25] + bytes(3)):
            node.log.write_bytes(torn)
            node.start().wait_for_output("Started empty")
            node.kill()

    def test_a_full_servers_folder_is_refused(self):
        node = self.lone_node()
        node.data.mkdir(parents=True)
        (node.data / "identity").touch()
        self.assert_refuses(node.command, "full server")
        self.assertFalse(node.log.exists())

    def test_nothing_is_acknowledged_before_its_sync_and_a_failed_sync_stops_the_node(self):
        """With two nodes, a write needs both disks. It succeeds only if the sync is missing, late or ignored."""
        nodes = self.cluster(2)
        for role in ("follower", "leader"):
            leader, _ = ask_any(nodes, "PUT", "/kv/a", b"durable")
            broken = leader if role == "leader" else nodes[2 - leader.id]
            broken.break_disk()
            self.assertIn(leader.ask("PUT", "/kv/a", b"lost").status, (0, 503, 504), f"the {role} has not synced")
            nodes[2 - broken.id].ask("PUT", "/kv/a", b"lost", timeout=0.5)  # in case the leader has changed
            broken.ask("PUT", "/kv/a", b"lost")
            self.assertEqual(broken.process.wait(GIVE_UP_AFTER_S), 1)
            self.assertIn("sync", broken.output())
            broken.start()

    def test_histories_under_power_failures_and_pauses_are_linearizable(self):
        nodes, stopping, faults = self.cluster(3), threading.Event(), (kill_leader, pause_leader, kill_all)
        pool = self.enterContext(ThreadPoolExecutor(3))
        self.addCleanup(stopping.set)
        clients = [pool.submit(record_operations, process, nodes, stopping) for process in range(3)]
        end = time.monotonic() + FAULT_SECONDS
        for count in itertools.count():
            leader, reply = ask_any(nodes, "PUT", f"/kv/after-{count}", b"written")
            self.assertEqual(reply.status, 204)
            time.sleep(random.uniform(0.5, 1))
            if count >= len(faults) and time.monotonic() > end:
                break
            faults[count % len(faults)](leader, [node for node in nodes if node is not leader])
        stopping.set()
        for number in range(count):
            self.assertEqual(ask_any(nodes, "GET", f"/kv/after-{number}")[1].body, b"written")
        events = sorted((event for client in clients for event in client.result()), key=lambda event: event["time"])
        history = nodes[0].home / "history.json"
        history.write_text(json.dumps(events))
        done = run(BUILD / "tools/linearize/linearize", history, "--model", "kv")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        print(f"{count} faults: {done.stdout}")
