"""Raft in Python and TypeScript: on real nodes, under torture, and from a terminal."""

import json
import shlex
import shutil
import subprocess
import sys
import unittest
from pathlib import Path
from urllib.parse import quote

import test_torture
from clustertest import NODE, ClusterTest
from realtest import RealTest, wait_for
from test_other_clients import find_node

EXAMPLE = Path(__file__).resolve().parents[2] / "examples/04-consensus"
STABLE_LEADER = ("--election-timeout-ms", 2000)


def python(folder=EXAMPLE):
    return shlex.join([sys.executable, "-B", str(folder / "node.py")])


def typescript(folder=EXAMPLE):
    return shlex.join([str(find_node()), str(folder / "node.ts")])


def copy_support(folder):
    for file in (*EXAMPLE.glob("*_support.*"), EXAMPLE / "package.json"):
        shutil.copy(file, folder)


def solution(language):
    """With snapshots and sessions."""
    command = [EXAMPLE.parents[1] / "tools/exercise/exercise", "show", "raft-7", "--in", language]
    return subprocess.check_output(command, text=True)


class InPython(ClusterTest):
    core = staticmethod(python)

    def start_cluster(self, *flags):
        cluster = self.cluster(3, "--core", self.core(), *STABLE_LEADER, *flags)
        leader = cluster.wait_for_leader()
        return cluster, leader, next(node for node in cluster.nodes() if node is not leader)

    def test_a_follower_serves_every_operation_and_the_dashboard(self):
        cluster, _, node = self.start_cluster()
        key, value = quote("caf\u00e9\u2028\u2014\u2029"), bytes(range(256))
        cluster.put_until_done(node, key, value)
        status, headers, _ = node.ask("POST", f"/kv/{key}/append", b"!")
        self.assertEqual((status, node.get(key)), (204, value + b"!"))
        self.assertEqual(headers["Raft-Leader"], str(cluster.leader()))
        self.assertEqual(node.put(key, b"", {"If-None-Match": "*"})[0], 412)
        self.assertEqual(node.put(key, b"", {"If-Match": headers["ETag"]})[0], 204)
        self.assertEqual(node.get(key), b"")
        self.assertEqual(node.ask("DELETE", f"/kv/{key}")[0], 204)
        self.assertEqual(node.get(key), 404)

        cluster.put_until_done(node, "alps", b"lake")
        wait_for(lambda: node.get_once("alps", "?consistency=stale") == b"lake", "the follower to apply it")
        [*_, entry] = [one for one in node.ask_json("GET", "/log")["entries"] if one["change"] == "alps = lake"]
        wait_for(lambda: node.cluster()["commit_index"] >= entry["index"], "the dashboard to show the commit")
        self.assertIn(b"<lab-cluster", node.ask("GET", "/")[2])

        for path, headers in (("/sessions", {}), ("/kv/a/append", {"Raft-Session": "1", "Raft-Sequence": "1"})):
            status, _, body = node.ask("POST", path, None, headers)
            self.assertEqual(status, 400)
            self.assertIn(b"This core does not implement sessions", body)

    def test_a_session_survives_a_snapshot_in_chunks_and_a_restart(self):
        copy_support(self.folder)
        for language in ("py", "ts"):
            (self.folder / f"node.{language}").write_text(solution(language))
        cluster = self.cluster(3, "--core", self.core(self.folder), "--keep-entries", 1, "--max-message-bytes", 1)
        cluster.wait_until_ready()
        cluster.kill(3)
        session = wait_for(lambda: json.loads(cluster.nodes()[0].ask("POST", "/sessions")[2]).get("session"), "an ID")

        def append(node, sequence):
            headers = {"Raft-Session": str(session), "Raft-Sequence": str(sequence)}
            return node.ask("POST", "/kv/list/append", b"Bob;", headers)[0]

        wait_for(lambda: append(cluster.nodes()[0], 2) == 204, "the first attempt")
        late = cluster.start(3)
        wait_for(lambda: late.get_once("list", "?consistency=stale") == b"Bob;", "the snapshot")
        cluster.kill_all()
        late = cluster.start(3)
        self.assertGreater(late.cluster()["commit_index"], 0)
        cluster.start(1)
        for sequence, status in ((2, 204), (1, 409), (2**64 - 1, 400)):
            wait_for(lambda sequence=sequence, status=status: append(late, sequence) == status, f"status {status}")
        self.assertEqual(late.get("list"), b"Bob;")

    def test_an_election_is_logged_in_the_words_that_the_book_searches_for(self):
        cluster, leader, _ = self.start_cluster()
        leader.wait_for_line(r"term \d+  is a candidate")
        leader.wait_for_line(r"term \d+  leads the cluster")
        wait_for(lambda: any(node.said(f"votes for node {leader.number}") for node in cluster.nodes()), "a vote")

    def test_writes_survive_failover_and_a_power_failure(self):
        cluster, leader, follower = self.start_cluster("--lose-unsynced", "--lab")
        cluster.put_until_done(leader, "first", b"1")
        cluster.kill(leader.number)
        cluster.put_until_done(follower, "second", b"2")
        cluster.kill_all()
        for number in cluster.numbers:
            cluster.start(number)
        for node in cluster.nodes():
            self.assertEqual((node.get("first"), node.get("second")), (b"1", b"2"))

    def test_a_leader_without_a_majority_times_requests_out(self):
        cluster, leader, _ = self.start_cluster("--request-timeout-ms", 200)
        for number in set(cluster.numbers) - {leader.number}:
            cluster.kill(number)
        self.assertEqual(leader.put("key", b"1")[2], "unknown")
        self.assertEqual(leader.get_once("key"), 503)

    def test_the_earlier_stages_run_in_place_and_break_only_the_next_promise(self):
        for stage, kept, seeds in (("1-election", 2, "9..9"), ("2-log", 4, "0..8")):
            flags = ("--core", self.core(EXAMPLE / "stages" / stage), "--promises", kept + 1, "--seeds", seeds)
            _, output = self.run_to_end(NODE.with_name("raft_promises"), "sim", *flags)
            self.assertIn(f"promises kept: {kept} of {kept + 1}\n", output)


