"""The store's nodes as processes: copies, levels, a leader that dies, and the clients."""

import json
import re
import shutil
import subprocess
import sys
import unittest

from realtest import BUILD, ROOT, RealTest, Server, free_port, wait_for
from test_other_clients import find_node

NODE = BUILD / "examples/02-store/node"
EXAMPLE = ROOT / "examples/02-store"
NUMBERS = (1, 2, 3)
FLAGS = ("--steady-ms", 500, "--request-timeout-ms", 2000)


class Node(Server):
    def cluster(self) -> dict:
        return self.ask_json("GET", "/cluster")

    def put(self, key: str, value, query=""):
        """The new version, or the reason why not."""
        status, headers, body = self.ask("PUT", f"/kv/{key}{query}", value)
        return headers["ETag"].strip('"') if status == 204 else json.loads(body)["reason"]

    def put_until_done(self, key: str, value, query="") -> str:
        """For a write that may be made twice: on a busy machine a leader may be deposed at any time."""
        version = r"\d+\.\d+"
        return wait_for(lambda: re.fullmatch(version, self.put(key, value, query)), f"a write of {key}")[0]

    def get(self, key: str, query=""):
        """The value, or the reason why not."""
        status, _, body = self.ask("GET", f"/kv/{key}{query}")
        return body if status == 200 else json.loads(body)["reason"]

    def get_when_heard(self, key: str):
        """The same, when enough nodes are heard."""
        [answer] = wait_for(
            lambda: (answer := self.get(key)) not in ("too_few_nodes", "too_old") and [answer],
            f"an answer about {key}",
        )
        return answer


class StoreTest(RealTest):
    flags = ()  # more, for every node

    def setUp(self):
        super().setUp()
        self.ports = [free_port() for _ in range(6)]
        self.peers = ",".join(f"{n}=127.0.0.1:{self.ports[n + 2]}" for n in NUMBERS)
        self.nodes = {}
        for number in NUMBERS:
            self.start_node(number)
        self.wait_for_leader(3)

    def start_node(self, number: int, *more):
        place = ("--id", number, "--port", self.ports[number - 1], "--peers", self.peers)
        data = ("--data-dir", self.folder / str(number))
        node = Node(NODE, *place, *data, *FLAGS, *self.flags, *more)
        self.addCleanup(node.clean_up)
        node.wait_until_it_listens()
        self.nodes[number] = node

    def kill(self, number: int):
        self.nodes.pop(number).kill()

    def wait_for_leader(self, number: int):
        def all_follow():
            return all(node.cluster().get("leader") == number for node in self.nodes.values())

        wait_for(all_follow, f"node {number} to lead")

    def wait_until_equal(self):
        def same():
            return len({node.state()["fingerprint"] for node in self.nodes.values()}) == 1

        wait_for(same, "equal copies")


class Copies(StoreTest):
    def test_any_node_takes_a_write_and_any_node_tells_of_it(self):
        value = bytes(range(256)) * 4096  # 1 MiB, as much as there may be
        for number, node in self.nodes.items():
            version = node.put_until_done(f"by%2F{number}", value)
            for other in self.nodes.values():
                self.assertEqual(other.get_when_heard(f"by%2F{number}"), value)
                self.assertEqual(other.get(f"by%2F{number}", f"?level=one&at-least={version}"), value)
        self.wait_until_equal()

    def test_the_highest_leads_and_nothing_is_lost(self):
        self.nodes[1].put_until_done("a", "1")
        self.kill(3)
        self.wait_for_leader(2)
        self.assertEqual(self.nodes[1].get_when_heard("a"), b"1")
        self.nodes[1].put_until_done("a", "2")
        self.start_node(3)
        self.wait_for_leader(3)
        self.assertEqual(self.nodes[3].get_when_heard("a"), b"2")
        self.wait_until_equal()
        self.assertEqual(self.nodes[3].get("a", "?level=one"), b"2")

    def test_the_level_says_how_many_nodes_take_part(self):
        self.nodes[1].put_until_done("a", "1", "?level=all")
        self.kill(2)
        self.kill(3)
        alone = self.nodes[1]
        self.assertEqual(alone.get("a"), "too_few_nodes")  # when it notices, and not at the time-out
        self.assertEqual(alone.get("a", "?level=one"), b"1")
        self.assertEqual(alone.put("a", "2", "?level=one"), "no_leader")
        self.start_node(2)
        self.wait_for_leader(2)
        self.assertEqual(alone.get_when_heard("a"), b"1")
        self.assertEqual(alone.get("a", "?level=all"), "too_few_nodes")
        self.assertEqual(alone.put("a", "2", "?level=all"), "unknown")
        self.assertEqual(alone.get_when_heard("a"), b"2")  # it was made where it could be

    def test_a_quorum_write_waits_for_a_second_replica(self):
        self.nodes[3].put_until_done("a", "1")
        self.nodes[1].pause()
        self.nodes[2].pause()
        self.assertIn(self.nodes[3].put("a", "2"), ("unknown", "no_leader", "too_few_nodes"))

    def test_one_replica_may_be_stale_but_a_quorum_is_not(self):
        self.nodes[3].put_until_done("a", "old", "?level=all")
        self.kill(1)
        self.nodes[3].put_until_done("a", "new")
        self.kill(2)
        self.kill(3)
        self.start_node(1)
        self.assertEqual(self.nodes[1].get("a", "?level=one"), b"old")
        self.assertEqual(self.nodes[1].get("a"), "too_few_nodes")
        self.start_node(2)
        self.assertEqual(self.nodes[1].get_when_heard("a"), b"new")

    def test_what_cannot_be_is_refused_in_words(self):
        node = self.nodes[1]
        for query in ("?level=two", "?at-least=8", "?at-least=-1.2", "?lvl=one", "?level=one&level=all"):
            self.assertEqual(node.get("a", query), "bad_request", query)
        self.assertEqual(node.get("a"), "no_such_key")
        self.assertEqual(node.get("a", "?level=one&at-least=99.1"), "too_old")


