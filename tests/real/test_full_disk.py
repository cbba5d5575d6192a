"""A disk that really is full: a node refuses new data, still takes what frees data, and says why.

Mounting a small file system takes root and a loop device. Without them, lib/net's
NodeOnSlowDisk.TellsTheCoreWhenTheDiskIsFull... shows the same on a simulated disk."""

import contextlib
import json
import os
import shutil
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor

from clustertest import Cluster
from realtest import BUILD, RealTest, Server, free_port, wait_for
from test_chat import WebSocket

TASK = {"payload": "x" * 60_000}


def fill(disk, left_bytes=0):
    with (disk / "photos").open("wb") as photos:
        os.posix_fallocate(photos.fileno(), 0, shutil.disk_usage(disk).free - left_bytes)


class OnSmallDisk(RealTest):
    def mount(self, kind, mib=256, mkfs_flags=()):
        image, disk = self.folder / "image", self.folder / "disk"
        disk.mkdir()
        with image.open("wb") as file:
            file.truncate(mib << 20)
        subprocess.run([f"/sbin/mkfs.{kind}", "-q", *mkfs_flags, image], check=True, capture_output=True)
        mount = ["mount", "-o", "loop", image, disk]
        mounted = subprocess.run(mount, capture_output=True, text=True, check=False)
        if mounted.returncode != 0:
            self.skipTest(f"needs loop-mount: {kind} cannot be mounted here: {mounted.stderr}")
        self.addCleanup(subprocess.run, ["umount", disk], check=True)
        return disk

    def serve(self, program, *flags):
        node = Server(BUILD / "examples" / program, "--port", 0, *flags)
        self.addCleanup(node.clean_up)
        node.wait_until_it_listens()
        return node


class FullDisk(OnSmallDisk):
    def go_on_when_full(self, kind):
        disk = self.mount(kind)
        broker = self.broker("--data-dir", disk / "data")
        for _ in range(20):
            broker.enqueue()
        wait_for((disk / "data/reserve").exists, "the reserve")
        with (disk / "photos").open("wb", buffering=0) as photos, contextlib.suppress(OSError):
            while photos.write(bytes(1 << 20)):
                os.fsync(photos.fileno())

        def upload():
            return broker.ask("POST", "/queues/demo/tasks", TASK)[0]

        while (status := upload()) < 400:
            pass
        self.assertEqual(status, 507)
        self.assertEqual(broker.ask_json("GET", "/health"), {"status": "disk_full"})
        broker.wait_for_line(r"new data is rejected\. \d+ bytes are available, and the node needs about \d+ free bytes")
        broker.wait_for_line("not ready: The disk is full")
        self.assertEqual(broker.ask("GET", "/ready")[0], 503)
        for _ in range(20):
            self.assertEqual(broker.end(broker.lease()[0])[0], 204)
        (disk / "photos").unlink()
        os.sync()
        wait_for(lambda: upload() < 400, "room for a task")
        broker.wait_for_line("ready again")

    def test_acks_are_taken_on_a_full_ext4(self):
        self.go_on_when_full("ext4")

    def test_acks_are_taken_on_a_full_btrfs_which_copies_on_write(self):
        self.go_on_when_full("btrfs")

    def test_root_can_use_the_reserved_blocks(self):
        disk = self.mount("ext4", 512, mkfs_flags=["-m", "50"])
        fill(disk)
        broker = self.broker("--data-dir", disk / "data")
        for _ in range(600):  # more than two segments
            self.assertLess(broker.ask("POST", "/queues/demo/tasks", TASK)[0], 400)


