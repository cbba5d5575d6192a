"""What docs/packaging.md says about the tarball, on each supported Debian."""

import json
import platform
import re
import shutil
import subprocess
import sys
import tomllib
import unittest

from sandbox import ROOT, Sandbox

sys.path.append(str(ROOT / "tests"))
from processes import wait_for

SYSTEMS = [tomllib.loads(file.read_text()) for file in sorted(ROOT.glob("examples/*/system.toml"))]


class OnDebian:
    suite = ""

    def bare(self) -> Sandbox:
        box = Sandbox(self, f"{self.suite}-bare")
        box.run("command -v python3 node c++ cmake patch git", status=1)
        return box

    def test_up_serves_the_book_and_all_systems(self):
        box = self.bare()
        box.run("./lab up --detach")
        processes = json.loads(box.run("./lab status --json"))["processes"]
        self.assertEqual({one["state"] for one in processes}, {"running"})
        self.assertEqual({one["system"] for one in processes}, {"book", *(one["name"] for one in SYSTEMS)})
        self.assertIn("Distributed Systems by Building Four", box.request(3000, "/"))
        for system in SYSTEMS:
            self.assertTrue(box.request(3000, f"/web/{system['name']}.wasm").startswith("\0asm"))
            self.assertIn("<title>", box.request(system["port"], "/"))
        wait_for(lambda: "completed by" in box.run("./lab logs broker"), "a completed task")
        for port in (4201, 4401):
            box.request(port, "/kv/alps", "PUT", "lake.jpg")
            self.assertEqual(box.request(port + 1, "/kv/alps"), "lake.jpg")
        box.run("./lab isolate node-1 && ./lab heal && ./lab kill worker-1 && ./lab restart worker-1 && ./lab down")

    def test_the_simulators_and_fault_injection_run(self):
        box = self.bare()
        for system in SYSTEMS:
            self.assertIn("0 broken promises", box.run(f"./lab sim {system['name']} --seeds 0..1"))
        self.assertIn("0 broken promises", box.run("./lab sim consensus --stage 3-disk --seeds 0..0"))
        self.assertIn(": passed: ", box.run("./lab torture store --rounds 1 --seed 1"))

    def test_a_maelstrom_program_runs(self):
        box = self.bare()
        # This echo node swaps src and dest, and turns each request into its reply.
        edits = (r's/"src"/"was"/; s/"dest"/"src"/; s/"was"/"dest"/; s/"msg_id"/"in_reply_to"/; '
                 r's/"type":"[a-z]*/&_ok/')
        self.assertIn("PASS", box.run(f"./lab maelstrom test -w echo --time-limit 1 --bin sed -- -u '{edits}'"))

    def test_it_describes_itself_and_what_it_cannot_do(self):
        box = self.bare()
        version = subprocess.check_output([ROOT / "lab", "--version"], text=True).strip()
        self.assertRegex(box.run("./lab --version"), rf"^{re.escape(version)} \(prebuilt: commit \w+")
        self.assertRegex(box.run("./lab doctor"), "missing +Python")
        self.assertIn("<title>", (box.course / "book/index.html").read_text())
        for command in ("test", "fmt", "package", "book check", "bench net", "mutants queue", "hunt --all",
                        "up queue --engine nats", "--container up"):
            self.assertIn("needs a source checkout with a compiler", box.run(f"! ./lab {command}"), command)
        for command in ("exercise list", "up queue --mine retry", "replay queue --seed 1 --open",
                        "prometheus", "traffic"):
            self.assertIn("needs Python 3.15", box.run(f"./lab {command}", status=1), command)
        shutil.rmtree(box.course / "build/release/runtime")
        self.assertIn("do not run on this machine", box.run("./lab up", status=1))

    def test_exercises_work_given_their_interpreters(self):
        box = Sandbox(self, f"{self.suite}-interpreters")
        self.assertIn("need a source checkout", box.run("./lab exercise start retry"))
        self.assertIn("need a source checkout", box.run("./lab exercise check retry", status=3))
        box.run("./lab exercise reset retry --in typescript")
        self.assertIn("needs Node 26", box.run("./lab exercise check retry", status=1))
        box.run("mkdir ~/bin && ln -s /opt/lab/conda/node/bin/node ~/bin/")
        for language in ("python", "typescript"):
            with self.subTest(language):
                box.run(f"./lab exercise reset two-answers --in {language}")
                box.run("./lab exercise check two-answers", status=1)
                solution = box.run("./lab exercise solution two-answers")
                subprocess.run(["patch", "-s", "-p1"], input=solution, text=True, cwd=box.course, check=True)
                box.run("./lab exercise check two-answers")
                box.run(f"mkdir -p handed-in && cp -r my/two-answers handed-in/{language}")
        box.run("echo 'enum Role { Leader }' >>my/two-answers/ballots.ts")
        self.assertIn("plain `node` will not run it", box.run("./lab exercise check two-answers"))
        box.run("mkdir handed-in/ann && cp my/two-answers/ballots.ts handed-in/ann")
        graded = box.run("./lab exercise grade handed-in two-answers")
        self.assertEqual(re.findall(r"(\w+) +two-answers +passed", graded), ["ann", "python", "typescript"], graded)
        box.run("./lab up queue --mine retry --detach && ./lab down")
        box.run("./lab replay queue --seed 1 --until 1s --open && test -s .lab/replay.html")
        box.run("./lab maelstrom test -w echo --time-limit 1 --bin tests/maelstrom/nodes/glomers.py && "
                "./lab maelstrom open && grep -q echo_ok .lab/replay.html")
        harnesses = {file.parent.name for file in box.course.glob("exercises/**/harness.cpp")}
        box.run(" && ".join(f"test -x build/release/exercises/exercise_{name}" for name in harnesses))


@unittest.skipIf(platform.libc_ver()[1] != "2.36", "only a package that was built on Debian 12 runs there")
class Debian12(OnDebian, unittest.TestCase):
    suite = "bookworm"


class Debian13(OnDebian, unittest.TestCase):
    suite = "trixie"
