"""What every small host must do with the solution of the optional steps: snapshots and client sessions."""

import random
import sys
import time

from cluster import EXAMPLES, GIVE_UP_AFTER_S, ROOT, ask_any, form, new_cluster, run, start_all, wait_for

THRESHOLD = 1000  # entries between two snapshots


def solution_in(language):
    return run(ROOT / "tools/exercise/exercise", "show", "raft-7", "--in", language).stdout


def restart_all(nodes):
    for node in nodes:
        node.kill()
    start_all(nodes)


def write_until_compacted(nodes):
    for _ in range(THRESHOLD):
        ask_any(nodes, "PUT", "/kv/filler", b"x" * 100)


class HomeworkTests:
    command: list  # starts a node with five steps
    homework_command: list  # starts a node with seven steps

    def test_a_follower_catches_up_from_a_snapshot_of_15_mb(self):
        *others, late = form(new_cluster(self, self.homework_command, 3))
        values = {f"/kv/{number}": random.randbytes(100_000) for number in range(150)}
        late.kill()
        for key, value in values.items():
            ask_any(others, "PUT", key, value)
        write_until_compacted(others)
        late.start()
        wait_for(lambda: late.ask("GET", "/kv/filler?consistency=stale").status == 200, "the snapshot")
        for node in others:
            node.kill()
        restart_all([late])  # without a leader, only a snapshot can fill its store
        for key, value in values.items():
            self.assertTrue(late.ask("GET", f"{key}?consistency=stale").body == value, key)

    def test_an_append_that_is_retried_after_compaction_and_a_restart_is_applied_once(self):
        nodes = start_all(new_cluster(self, self.homework_command, 3))
        session = str(nodes[0].ask("POST", "/sessions").json["session"])

        def append(sequence, text):
            headers = {"Raft-Session": session, "Raft-Sequence": sequence}
            return ask_any(nodes, "POST", "/kv/list/append", text, headers)[1]

        version = append("1", b"Bob;").headers["ETag"]
        write_until_compacted(nodes)
        wait_for(lambda: all(node.log.stat().st_size < 50 * THRESHOLD for node in nodes), "the logs to shrink")
        restart_all(nodes)
        self.assertIn("(incarnation 2)", nodes[0].output())
        self.assertEqual(append("1", b"Bob;").headers["ETag"], version)
        self.assertEqual([append(number, b"Ann;").status for number in ("2", "1", "0", "9" * 16)], [204, 409, 400, 400])
        servers = [f"--server=127.0.0.1:{node.port}" for node in nodes]
        for interpreter, client in ((sys.executable, "client.py"), ("node", "client.ts")):
            run(interpreter, EXAMPLES / "04-consensus" / client, *servers, "append", "list", "Pat;").check_returncode()
        self.assertEqual(ask_any(nodes, "GET", "/kv/list")[1].body, b"Bob;Ann;Pat;Pat;")

    def test_a_power_failure_while_the_log_is_replaced_loses_nothing(self):
        for moment in ("before", "after"):
            victim, other = nodes = start_all(new_cluster(self, self.homework_command, 2))
            first_records = other.log.read_bytes()
            (victim.home / f"fail.{moment}-rename").touch()
            acknowledged, give_up_at = [], time.monotonic() + 10 * GIVE_UP_AFTER_S
            while victim.process.poll() is None:
                key = f"/kv/{len(acknowledged)}"
                acknowledged += [key for node in nodes if node.ask("PUT", key, b"kept").status == 204]
                if time.monotonic() > give_up_at:
                    raise TimeoutError("the cluster has stopped taking writes")
                self.assertLess(len(acknowledged), 2 * THRESHOLD)
            other.kill()
            other.log.write_bytes(first_records)  # or it would give back what the victim has lost
            restart_all(nodes)
            for key in (acknowledged[0], acknowledged[-1]):
                self.assertEqual(ask_any(nodes, "GET", key)[1].body, b"kept", moment)

    def test_the_ids_of_the_logs_survive_compaction(self):
        first, second = nodes = start_all(new_cluster(self, self.homework_command, 2))
        write_until_compacted(nodes)
        wait_for(lambda: first.log.stat().st_size < 50 * THRESHOLD, "the log to shrink")
        second.kill()
        second.log.unlink()
        restart_all(nodes)
        first.wait_for_output("Ignoring node 2: either node 2 has lost its log")

    def test_a_node_stops_instead_of_ignoring_all_or_part_of_its_snapshot(self):
        nodes = start_all(new_cluster(self, self.homework_command, 2))
        ask_any(nodes, "PUT", "/kv/large", b"x" * 500_000)
        write_until_compacted(nodes)
        node, _ = ask_any(nodes, "GET", "/kv/large")
        node.kill()
        done = run(*self.command, *node.command[len(self.homework_command):])
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("the disk has a snapshot", done.stderr)
        node.log.write_bytes(node.log.read_bytes()[:250_000])
        node.launch()
        self.assertEqual(node.process.wait(GIVE_UP_AFTER_S), 1)
        self.assertIn("ends inside its snapshot", node.output())
