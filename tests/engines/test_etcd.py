"""./lab torture consensus --engine etcd, against real etcd nodes."""

import json
import re
import shutil
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "real"))
import test_torture

OPTIONS = "".join(test_torture.SHORT_PLAN.splitlines(keepends=True)[:5]).replace(" sessions=1", " sessions=0")
PUT = 'client_request{operation=put{key="key-0" value="1;"}}'
PLAN = (
    OPTIONS
    + f"""\
100ms #1 client 1: ask{{number=1 command={PUT}}}
2s #2 crash{{node=1 power=false at_sync=false down=100ms}}
2s #3 crash{{node=2 power=false at_sync=false down=100ms}}
2s #4 crash{{node=3 power=false at_sync=false down=100ms}}
3s #5 client 2: ask{{number=2 command=client_query{{query=get{{key="key-0"}} consistency=linearizable}}}}
5s #6 heal{{nodes=[1 2 3] rest_down=false}}
"""
)


class Etcd(test_torture.TortureTest):
    system = "consensus"

    def etcd(self, *arguments):
        return self.torture("--engine", "etcd", *arguments)

    def test_default_reads_are_linearizable_while_nodes_are_killed(self):
        status, said = self.etcd("--rounds", 1, "--seed", 3, "--keep")
        self.assertEqual(status, 0, said)
        self.assertRegex(said, r"passed: .*; crash \d+, pause \d")
        [history] = self.folder.glob("torture-*/round-1/history.jsonl")
        events = [json.loads(line) for line in history.read_text().splitlines()]
        self.assertLessEqual({"get", "put"}, {one["f"] for one in events if one["type"] == "ok" and one["value"]})
        self.assertTrue((history.parent / "node-1/member/wal").is_dir())
        self.assertEqual(self.processes(), [])

    def test_serializable_reads_are_caught(self):
        status, said = self.etcd("--rounds", 4, "--seed", 3, "--stale-reads")
        self.assertEqual(status, 1, said)
        self.assertRegex(said, r"(?m)^linearizable: not linearizable")
        self.assertRegex(said, r"again: \./lab torture consensus --plan \S+ --engine etcd --stale-reads")

    def test_nodes_that_lose_their_data_are_caught(self):
        status, said = self.etcd("--rounds", 3, "--seed", 3, "--node", self.forgetful(shutil.which("etcd")))
        self.assertEqual(status, 1, said)
        self.assertRegex(said, r"(?m)^(linearizable|node-ended): ")

    def test_a_plan_may_leave_one_node_dead(self):
        plan = self.plan(PLAN.replace("[1 2 3] rest_down=false", "[2 3] rest_down=true"))
        status, said = self.etcd("--rounds", 1, "--plan", plan)
        self.assertEqual(status, 0, said)

    def test_unsupported_faults_and_requests_are_rejected_with_the_reason(self):
        crash = re.search(r"crash\{.*", PLAN)[0]
        for old, new, why in (
            ("power=false", "power=true", "use power=false"),
            (crash, "partition{left=[3] for=1s}", "not partitioned"),
            (crash, "bridge{left=[1] middle=2 for=1s}", "not partitioned"),
            ("[1 2 3]", "[1 2]", "rest_down=true"),
            ("operation=put", "operation=append", "only get, put and delete"),
            (" sessions=0", " sessions=1", "use sessions=0"),
        ):
            with self.subTest(new):
                status, said = self.etcd("--plan", self.plan(PLAN.replace(old, new)))
                self.assertEqual(status, 2, said)
                self.assertIn(why, said)
