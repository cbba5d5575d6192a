"""Builds a core that stands in a folder of its own, and runs it."""

import itertools
import json
import os
import re
import resource
import signal
import subprocess
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path

import commands
import progress
from stages import ROOT

BUILD = ROOT / "build" / "release"
ALONE = ROOT / "tools" / "setup" / "alone"  # no other ./lab builds there meanwhile
NOISE = r"\s*$|\s+at |\s+code: |}$|Node\.js v"  # in what Node says of an exception
STEPS = 6  # of the build of one core, when all around it is built: three sources, and each linked
HANG_SECONDS = 20  # of processor time, for the unit tests or one seed: then it is an endless loop


@dataclass
class Built:
    """What a build came to: empty `error` when it is good, else the first error of the compiler."""

    error: str = ""


@dataclass
class Tests:
    passed: int = 0
    failed: list[str] = field(default_factory=list)  # in the order in which they ran
    crashed: str = ""  # what it last said
    first: str = ""  # what the first failure says, and where
    errors: str = ""  # all of stderr

    @property
    def good(self) -> bool:
        return not self.failed and not self.crashed


@dataclass
class Verdict:
    """Over some seeds."""

    seeds: int = 0
    broke: dict[str, int] = field(default_factory=dict)  # promise: in how many of the seeds
    first: dict[str, dict] = field(default_factory=dict)  # what went wrong: the first such run
    crashed: str = ""
    errors: str = ""  # all of stderr

    def kept(self) -> list[str]:
        """None when runs failed in another way: they were judged in part, so nobody knows."""
        return [promise for promise, seeds in self.broke.items()
                if seeds == 0 and not self.others()]

    def broken(self) -> list[str]:
        """The promises, in their order, and then what else went wrong."""
        return [promise for promise, seeds in self.broke.items() if seeds > 0] + self.others()

    def others(self) -> list[str]:
        """What is no promise and wrong all the same: a run that crashed or hung, the contract."""
        return [checker for checker in self.first if checker not in self.broke]


def build(name: str, tests: bool = True) -> Built:
    """The simulator of my/NAME, and its unit tests."""
    return build_all({name: tests})[name]


def build_program(name: str, program: str) -> Built:
    """One program around my/NAME: sim, test or broker."""
    return build_target(f"mine_{name}_{program}")


def build_shipped(programs: Iterable[str], tests: Iterable[str] = ()) -> Built:
    """Programs that take any core, and the unit tests of these exercises for a core that is a
    process."""
    return build_target(*programs, *(process_test_of(name).name for name in tests))


def build_target(*targets: str) -> Built:
    if words := configured():
        return Built(first_error(words))
    status, words = compiled(list(targets), 1)
    return Built(first_error(words) if status != 0 else "")


def build_all(names: dict[str, bool]) -> dict[str, Built]:
    """The simulators of these, and their unit tests where the value says so."""
    if words := configured():
        return {name: Built(first_error(words)) for name in names}
    targets = [target for name, tests in names.items() for target in targets_of(name, tests)]
    status, words = compiled(targets, len(names))
    if status == 0:
        return {name: Built() for name in names}
    if len(names) == 1:
        return {name: Built(first_error(words)) for name in names}
    return {name: build(name, tests) for name, tests in names.items()}  # which of them is it?


def configured() -> str:
    """Again each time: a folder may be new. Nothing, or what CMake said when it failed."""
    done = subprocess.run(
        [ALONE, "cmake", "--preset", "release", f"-DLAB_MINE={commands.MINE}"],
        cwd=ROOT, capture_output=True, text=True, check=False,
    )
    return done.stdout + done.stderr if done.returncode != 0 else ""


def program_of(name: str, program: str) -> Path:
    return BUILD / "exercises" / f"mine_{name}_{program}"


def process_test_of(exercise: str) -> Path:
    """Its unit tests for any core that is a process."""
    return BUILD / "exercises" / f"process_{exercise}_test"


def targets_of(name: str, tests: bool) -> list[str]:
    return [f"mine_{name}_sim"] + ([f"mine_{name}_test"] if tests else [])


def compiled(targets: list[str], cores: int) -> tuple[int, str]:
    """What belongs to so many cores, in one go, with as many compilers as there are processors. One
    core's error does not keep the others from being built. Gives the exit status, and what was
    said."""
    jobs = os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL", str(os.cpu_count()))
    command = [ALONE, "--build", "-j", jobs, *targets]
    go_on = ["-k", "0"] if cores > 1 else []
    return progress.run(command + go_on, ROOT, STEPS * cores)


