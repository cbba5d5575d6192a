"""What operators do to a cluster: they lose disks, move nodes, and start them with wrong lists."""

import json
import shutil
import unittest

from clustertest import NODE, ClusterTest, outcome_of
from realtest import free_port, wait_for


class Mistakes(ClusterTest):
    def start_some(self, cluster, *numbers):
        return [cluster.start(number) for number in numbers]

    def lose_disk(self, number: int):
        shutil.rmtree(self.folder / f"node-{number}")

    def take_in_anew(self, node, cluster, number: int):
        """By the commands that the nodes' logs name."""
        member = {"id": number, "role": "voter", "address": cluster.address(number)}
        for method, path, body in (
            ("DELETE", f"/cluster/members/{number}", None),
            ("POST", "/cluster/members", member),
        ):
            wait_for(lambda: node.ask(method, path, body)[0] == 204, f"{method} {path}")


class Disks(Mistakes):
    def test_an_emptied_disk_loses_nothing_and_is_taken_in_anew(self):
        cluster = self.cluster(3)
        cluster.wait_for_leader()
        cluster.kill(3)
        cluster.put_until_done(cluster.wait_for_leader(), "paid", "yes")
        cluster.kill(1)
        cluster.kill(2)
        self.lose_disk(2)
        two, _ = self.start_some(cluster, 2, 3)
        for who, whom in ((two, r"node 3 at \S+ refuses this node"), (cluster.running[3], r"refused node 2 at \S+")):
            line = who.wait_for_line(f"{whom}: it has a different disk than the cluster recorded.*").group()
            self.assertIn("curl -X DELETE http://HOST:PORT/cluster/members/ID", line)
        [one] = self.start_some(cluster, 1)
        self.assertEqual(cluster.wait_for_leader(), one)
        self.assertEqual(one.get("paid"), b"yes")

        self.take_in_anew(one, cluster, 2)
        cluster.kill(3)
        cluster.put_until_done(one, "paid", "again")  # by two, of whom it is one
        self.assertEqual(two.get("paid"), b"again")

    def test_one_node_goes_on_when_the_others_disks_are_lost(self):
        cluster = self.cluster(3)
        cluster.put_until_done(cluster.wait_for_leader(), "paid", "yes")
        cluster.wait_until_equal()
        cluster.kill_all()
        self.lose_disk(2)
        self.lose_disk(3)
        data = ("--id", 1, "--peers", cluster.peers, "--data-dir", self.folder / "node-1")
        status, said = self.run_to_end(NODE, *data, "--go-on-alone")
        self.assertEqual(status, 0, said)
        [one] = self.start_some(cluster, 1)
        wait_for(lambda: one.get_once("paid") == b"yes", "what was acknowledged")
        self.start_some(cluster, 2, 3)
        for number in (2, 3):
            self.take_in_anew(one, cluster, number)
        cluster.kill(1)
        self.assertEqual(cluster.wait_for_leader().get("paid"), b"yes")

    def test_there_is_nothing_to_go_on_with_in_an_empty_folder(self):
        status, said = self.run_to_end(NODE, "--data-dir", self.folder / "new", "--go-on-alone")
        self.assertEqual(status, 1, said)
        self.assertIn("no Raft log to recover in", said)


class Clusters(Mistakes):
    def test_a_cluster_is_founded_when_all_have_been_heard(self):
        cluster = self.cluster(3)
        cluster.kill_all()
        for number in (1, 2, 3):
            self.lose_disk(number)
        one, two = self.start_some(cluster, 1, 2)
        for node in (one, two):
            node.wait_for_line(r"waits for node 3: bootstrapping needs every node in --peers")
            self.assertEqual(node.put("a", "1")[2], "not_done")
        self.start_some(cluster, 3)
        cluster.wait_for_leader()
        wait_for(lambda: len({node.cluster().get("cluster") for node in cluster.nodes()}) == 1, "one")
        self.assertIn("cluster", one.cluster())

    def test_a_node_that_was_started_alone_goes_on(self):
        cluster = self.cluster(3)
        cluster.kill_all()
        for number in (1, 2, 3):
            self.lose_disk(number)
        all_peers, cluster.peers = cluster.peers, f"1={cluster.address(1)}"
        [one] = self.start_some(cluster, 1)
        cluster.put_until_done(one, "a", "x")
        cluster.peers = all_peers
        two, _ = self.start_some(cluster, 2, 3)
        two.wait_for_line(f"{cluster.address(1)} refuses this node: it is not a member of the cluster. To add it")
        one.wait_for_line(f"refused node 2 at {cluster.address(2)}: it is not a member of the cluster")
        self.assertEqual(one.get("a"), b"x")
        self.assertEqual([member["id"] for member in one.cluster()["members"]], [1])

    def test_all_nodes_find_each_other_where_they_have_moved(self):
        cluster = self.cluster(3)
        leader = cluster.wait_for_leader()
        learner = {"id": 4, "role": "learner", "address": f"127.0.0.1:{free_port()}"}
        wait_for(lambda: leader.ask("POST", "/cluster/members", learner)[0] == 204, "a learner")
        cluster.put_until_done(leader, "a", "1")
        cluster.kill_all()
        for number in (1, 2, 3):
            cluster.peer_ports[number] = free_port()
        cluster.peers = ",".join(f"{n}={cluster.address(n)}" for n in (1, 2, 3))
        self.start_some(cluster, 1, 2, 3)
        self.assertEqual(cluster.wait_for_leader().get("a"), b"1")

    def test_one_node_that_has_moved_is_found_by_the_others(self):
        cluster = self.cluster(3)
        cluster.wait_for_leader()
        cluster.kill(3)
        cluster.peer_ports[3] = free_port()
        cluster.peers = ",".join(f"{n}={cluster.address(n)}" for n in (1, 2, 3))
        [three] = self.start_some(cluster, 3)
        cluster.put_until_done(cluster.wait_for_leader(), "a", "1")
        wait_for(lambda: three.get_once("a", "?consistency=stale") == b"1", "what the others have")


class Voters(Mistakes):
    def test_one_that_nobody_can_reach_is_refused_and_stops_nothing(self):
        cluster = self.cluster(3, "--request-timeout-ms", 2_000)
        leader = cluster.wait_for_leader()
        cluster.kill(next(number for number in cluster.numbers if number != leader.number))
        nobody = {"id": 4, "role": "voter", "address": f"127.0.0.1:{free_port()}"}
        status, _, answer = leader.ask("POST", "/cluster/members", nobody)
        self.assertEqual((status, json.loads(answer)["reason"]), (409, "not_caught_up"), answer)
        self.assertEqual(outcome_of(status, answer), "not_done")
        self.assertEqual([member["id"] for member in leader.cluster()["members"]], [1, 2, 3])
        cluster.put_until_done(leader, "a", "1")
        self.assertEqual(leader.get("a"), b"1")

    def test_two_nodes_cannot_have_one_address(self):
        cluster = self.cluster(3)
        leader = cluster.wait_for_leader()
        cluster.put_until_done(leader, "a", "1")  # a new leader rejects membership changes
        taken = {"id": 4, "role": "learner", "address": cluster.address(1)}
        status, _, answer = leader.ask("POST", "/cluster/members", taken)
        self.assertEqual(status, 400, answer)
        self.assertIn("a unique address", json.loads(answer)["detail"])
        status, said = self.run_to_end(NODE, "--peers", "1=127.0.0.1:9,2=127.0.0.1:9")
        self.assertNotEqual(status, 0)
        self.assertIn("two nodes have the address 127.0.0.1:9", said)


if __name__ == "__main__":
    unittest.main()
