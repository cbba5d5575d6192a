"""A mistake in --peers or --id is logged with its address, and a limit on peers with its name."""

import shutil
import socket
import unittest

import test_chat
import test_store
from clustertest import NODE, ClusterTest
from realtest import Server, free_port, in_memory_by_default


class Wiring(ClusterTest):
    def node(self, program, number, peers, *flags):
        node = Server(program, "--id", number, "--port", 0, "--peers", peers, *in_memory_by_default(flags))
        self.addCleanup(node.clean_up)
        node.wait_until_it_listens()
        return node

    def test_a_client_port_and_a_peer_port_are_confused(self):
        other, port = self.broker(), free_port()
        node = self.node(NODE, 1, f"1=127.0.0.1:{port},2={other.address}")
        node.wait_for_line(f"node 2 at {other.address}: that address is not a peer port")
        self.assertFalse(node.said("refuses"))
        with socket.create_connection(("127.0.0.1", port)) as curl:
            curl.sendall(b"GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n")
            node.wait_for_line(f"refused a connection from 127.0.0.1 to the peer port {port}")

    def test_a_second_process_has_the_id_of_a_healthy_member(self):
        cluster = self.cluster(3)
        cluster.put_until_done(cluster.wait_for_leader(), "a", "x")
        cluster.kill(2)
        shutil.copytree(self.folder / "node-2", self.folder / "copy", ignore=shutil.ignore_patterns("control"))
        cluster.put_until_done(cluster.start(2), "a", "y")
        for program, flags in ((NODE, ()), (test_store.NODE, ()), (NODE, ("--data-dir", self.folder / "copy"))):
            port = free_port()
            second = self.node(program, 2, cluster.peers, "--peer-port", port, *flags)
            for number in (1, 3):
                both = f"two processes use node ID 2, at {cluster.address(2)} and at 127.0.0.1:{port}"
                cluster.running[number].wait_for_line(both)
                second.wait_for_line(f"{cluster.address(number)} refuses this node: it has the same ID as another")
            for node in (second, *cluster.nodes()):
                self.assertFalse(node.said("DELETE") or node.said("--new-cluster") or node.said("decode"), node.lines)
            second.kill()

    def test_a_chat_server_keeps_its_link_and_the_limit_on_servers_is_logged(self):
        ports = list({free_port() for _ in range(40)})
        peers = ",".join(f"{number}=127.0.0.1:{ports[number]}" for number in range(1, 19))
        broker, first = (self.node(test_chat.NODE, number, peers) for number in (1, 2))
        ann = test_chat.Member(self, [first], "Ann")
        for program, port in ((test_chat.NODE, ports[0]), (test_store.NODE, ports[19])):
            self.node(program, 2, ",".join(peers.split(",")[:3]), "--peer-port", port)
            broker.wait_for_line(f"two processes use node ID 2, at 127.0.0.1:{ports[2]} and at 127.0.0.1:{port}")
        ann.say("still here")
        self.assertFalse(first.said("refuses"))
        for number in range(3, 19):
            self.node(test_chat.NODE, number, peers)
        broker.wait_for_line(r"a limit was reached \(callers\): This node already serves 16 nodes")
        for _ in range(256):
            self.addCleanup(socket.create_connection(("127.0.0.1", ports[1])).close)
        broker.wait_for_line(r"a limit was reached \(incoming_peers\): A connection from 127.0.0.1")

    def test_a_full_link_is_logged(self):
        cluster = self.cluster(2, "--lab", "--election-timeout-ms", 2000)
        leader = cluster.wait_for_leader()
        follower = cluster.running[3 - leader.number]
        cluster.put_until_done(leader, "photo", bytes(1 << 20))
        cluster.set_links("delay {peer} 300")  # so that the link holds all responses at once
        for _ in range(64):
            client = socket.create_connection(("127.0.0.1", follower.port))
            self.addCleanup(client.close)
            client.sendall(b"GET /kv/photo HTTP/1.1\r\nHost: localhost\r\n\r\n")
        leader.wait_for_line(rf"a limit was reached \(peer_link\): .* {cluster.address(follower.number)} was dropped")


if __name__ == "__main__":
    unittest.main()
