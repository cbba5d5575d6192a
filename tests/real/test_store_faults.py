"""The store's cores in all three languages with unhealthy nodes and replaced disks. All times are virtual."""

import copy
import sys
import unittest

from realtest import BUILD, ROOT
from store_cores import IDS, Cores, Disk
from test_other_clients import find_node

EXAMPLE = ROOT / "examples/02-store"
FAILOVER_MS = 900  # the failure timeout, two heartbeats and an election
FULL = {"type": "room", "available": False}


class InCpp(unittest.TestCase):
    def command(self) -> list:
        return [BUILD / "examples/02-store/store_stdio"]

    def setUp(self):
        self.cores = Cores(self.command())
        self.addCleanup(self.cores.close)
        self.cores.start(*IDS)
        self.cores.run_until_led_by(3)

    def write(self, node: int, key: str, value: bytes, level="quorum"):
        self.assertEqual(self.cores.ask(node, key, value, level), "written")

    def restart(self, *nodes: int, **options) -> int:
        self.cores.stop(*nodes)
        self.cores.start(*nodes, **options)
        return self.cores.run_until_led_by(3)

    def assert_node_2_takes_over_for_good(self):
        self.assertLessEqual(self.cores.run_until_led_by(2, 1, 2), FAILOVER_MS)
        epoch = self.cores.heartbeats[2]["epoch"]
        self.cores.run(7000)
        self.write(1, "alps", b"peak")
        self.assertEqual(self.cores.heartbeats[2]["epoch"], epoch)

    def test_a_crashed_leader_is_replaced(self):
        self.cores.stop(3)
        self.assert_node_2_takes_over_for_good()

    def test_a_leader_that_cannot_receive_is_replaced(self):
        self.cores.drops = lambda sender, to, message: to == 3
        self.assert_node_2_takes_over_for_good()

    def test_a_leader_with_a_full_disk_is_replaced_until_it_has_space(self):
        self.cores.step(3, FULL)
        self.assert_node_2_takes_over_for_good()
        self.assertEqual(self.cores.ask(3, "alps"), "no_room")
        self.assertEqual(self.cores.ask(1, "alps", b"lake", "all"), "no_room")
        self.cores.step(3, FULL | {"available": True})
        self.cores.run_until_led_by(3)
        self.assertEqual(self.cores.ask(3, "alps", level="one"), b"peak")

    def test_a_put_changes_nothing_while_one_follower_is_full_and_the_other_is_down(self):
        self.write(3, "alps", b"lake", "all")
        self.cores.step(1, FULL)
        self.cores.stop(2)
        self.cores.run(FAILOVER_MS)
        self.assertEqual(self.cores.ask(3, "alps", b"peak"), "no_room")
        self.assertEqual([self.cores.ask(node, "alps") for node in (1, 3)], [b"lake", b"lake"])

    def test_a_leader_with_a_stalled_disk_is_replaced_until_it_recovers(self):
        for disk_ms in (10**9, 3000):
            self.cores.disk_ms[3] = disk_ms
            request = self.cores.send(3, "alps", b"lake")
            self.assert_node_2_takes_over_for_good()
            self.assertIn(request, self.cores.replies)
            self.cores.disk_ms[3] = 0
            self.cores.run_until_led_by(3)

    def test_there_is_a_leader_when_every_disk_is_slow_or_full(self):
        self.cores.disk_ms = dict.fromkeys(IDS, 800)
        self.restart(*IDS)
        self.cores.run(10_000)
        self.write(1, "alps", b"lake")
        for node in IDS:
            self.cores.step(node, FULL)
        self.cores.run(1000)
        self.assertEqual(self.cores.ask(1, "alps", b"peak"), "no_room")

    def test_heartbeats_stuck_behind_values_cause_no_election(self):
        epoch = self.cores.heartbeats[3]["epoch"]
        self.cores.drops = lambda sender, to, message: sender == 3 and message["type"] == "heartbeat"
        for _ in range(50):
            self.write(3, "alps", b"lake")
        self.assertEqual({said["epoch"] for said in self.cores.heartbeats.values()}, {epoch})

    def test_a_disk_that_is_busy_with_large_values_causes_no_election(self):
        epoch = self.cores.heartbeats[3]["epoch"]
        self.cores.disk_ms[3] = 700
        for _ in range(3):
            self.cores.send(3, "alps", bytes(1 << 20))
        self.cores.run(700)
        self.cores.disk_ms[3] = 0
        self.cores.run(1000)
        self.assertEqual(self.cores.heartbeats[3]["epoch"], epoch)

    def test_a_read_survives_lost_messages(self):
        self.write(1, "alps", b"lake")
        until_ms = self.cores.now_ms + 100
        self.cores.drops = lambda *_: self.cores.now_ms < until_ms
        self.assertEqual(self.cores.ask(1, "alps"), b"lake")

    def test_a_read_repeats_a_write_back_that_its_busy_disk_dropped(self):
        self.restart(1, max_unsaved_bytes="1000")
        self.cores.run(1000)
        self.cores.drops = lambda sender, to, message: message["type"] == "compare"  # only the read can repair
        self.cores.disk_ms[1] = 300
        self.write(3, "rome", bytes(1000))
        self.write(3, "alps", b"lake")
        self.assertEqual(self.cores.ask(1, "alps"), b"lake")

    def test_a_new_cluster_starts_above_the_epochs_of_stored_entries(self):
        self.cores.disks = {node: Disk() for node in IDS}
        entry = {"type": "entry", "key": "alps", "version": {"epoch": "90", "number": "7"}, "value": ""}
        self.cores.disks[1].stored["snapshot"] = [entry]
        self.restart(*IDS, new_cluster=True)
        self.write(1, "alps", b"new", "all")
        self.assertEqual(self.cores.ask(2, "alps", level="all"), b"new")

    def test_a_new_disk_is_filled_faster_than_one_chunk_per_heartbeat(self):
        keys = [f"湖\u2028{number}" for number in range(400)]  # 40 chunks
        for first in range(0, len(keys), 50):
            for key in keys[first : first + 50]:
                self.cores.send(3, key, b"lake")
            self.cores.run(100)
        self.cores.disks[1] = Disk()
        self.assertLess(self.restart(*IDS, new_cluster=True), 2500)
        self.assertEqual({self.cores.ask(1, key, level="one") for key in keys}, {b"lake"})

    def test_the_log_stays_short_when_restarts_come_before_snapshots(self):
        for _ in range(10):
            self.write(3, "alps", bytes(20_000), "all")
            self.restart(*IDS)
        records = [record for write in self.cores.disks[3].stored["log"] for record in write["records"]]
        self.assertLessEqual(sum(record["type"] == "entry" for record in records), 4)

    def test_an_idle_cluster_stops_writing(self):
        self.cores.run(1000)
        before = copy.deepcopy(self.cores.disks)
        self.cores.run(1000)
        self.assertEqual(self.cores.disks, before)

    def test_a_rolled_back_disk_is_excluded_until_there_is_a_new_cluster(self):
        cores = self.cores
        self.write(3, "alps", b"old", "all")
        backup = copy.deepcopy(cores.disks[3])
        cores.drops = lambda sender, to, message: to == 1 and "entry" in message
        self.write(3, "alps", b"new")  # node 1 only sees that the other disks advance
        cores.run(300)
        cores.stop(*IDS)
        cores.disks[3] = backup
        cores.start(1, 3)
        cores.drops = lambda sender, to, message: sender == 1 and message["type"] == "heartbeat"
        cores.run(100)
        self.assertEqual(cores.ask(1, "alps"), "too_old")
        cores.drops = lambda *_: False
        for new_cluster in (False, False, True):  # restarting only that node does not help
            cores.run(500)
            cores.stop(3)
            cores.start(3, new_cluster=new_cluster)
            cores.run(1000)
            self.assertEqual(cores.heartbeats[3].get("disk_fault"), "rolled_back")
            self.assertEqual(cores.ask(1, "alps"), "too_few_nodes")
        cores.start(2)
        cores.run_until_led_by(2, 1, 2)
        self.restart(*IDS, new_cluster=True)
        self.restart(*IDS)
        self.assertEqual(cores.ask(3, "alps", level="all"), b"new")


class InPython(InCpp):
    def command(self) -> list:
        return [sys.executable, "-B", EXAMPLE / "node.py"]


class InTypeScript(InCpp):
    def command(self) -> list:
        return [find_node(), EXAMPLE / "node.ts"]


if __name__ == "__main__":
    unittest.main()
