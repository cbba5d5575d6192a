"""Builds the programs that check an answer, runs them, and parses their output."""

import fcntl
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import TextIO

import commands
import compiler_warnings
import crashes
import limits
import progress
import shared_state
import sources
from answers import BUILD, HOMES, Answer
from compiler_errors import first_error
from stages import ROOT

ALONE = ROOT / "tools" / "setup" / "alone"  # no other ./lab builds there meanwhile
STEPS = 4  # to build one answer and its own tests, once the harness is built
NEEDS_COMPILER = ("C++ answers need a source checkout with a compiler, and this is a prebuilt package.\n"
                  "Clone the repository, or switch language: ./lab exercise reset {name} --in python (or typescript)")
NO_SANITIZERS = ("note: the sanitizers do not work on this machine, so this check misses most undefined behavior.\n"
                 "      See src/reference/debugging.md.")
STORY_LINES = 30
PROBE_TIMEOUT_S = 20


@dataclass
class Built:
    """What a build came to: empty `error` when it is good, else the first error of the compiler."""

    error: str = ""
    warnings: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)  # about the protections that this machine lacks

    def print_warnings(self, file: TextIO) -> None:
        if lines := self.warnings + self.notes:
            print(*lines, "", sep="\n", file=file, flush=True)


@dataclass
class Tests:
    passed: int = 0
    failed: list[str] = field(default_factory=list)  # in the order in which they ran
    crashed: str = ""  # why the program ended early
    first: str = ""  # the first failure: its story, with the answer's prints, and its message
    first_name: str = ""  # of that test, as SUITE.TEST
    errors: str = ""  # all of stderr
    unfinished: str = ""  # the test that was running when the program ended
    story: str = ""  # of that test
    before_checkpoint: bool = False  # a test of a suite CheckpointStepN failed
    total: int = 0  # including those that did not run after a crash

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

    def failing_seed(self) -> int | None:
        crashed = re.match(r"seed (\d+): ", self.errors)
        return int(crashed[1]) if crashed else min((int(run["seed"]) for run in self.first.values()), default=None)


def is_prebuilt() -> bool:
    return (BUILD / "PREBUILT").exists()


def build(answers: Sequence[Answer], others: Sequence[str] = ()) -> Built:
    """Builds the programs that check these answers, and `others`, which are paths below BUILD."""
    in_cpp = [answer for answer in answers if answer.is_compiled]
    if is_prebuilt():
        return Built(NEEDS_COMPILER.format(name=in_cpp[0].exercise.name) if in_cpp else "")
    targets = list(dict.fromkeys([*(answer.program for answer in answers), *others]))
    if not targets:
        return Built()
    declarations = BUILD / "exercises" / "answers"
    declarations.mkdir(parents=True, exist_ok=True)
    with open(declarations / "lock", "w") as lock:  # until each answer has its programs, nobody redefines a target
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print("Waiting for the build of another answer.", file=sys.stderr)
            fcntl.flock(lock, fcntl.LOCK_EX)
        make_homes(in_cpp)
        sanitize = not in_cpp or can_sanitize()
        commands.write_files({f"{one.folder.name}.cmake": one.cmake(sanitize) for one in in_cpp}, declarations)
        if words := configured(targets):
            return Built(first_error(words))
        for one in in_cpp:
            delete_stale_objects(one)
        status, words = compiled(targets, max(1, len(answers)))
        for one in in_cpp:
            words = words.replace(str(one.link), str(one.folder))
            if status == 0:
                keep_programs(one, targets)
                shared_state.record_statics(one)
        if status != 0:
            error = first_error(without_progress(words), [file for one in in_cpp for file in one.own_files])
            return Built(error or f"the build ended with status {status}")
        notes = ([] if sanitize else [NO_SANITIZERS]) + (missing_protections(BUILD / "exercises") if in_cpp else [])
        return Built("", [warning for one in in_cpp for warning in warnings_of(one)], notes)


def without_progress(output: str) -> str:
    """What the tools of a failed build printed, without Ninja's progress lines and its first failed command."""
    from_failure = re.split(r"(?m)^FAILED: .*\n.*\n", output, maxsplit=1)[-1]
    return re.sub(r"(?m)^\[\d+/\d+\].*\n?", "", from_failure).strip("\n")


def missing_protections(build_folder: Path) -> list[str]:
    """A note for each standard header that exercises/answer.cmake could not patch."""
    mistakes = (build_folder / "checked_headers" / "undetected.txt").read_text().splitlines()
    return [f"note: with this C++ library, the check cannot detect {mistake}." for mistake in mistakes]


def can_sanitize() -> bool:
    """CMake builds the probe if the compiler has the sanitizers. It fails under `ulimit -v` and in some emulators."""
    probe = BUILD / "exercises" / "sanitizer_probe"
    if not probe.exists():
        configure()
    try:
        return subprocess.run([probe], capture_output=True, timeout=PROBE_TIMEOUT_S, check=False).returncode == 0
    except (OSError, subprocess.TimeoutExpired):
        return False


