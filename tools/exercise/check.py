"""Is an answer right? And, for the makers: is every stage and exercise what it says it is?"""

import sys
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import build
import commands
import crashes
import mine
import stages
from exercises import Exercise, read_exercises
from stages import ROOT

SEEDS = 1_000  # always the same, so that unchanged code gets the same verdict
PROCESS_SEEDS = 200  # when the core is a process, which takes about 0.1 s a seed
SAMPLE = 20  # a failing check stops early, but runs 1/SAMPLE of the seeds to report on every promise
DEATHS = ("abort", "crash", "hang")  # how the simulator reports a run that killed its process
PROVEN_PROCESS_SEEDS = 20
NOT_KEPT = 1
PROOF = ROOT / ".lab" / "exercise"  # CMake looks here too


def check(exercise: Exercise) -> int:
    status = try_answer(exercise)
    commands.remember(commands.MINE / exercise.name, status == 0)
    print("\nPASSED" if status == 0 else "\nFAILED")
    return status


def try_answer(exercise: Exercise) -> int:
    if missing := mine.missing_in(commands.MINE, exercise.name, exercise):
        print(f"lab: {missing}", file=sys.stderr)
        return NOT_KEPT
    print("building ...", flush=True)
    core = mine.core_of(exercise.system, str(commands.MINE / exercise.name))
    judge = exercise.system.any_core.get("sim", "")
    built = (build.build_shipped([judge], [exercise.name]) if core
             else build.build(exercise.name))
    if built.error:
        print(f"It does not build:\n\n{built.error}")
        return mine.DOES_NOT_BUILD
    folder = commands.MINE / exercise.name
    tests_pass = try_tests(tests_of(exercise, exercise.name, core), folder, is_compiled=not core)
    if exercise.step and not tests_pass:  # they already explain the mistake, and much sooner
        return NOT_KEPT
    promises = len(exercise.solution.keeps)
    simulator, seeds = compiled_simulator(exercise.name, exercise.solution), SEEDS
    if core:
        simulator, seeds = build.with_core(judge, core), exercise.system.process_seeds or PROCESS_SEEDS
    verdict = run_seeds(simulator, promises, seeds)
    if verdict.crashed:
        print(f"The simulator ended early: {verdict.crashed}", *crashes.places(verdict.errors, folder), sep="\n")
        return NOT_KEPT
    if not tests_pass and not verdict.broken():
        print(f"The simulator found nothing more in {verdict.seeds:,} runs. Fix the unit tests first.")
        return NOT_KEPT
    tell_promises(verdict)
    if verdict.broken():
        explain_first(verdict, simulator, exercise)
        return NOT_KEPT
    print(f"\n{commands.filled(exercise.done)}")
    return 0


def try_tests(command: list[str], folder: Path, is_compiled: bool) -> bool:
    tests = build.run_tests(command)
    tell_tests(tests)
    if tests.crashed or "C++ exception" in tests.first:
        stack = crashes.native_stack([*command, "--gtest_catch_exceptions=0"]) if is_compiled else tests.errors
        for place in crashes.places(stack, folder):
            print(place)
    return tests.good


