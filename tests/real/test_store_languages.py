"""The store's nodes in Python and TypeScript answer as those in C++ do, and keep its promises."""

import shutil
import sys
import unittest

import test_store
import test_store_operations
from realtest import RealTest, free_port, wait_for
from test_other_clients import find_node

PYTHON = f"'{sys.executable}' -B '{test_store.EXAMPLE}/node.py'"


def typescript() -> str:
    return f"'{find_node()}' '{test_store.EXAMPLE}/node.ts'"


class InPython(test_store.Copies, test_store_operations.Procedures):
    flags = ("--core", PYTHON)


class InTypeScript(test_store.Copies, test_store_operations.Procedures):
    def setUp(self):
        self.flags = ("--core", typescript())
        super().setUp()


class OneNode(RealTest):
    def test_the_first_stage_serves_reads_and_writes(self):
        for program, file in ((sys.executable, "store.py"), (find_node(), "store.ts")):
            with self.subTest(file):
                core = f"'{program}' '{test_store.EXAMPLE}/stages/1-one-node/{file}'"
                place = ("--id", 1, "--port", 0, "--peers", f"1=127.0.0.1:{free_port()}")
                node = test_store.Node(test_store.NODE, *place, "--data-dir", self.folder / file, "--core", core)
                self.addCleanup(node.clean_up)
                node.wait_until_it_listens()
                node.put_until_done("alps", "lake.jpg")
                self.assertEqual((node.get("alps"), node.get("coast")), (b"lake.jpg", "no_such_key"))

    def test_a_stage_reads_the_snapshot_of_another_core(self):
        def serve(core):
            flags = ("--port", 0, "--peers", peers, "--data-dir", self.folder, "--snapshot-bytes", 1024, "--core", core)
            node = test_store.Node(test_store.NODE, *flags)
            self.addCleanup(node.clean_up)
            node.wait_until_it_listens()
            return node

        peers = f"1=127.0.0.1:{free_port()}"
        node = serve(PYTHON)
        node.put_until_done("alps", "lake.jpg")
        wait_for(lambda: node.put_until_done("large", "x" * 1000) and any(self.folder.glob("snapshot*")), "a snapshot")
        for number in range(20):  # until the snapshot is complete
            node.put_until_done("last", str(number))
        for program, file in ((sys.executable, "store.py"), (find_node(), "store.ts")):
            node.stop()
            node = serve(f"'{program}' '{test_store.EXAMPLE}/stages/1-one-node/{file}'")
            self.assertEqual((node.get("alps"), node.get("last")), (b"lake.jpg", b"19"), file)


class Dashboard(test_store.StoreTest):
    flags = ("--core", f"'{sys.executable}' -B '{test_store.EXAMPLE}/stages/3-epochs/store.py'")

    def test_it_shows_the_replicas_of_a_core_that_reports_nothing(self):
        version = self.nodes[3].put_until_done("alps", "lake.jpg", "?level=all")
        self.assertIn(b"<lab-cluster", self.nodes[3].ask("GET", "/")[2])
        others = [{"id": 1, "version": version}, {"id": 2, "version": version}]
        self.assertEqual(self.nodes[3].ask_json("GET", "/copies")["copies"],
                         [{"key": "alps", "version": version, "deleted": False, "others": others}])
        self.kill(1)
        wait_for(lambda: [one["heard"] for one in self.nodes[3].cluster()["members"]] == [False, True, True],
                 "node 1 to be unreachable")

    def test_a_node_without_peers_is_a_candidate_without_a_majority(self):
        self.kill(2)
        self.kill(3)
        wait_for(lambda: self.nodes[1].cluster().get("role") == "candidate", "an election")
        self.assertIs(self.nodes[1].cluster()["hears_majority"], False)
        self.assertEqual(self.nodes[1].ask("GET", "/ready")[0], 503)


