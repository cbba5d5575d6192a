"""./lab exercise debug: finds the test or the run in which an answer fails, and where a debugger should stop."""

import json
import os
import re
import shlex
import tempfile
from dataclasses import dataclass
from pathlib import Path

import build
import check
import commands
import debuggers
import limits
import progress
import runs
import sources
from answers import Answer
from exercises import Exercise
from stages import ROOT, Broken

# From a function's name to its first statement.
DEFINITIONS = {
    ".py": r'\bdef (\w+)(?:\[.*?\])?\((?s:.*?)\)[^:\n]*:(?:\s|#.*|"""(?s:.*?)""")*',
    ".ts": r"(?m)^[ \w]*?\b(\w+)\([^()]*\)(?::[^;{\n]+)? \{(?:\s|//.*)*",
    ".cpp": r"(?m)^[ \t\w:<>,&*]*?\b(\w+)\([^()]*\)[\w\s]*\{(?:\s|//.*)*",
}
START = rb'^\{"now":\{[^}]*\},"config":\{(?:"self":"?(\d+))?|^\{"event":"start","id":"\D*(\d+)'  # and the node's ID
OWN_BREAKPOINT = r"(?m)^[^#/\n]*\b(breakpoint\(\)|debugger;|debugger$)"


@dataclass(frozen=True)
class Run:
    title: str
    command: list[str]


def debug(exercise: Exercise, test: str | None, seed: int | None, node: int | None, for_vscode: bool) -> int:
    """Replaces this process with the debugger, unless there is an error or `for_vscode` is set."""
    answer = Answer(exercise, commands.MINE / exercise.name, is_debugged=True)
    if status := check.prepare(answer, check.Results()):
        return status
    if node is not None and answer.is_linked:
        raise Broken("--node is for Python and TypeScript. In gdb, give the breakpoint a condition instead.")
    build.make_homes([answer])
    os.environ["PYTHONBREAKPOINT"] = "0"  # until the debugger runs
    with progress.showing("looking for the failure"):
        run = test_named(answer, test) if test else first_failure(answer) if seed is None else run_of(answer, seed)
    print(f"Debugging {run.title}.")
    if answer.is_linked:
        session = debuggers.gdb(run.command, stops_in(answer), answer.folder)
    elif answer.is_compiled:
        inputs = record_inputs(answer, run, node)
        session = debuggers.gdb(answer.compiled_core, stops_in(answer), answer.folder, inputs)
    else:
        start = debuggers.pdb if exercise.language == "python" else debuggers.node_inspector
        session = start(answer, record_inputs(answer, run, node), stops_in(answer))
    if for_vscode:
        launch = {"name": exercise.name, "request": "launch", "cwd": str(ROOT)} | session.vscode
        print("Save this as .vscode/launch.json, set a breakpoint, and press F5:\n")
        print(json.dumps({"version": "0.2.0", "configurations": [launch]}, indent=2))
        return 0
    print(f"Commands: {session.help}\nMore: src/reference/debugging.md\n", flush=True)
    os.execvp(session.command[0], session.command)


def test_commands(answer: Answer) -> list[list[str]]:
    own = [[str(answer.executable(program)), "test"] for program in answer.own_test_programs]
    return [answer.tests(), *own] if answer.exercise.test else []


def tests_of(answer: Answer) -> dict[str, Run]:
    found = {}
    for command in test_commands(answer):
        listing = output_of([*command, "--gtest_list_tests"])
        for suite, names in re.findall(r"(?m)^(\w+)\.\n((?:  \w+\n)+)", listing):
            for name in names.split():
                flags = [f"--gtest_filter={suite}.{name}", "--gtest_catch_exceptions=0"]
                found[name] = Run(f"the test {name}", command + flags)
    return found


def test_named(answer: Answer, name: str) -> Run:
    tests = tests_of(answer)
    if name not in tests:
        raise Broken(f"{answer.exercise.name} has no test '{name}'. Its tests are: {', '.join(tests) or 'none'}")
    return tests[name]


