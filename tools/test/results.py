"""The remembered results: one for each hash of a part's inputs, and each part's latest."""

import json
import threading
import time
from dataclasses import asdict, dataclass

from cache import Cache, hash_of
from inputs import Inputs
from parts import Part
from running import Outcome

STATES_WORST_FIRST = ["failed", "never run", "stale", "skipped", "passed"]


@dataclass(frozen=True)
class Result:
    verdict: str  # passed, failed or skipped
    reason: str
    seconds: float
    ended_at: float
    processor_seconds: float = 0


class Results:
    def __init__(self, parts: list[Part], since: str) -> None:
        self.inputs = Inputs(parts)
        self._parts = {part.name: part for part in parts}
        self._lock = threading.Lock()  # parts may run side by side
        self._since = since
        self._cache = Cache("results")

    def _read(self, key: str) -> Result | None:
        try:
            return Result(**json.loads(self._cache.get(key) or ""))
        except (TypeError, ValueError):
            return None

    def current(self, unit: Part) -> Result | None:
        return self._read(self.inputs.fingerprint(unit, self._since))

    def latest(self, unit: Part) -> Result | None:
        return self._read(hash_of(unit.label))

    def _state_of(self, unit: Part) -> str:
        if current := self.current(unit):
            return current.verdict
        if unit.sample_of and self.state(self._parts[unit.sample_of]) == "passed":
            return "passed"
        return "stale" if self.latest(unit) else "never run"

    def state(self, part: Part) -> str:
        """That of its worst unit."""
        return min(map(self._state_of, part.units()), key=STATES_WORST_FIRST.index, default="passed")

    def fingerprints(self, part: Part) -> list[str]:
        """Of each of its units, with the files as they are now."""
        with self._lock:
            self.inputs.reread()
            return [self.inputs.fingerprint(unit, self._since) for unit in part.units()]

    def remember(self, outcome: Outcome, fingerprints: list[str]) -> None:
        """`fingerprints` were taken before the run. If the inputs have changed since, it says nothing about either."""
        verdict, reason = outcome.verdict, outcome.reason
        if verdict == "passed" and outcome.skipped_tests:
            verdict, reason = "skipped", "; ".join(sorted(set(outcome.skipped_tests.values())))
        units = outcome.part.units()
        share = 1 / max(1, len(units))
        result = Result(verdict, reason, outcome.seconds * share, time.time(), outcome.processor_seconds * share)
        text = json.dumps(asdict(result))
        is_unchanged = self.fingerprints(outcome.part) == fingerprints
        for one, fingerprint in zip(units, fingerprints, strict=True):
            self._cache.put(hash_of(one.label), text)
            earlier = self._read(fingerprint)
            keeps_its_pass = verdict == "skipped" and earlier is not None and earlier.verdict == "passed"
            if is_unchanged and not keeps_its_pass:
                self._cache.put(fingerprint, text)
