"""A disk that really is full: the broker refuses new tasks, still takes acks, and says why.

Mounting a small file system takes root and a loop device. Without them, lib/net's
NodeOnSlowDisk.TellsTheCoreWhenTheDiskIsFull... shows the same on a simulated disk."""

import contextlib
import os
import subprocess
import unittest

from realtest import RealTest, wait_for

TASK = {"payload": "x" * 60_000}


class FullDisk(RealTest):
    def mount(self, kind):
        image, disk = self.folder / "image", self.folder / "disk"
        disk.mkdir()
        with image.open("wb") as file:
            file.truncate(256 << 20)
        subprocess.run([f"/sbin/mkfs.{kind}", "-q", image], check=True, capture_output=True)
        mount = ["mount", "-o", "loop", image, disk]
        mounted = subprocess.run(mount, capture_output=True, text=True, check=False)
        if mounted.returncode != 0:
            self.skipTest(f"needs loop-mount: {kind} cannot be mounted here: {mounted.stderr}")
        self.addCleanup(subprocess.run, ["umount", disk], check=True)
        return disk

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


if __name__ == "__main__":
    unittest.main()
