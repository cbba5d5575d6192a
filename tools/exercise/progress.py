"""Shows the progress of a build or a simulation."""

import re
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path


# What tools/setup/alone says when another build is in the way.
FROM_ALONE = ("Waiting for ", "Taking over ", "This is being built ")


def run(command: list, directory: Path, usual: int) -> tuple[int, str]:
    """Runs a build by Ninja that takes `usual` steps when only what is new is built. Gives its exit
    status, and all that it said."""
    words = []
    with showing(usual=usual) as shown, subprocess.Popen(
        command, cwd=directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
        errors="replace",
    ) as running:
        for line in running.stdout:
            words.append(line)
            shown.take(line)
    return running.returncode, "".join(words)


@contextmanager
def showing(step: str = "", usual: int = 0) -> Iterator["Shown"]:
    """On a terminal, shows `step` and the elapsed seconds until the block ends."""
    shown = Shown(usual, sys.stderr)
    shown.step = step
    ended = threading.Event()

    def tick() -> None:
        while not ended.wait(1):
            shown.tick()

    ticker = threading.Thread(target=tick, daemon=True)
    ticker.start()
    try:
        yield shown
    finally:
        ended.set()
        ticker.join()
        shown.end()


class Shown:
    """At a terminal one line that changes; elsewhere a line for each tenth part of a long build."""

    def __init__(self, usual: int, out=sys.stderr):
        self.usual = usual
        self.out = out
        self.tenths = 0
        self.is_long = False
        self.begun = time.monotonic()
        self.step = ""

    def tick(self) -> None:
        """To be called each second: a file may take twenty to compile."""
        if self.out.isatty() and self.step:
            self.say(f"\r\033[K  {self.step} ... {time.monotonic() - self.begun:.0f} s")

    def take(self, line: str) -> None:
        if line.startswith(FROM_ALONE):
            self.say(line)
        step = re.match(r"\[(\d+)/(\d+)\]", line)
        if step is None:
            return
        done, of = int(step[1]), int(step[2])
        if of > self.usual and not self.is_long:
            self.is_long = True
            self.say(f"The first run also builds the checker: {of} steps.\n")
        self.step = f"step {done} of {of}"
        if self.out.isatty():
            self.say(f"\r\033[K  {self.step}")
        elif self.is_long and done * 10 // of > self.tenths:
            self.tenths = done * 10 // of
            self.say(f"  step {done} of {of}\n")

    def report(self, step: str) -> None:
        """A terminal shows the new step at its next tick. A log gets a line, unless the step is only a count."""
        self.step = step
        if not self.out.isatty() and not step.endswith("runs tried"):
            self.say(f"  {step}\n")

    def end(self) -> None:
        if self.out.isatty():
            self.say("\r\033[K")

    def say(self, words: str) -> None:
        print(words, end="", file=self.out, flush=True)
