"""Runs the Compose commands that the chapters print, as printed and in their order."""

import re
import subprocess

from composetest import ROOT, ComposeTest, composers

# The book's check accepts a typed command only in this form (tools/book/book_check/captures.py).
COMMAND = re.compile(r"(?m)^\s*\$ docker compose (-f examples/([\w-]+)/docker-compose\.yml (.*))$")


def docker(*arguments):
    return set(subprocess.check_output(["docker", *arguments], text=True).split())


class Book(ComposeTest):
    def test_the_queue_commands_work_as_printed(self):
        self.follow_chapter("01-queue")

    def test_the_store_commands_work_as_printed(self):
        self.follow_chapter("02-store")

    def test_the_chat_commands_work_as_printed(self):
        self.follow_chapter("03-chat")

    def test_the_consensus_commands_work_as_printed(self):
        self.follow_chapter("04-consensus")

    def follow_chapter(self, folder):
        self.folder = folder
        file = ROOT / "examples" / folder / "docker-compose.yml"
        self.port_variables = sorted(set(re.findall(r"\$\{(\w+_PORT\w*):-", file.read_text())))
        pages = [COMMAND.findall(page.read_text()) for page in sorted(ROOT.glob("src/**/*.md"))]
        commands = [(line, rest.split()) for page in pages for line, system, rest in page if system == folder]
        self.assertTrue(commands, "no chapter runs this system's Compose file")
        self.assertEqual(commands[-1][1], ["down", "--volumes"], "the chapter must clean up")
        for composer in composers():
            with self.own_project(composer):
                self.compose("build")  # so that no wait below includes a compilation
                services = set(self.compose("config", "--services").split())
                running = set()
                for line, (verb, *words) in commands:
                    self.type(line, stays_in_foreground=verb == "up" and "-d" not in words)
                    running = {"up": services, "start": running | set(words), "kill": running - set(words),
                               "down": set()}[verb]
                    self.expect(running, is_complete=running == services)
                self.assertEqual(docker("volume", "ls", "--quiet", "--filter", self.label()), set())

    def type(self, line, stays_in_foreground):
        command = ["bash", "-c", f"exec {' '.join(self.composer)} {line}"]
        options = {"cwd": ROOT, "env": self.environment(), "stdin": subprocess.DEVNULL}
        if stays_in_foreground:
            terminal = subprocess.Popen(command, stdout=subprocess.DEVNULL, **options)
            self.addCleanup(terminal.wait)
            self.addCleanup(terminal.kill)
        else:
            done = subprocess.run(command, capture_output=True, text=True, check=False, **options)
            self.assertEqual(done.returncode, 0, f"{line}: {done.stdout}{done.stderr}")

    def label(self):
        return f"label=com.docker.compose.project={self.project}"

    def expect(self, running, is_complete):
        listing = ("ps", "--filter", self.label(), "--format", '{{.Label "com.docker.compose.service"}}')
        self.wait_for(lambda: docker(*listing) == running, f"exactly {sorted(running)} running")
        if is_complete:
            numbers = range(1, len(self.ports) + 1)
            self.wait_for(lambda: all(self.ask(n, "/health") is not None for n in numbers), "every port to respond")