def warnings_of(answer: Answer) -> list[str]:
    """Reads what exercises/harness/compile-answer saved when the answer was last compiled."""
    logs = answer.object_folder.rglob("*.warnings")
    return compiler_warnings.warnings_in("".join(map(sources.text_of, logs)), answer.folder, answer.files)


def make_homes(answers: Sequence[Answer]) -> None:
    """Also deletes the homes of folders that no longer exist."""
    for link in list(HOMES.glob("*/source/*")):
        if not os.path.exists(link):
            shutil.rmtree(link.parents[1], ignore_errors=True)
    for answer in answers:
        answer.link.parent.mkdir(parents=True, exist_ok=True)
        if not answer.link.is_symlink():
            answer.link.symlink_to(answer.folder)


def delete_stale_objects(answer: Answer) -> None:
    """Ninja compares only times, but a file that was moved, restored or unpacked can be older than its object file.
    A graded answer's compiler must also find nothing of the previous answer."""
    for folder, files in answer.compiled_files.items():
        record, digest = folder / "sources.sha256", sources.digest_of(files, answer.folder)
        if not record.exists() or record.read_text() != digest:
            folder.mkdir(parents=True, exist_ok=True)
            for stale in [*folder.rglob("*.o"), *folder.rglob("*.o.*"), *folder.glob("mine_*")]:
                stale.unlink()
            record.write_text(digest)


def keep_programs(answer: Answer, built: list[str]) -> None:
    """A hard link is enough, because a linker replaces its output file instead of overwriting it."""
    for target in {answer.program, *answer.own_test_programs}.intersection(built):
        kept = answer.executable(target)
        if not (kept.exists() and kept.samefile(BUILD / target)):
            fresh = kept.with_name("fresh")
            fresh.unlink(missing_ok=True)
            try:
                fresh.hardlink_to(BUILD / target)
            except OSError:  # some shared file systems have no hard links
                shutil.copy(BUILD / target, fresh)
            fresh.chmod(0o755)  # a confined linker cannot do that
            fresh.replace(kept)


def configured(targets: list[str]) -> str:
    """Runs CMake unless Ninja knows all the targets already. Returns its output if it failed."""
    manifest = BUILD / "build.ninja"
    known = manifest.read_text(errors="replace") if manifest.exists() else ""
    return "" if all(f"\nbuild {target}:" in known for target in targets) else configure()


def configure() -> str:
    done = subprocess.run([ALONE, "cmake", "--preset", "release"], cwd=ROOT, capture_output=True, text=True,
                          check=False)
    return done.stdout + done.stderr if done.returncode != 0 else ""


def compiled(targets: list[str], cores: int) -> tuple[int, str]:
    """What belongs to so many cores, in one go, with as many compilers as there are processors. One
    core's error does not keep the others from being built. Gives the exit status, and what was
    said."""
    jobs = os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL", str(os.cpu_count()))
    command = [ALONE, "--build", "-j", jobs, *targets]
    go_on = ["-k", "0"] if cores > 1 else []
    return progress.run(command + go_on, ROOT, STEPS * cores)


def run_tests(command: list[str]) -> Tests:
    """The results come from GoogleTest's file, because the output also has the answer's prints. Raises NoVerdict."""
    with tempfile.NamedTemporaryFile("r", errors="replace") as file:
        done = limits.run([*command, f"--gtest_output=json:{file.name}"])
        cases = cases_in(file.read())
    ended = [case for case in cases if case.get("progress") == "ended" and case["result"] == "COMPLETED"]
    failed = [case for case in ended if "failures" in case]
    tests = Tests(len(ended) - len(failed), [case["name"] for case in failed], total=len(cases), errors=done.stderr)
    tests.first = first_failure(done.stdout)
    tests.first_name = "{classname}.{name}".format_map(failed[0]) if failed else ""
    tests.before_checkpoint = any(case["classname"].startswith("CheckpointStep") for case in failed)
    tests.unfinished = next((case["name"] for case in cases if case.get("progress") == "started"), "")
    if tests.unfinished or done.returncode != (1 if failed else 0):
        tests.crashed = cause_of_exit(done.returncode, done.stderr)
        tests.story = "\n".join(end_of(story_in(done.stdout.rpartition("\n[ RUN      ] ")[2])))
        if done.returncode == -signal.SIGVTALRM and not failed:
            raise limits.NoVerdict(f"the tests reached their limit of {limits.RUN_SECONDS} s of processor time "
                                   f"in {tests.unfinished or 'their setup'}")
    elif not ended:
        tests.crashed = "no test ran"
    return tests


def cases_in(results: str) -> list[dict]:
    """Empty if the program ended before or while it wrote them. exercises/harness/story.cpp adds `progress`."""
    try:
        return [case for suite in json.loads(results)["testsuites"] for case in suite["testsuite"]]
    except ValueError:
        return []


def with_place(tests: Tests, command: list[str]) -> Tests:
    """Repeats the first failed test, to learn which line sent the output that it rejects."""
    if tests.first_name:
        tests.first = run_tests([*command, "--locate", f"--gtest_filter={tests.first_name}"]).first or tests.first
    return tests