def run_seeds(simulator: list[str], promises: int, seeds: int) -> build.Verdict:
    limit = ("--seed-seconds", str(build.HANG_SECONDS))
    verdict = build.simulate(simulator, promises, 0, seeds - 1, "--first", *limit)
    if verdict.seeds >= seeds // SAMPLE or verdict.others():
        return verdict
    sample = build.simulate(simulator, promises, 0, seeds // SAMPLE - 1, *limit)
    return verdict if sample.crashed else sample  # the earlier failure may be the cause of that crash


def compiled_simulator(name: str, stage: stages.Stage) -> list[str]:
    return build.simulator([str(build.program_of(name, "sim"))], stage.settings)


def tests_of(exercise: Exercise, name: str, core: str) -> list[str]:
    """The command that runs its unit tests on the core of this name, which is compiled or, where
    `core` says so, a process."""
    if core:
        return [str(build.process_test_of(exercise.name)), core, *exercise.test_flags]
    return [str(build.program_of(name, "test")), *exercise.test_flags]


def tell_tests(tests: build.Tests) -> None:
    if tests.crashed:
        print(f"unit tests passed: {tests.passed}, and then they ended early: {tests.crashed}")
    else:
        print(f"unit tests passed: {tests.passed} of {tests.passed + len(tests.failed)}")
    details = [f"    | {line}" for line in tests.first.splitlines()]  # of the first that failed
    for name in tests.failed:
        print("\n".join([f"  not {name}", *details]))
        details = []


def tell_promises(verdict: build.Verdict) -> None:
    print(f"promises kept: {len(verdict.kept())} of {len(verdict.broke)}, "
          f"in {verdict.seeds:,} runs")
    fared = "unknown" if verdict.others() else "kept   "
    for promise, seeds in verdict.broke.items():
        print(f"  {fared} {promise}" if seeds == 0 else f"  broken  {promise}, in {seeds:,} runs")
    if others := verdict.others():
        print(f"  failed  some runs in another way: {', '.join(others)}")


def explain_first(verdict: build.Verdict, simulator: list[str], exercise: Exercise) -> None:
    run = min(verdict.first.values(), key=lambda one: int(one["seed"]))
    replay = build.replay_command(simulator, len(exercise.solution.keeps), run["seed"])
    explanation = "" if run["checker"] == "hang" else build.explain(replay)
    print("\n" + (explanation or f"broken: {run['checker']}: {run['what']}"))
    if run["checker"] in DEATHS:
        for place in crashes.places(crashes.native_stack(replay), commands.MINE / exercise.name):
            print(place)
    elif "\nread: " not in explanation:
        print(f'read: src/{exercise.page}, "{exercise.title_of_page}"')
    print("\nTo see it again (without --explain: every message of the original run):\n"
          f"  ./lab replay {exercise.system.simulator} --mine {exercise.name} --seed {run['seed']} --explain")


# ---- For the makers -----------------------------------------------------------------------------


@dataclass(frozen=True)
class Claim:
    """What exercises/ says of a core: `judge` tries it over so many seeds, and gives what is not
    so."""

    name: str
    files: dict[str, str]
    is_compiled: bool
    has_tests: bool
    judge: Callable[[int], list[str]]


def prove(seeds: int, names: Sequence[str] = ()) -> int:
    """Says of each stage and exercise whether it is as it says, or of these exercises alone."""
    claims, problems = [], []
    for claim_of in claims_of(names):
        try:
            claims.append(claim_of())
        except stages.Broken as problem:
            problems.append(str(problem))
    for claim in claims:
        commands.write_files(claim.files, PROOF / claim.name)
    print(f"building {len(claims)} cores ...", flush=True)
    built = build.build_all({claim.name: claim.has_tests for claim in claims if claim.is_compiled})
    processes = {name: one for name, one in read_exercises(stages.LANGUAGES[1]).items()
                 if not names or name in names}
    judges = dict.fromkeys(exercise.system.any_core["sim"] for exercise in processes.values())
    shipped = build.build_shipped(judges, processes) if processes else build.Built()
    for claim in claims:
        print(claim.name, flush=True)
        error = built.get(claim.name, shipped).error
        most = seeds if claim.is_compiled else min(seeds, PROVEN_PROCESS_SEEDS)
        problems += [f"{claim.name} builds: {error}"] if error else claim.judge(most)
    problems = list(dict.fromkeys(problems))  # a stage is a part of several claims
    for problem in problems:
        print(f"not so: {problem}")
    print(f"{len(problems)} of what they say is not so" if problems
          else "every stage and exercise is as it says")
    return 1 if problems else 0


def claims_of(names: Sequence[str] = ()) -> Iterator[Callable[[], Claim]]:
    """Of the exercises named and the stages they are about; no names: of all. Each may raise Broken
    when it is called."""
    for language in stages.LANGUAGES:
        exercises = [exercise for exercise in read_exercises(language).values()
                     if not names or exercise.name in names]
        for exercise in [one for one in exercises if one.step]:
            exercises.remove(exercise)
            yield from (partial(claim_of_step, exercise, done) for done in range(exercise.last_step + 1))
        for system in {exercise.system.name: exercise.system for exercise in exercises}.values():
            for stage in system.stages:
                if not names or any(stage in (one.start, one.solution) for one in exercises):
                    yield partial(claim_of_stage, system, stage)
        for exercise in exercises:
            claim_of = partial(claim_of_answer, exercise)
            yield partial(claim_of, "starter", exercise.starter, exercise.breaks, False)
            yield partial(claim_of, "solution", exercise.solved, "", True)
            for wrong in exercise.wrong:
                answered = partial(exercise.answered_wrong, wrong)
                yield partial(claim_of, wrong.name, answered, wrong.breaks, wrong.passes_unit_tests,
                              wrong.seed)


def claim_of_stage(system: stages.System, stage: stages.Stage) -> Claim:
    name = name_of(system, f"stage_{system.name}_{stage.name}")
    judge = partial(judge_stage, name, simulator_of(system, name, stage), stage)
    return Claim(name, stage.files, not system.run, False, judge)


def claim_of_answer(exercise: Exercise, answer: str, files: Callable[[], dict[str, str]],
                    breaks: str, passes: bool, seed: int | None = None) -> Claim:
    """`breaks` is a promise, or nothing; `passes` is about the unit tests. With a `seed`, that one
    alone has to break it."""
    system = exercise.system
    name = name_of(system, f"{exercise.name}_{answer}")
    tests = tests_of(exercise, name, mine.core_of(system, commands.shown(PROOF / name)))
    promises = partial(judge_answer, name, simulator_of(system, name, exercise.solution),
                       len(exercise.solution.keeps), breaks)

    def judge(seeds: int) -> list[str]:
        first, last = (0, seeds - 1) if seed is None else (seed, seed)
        return judge_tests(name, tests, passes) + promises(first, last)

    return Claim(name, files(), not system.run, True, judge)


def claim_of_step(exercise: Exercise, done: int) -> Claim:
    """With `done` steps written, the code passes their checks and fails the tests of the next step."""
    system = exercise.system
    stage = exercise.at_step(done).solution if done else exercise.at_step(1).start
    name = name_of(system, f"{exercise.name}_step-{done}")
    core = mine.core_of(system, commands.shown(PROOF / name))

    def judge(seeds: int) -> list[str]:
        problems = []
        if done < exercise.last_step:
            problems += judge_tests(name, tests_of(exercise.at_step(done + 1), name, core), False)
        if done > 0:
            problems += judge_tests(name, tests_of(exercise.at_step(done), name, core), True)
            problems += judge_stage(name, simulator_of(system, name, stage), stage, max(1, seeds // 2))
        return problems

    return Claim(name, stage.files, not system.run, True, judge)


def name_of(system: stages.System, core: str) -> str:
    """Of its folder, in which CMake looks for what it can compile."""
    return core if system.language == stages.CPP else f"{core}_{system.language}"


def simulator_of(system: stages.System, name: str, stage: stages.Stage) -> list[str]:
    core = mine.core_of(system, commands.shown(PROOF / name))
    return (build.with_core(system.any_core["sim"], core) if core
            else compiled_simulator(name, stage))


def judge_stage(name: str, simulator: list[str], stage: stages.Stage, seeds: int) -> list[str]:
    """Both halves: what it promises holds, and the named seed breaks what it does not promise."""
    promises = len(stage.keeps)
    verdict = build.simulate(simulator, promises, 0, seeds - 1)
    problems = [f"{name} keeps {broken}: {verdict.first[broken]['what']}"
                for broken in verdict.broken()]
    if verdict.crashed or tuple(verdict.broke) != stage.keeps:
        problems.append(f"{name} is judged by {stage.keeps}: {verdict.crashed or verdict.broke}")
    if stage.breaks:
        named = build.simulate(simulator, promises + 1, stage.seed, stage.seed)
        if named.broken() != [stage.breaks]:
            problems.append(f"seed {stage.seed} of {name} breaks {stage.breaks} alone: "
                            f"{named.crashed or named.broken()}")
    return problems


def judge_tests(name: str, command: list[str], passes: bool) -> list[str]:
    tests = build.run_tests(command)
    if tests.good == passes:
        return []
    return [f"{name} {'passes' if passes else 'fails'} the unit tests: "
            f"{tests.failed} {tests.crashed}"]


def judge_answer(name: str, simulator: list[str], promises: int, breaks: str,
                 first: int, last: int) -> list[str]:
    verdict = build.simulate(simulator, promises, first, last)
    if verdict.crashed:
        return [f"{name} is judged: {verdict.crashed}"]
    if breaks and breaks not in verdict.broken():
        return [f"{name} breaks {breaks}: it breaks {verdict.broken()}"]
    if not breaks and verdict.broken():
        return [f"{name} keeps all promises: it breaks {verdict.broken()}"]
    return []