def first_failure(answer: Answer) -> Run:
    for command in test_commands(answer):
        tests = build.run_tests(command)
        if name := tests.failed[0] if tests.failed else tests.unfinished:
            return test_named(answer, name)
    verdict = runs.first_failure(answer, runs.runs_of(answer.exercise))
    if verdict.first:
        run = check.first_run(verdict)
        is_shrunk = run["checker"] != "hang" and not answer.exercise.is_investigation  # as in a check
        return (shrunk_run_of if is_shrunk else run_of)(answer, int(run["seed"]))
    if verdict.crashed:
        return run_of(answer, verdict.failing_seed() or 0)
    first = next(iter(tests_of(answer).values()), run_of(answer, 0))
    return Run(f"{first.title}, because nothing fails", first.command)


def run_of(answer: Answer, seed: int) -> Run:
    return Run(f"seed {seed}", build.replay_command(answer.simulator(), len(answer.exercise.solution.keeps), seed))


def shrunk_run_of(answer: Answer, seed: int) -> Run:
    promises = build.promise_flags(len(answer.exercise.solution.keeps))
    shrunk = output_of([*answer.simulator(), *promises, "plan", "--seed", str(seed), "--shrink"])
    plan = re.search(r"(?s)sim-plan .*", shrunk)
    if not plan:  # the failure does not repeat
        return run_of(answer, seed)
    file = answer.home / "shrunk.plan"
    file.write_text(plan[0])
    simulator = answer.simulator() if answer.exercise.is_workload else answer.command()  # a plan has its own options
    return Run(f"the shrunk run of seed {seed}", [*simulator, *promises, "replay", "--plan", str(file)])


def output_of(command: list[str]) -> str:
    return limits.run(command).stdout


def record_inputs(answer: Answer, run: Run, node: int | None) -> Path:
    """Writes the lines that the answer's processes receive in this run to a file, one process after another. An answer
    is deterministic, so one process can repeat them all in a debugger, with no simulator waiting for its responses."""
    core = answer.simulated_core
    with tempfile.TemporaryDirectory() as folder:
        # tee writes to the file first, because the process may be killed as soon as it has responded.
        recording = shlex.join(["exec", "bash", "-c", f'{core} < <(tee /dev/fd/3 3>&1 >"$0/$$")', folder])
        output = output_of([recording if word == core else word for word in run.command])
        files = sorted(Path(folder).iterdir(), key=lambda file: file.stat().st_mtime_ns)  # a crash comes last
        lines = [line for file in files for line in file.read_bytes().splitlines(keepends=True) if line.strip()]
    print(*check.quoted(build.first_failure(output)), sep="\n")
    inputs: list[tuple[int, bytes]] = []
    current = 1
    for line in lines:
        start = re.search(START, line)
        current = int(start[1] or start[2] or 1) if start else current
        inputs.append((current, b"\n" + line if start and answer.reloads else line))  # an empty line reloads it
    nodes = list(dict.fromkeys(number for number, _ in inputs))
    if node is not None and node not in nodes:
        raise Broken(f"this run has no node {node}. Its nodes are: {', '.join(map(str, sorted(nodes)))}")
    if node is None and len(nodes) > 1:
        print(f"The nodes run one after another: {', '.join(map(str, nodes))}. To debug only one, add --node N.")
    file = answer.home / "inputs.jsonl"
    file.write_bytes(b"".join(line for number, line in inputs if node in (None, number)).lstrip())
    return file


def stops_in(answer: Answer) -> list[debuggers.Stop]:
    """The first statement of each handler and of each function that the task names, or else of every function. There
    are none if the reader has written a breakpoint."""
    functions = []
    for file in answer.files:
        text = "" if file.name in answer.exercise.support else sources.text_of(file)
        if re.search(OWN_BREAKPOINT, text):
            return []
        for match in re.finditer(DEFINITIONS.get(file.suffix, DEFINITIONS[".cpp"]), text):
            has_only_docstring = text.startswith(("def ", "class ", "@", "if __name__"), match.end())
            if match[1] not in ("if", "for", "while", "switch", "catch") and not has_only_docstring:
                functions.append((match[1], debuggers.Stop(str(file), text.count("\n", 0, match.end()) + 1)))
    if not functions:
        raise Broken(f"{commands.shown_answer(answer.folder)} has no function to stop in.")
    named = re.findall(r"\b[a-z]\w*\b(?!\.)", answer.exercise.where)
    handlers = [stop for name, stop in functions if name in named or re.match("on[_A-Z]", name)]
    return handlers or [stop for _, stop in functions]
