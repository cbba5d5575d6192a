"""What ./lab test prints."""

import os
import re
import sys

from parts import Part
from results import Results
from running import Outcome, log_of
from status_line import duration, last_lines, printable, say

BOLD, RED = "1", "31"
FAILURE_LINES = 40
# What ctest, Node and tests/run_unittest print for tests that pass. Hundreds of these may follow a failure.
PASSING_LINE = re.compile("  Start |   Passed |^✔|^test \\d+ of .* \\.$")


def painted(text: str, code: str) -> str:
    return f"\033[{code}m{text}\033[0m" if sys.stdout.isatty() and not os.environ.get("NO_COLOR") else text


def counted(number: int, noun: str) -> str:
    return f"{number} {noun}{'' if number == 1 else 's'}"


def times_of(seconds: float, processor_seconds: float) -> str:
    return f"{duration(seconds):>12} {duration(processor_seconds):>12} CPU"


def show_start(part: Part) -> None:
    say(f"{painted(part.label, BOLD)}: {part.about} ...")


def show_outcome(outcome: Outcome) -> None:
    verdict = f"{outcome.verdict:<8}" if outcome.verdict == "passed" else painted(f"{outcome.verdict:<8}", RED)
    detail = printable(outcome.reason) or (counted(outcome.tests, "test") if outcome.tests else "")
    say(f"  {outcome.part.label:<14} {verdict} {times_of(outcome.seconds, outcome.processor_seconds)}  {detail}")


def show_failure(part: Part) -> None:
    lines = [line for line in last_lines(log_of(part)) if not PASSING_LINE.search(line)]
    say("".join(f"    | {printable(line)}\n" for line in lines[-FAILURE_LINES:]) + f"    Full log: {log_of(part)}")


def show_summary(outcomes: list[Outcome], has_forbidden_skip: bool, seconds: float) -> None:
    print("\n" + painted("Summary", BOLD))
    for outcome in outcomes:
        show_outcome(outcome)
        for name, reason in outcome.skipped_tests.items():
            print(printable(f"    skipped {name}: {reason}"))
    tests = counted(sum(outcome.tests for outcome in outcomes), "test")
    times = times_of(seconds, sum(outcome.processor_seconds for outcome in outcomes))
    print(f"  {'together':<23} {times}  {tests} in {counted(len(outcomes), 'part')}")
    if outcomes and all(outcome.part.quick for outcome in outcomes):
        print("To check more, with sanitizers, linters and a browser: ./lab test --required")
    if has_forbidden_skip:
        print("A skip counts as a failure here, unless --may-lack names the capability it needs.")
    verdicts = [outcome.verdict for outcome in outcomes]
    print(", ".join(f"{verdicts.count(verdict)} {verdict}" for verdict in ("passed", "failed", "skipped")))


def show_list(parts: list[Part], results: Results | None) -> None:
    """A part has the state of its worst slice. Its slices get rows of their own if their states differ."""

    def state_of(part: Part) -> str:
        return results.state(part) if results else "never run"

    def show_row(label: str, part: Part, text: str) -> None:
        latest = [result for unit in part.units() if results and (result := results.latest(unit))]
        times = times_of(sum(one.seconds for one in latest), sum(one.processor_seconds for one in latest))
        took = times if len(latest) == len(part.units()) else ""
        print(f"  {label:<16} {state_of(part):<9} {took:>{len(times)}}  {printable(text)}".rstrip())

    def reason_of(part: Part) -> str:
        current = [results.current(unit) for unit in part.units()] if results else []
        return next((one.reason for one in current if one and one.verdict != "passed"), "")

    for before, part in zip([None, *parts], parts, strict=False):
        if before and before.quick and not part.quick:
            print("with --all, or by name:")
        show_row(part.label, part, part.about)
        differ = len(set(map(state_of, part.in_slices()))) > 1
        for one in part.in_slices():
            if (reason := reason_of(one)) or differ:
                show_row(f"  {one.label}", one, reason)