class LostDisk(ClusterTest):
    def test_a_node_with_a_new_folder_is_refused_until_its_own_is_back(self):
        cluster = self.cluster(3, "--core", python())
        folders = [self.folder / f"node-{number}" for number in cluster.numbers]
        records = [folder / "peer-disks" for folder in folders]
        wait_for(lambda: all(file.exists() and file.read_text().count("\n") == 2 for file in records), "all to meet")
        cluster.kill(3)
        cluster.put_until_done(cluster.running[1], "seat", b"ann")
        cluster.kill_all()
        original = folders[1].rename(self.folder / "original")
        cluster.start(2)
        cluster.start(3).wait_for_line("refused node 2.*original data folder.*delete all")
        self.assertEqual([node.get_once("seat") for node in cluster.nodes()], [503, 503])
        cluster.kill(2)
        shutil.rmtree(folders[1])
        original.rename(folders[1])
        self.assertEqual(cluster.start(2).get("seat"), b"ann")

        cluster.kill(3)
        records[2].write_text("1 x\n")
        flags = ("--id", 3, "--port", 0, "--peers", cluster.peers, "--data-dir", folders[2], "--core", python())
        status, output = self.run_to_end(NODE, *flags)
        self.assertEqual(status, 1)
        self.assertIn("peer-disks is damaged", output)

    def test_a_new_cluster_needs_every_node_and_two_new_folders_form_no_second_one(self):
        cluster = self.cluster(3, "--core", python())
        cluster.put_until_done(cluster.running[1], "seat", b"ann")
        wait_for(lambda: not list(self.folder.glob("node-*/awaits-peers")), "all to meet")
        for number in (1, 2):
            cluster.kill(number)
            shutil.rmtree(self.folder / f"node-{number}")
        for _ in range(2):  # the second time, their cores have written
            for node in [cluster.start(number) for number in (1, 2)]:
                node.wait_for_line("not ready: This node is waiting for .*node 3")
                self.assertEqual((node.ask("GET", "/ready")[0], node.get_once("seat")), (503, 503))
            cluster.kill(1)
            cluster.kill(2)
        first = cluster.start(1)
        shutil.rmtree(self.folder / "node-3")
        cluster.running[3].wait_for_line("has been deleted")
        cluster.kill(3)
        cluster.start(3)  # it gets the ID of node 2 from node 1
        cluster.put_until_done(first, "seat", b"bob")

    def test_a_folder_with_writes_but_no_disk_ids_needs_only_a_majority(self):
        cluster = self.cluster(3, "--core", python())
        cluster.put_until_done(cluster.running[1], "seat", b"ann")
        for node in cluster.nodes():
            self.assertEqual(node.get("seat"), b"ann")
        cluster.kill_all()
        for file in self.folder.glob("node-*/peer-disks"):
            file.unlink()
        cluster.start(1)
        self.assertEqual(cluster.start(2).get("seat"), b"ann")


class InTypeScript(InPython):
    core = staticmethod(typescript)


class Flags(RealTest):
    def test_a_core_needs_peers(self):
        status, output = self.run_to_end(NODE, "--id", 1, "--core", python())
        self.assertNotEqual(status, 0)
        self.assertIn("--core needs two or more nodes", output)


class Torture(test_torture.TortureTest):
    system = "consensus"

    def test_both_languages_survive_a_round(self):
        for core, seed in ((python(), 4), (typescript(), 3)):
            with self.subTest(core):
                status, output = self.torture("--rounds", 1, "--seed", seed, "--core", core)
                self.assertEqual(status, 0, output)
                self.assertRegex(output, r"passed: [1-9][\d,]* succeeded")

    def test_a_wrong_core_is_caught_and_named_in_the_command_that_repeats_it(self):
        copy_support(self.folder)
        apply = "self.apply(self.log[self.last_applied].command)"
        (self.folder / "node.py").write_text((EXAMPLE / "node.py").read_text().replace(apply, f"{apply}; {apply}"))
        plan = self.plan(test_torture.SHORT_PLAN.replace(" sessions=1", " sessions=0"))
        status, output = self.torture("--rounds", 1, "--plan", plan, "--core", python(self.folder))
        self.assertEqual(status, 1, output)
        self.assertRegex(output, "(?m)^linearizable: ")
        self.assertRegex(output, r"again: \./lab torture consensus --plan \S+ --core '.*node\.py")


class StoreTorture(test_torture.TortureTest):
    system = "store"

    def test_it_takes_a_core_too(self):
        plan, core = self.plan(test_torture.STORE_PLAN), python(EXAMPLE.with_name("02-store"))
        status, output = self.torture("--rounds", 1, "--plan", plan, "--core", core, "--keep")
        self.assertEqual(status, 0, output)
        [log] = self.folder.glob("torture-*/round-1/node-1.log")
        self.assertIn(core, log.read_text())


if __name__ == "__main__":
    unittest.main()
