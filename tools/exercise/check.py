"""Checks a reader's answer, and explains its first failure."""

import sys
from dataclasses import replace

import build
import commands
import crashes
import mine
import progress
from answers import BUILD, Answer
from exercises import Exercise

SAMPLE = 20  # a failing check stops early, but runs 1/SAMPLE of the seeds to report on every promise
DEATHS = ("abort", "crash", "hang")  # how the simulator reports a run that killed its process
LISTED_TESTS = 8
NOT_KEPT = 1


def check(exercise: Exercise) -> int:
    status = try_answer(exercise)
    commands.remember(commands.MINE / exercise.name, status == 0)
    print("\nPASSED" if status == 0 else "\nFAILED")
    return status


def try_answer(exercise: Exercise) -> int:
    if missing := mine.missing_in(commands.MINE, exercise.name, exercise):
        print(f"lab: {missing}", file=sys.stderr)
        return NOT_KEPT
    answer = Answer(exercise, commands.MINE / exercise.name)
    print("checking ..." if build.is_prebuilt() else "building ...", flush=True)
    built = build.build([answer], answer.own_test_programs)
    if built.error:
        print(f"It does not build:\n\n{built.error}")
        return mine.DOES_NOT_BUILD
    tests = try_tests(answer.tests(), answer, "unit tests")
    for own in answer.own_test_programs if tests.good else []:
        tests = try_tests([str(BUILD / own), "test"], answer, "your own tests")
    if tests.crashed or (exercise.step and not tests.good):  # they already explain the mistake, and much sooner
        return NOT_KEPT
    with progress.showing("simulating"):
        verdict = run_seeds(answer, tests.good)
    if verdict.crashed:
        places = crashes.places(verdict.errors, answer.folder)
        print(f"The simulator ended early: {verdict.crashed}", *places, sep="\n")
        return NOT_KEPT
    if not tests.good and not verdict.broken():
        print(f"The simulator found nothing more in {runs(verdict.seeds)}. Fix the unit tests first.")
        return NOT_KEPT
    tell_promises(verdict)
    if verdict.broken():
        explain_first(verdict, answer.simulator(), exercise)
        return NOT_KEPT
    print(f"\n{commands.filled(exercise.done)}")
    return 0


def try_tests(command: list[str], answer: Answer, title: str) -> build.Tests:
    tests = build.run_tests(command)
    print(report_of(tests, title), flush=True)
    if tests.crashed or "C++ exception" in tests.first:
        stack = crashes.native_stack([*command, "--gtest_catch_exceptions=0"]) if answer.is_compiled else tests.errors
        for place in crashes.places(stack, answer.folder):
            print(place)
    return tests


def run_seeds(answer: Answer, tests_pass: bool) -> build.Verdict:
    """If the tests have failed already, runs only the sample."""
    exercise = answer.exercise
    sampled = max(1, exercise.seeds // SAMPLE)

    def run(first: int, last: int, *flags: str) -> build.Verdict:
        return build.simulate(answer.simulator(), len(exercise.solution.keeps), first, last, *flags,
                              "--seed-seconds", str(build.HANG_SECONDS))

    seeds = exercise.seeds if tests_pass else sampled
    verdict = run(0, seeds - 1, "--first")
    if verdict.crashed or verdict.others():
        return verdict
    if not verdict.broken():
        known = (run(seed, seed) for seed in exercise.failing_seeds if seed >= seeds)
        failed = next((one for one in known if one.crashed or one.broken()), None)
        return replace(failed, seeds=seeds + 1) if failed else verdict
    if verdict.seeds >= sampled:
        return verdict
    sample = run(0, sampled - 1)
    return verdict if sample.crashed else sample  # the earlier failure may be the cause of that crash


def report_of(tests: build.Tests, title: str = "unit tests") -> str:
    """Lists the failed tests, with the details of the first."""
    rest = f" of {tests.passed + len(tests.failed)}"
    if tests.crashed:
        rest = f", and then they ended early: {tests.crashed}"
    lines = [f"  failed  {name}" for name in tests.failed[:LISTED_TESTS]]
    if lines:
        lines[1:1] = [f"    | {line}" for line in tests.first.splitlines()]
    if len(tests.failed) > LISTED_TESTS:
        lines.append(f"  and {len(tests.failed) - LISTED_TESTS} more")
    return "\n".join([f"{title} passed: {tests.passed}{rest}", *lines])


def runs(count: int) -> str:
    return "1 run" if count == 1 else f"{count:,} runs"


def tell_promises(verdict: build.Verdict) -> None:
    print(f"promises kept: {len(verdict.kept())} of {len(verdict.broke)}, in {runs(verdict.seeds)}")
    fared = "unknown" if verdict.others() else "kept   "
    for promise, seeds in verdict.broke.items():
        print(f"  {fared} {promise}" if seeds == 0 else f"  broken  {promise}, in {runs(seeds)}")
    if others := verdict.others():
        print(f"  failed  some runs in another way: {', '.join(others)}")


def explain_first(verdict: build.Verdict, simulator: list[str], exercise: Exercise) -> None:
    run = min(verdict.first.values(), key=lambda one: int(one["seed"]))
    replay = build.replay_command(simulator, len(exercise.solution.keeps), run["seed"])
    with progress.showing(f"shrinking seed {run['seed']}"):
        explanation = "" if run["checker"] == "hang" else build.explain(replay)
    print("\n" + (explanation or f"broken: {run['checker']}: {run['what']}"))
    if run["checker"] in DEATHS:
        for place in crashes.places(crashes.native_stack(replay), commands.MINE / exercise.name):
            print(place)
    elif "\nread: " not in explanation:
        print(f'read: src/{exercise.page}, "{exercise.title_of_page}"')
    print("\nTo see it again (without --explain: every message of the original run):\n"
          f"  ./lab replay {exercise.system} --mine {exercise.name} --seed {run['seed']} --explain")
