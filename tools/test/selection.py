"""Which parts to run, and in which order."""

from dataclasses import replace

from inputs import Inputs, git, matches
from parts import Part
from results import Results


def commit_number() -> int:
    """Varies from commit to commit, and is the same on every machine."""
    return int(git("rev-parse", "HEAD"), 16)


def affected(parts: list[Part], inputs: Inputs, changed: set[str]) -> list[Part]:
    """Each with only the topics that are affected."""
    found = []
    for part in parts:
        units = [unit for unit in part.units() if inputs.is_affected(unit, changed)]
        if units:
            found.append(part.only([name for unit in units for name in unit.chosen]))
    return found


def nearest_within(parts: list[Part], changed: set[str], minutes: float) -> list[Part]:
    """Those that fit once the programs are built: first the changed files' own tests, then what CI always runs."""
    parts = [replace(part, listed_minutes=part.warm_minutes or part.listed_minutes) for part in parts]
    near = [part for part in parts if any(matches(path, [f"tests/{part.name}/", *part.near]) for path in changed)]
    general = [part for part in parts if (part.quick or part.required) and part not in near]
    others = [part for part in without_samples(parts) if part not in near + general]
    if sum(part.minutes for part in near + general + others) > minutes:
        others = []  # a few of them would tell little, and each needs its own packages and builds
    chosen: list[Part] = []
    for part in near + general + others:
        if part.minutes <= minutes and all(one.name != part.sample_of for one in chosen):
            chosen.append(part)
            minutes -= part.minutes
    return chosen


def is_left_for_release(part: Part, changed: set[str]) -> bool:
    return bool(part.release) and not any(matches(path, part.release) for path in changed)


def without_samples(parts: list[Part]) -> list[Part]:
    """For a choice among all parts, in which a sample would only repeat the part that it is taken from."""
    return [part for part in parts if not part.sample_of]


def without_pass(parts: list[Part], results: Results) -> list[Part]:
    slices = [one for part in parts for one in part.in_slices() if results.state(one) != "passed"]
    return [one.only([name for name in one.chosen if results.state(one.only([name])) != "passed"]) for one in slices]


def waiting_together(parts: list[Part]) -> list[Part]:
    """Moves the parts that mostly wait up to the first of them, because only neighbors run side by side."""
    first = next((at for at, part in enumerate(parts) if part.waits), 0)
    return parts[:first] + sorted(parts[first:], key=lambda part: not part.waits)


def most_urgent_first(parts: list[Part], results: Results) -> list[Part]:
    """For a run that may not get to all of them: failures, then whatever has not run for the longest time.

    Where nothing is remembered, the commit's hash picks the first, so that fresh machines do not all run the same.
    """

    def urgency(part: Part) -> tuple[bool, float]:
        latest = map(results.latest, part.units())
        return min((one.verdict != "failed", one.ended_at) if one else (True, 0) for one in latest)

    first = commit_number() % max(1, len(parts))
    return sorted(parts[first:] + parts[:first], key=urgency)
