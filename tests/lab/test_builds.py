"""./lab up builds what it starts, and ahead what will be needed: in a project whose compiler is a shell."""

import json
import os
import shutil
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

from labtest import PROGRAM, ROOT, alive, client, system, wait_for, write_systems

# To build NAME takes until NAME.may is there, or the test is over, and fails when NAME.wrong is there.
NINJA = """
rule program
  command = echo begun >>$out.begun; $
    while [ -e build.ninja ] && [ ! -e $out.may ]; do sleep 0.05; done; $
    if [ -e $out.wrong ]; then echo 'error: it is wrong'; exit 1; fi; $
    printf '#!/bin/sh\\nexec sleep 3600\\n' >$out; chmod +x $out
build one: program
build two: program
build sim_one: program
build judge: program
"""

# web/build PART works likewise, with the name web-PART.
WEB_BUILD = """#!/bin/sh
cd build/release
echo begun >>web-$1.begun
while [ -e build.ninja ] && [ ! -e web-$1.may ]; do sleep 0.05; done
[ ! -e web-$1.wrong ]
"""


class Builds(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name)
        self.build = self.root / "build/release"
        self.build.mkdir(parents=True)
        (self.build / "build.ninja").write_text(NINJA)
        for name in ("alone", "build.sh", "path.sh", "say.sh"):
            (self.root / "tools/setup").mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / "tools/setup" / name, self.root / "tools/setup")
        write_systems(
            self.root,
            system("first", client("one", "{build}/one"), simulator="sim_one", build_ahead=["judge"]),
            system("second", client("two", "{build}/two")),
        )
        self.environment = dict(os.environ, LAB_ROOT=str(self.root), NO_COLOR="1")
        self.environment.pop("LAB_STATE", None)
        self.addCleanup(self.lab, "down")

    def start(self, *command) -> subprocess.Popen:
        running = subprocess.Popen(
            command,
            env=self.environment,
            cwd=self.root,
            text=True,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
        )
        self.addCleanup(running.communicate)
        self.addCleanup(running.kill)
        return running

    def lab(self, *arguments) -> tuple[int, str]:
        running = self.start(PROGRAM, *arguments)
        shown = "".join(running.communicate())
        return running.returncode, shown

    def may(self, *names):
        for name in names:
            (self.build / f"{name}.may").touch()

    def begun(self, name: str) -> int:
        file = self.build / f"{name}.begun"
        return len(file.read_text().splitlines()) if file.exists() else 0

    def status(self) -> dict:
        return json.loads(self.lab("status", "--json")[1])

    def systems(self) -> dict:
        return {one["name"]: one["state"] for one in self.status()["systems"]}

    def test_a_system_starts_while_the_next_is_still_being_built(self):
        self.may("one")
        up = self.start(PROGRAM, "up", "-d")
        expected = {"first": "ready", "second": "building"}
        wait_for(lambda: self.systems() == expected, "the first system, and the second's build")
        self.assertIsNone(up.poll())
        self.assertIn("second is building", self.lab("status")[1])
        self.may("two")
        shown, _ = up.communicate()
        self.assertEqual(up.returncode, 0)
        self.assertLess(shown.index("  first "), shown.index("  second "))
        self.assertEqual(self.systems(), {"first": "ready", "second": "ready"})

    def test_nobody_waits_for_the_build_of_another_system(self):
        self.may("one")
        self.start(PROGRAM, "up", "-d")
        expected = {"first": "ready", "second": "building"}
        wait_for(lambda: self.systems() == expected, "the first system, and the second's build")
        self.lab("kill", "one")
        self.assertIn("without one", self.lab("up", "first", "-d")[1])
        self.lab("down", "first")
        (self.build / "one").unlink()  # now it has to be built, too
        self.assertEqual(self.lab("up", "first", "-d")[0], 0)
        self.assertFalse((self.build / "two").exists())
        self.may("two")
        wait_for(lambda: self.systems()["second"] == "ready", "the second system after all")

    def test_what_does_not_build_is_told_and_the_rest_runs(self):
        self.may("one", "two")
        (self.build / "one.wrong").touch()
        status, shown = self.lab("up", "-d")
        self.assertEqual(status, 1)
        self.assertIn("the programs of first do not build", shown)
        self.assertIn("error: it is wrong", shown)
        self.assertEqual(self.systems(), {"second": "ready"})

    def test_up_in_the_foreground_shows_what_is_built_ahead(self):
        self.may("one", "two")
        up = self.start(PROGRAM, "up")
        self.assertTrue(any("building sim_one" in line for line in up.stderr))

    def test_afterwards_the_simulator_and_the_rest_are_built_ahead(self):
        self.may("one", "two", "sim_one")
        self.lab("up", "-d")
        wait_for(lambda: self.begun("judge"), "the build of the last")
        self.assertTrue((self.build / "sim_one").exists())
        self.assertIn("Building for later, in the background: judge", self.lab("status")[1])
        self.may("judge")
        wait_for((self.build / "judge").exists, "the last")
        wait_for(lambda: self.status()["builds_ahead"] == "", "the end of the builds")

    def test_what_is_built_ahead_gives_way_and_begins_again(self):
        self.may("one", "two")
        self.lab("up", "-d")
        wait_for(lambda: self.begun("sim_one"), "the build of the simulator")
        other = self.start("tools/setup/alone", "ninja", "-C", self.build, "judge")
        wait_for(lambda: self.begun("judge"), "the other build")
        self.assertFalse((self.build / "sim_one").exists())
        self.may("judge", "sim_one")
        self.assertIn("Taking over from the build in the background", other.communicate()[1])
        self.assertEqual(other.returncode, 0)
        wait_for((self.build / "sim_one").exists, "the simulator after all")

    def test_a_command_waits_for_what_is_being_built_for_it_already(self):
        self.may("one", "two")
        self.lab("up", "-d")
        wait_for(lambda: self.begun("sim_one"), "the build of the simulator")
        other = self.start("tools/setup/alone", "--build", "sim_one")
        self.assertIn("being built in the background already", other.stderr.readline())
        self.may("sim_one")
        self.assertEqual(other.wait(), 0)
        self.assertEqual(self.begun("sim_one"), 1)

    def test_down_ends_the_build_in_the_background(self):
        self.may("one", "two")
        self.lab("up", "-d")
        wait_for(lambda: self.begun("sim_one"), "the build of the simulator")
        builder = int(os.readlink(self.root / ".lab/setup.lock").split()[0])
        self.lab("down")
        self.assertFalse(alive(builder))
        self.assertFalse((self.root / ".lab/setup.lock").is_symlink())
        self.may("sim_one")
        time.sleep(0.3)  # a build that went on would have made it by now
        self.assertFalse((self.build / "sim_one").exists())

    def up_with_book(self, *requested):
        (self.root / "web").mkdir()
        (self.root / "web/build").write_text(WEB_BUILD)
        (self.root / "web/build").chmod(0o755)
        (self.root / "tools/book").mkdir()
        book = system("book", client("book", "sleep 3600"), build_ahead=["web:"])
        (self.root / "tools/book/system.toml").write_text(book)
        self.request(*requested)
        self.start(PROGRAM, "up", "-d")

    def request(self, *names):
        (self.root / ".lab/run").mkdir(parents=True, exist_ok=True)
        (self.root / "requested").write_text("\n".join(names))
        (self.root / "requested").replace(self.root / ".lab/run/requested")

    def test_requests_decide_the_order_and_the_whole_site_comes_last(self):
        self.may("one", "sim_one", "judge")
        self.up_with_book("first", "web:front")
        wait_for(lambda: self.begun("web-front"), "the requested part")
        self.assertTrue((self.build / "one").exists())
        self.may("two", "web-late")
        self.request("web:late", "first", "web:front")
        wait_for(lambda: self.begun("web-front") == 2, "the interrupted part")
        self.assertEqual(self.begun("web-late"), 1)
        self.assertFalse((self.build / "two").exists())
        self.request("second", "web:late", "first", "web:front")
        wait_for(lambda: self.systems()["second"] == "ready", "the system behind a dashboard")
        self.may("web-front")
        wait_for(lambda: self.begun("web-"), "the whole site")
        self.assertTrue((self.build / "judge").exists())
        self.assertEqual(self.begun("web-late"), 1)

    def test_a_requested_checker_goes_before_the_other_systems_in_this_run_only(self):
        self.may("one")
        self.up_with_book("first", "judge")
        wait_for(lambda: self.begun("judge"), "the checker")
        self.assertFalse((self.build / "two").exists())
        self.lab("down")
        self.assertFalse((self.root / ".lab/run/requested").exists())

    def test_a_part_that_fails_is_reported_and_holds_up_nothing(self):
        self.may("web-front")
        (self.build / "web-front.wrong").touch()
        self.up_with_book("web:front")
        wait_for(lambda: self.status()["failed_builds"] == ["web:front"], "the failure")
        self.may("one", "two")
        wait_for(lambda: set(self.systems().values()) == {"ready"}, "all systems")
        self.assertEqual(self.begun("web-front"), 1)

    def test_systems_that_were_built_before_do_not_wait_for_the_site(self):
        self.may("one", "two")
        self.lab("up", "-d")
        self.lab("down")
        self.up_with_book("web:front")
        wait_for(lambda: list(self.systems().values()) == ["ready"] * 3, "all systems")

    def test_a_command_shows_how_far_its_build_is(self):
        running = self.start(PROGRAM, "sim", "first")
        line = running.stderr.readline()
        self.assertIn("building sim_one: ", line)
        self.may("sim_one")

    def test_a_prebuilt_release_runs_what_it_has_and_builds_nothing(self):
        self.may("one", "two", "sim_one", "judge")
        (self.build / "PREBUILT").touch()
        (self.build / "one").write_text("#!/bin/sh\nexec sleep 3600\n")
        (self.build / "one").chmod(0o755)
        self.assertEqual(self.lab("up", "first", "-d")[0], 0)
        for command in ("up second -d", "sim first", "hunt first --diff x", "mutants first", "bench net"):
            status, shown = self.lab(*command.split())
            self.assertEqual(status, 1, shown)
            self.assertIn("needs a source checkout with a compiler", shown)
        self.assertEqual(list(self.build.glob("*.begun")), [])
