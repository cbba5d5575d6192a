"""An explanation shows the step that did the damage, and leaves out what is unrelated."""

import json
import re
import tempfile
import unittest
from pathlib import Path

from support import ROOT, first_violations, simulator

HEAD = """sim-plan 1
system custom
seed 1
options{settle_ms=100}
conditions{turn_max=100us client_min=1ms client_max=1ms peer_min=10ms peer_max=10ms sync_min=100us sync_max=100us}
"""
ORDERS = [(100 * order, f'client 1: {{"type":"order","order":{order}}}') for order in range(1, 21)]
PAUSED_EDITOR = [
    (1000, 'client 2: {"type":"add","photo":1}'),
    (1100, "pause{node=2 inside=true for=1s}"),
    (1700, 'client 3: {"type":"add","photo":2}'),
]


class Explanations(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def explain(self, core: str, lines: list[tuple[int, str]], *flags: str) -> str:
        numbered = enumerate(sorted([*lines, (3000, "heal{nodes=[1 2] rest_down=false}")]), 1)
        plan = self.folder / "plan"
        plan.write_text(HEAD + "".join(f"{ms}ms #{n} {line}\n" for n, (ms, line) in numbered))
        done = simulator("custom", f"exec python3 {core}", "replay", "--plan", plan, "--explain", *flags)
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        return done.stdout

    def explain_store(self, store: str, *faults: tuple[int, str]) -> str:
        text = self.explain(f"{ROOT}/tests/workloads/protocols/holds.py {store}", [*ORDERS, *faults])
        self.assertIn("broken: check: order 7 is not held at Item store (n2)\n", text)
        self.assertIn("Item store (n2) got hold{order=7} from Shop", text)
        self.assertIn("^ noticed here\n", text)
        self.assertLessEqual(len(set(re.findall(r"\{order=(\d+)", text))), 3, text)
        self.assertLessEqual(text.count("heartbeat"), 2, text)
        return text

    def test_a_timer_that_sends_nothing(self) -> None:
        self.assertRegex(self.explain_store("Impatient"),
                         r'Item store \(n2\): timer "release" fired; held lost \[7\]\n(?! +\^)')

    def test_what_a_restart_forgot(self) -> None:
        text = self.explain_store("Forgetful", (750, "crash{node=2 power=false at_sync=false down=20ms}"))
        self.assertRegex(text, r"(?s)0\.750s  Item store \(n2\) crashed\n.*\(n2\) restarted without held=\[7\]")

    def test_of_many_outputs_the_followed_ones_come_first_and_the_others_are_counted(self) -> None:
        text = " ".join(self.explain_store("Impatient talkative").split())
        self.assertRegex(text, r"got order\{order=7\} [^;]*; sent hold to Item store; sent advert[^(]*"
                               r"\(and \d+ other messages or saves\)")

    def test_a_fault_that_was_cut_short_has_its_real_length(self) -> None:
        core = f"{ROOT}/tests/workloads/protocols/holds.py Store"
        text = self.explain(core, [*ORDERS, (695, "partition{left=[1] for=9s}")])
        self.assertIn("from the other nodes for 2305 ms", " ".join(text.split()))

    def test_saves_show_what_changed(self) -> None:
        output = self.explain(f"{ROOT}/tests/workloads/protocols/holds.py Indexed", ORDERS, "--events")
        report = json.loads(output.splitlines()[0])["report"]
        [index] = [i for i, event in enumerate(report["events"]) if "got hold{order=7}" in event["text"]]
        labels = [one["label"] for one in report["messages"] if one["event"] == index and one["from"] == "n2"]
        self.assertEqual(labels, ["saves held with [7]", 'saves shelves.7 = "top"', "saves latest = {order=7}"])
        self.assertIn("; saved held, shelves, latest", report["events"][index]["text"])

    def test_a_message_in_flight_differs_from_a_lost_one(self) -> None:
        core = f"{ROOT}/tests/workloads/protocols/holds.py"
        cut_off = json.loads(self.explain(f"{core} Fragile", ORDERS, "--events").splitlines()[0])
        self.assertIn("sent heartbeat to Shop (still in flight)", " ".join(cut_off["explanation"].split()))
        lost = json.loads(self.explain(f"{core} Store", [*ORDERS, (690, "loss{ppm=1000000 for=20ms}")],
                                       "--events").splitlines()[0])
        self.assertIn("sent hold{order=7} to Item store (not received)", " ".join(lost["explanation"].split()))
        for told, is_in_flight in ((cut_off, True), (lost, False)):
            self.assertEqual({one["in_flight"] for one in told["report"]["messages"] if one["arrived"] is None},
                             {is_in_flight})

    def explain_gossip(self, protocol: str, *words: str) -> tuple[str, str]:
        """What the first failing seed breaks, and its explanation."""
        core = f"exec python3 {ROOT}/tests/workloads/protocols/sets.py {protocol}"
        [run] = first_violations("broadcast", core, "0..20", *words).values()
        explained = simulator("broadcast", core, "replay", "--seed", str(run["seed"]), "--explain", *words)
        return run["what"], explained.stdout

    def test_a_budget_shows_the_total_of_the_original_run(self) -> None:
        what, text = self.explain_gossip("Gossip", "--set", "faults=none", "--set", "max_messages_per_op=1")
        self.assertRegex(what, r"the nodes sent \d+ messages")
        self.assertIn(f"broken: message-budget: {what}", " ".join(text.split()))
        self.assertNotIn("shrunk", text)

    def test_final_reads_that_disagree_show_the_message_that_was_ignored(self) -> None:
        _, text = self.explain_gossip("ComparesSizes")
        lacking, value = re.findall(r"final read at (n\d) lacks (\d+)", text)[0]
        self.assertRegex(text, rf"{lacking} got spread\{{values=\[{value}\]\}} from n\d; changed nothing")

    def unfenced_lock(self) -> str:
        fenced = (ROOT / "workloads/custom/lease-lock/fenced/node.py").read_text()
        (self.folder / "node.py").write_text(fenced.replace("self.token += 1", "self.token = 1"))
        return f"{self.folder}/node.py"

    def test_a_pause_that_lasts_until_the_faults_end(self) -> None:
        text = self.explain(self.unfenced_lock(), [(ms + 1000, line) for ms, line in PAUSED_EDITOR])
        self.assertRegex(text, r" 2\.2\d\ds  Editor 1 .*paused for 7\d\d ms\n")
        self.assertIn(" 3.000s  Editor 1 (n2) resumed", text)

    def test_a_pause_after_the_clock_was_read_and_the_report_for_the_editor(self) -> None:
        told = json.loads(self.explain(self.unfenced_lock(), PAUSED_EDITOR, "--events").splitlines()[0])
        report = told["report"]
        self.assertRegex(
            "\n".join(event["text"] for event in report["events"]),
            r'(?s)Editor 1 \(n2\): timer "render" fired; it read its clock, and then was paused for 1000 ms\n'
            r".*Storage \(n4\) got read\{photo=2.*Storage \(n4\) got write\{photo=2"
            r'.*Editor 1 \(n2\) resumed in timer "render" with the clock reading from 1\.2\d\ds; sent write'
            r".*Storage \(n4\) got write\{photo=1",
        )
        [pause] = [event for event in report["events"] if event["kind"] == "fault"]
        self.assertEqual(pause["until"] - pause["at"], 1_000_000)
        self.assertEqual(report["summary"], "Photo 2 was added, but is not in the album.")
        names = [report["names"][f"n{n}"] for n in range(1, 5)]
        self.assertEqual(names, ["Lock server", "Editor 1", "Editor 2", "Storage"])
        [write] = [one for one in report["messages"] if one["from"] == "n2" and one["label"].startswith("write: ")]
        self.assertEqual((write["to"], write["sent"], write["rejected"]), ("n4", pause["until"], False))
        file, line = write["place"].split(":")
        self.assertRegex((self.folder / file).read_text().splitlines()[int(line) - 1], r"self\.send\(")
        self.assertGreater(write["arrived"], write["sent"])