def cause_of_exit(status: int, errors: str) -> str:
    if status == -signal.SIGVTALRM:
        return "the remaining tests ran out of time"
    if status == -signal.SIGKILL:
        return "it was killed, probably because it used up the memory"
    by_signal = signal.strsignal(-status) if status < 0 else None
    return crashes.cause(errors or by_signal or f"exit status {status}")


def story_in(output: str) -> list[str]:
    """The end of what exercises/harness/story.hpp wrote during a test. Prints give way before events do."""
    lines = [line[2:202] for line in output.splitlines() if line.startswith("| ")]
    prints = [at for at, line in enumerate(lines) if line.startswith("    ")]
    if omitted := set(prints[:-STORY_LINES]):
        lines[prints[0]] = f"    ({len(omitted)} earlier printed lines omitted)"
    return [line for at, line in enumerate(lines) if at not in omitted or at == prints[0]]


def end_of(story: list[str]) -> list[str]:
    omitted = len(story) - STORY_LINES
    return [f"({omitted} earlier lines omitted)", *story[omitted:]] if omitted > 1 else story


def first_failure(words: str) -> str:
    """The story of the first test that failed, and then its first message. Empty if none failed."""
    failure = re.search(r"(?m)^(?!\| ).*?([^/\n]*): Failure\n(?:Failed\n)?((?:(?![|\[]|.*: Failure$).+\n){0,8})", words)
    if not failure:
        return ""
    story = story_in(words[: failure.start()].rpartition("\n[ RUN      ]")[2])
    place = [] if failure[2].startswith("expected: ") else [failure[1]]  # our own messages need no C++ line
    return "\n".join([*story, *([""] if story else []), *place, *failure[2].splitlines()])


def promise_flags(count: int) -> list[str]:
    """An exercise that lists no promises is checked for all of them."""
    return ["--promises", str(count)] if count else []


def simulate(simulator: list[str], promises: int, first: int, last: int, *flags: str) -> Verdict:
    """Raises NoVerdict."""
    asked = [*promise_flags(promises), "sim", "--seeds", f"{first}..{last}", "--json", *flags]
    done = limits.run(simulator + asked)
    verdict = Verdict(seeds=last - first + 1, errors=done.stderr)
    for line in done.stdout.splitlines():
        report = re.search(r'\{"(seed\w*|system)":.*', line)
        if not report:  # the reader's own debugging output
            continue
        told = json.loads(report[0])
        verdict.seeds = told.get("seeds", verdict.seeds)
        if told.get("checker") == "hang" and told["what"].startswith(limits.OUT_OF_TIME):
            raise limits.OutOfTime(int(told["seed"]), replay_command(simulator, promises, told["seed"]))
        if told.get("checker"):
            verdict.first.setdefault(told["checker"], told)
        verdict.broke.update(told.get("seeds_that_broke", {}))
    if done.returncode == -signal.SIGVTALRM:
        raise limits.NoVerdict(f"the simulator used {limits.RUN_SECONDS} s of processor time outside its runs")
    if not verdict.broke:
        verdict.crashed = crashes.cause(done.stderr)
    return verdict


@dataclass(frozen=True)
class Faults:
    """What a workload declares, and the seeds that go through all of it."""

    tried: str = ""
    sweep: range = range(0)


def faults_of(simulator: list[str]) -> Faults:
    """Empty if the answer cannot start, which its first run then reports."""
    done = limits.run([*simulator, "faults"])
    report = re.search(r'\{"statement":.*', done.stdout)
    if not report:
        return Faults()
    told = json.loads(report[0])
    return Faults(told["tried"], range(told["first_seed"], told["first_seed"] + told["seeds"]))


def replay_command(simulator: list[str], promises: int, seed: int) -> list[str]:
    return [*simulator, *promise_flags(promises), "replay", "--seed", str(seed)]


def transcript(replay: list[str]) -> list[str]:
    """Every event of a run, with the answer's prints."""
    return limits.run(replay).stdout.splitlines()


def explain(replay: list[str], on_progress: Callable[[str], None] = lambda line: None) -> str:
    """The explanation of a failing seed, or why its run cannot be repeated. Empty if the simulator has neither."""
    errors = []
    with tempfile.TemporaryFile("w+", errors="replace") as output, subprocess.Popen(
        [*replay, "--explain", *limits.flags()], cwd=ROOT, stdout=output, stderr=subprocess.PIPE,
        text=True, errors="replace",
    ) as running:
        for line in running.stderr or ():
            if line.startswith("shrinking: "):
                on_progress(line.rstrip())
            else:
                errors.append(line)
        running.wait()
        output.seek(0)
        explanation = re.search(r"(?s)Seed \d+[,:].*", output.read())  # after any debugging output
    explanation = explanation or re.search(r"(?m)^error: .* is not deterministic.*(\n  .*)*", "".join(errors))
    return explanation[0].rstrip() if explanation and limits.OUT_OF_TIME not in explanation[0] else ""
