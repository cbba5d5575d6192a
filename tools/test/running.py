"""Runs the commands of one part. Their output goes to the part's log."""

import contextlib
import os
import resource
import signal
import subprocess
import sys
import threading
import time
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path

from counts import shows_failure, tests_in
from parts import Part
from status_line import Progress, last_lines

SKIPPED_STATUS = 77
JOBS = str(os.cpu_count() or 1)
REAPER = Path(__file__).resolve().with_name("reaper.py")
POLL_S = 0.05
CLEANUP_S = 30  # for a stopped command to remove its containers, mounts and servers
interrupted = threading.Event()  # Ctrl-C reaches only the main thread, which tells the others through this


@dataclass
class Outcome:
    part: Part
    verdict: str = "passed"  # or failed, or skipped
    reason: str = ""  # why it was skipped, or which command failed
    seconds: float = 0
    processor_seconds: float = 0
    tests: int = 0
    out_of_time: bool = False
    skipped_tests: dict[str, str] = field(default_factory=dict)  # the reason for each name


def log_of(part: Part) -> Path:
    home = os.environ.get("LAB_STATE") or ".lab"
    return Path(home, "log", f"test-{part.name}.log").absolute()


def skips_of(part: Part) -> Path:
    """The test runners append a line "NAME<tab>REASON" to it."""
    return log_of(part).with_suffix(".skips")


def stop(process: subprocess.Popen[bytes]) -> None:
    """As Ctrl-C would, and then for good."""
    try:
        with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired):
            os.killpg(process.pid, signal.SIGINT)
            process.wait(CLEANUP_S)
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def wait_a_second(process: subprocess.Popen[bytes]) -> resource.struct_rusage | None:
    """Once it has exited, returns what it and its children have used, which Popen.wait() would discard."""
    for _ in range(round(1 / POLL_S)):
        pid, status, usage = os.wait4(process.pid, os.WNOHANG)
        if pid:
            process.returncode = os.waitstatus_to_exitcode(status)
            return usage
        time.sleep(POLL_S)
    return None


def as_typed(command: list[str]) -> str:
    return " ".join(command).strip().replace("{lab}", "./lab").replace("{jobs}", JOBS)


def run_command(command: list[str], outcome: Outcome, progress: Progress, deadline: float) -> int | None:
    """Adds its processor time to `outcome`. Returns its exit status, or None at the deadline if no test failed."""
    part = outcome.part
    values = {"{lab}": os.path.abspath("build/release/tools/lab/lab"), "{jobs}": JOBS}
    words = [values.get(word, word) for word in command]
    environment = os.environ | {"LAB_SKIPS": str(skips_of(part))}
    with log_of(part).open("ab", buffering=0) as log:
        log.write(f"$ {' '.join(words)}\n".encode())
        start = log.tell()
        process = subprocess.Popen([sys.executable, "-I", REAPER, *words], stdin=subprocess.DEVNULL, stdout=log,
                                   stderr=log, env=environment, start_new_session=True)
    try:
        while time.monotonic() < deadline:
            if usage := wait_a_second(process):
                outcome.processor_seconds += usage.ru_utime + usage.ru_stime
                return process.returncode
            if interrupted.is_set():
                raise KeyboardInterrupt
            progress.show(as_typed(command))
        # Decided before it is stopped, because the interrupt makes running tests fail.
        return 1 if shows_failure(last_lines(log_of(part), log_of(part).stat().st_size - start)) else None
    finally:
        if process.returncode is None:
            stop(process)


@cache
def clear_once(log: Path) -> None:
    """The slices of a part share its log, and a later slice must not erase an earlier slice's failure."""
    log.parent.mkdir(parents=True, exist_ok=True)
    log.write_bytes(b"")


def run_part(part: Part, since: str, deadline: float) -> Outcome:
    outcome = Outcome(part)
    started = time.monotonic()
    log = log_of(part)
    clear_once(log)
    skips_of(part).write_bytes(b"")
    progress = Progress(part.name, log)
    for command in part.command_lines(since):
        size_before = log.stat().st_size
        status = run_command(command, outcome, progress, deadline)
        outcome.tests += tests_in(last_lines(log, log.stat().st_size - size_before))
        if status is None:
            outcome.verdict, outcome.out_of_time = "skipped", True
            outcome.reason = f"stopped at the time limit: run ./lab test {part.label}"
        elif status == SKIPPED_STATUS:
            outcome.verdict, outcome.reason = "failed" if part.required else "skipped", last_lines(log)[-1]
        elif status != 0:
            outcome.verdict, outcome.reason = "failed", f"exit status {status} of: {as_typed(command)}"
        if status != 0:
            break
    outcome.skipped_tests = dict(line.partition("\t")[::2] for line in last_lines(skips_of(part)))
    outcome.seconds = time.monotonic() - started
    return outcome