class LostDiskTest(test_store.StoreTest):
    def lose_a_disk(self):
        self.nodes[3].put_until_done("alps", "lake.jpg", "?level=all")
        for number in test_store.NUMBERS:
            self.kill(number)
        shutil.rmtree(self.folder / "2")
        self.start_node(2)
        self.start_node(3)


class LostDiskOfACompleteNode(LostDiskTest):
    flags = ("--core", f"'{sys.executable}' -B '{test_store.EXAMPLE}/node.py'")

    def test_a_new_folder_is_refused_until_a_new_cluster_starts(self):
        self.lose_a_disk()
        self.nodes[3].wait_for_line("refused node 2.*--new-cluster")
        self.kill(2)
        self.kill(3)
        for number in test_store.NUMBERS:
            self.start_node(number, "--new-cluster")
        wait_for(lambda: self.nodes[2].get("alps") == b"lake.jpg", "a quorum read")


class LostDiskOfAStage(LostDiskTest):
    flags = ("--core", f"'{sys.executable}' -B '{test_store.EXAMPLE}/stages/4-quorum/store.py'")

    def test_a_stage_refuses_a_new_folder_and_the_flag_for_a_new_cluster(self):
        self.lose_a_disk()
        self.nodes[3].wait_for_line("refused node 2.*original data folder")
        self.assertFalse(self.nodes[3].said("--new-cluster"))
        self.assertEqual(self.nodes[3].get("alps"), "too_old")
        self.kill(3)
        files = {file: file.read_bytes() for file in (self.folder / "3").iterdir() if file.is_file()}
        status, output = self.run_to_end(test_store.NODE, "--data-dir", self.folder / "3", "--new-cluster", *self.flags)
        self.assertEqual(status, 1)
        self.assertIn("does not support --new-cluster", output)
        self.assertEqual([file for file, content in files.items() if file.read_bytes() != content], [])


class InMemory(RealTest):
    def test_a_node_rejoins_and_its_request_numbers_fit(self):
        def start(number, core):
            node = test_store.Node(test_store.NODE, "--id", number, "--port", 0, "--peers", peers, "--in-memory",
                                   "--core", core)
            self.addCleanup(node.clean_up)
            node.wait_until_it_listens()
            return node

        for program, suffix in ((sys.executable, "py"), (find_node(), "ts")):
            for name in ("node", "stages/4-quorum/store"):
                core = f"'{program}' '{test_store.EXAMPLE}/{name}.{suffix}'"
                peers = f"1=127.0.0.1:{free_port()},2=127.0.0.1:{free_port()}"
                first, second = start(1, core), start(2, core)
                second.put_until_done("alps", "lake.jpg")
                first.kill()
                if name != "node":  # the complete node records its peers' disks itself
                    first = start(1, core)
                    wait_for(lambda first=first: first.get("alps") == b"lake.jpg", "a quorum read")
                    first.kill()
                second.kill()


class FixedLeader(test_store.StoreTest):
    flags = ("--core", f"'{sys.executable}' -B '{test_store.EXAMPLE}/stages/2-copies/store.py'")

    def wait_for_leader(self, number):
        """Only a write shows the leader."""
        wait_for(lambda: all(node.ask("GET", "/ready")[0] == 200 for node in self.nodes.values()), "all to meet")

    def test_a_stage_without_heartbeats_shows_its_leader_with_a_write(self):
        view = self.nodes[1].cluster()
        self.assertEqual((set(view), set(view["members"][2])), ({"id", "keys", "members"}, {"id", "address"}))
        self.assertEqual(self.nodes[1].put("alps", "lake.jpg"), "no_leader")
        self.nodes[3].put_until_done("alps", "lake.jpg", "?level=all")
        self.assertEqual(self.nodes[1].get("alps"), b"lake.jpg")
        self.assertEqual([node.cluster()["role"] for node in self.nodes.values()], ["follower", "follower", "leader"])


if __name__ == "__main__":
    unittest.main()