def first_error(words: str) -> str:
    """The line with the first error, and what the compiler shows of the place."""
    lines = words.splitlines()
    for at, line in enumerate(lines):
        if re.search(r"\b(fatal )?error: |undefined reference", line):
            shown = [*led_to(lines[:at], line), line]
            for more in lines[at + 1 : at + 4]:
                if not re.match(r"\s+(\d+ )?\|", more):
                    break
                shown.append(more)
            return "\n".join(shown).replace(f"{ROOT}/", "").replace("../../", "")
    return "\n".join(lines[-10:])


def led_to(before: list[str], error: str) -> list[str]:
    """Where the error stands in a header of the system, the reader's line that asked for it: g++
    names it last before the error."""
    if not error.startswith("/usr/"):
        return []
    asked = [line for line in before if re.search(r":\d+:\s+required from", line)
             and not line.startswith("/usr/")]
    return asked[-1:]


def run_tests(command: list[str]) -> Tests:
    limit = (HANG_SECONDS, HANG_SECONDS + 1)
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, errors="replace", check=False,
                          preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_CPU, limit))
    failed = list(dict.fromkeys(re.findall(r"\[  FAILED  \] \w+\.(\w+) \(", done.stdout)))
    passed = len(re.findall(r"\[       OK \]", done.stdout))
    crashed = ""
    if done.returncode not in (0, 1):
        cause = signal.strsignal(-done.returncode) if done.returncode < 0 else None
        crashed = last_words(done.stderr or cause or f"exit status {done.returncode}")
    return Tests(passed, failed, crashed, first_failure(done.stdout), done.stderr)


def first_failure(words: str) -> str:
    """Its place and the lines below it, six at most; nothing when there is none."""
    lines = words.splitlines()
    for at, line in enumerate(lines):
        if line.endswith(": Failure"):
            below = itertools.takewhile(is_about_it, lines[at + 1 :])
            place = line.removesuffix(": Failure").rsplit("/", 1)[-1]
            return "\n".join([place, *itertools.islice(below, 6)])
    return ""


def is_about_it(line: str) -> bool:
    """Nothing else begins here: no other test, and no other failure of the same one."""
    return bool(line) and not line.startswith("[") and not line.endswith(": Failure")


def with_core(program: str, command: str) -> list[str]:
    """A program that takes any core, with this process as its core."""
    return [str(BUILD / program), "--core", command]


def simulator(command: list[str], settings: Iterable[str]) -> list[str]:
    """The same with these settings in every run."""
    return command + [word for setting in settings for word in ("--set", setting)]


def simulate(simulator: list[str], promises: int, first: int, last: int, *flags: str) -> Verdict:
    asked = ["--promises", str(promises), "sim", "--seeds", f"{first}..{last}", "--json", *flags]
    done = subprocess.run(
        simulator + asked, cwd=ROOT, capture_output=True, text=True, errors="replace", check=False
    )
    verdict = Verdict(seeds=last - first + 1, errors=done.stderr)
    for line in done.stdout.splitlines():
        report = re.search(r'\{"(seed\w*|system)":.*', line)
        if not report:  # the reader's own debugging output
            continue
        told = json.loads(report[0])
        verdict.seeds = told.get("seeds", verdict.seeds)
        if told.get("checker"):
            verdict.first.setdefault(told["checker"], told)
        verdict.broke.update(told.get("seeds_that_broke", {}))
    if not verdict.broke:
        verdict.crashed = last_words(done.stderr)
    return verdict


def replay_command(simulator: list[str], promises: int, seed: int) -> list[str]:
    return [*simulator, "--promises", str(promises), "replay", "--seed", str(seed)]


def explain(replay: list[str]) -> str:
    """The explanation of a failing seed; empty if the simulator has none."""
    done = subprocess.run([*replay, "--explain", "--seed-seconds", str(HANG_SECONDS)], cwd=ROOT,
                          capture_output=True, text=True, errors="replace", check=False)
    explanation = re.search(r"(?s)Seed \d+[,:].*", done.stdout)  # after any debugging output
    return explanation[0].rstrip() if explanation else ""


def last_words(words: str) -> str:
    """The last line; of a core that is a process also what it said itself before, what it was told and
    what it answered."""
    lines = words.strip().splitlines() or ["it said nothing"]
    ends = [at for at, line in enumerate(lines) if "error: the core " in line]
    if not ends:
        return lines[-1]
    before = [line for line in lines[: ends[0]] if not re.match(NOISE, line)]
    after = itertools.takewhile(lambda line: line.startswith("  "), lines[ends[0] + 1 :])
    shown = [*before[-8:], re.sub("^seed [0-9]+: ", "", lines[ends[0]]), *after]
    return "\n\n" + "\n".join(line[:300] for line in shown).replace(f"{ROOT}/", "")