class SnapshotDoesNotFit(OnSmallDisk):
    """Each system stores 30 MB, and then another file leaves less space than that."""

    def fill_restart_and_free(self, command, value_bytes, write):
        """`write(node, number)` returns False if the disk is full. Returns the node and the number of writes."""
        disk = self.mount("ext4")
        command = (*command, "--data-dir", disk / "data")
        node = self.serve(*command)
        count = 0
        while write(node, count):
            count += 1
            if count == 30_000_000 // value_bytes:
                fill(disk)
        for _ in range(2):
            node.wait_for_line(r"a snapshot does not fit on the disk\. \d+ bytes are available")
            self.assertGreater(node.metrics()["lab_snapshots_abandoned_total"], 0)
            self.assertFalse(write(node, count))
            self.assertEqual(node.kill(), -9, node.lines[-5:])
            node = self.serve(*command)
            node.wait_for_line("recovered .*a log of length")
        (disk / "photos").unlink()
        os.sync()
        wait_for(lambda: write(node, count), "a write")
        return node, count + 1

    def test_the_queue_node_keeps_running_and_loses_nothing(self):
        def write(node, _):
            return node.ask("POST", "/queues/demo/tasks", TASK)[0] != 507

        node, count = self.fill_restart_and_free(["01-queue/broker"], 60_000, write)
        self.assertEqual(node.ask_json("GET", "/queues/demo")["pending"], count)

    def check_keys(self, program):
        def value(number):
            return b"%10d" % number * 25_000

        def write(node, number):
            statuses = wait_for(lambda: {node.ask("PUT", f"/kv/{number}", value(number))[0]} & {204, 507}, "a leader")
            return statuses == {204}

        command = [program, f"--peers=1=127.0.0.1:{free_port()}", "--snapshot-bytes=32000000"]
        node, count = self.fill_restart_and_free(command, 250_000, write)
        for number in range(count):
            self.assertTrue(node.ask("GET", f"/kv/{number}")[2] == value(number), number)

    def test_the_store_node_keeps_running_and_loses_nothing(self):
        self.check_keys("02-store/node")

    def test_the_raft_node_keeps_running_and_loses_nothing(self):
        self.check_keys("04-consensus/node")

    def test_a_raft_follower_installs_its_leaders_snapshot_once_that_fits(self):
        disk = self.mount("ext4")
        (disk / "data").mkdir()
        (self.folder / "node-3").symlink_to(disk / "data")
        cluster = Cluster(self, 3, ["--keep-entries=1"])
        cluster.put_until_done(cluster.wait_for_leader(), "first", "x")
        cluster.wait_until_equal()
        cluster.kill(3)
        for number in range(160):
            cluster.put_until_done(cluster.running[1], str(number), "x" * 250_000)
        fill(disk)
        follower = cluster.start(3)
        wait_for(lambda: follower.metrics()["lab_snapshots_abandoned_total"] > 1, "a second attempt")
        self.assertFalse(follower.said("installs a snapshot"))
        (disk / "photos").unlink()
        os.sync()
        cluster.wait_until_equal()

    def test_the_chat_node_keeps_running_and_loses_nothing(self):
        peers = f"--peers=1=127.0.0.1:{free_port()},2=127.0.0.1:{free_port()}"
        command = ["03-chat/node", peers, "--max-text-bytes=10000", "--max-says-a-second=100000"]
        client = WebSocket(self.serve(*command, "--id=2").address)
        self.addCleanup(client.close)
        replies = (text for text in map(json.loads, client.texts()) if text["type"] not in ("message", "presence"))

        def ask(kind, number, **fields):
            client.send(json.dumps({"type": kind, "room": f"room-{number % 20}", **fields}).encode())
            return next(replies)

        def write(_, number):
            if number < 20:
                ask("join", number, name="Ann")
            reply = ask("say", number, id=str(number), seen=number // 20, text="x" * 10_000)
            return reply.get("reason") != "no_space"

        _, count = self.fill_restart_and_free([*command, "--id=1"], 10_000, write)
        self.assertEqual(sum(ask("read", room)["messages"][-1]["number"] for room in range(20)), count)


class Burst(OnSmallDisk):
    """32 clients write 200 values of 250 kB again and again, on a disk of the documented size."""

    def disk_for(self, nodes):
        disk = self.mount("ext4", 320 * nodes)
        fill(disk, nodes * (3 * 50_000_000 + (80 << 20)))
        return disk

    def check_recovery(self, nodes):
        def put(number):
            return nodes[0].ask("PUT", f"/kv/{number % 200}", bytes(250_000))[0]

        wait_for(lambda: put(0) == 204, "a leader")
        with ThreadPoolExecutor(32) as clients:
            list(clients.map(put, range(1_500)))
        for node in nodes:
            wait_for(lambda node=node: node.ask("GET", "/ready")[0] == 200, "space on every node")
        wait_for(lambda: put(0) == 204, "a write")

    def test_a_store_node_recovers(self):
        flags = f"--peers=1=127.0.0.1:{free_port()}", "--sync-us=10000", "--data-dir", self.disk_for(1) / "data"
        self.check_recovery([self.serve("02-store/node", *flags)])

    def test_three_raft_nodes_that_share_a_disk_recover(self):
        disk = self.disk_for(3)
        for name in "node-1", "node-2", "node-3":
            (disk / name).mkdir()
            (self.folder / name).symlink_to(disk / name)
        self.check_recovery(list(Cluster(self, 3, ["--sync-us=10000"]).running.values()))


if __name__ == "__main__":
    unittest.main()
