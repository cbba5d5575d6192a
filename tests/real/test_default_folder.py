"""A server that is started by hand, without --data-dir, keeps its data."""

import shutil
import unittest

from realtest import BUILD, RealTest, Server, free_port, wait_for
from test_chat import Member


class DefaultFolder(RealTest):
    def serve(self, program, port, *flags):
        server = Server(BUILD / "examples" / program, "--port", port, *flags, cwd=self.folder)
        self.addCleanup(server.clean_up)
        server.wait_until_it_listens()
        return server

    def folders(self):
        return [str(folder.relative_to(self.folder)) for folder in self.folder.glob("*/*")]

    def test_the_broker_keeps_its_tasks_and_prints_where(self):
        port = free_port()
        for task in ("1", "2"):
            broker = self.serve("01-queue/broker", port)
            broker.wait_for_line(f"the data folder is {self.folder.resolve()}/data/queue-1-{port}$")
            self.assertEqual(broker.ask_json("POST", "/queues/demo/tasks", {"payload": 1})["ids"], [task])
            broker.kill()

    def test_the_store_and_raft_keep_their_keys(self):
        for program, system in (("02-store/node", "store"), ("04-consensus/node", "consensus")):
            port, peers = free_port(), ("--peers", f"1=127.0.0.1:{free_port()}")
            for request, status in ((("PUT", "/kv/alps", b"lake.jpg"), 204), (("GET", "/kv/alps"), 200)):
                node = self.serve(program, port, *peers)
                wait_for(lambda node=node: node.ask("GET", "/ready")[0] == 200, "a leader")
                self.assertEqual(node.ask(*request)[0], status)
                node.kill()
            self.assertIn(f"data/{system}-1-{port}", self.folders())

    def test_only_the_broker_of_the_chat_has_a_folder(self):
        port, peers = free_port(), ("--peers", f"1=127.0.0.1:{free_port()},2=127.0.0.1:{free_port()}")
        self.serve("03-chat/node", port, "--id", 1, *peers)
        ann = Member(self, [self.serve("03-chat/node", 0, "--id", 2, *peers)], "Ann")
        ann.say("kept")
        ann.wait_to_hear("kept")
        self.assertEqual(self.folders(), [f"data/chat-1-{port}"])

    def test_in_memory_nothing_is_written(self):
        self.serve("01-queue/broker", 0, "--in-memory").ask_json("POST", "/queues/demo/tasks", {"payload": 1})
        self.assertEqual(list(self.folder.iterdir()), [])

    def test_a_server_stops_instead_of_writing_into_a_deleted_folder(self):
        broker = self.broker("--data-dir", self.folder / "data")
        moved = (self.folder / "data").rename(self.folder / "moved")
        broker.enqueue()
        shutil.rmtree(moved)
        self.assertRaises((AssertionError, OSError), broker.enqueue)
        self.assertEqual(broker.wait(), 1)
        self.assertTrue(broker.said("has been deleted"), broker.lines)


if __name__ == "__main__":
    unittest.main()
