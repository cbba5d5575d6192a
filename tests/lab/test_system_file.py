"""system.toml: its errors, its variants, and what the setup scripts read from it."""

import subprocess
import tomllib

from labtest import ROOT, SYSTEM_FILES, LabTest, client, server, system, wait_for

ENGINE = """
[engine.other]
about = "on another engine"
sets = ["exercise", "build"]
[[engine.other.server]]
name = "adapter"
health = "/"
command = "FAKE serve {port}"
"""


class SystemFile(LabTest):
    def shell(self, command: str) -> list[str]:
        script = f"LAB_ROOT=.; . tools/setup/sets.sh; {command}"
        return subprocess.check_output(["bash", "-c", script], cwd=ROOT, env=self.environment, text=True).splitlines()

    def test_a_mistake_is_reported_with_its_file_and_line(self):
        for text, message in [
            ('name = "a\n', "line 1: "),
            ('name = "a"\n', "line 1: 'port' is missing"),
            (system("a", port=80), "line 2: 'port' must be an integer from 1024"),
            (system("../a"), "line 1: 'name' may contain only"),
            (system("a", leeder="/cluster"), "line 4: unknown key 'leeder'"),
            (system("a", tries="x"), "line 4: 'try' must be an array"),
            (system("a", client("b", " ")), "line 7: 'command' needs a non-empty string"),
            (system("a", client("b", "x {port+1}"), port=65535), "invalid port 65536"),
            (system("good"), "another system is already named 'good'"),
        ]:
            self.use_systems(system("good"), text)
            done = self.lab("up", "good", "-d")
            self.assertEqual(done.returncode, 1, text)
            self.assertIn(f"examples/01/system.toml: {message}", done.stderr)

    def test_a_byte_order_mark_and_crlf_are_accepted(self):
        self.use_systems("\ufeff" + system("a", client("b", "FAKE talk")).replace("\n", "\r\n"))
        self.lab_ok("up", "a", "-d")
        self.assertEqual(list(self.processes()), ["b"])

    def test_an_engine_replaces_the_servers_and_has_its_own_data(self):
        self.use_systems(system("a", server("own", "FAKE serve {port}"), client("b", "FAKE keep {data}"), ENGINE))
        unknown = self.lab("up", "a", "--engine", "nonsense")
        self.assertEqual(unknown.returncode, 2)
        self.assertIn("./lab up a --engine other", unknown.stderr)
        self.assertIn("on another engine", self.lab_ok("up", "a", "-d", "--engine", "other"))
        self.assertEqual(list(self.processes()), ["adapter", "b"])
        wait_for((self.state / "data/a/b-engine-other/kept").exists, "the engine's data")
        self.assertIn("already running, with another core or engine", self.lab("up", "a", "-d").stderr)
        for flag in ("--engine other", "--engine=other"):
            self.assertEqual(self.shell(f"sets_of_engine a {flag}"), ["exercise", "build"])
        self.assertEqual(self.shell("sets_of_engine a --engine nonsense"), [])

    def test_setup_reads_the_same_values_as_a_toml_parser(self):
        listed = [line.split() for line in self.shell("list_systems")]
        for file in SYSTEM_FILES:
            declared = tomllib.loads(file.read_text())
            self.assertIn(["system", declared["name"], str(declared["port"])], listed)
            for one in declared["server"]:
                expected = ["server", one["name"], str(one.get("port_offset", 0)), one["command"].split()[0]]
                self.assertIn(expected, [line[:4] for line in listed])
            for name, engine in declared.get("engine", {}).items():
                self.assertIn(["engine", name, *engine.get("sets", [])], listed)
