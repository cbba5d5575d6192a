"""What the README tells a reader to type does what it says."""

import re
import subprocess
import tempfile
import urllib.request

from labtest import ROOT, LabTest, other_ports
from processes import free_port

README = (ROOT / "README.md").read_text()


def commands() -> list[list[str]]:
    blocks = re.findall(r"(?ms)^```sh\n(.*?)^```", README)
    return [line.split() for block in blocks for line in block.splitlines() if line.strip()]


class Readme(LabTest):
    def test_it_opens_with_up_and_test(self):
        self.assertEqual(commands()[:2], [["./lab", "up"], ["./lab", "test"]])

    def test_every_command_works_in_the_order_of_the_page(self):
        """`./lab up` runs beside the rest, at other ports; `./lab test` is what runs this."""
        self.addCleanup(self.lab, "down")
        running = None
        for command in commands():
            if command[0] == "python3":
                self.check_server(command)
                continue
            self.assertEqual(command[0], "./lab")
            arguments = command[1:]
            if arguments == ["test"]:
                self.assertIn("unit", self.lab_ok("test", "--list"))
            elif arguments == ["up"]:
                running = self.start_up()
            else:
                self.lab_ok(*arguments)
        self.assertEqual(running.wait(), 0, "./lab down ends ./lab up cleanly")

    def check_server(self, command: list[str]) -> None:
        port = free_port()
        command[command.index("--port") + 1] = str(port)
        data = self.enterContext(tempfile.TemporaryDirectory())
        with subprocess.Popen([*command, "--data-dir", data], cwd=ROOT, stdout=subprocess.PIPE, text=True) as server:
            try:
                self.assertIn(f"127.0.0.1:{port}", server.stdout.readline())
                with urllib.request.urlopen(f"http://127.0.0.1:{port}/queues/photos/tasks", b'{"payload": 1}') as reply:
                    self.assertEqual(reply.status, 201)
            finally:
                server.kill()

    def start_up(self) -> subprocess.Popen:
        return self.in_foreground(*other_ports(), seconds=600.0)