class Disks(StoreTest):
    def lose_disk(self, number: int):
        shutil.rmtree(self.folder / str(number))

    def test_a_cluster_is_founded_when_all_nodes_run(self):
        for number in NUMBERS:
            self.kill(number)
            self.lose_disk(number)
        for number in (2, 3):
            self.start_node(number)
            self.nodes[number].wait_for_line("belongs to no cluster yet")
        wait_for(lambda: self.nodes[2].cluster()["members"][2]["heard"], "node 2 to hear node 3")
        self.assertEqual(self.nodes[2].put("a", "1"), "no_leader")
        self.start_node(1)
        self.wait_for_leader(3)
        self.assertTrue(all(node.cluster()["founded"] for node in self.nodes.values()))
        self.nodes[1].put_until_done("a", "1")

    def test_an_emptied_disk_loses_nothing_and_comes_in_with_a_new_cluster(self):
        self.kill(2)
        self.wait_for_leader(3)
        self.nodes[1].put_until_done("a", "1")  # on the disks of nodes 1 and 3
        for number in range(20):  # more than two nodes compare at a time
            self.nodes[1].put_until_done(f"photo-{number}", bytes(200_000))
        self.kill(1)
        self.kill(3)
        self.lose_disk(3)
        self.start_node(2)
        self.start_node(3)
        for number, line in ((3, r"node 2 at \S+ refuses this node"), (2, r"refused node 3 at \S+")):
            refusal = f"{line}: it has a different disk than the cluster recorded.*--new-cluster"
            self.nodes[number].wait_for_line(refusal)
        self.assertEqual(self.nodes[3].get("a"), "too_few_nodes")
        self.start_node(1)
        self.assertEqual(self.nodes[2].get_when_heard("a"), b"1")

        for number in NUMBERS:
            self.kill(number)
        for number in NUMBERS:
            self.start_node(number, "--new-cluster")
        self.wait_for_leader(3)
        self.wait_until_equal()
        for number in NUMBERS:
            self.kill(number)
        self.start_node(2)
        self.start_node(3)  # a majority is enough, and its new disk is in it
        self.assertEqual(self.nodes[3].get_when_heard("a"), b"1")
        self.nodes[3].put_until_done("a", "2")


class Clients(StoreTest):
    def run_client(self, language: str, *arguments):
        """Exit status and standard output."""
        start = [sys.executable, "-B", EXAMPLE / "client.py"]
        if language == "TypeScript":
            start = [find_node(), EXAMPLE / "client.ts"]
        servers = [flag for port in self.ports[:3] for flag in ("--server", f"127.0.0.1:{port}")]
        done = subprocess.run(
            [*start, *servers, *arguments], stdin=subprocess.DEVNULL, capture_output=True, check=False
        )
        return done.returncode, done.stdout

    def delete_until_done(self, language: str, key: str):
        """One that is sent to a leader that has just died ends as unknown."""
        wait_for(lambda: self.run_client(language, "delete", key)[0] == 0, f"a delete of {key}")

    def test_clients_go_on_when_the_leader_dies(self):
        for language in ("Python", "TypeScript"):
            with self.subTest(language):
                status, said = self.run_client(language, "put", "albums/alps", "lake.jpg")
                self.assertEqual((status, said.split()[0]), (0, b"version"))
                self.kill(3)
                self.assertEqual(self.run_client(language, "get", "albums/alps"), (0, b"lake.jpg"))
                self.delete_until_done(language, "albums/alps")
                self.assertEqual(self.run_client(language, "get", "albums/alps"), (1, b""))
                self.start_node(3)
                self.wait_for_leader(3)


if __name__ == "__main__":
    unittest.main()
