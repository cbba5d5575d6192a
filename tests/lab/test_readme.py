"""What the README tells a reader to type does what it says."""

import re
import shlex
import subprocess
import tempfile
import tomllib

from labtest import ROOT, SYSTEM_FILES, LabTest, other_ports
from processes import free_port

README = (ROOT / "README.md").read_text()


def commands() -> list[list[str]]:
    blocks = re.findall(r"(?ms)^```sh\n(.*?)^```", README)
    return [shlex.split(line) for block in blocks for line in block.splitlines() if line.strip()]


class Readme(LabTest):
    def test_it_opens_with_up_and_test(self):
        self.assertEqual(commands()[:2], [["./lab", "up"], ["./lab", "test"]])

    def test_every_command_works_in_the_order_of_the_page(self):
        """`./lab up` runs beside the rest, at other ports; `./lab test` is what runs this."""
        self.addCleanup(self.lab, "down")
        running = None
        for command in commands():
            if command[0] == "python3" or "--explain" in command:
                continue  # the next tests run these
            self.assertEqual(command[0], "./lab")
            arguments = command[1:]
            if arguments == ["test"]:
                self.assertIn("unit", self.lab_ok("test", "--list"))
            elif arguments == ["up"]:
                running = self.start_up()
            else:
                self.lab_ok(*arguments)
        self.assertEqual(running.wait(), 0, "./lab down ends ./lab up cleanly")

    def test_the_table_of_systems_has_requests_that_succeed(self):
        self.addCleanup(self.lab, "down")
        requests = re.findall(r"`(curl .*?:)(\d+)(/.*?)`", README)
        self.assertEqual(len(requests), 3)
        systems = [tomllib.loads(file.read_text()) for file in SYSTEM_FILES]
        names = {str(system["port"]): system["name"] for system in systems}
        for start, default_port, path in requests:
            name, port = names[default_port], free_port()
            self.lab_ok("up", name, "-d", f"--port={name}={port}")
            subprocess.check_output([*shlex.split(f"{start}{port}{path}"), "--fail", "--silent", "--retry", "5"])
            self.lab_ok("down")

    def test_the_explanation_is_what_the_simulator_prints(self):
        [command] = (command for command in commands() if "--explain" in command)
        done = self.lab(*command[1:])
        self.assertEqual(done.returncode, 1, done.stderr)
        for excerpt in re.findall(r"(?ms)^```text\n(.*?)^```", README)[0].split("[...]\n"):
            self.assertIn(excerpt, done.stdout)

    def test_the_queue_works_without_compiling(self):
        server, producer, worker = (command for command in commands() if command[0] == "python3")
        for client in (producer, worker):
            self.assertIn(f'default="127.0.0.1:{server[-1]}"', (ROOT / client[1]).read_text())
        server[-1] = str(free_port())
        address = f"127.0.0.1:{server[-1]}"
        data = self.enterContext(tempfile.TemporaryDirectory())
        self.assertIn(address, self.first_line_of(*server, "--data-dir", data))
        subprocess.run([*producer, "--server", address], cwd=ROOT, check=True)
        self.assertIn("task 1  done", self.first_line_of(*worker, "--server", address))

    def first_line_of(self, *command: str) -> str:
        process = self.enterContext(subprocess.Popen(command, cwd=ROOT, stdout=subprocess.PIPE, text=True))
        self.addCleanup(process.kill)
        return process.stdout.readline()

    def start_up(self) -> subprocess.Popen:
        return self.in_foreground(*other_ports(), seconds=600.0)


