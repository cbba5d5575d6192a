"""How long a page takes: what is counted, what the page says, and what a session adds up to."""

import itertools
import math
import re
from dataclasses import dataclass
from pathlib import Path

from . import captures, includes, variants
from .page import Fence, Page, folded
from .problem import Problem
from .sessions import Sessions

WORDS_A_MINUTE = 150
READINGS_OF_A_PROOF = 2
LINES_OF_CODE_A_MINUTE = 10
MINUTES_TO_TYPE = 0.5  # a command: to say what one expects, and to type it
MINUTES_A_PLAYGROUND = 3
MINUTES_A_PICTURE = 1
MINUTES_A_CHOICE = 0.25  # to consider it, and perhaps to read its explanation
PART_MINUTES = 90
MOST_PARTS = 3
OWN_MINUTES = 30
MAY_BE_OFF = 0.25  # of what is counted; a minute where that is less
PROOF = "<!-- proof -->"

_STATED = re.compile(r"About (\d+) minutes?: (\d+) to read, (\d+) to run, (\d+) to do\.(?:\s|$)")
_NEW_PART = re.compile(r"^## Part \d|Part \d of the session starts here\.$")
_HEADING = re.compile(r"(#{1,6})\s+(.*?)\s*#*\s*$")
_EXERCISE = re.compile(r"Exercise\b")
_EXERCISE_WITH_MINUTES = re.compile(r"Exercise\b.* \((\d+) minutes?\)$")
_TAG = re.compile(r"<[^>]*>|\{\{[^}]*\}\}")
_TARGET = re.compile(r"\]\([^)]*\)|^\s*\[[^\]]+\]:.*")
_WORD = re.compile(r"\w[\w'’.-]*")


@dataclass(frozen=True)
class Minutes:
    read: float = 0
    run: float = 0
    do: float = 0

    @property
    def sum(self) -> float:
        return self.read + self.run + self.do

    @property
    def own(self) -> float:
        return self.run + self.do

    def __add__(self, other: "Minutes") -> "Minutes":
        return Minutes(self.read + other.read, self.run + other.run, self.do + other.do)

    def rounded(self) -> "Minutes":
        return Minutes(*(math.floor(part + 0.5) for part in (self.read, self.run, self.do)))


def counted(root: Path, page: Page, measured: captures.Times, start: int = 1) -> Minutes:
    """From line `start` on, for the longer of the two ways to take the course."""
    ways = (variants.ON_MACHINE, variants.IN_BROWSER)
    unseen = (variants.hidden_from(page, way) | set(range(start)) for way in ways)
    return max((_counted(root, page, measured, lines) for lines in unseen), key=lambda m: m.sum)


def _counted(root: Path, page: Page, measured: captures.Times, unseen: set[int]) -> Minutes:
    """What is folded away counts nothing."""
    aside = unseen | folded(page) | _lines_of_exercises(page)
    visible = {number: line for number, line in enumerate(page.prose, start=1) if number not in aside}
    proofs = _lines_of_proofs(page)
    words = sum(_words(line) * (READINGS_OF_A_PROOF if number in proofs else 1) for number, line in visible.items())
    pictures = sum(line.count("<lab-figure") for line in visible.values())
    choices = sum(page.prose[number - 2].count('class="choice"') for number in visible)  # above a visible summary
    run: float = MINUTES_A_PLAYGROUND * sum(line.count("<lab-playground") for line in visible.values())
    lines_of_code = 0
    for fence in page.fences:
        if fence.line in aside:
            continue
        lines = [line.strip() for line in includes.shown(page, fence) if line.strip()]
        if fence.language.lower() == "console":
            typed = [line for line in lines if line.startswith(captures.PROMPT)]
            words += sum(_words(line) for line in lines if line not in typed)
            run += len(typed) * MINUTES_TO_TYPE + _seconds(root, page, fence, measured) / 60
        elif fence.language.lower() == "mermaid":
            pictures += 1
        else:
            lines_of_code += len(lines)
    read = words / WORDS_A_MINUTE + lines_of_code / LINES_OF_CODE_A_MINUTE
    read += pictures * MINUTES_A_PICTURE + choices * MINUTES_A_CHOICE
    do = sum(minutes for number, minutes in _exercises(page).items() if number not in unseen)
    return Minutes(read, run, float(do))


def stated(page: Page) -> tuple[int, list[int]] | None:
    """The line and the four figures of the sentence before the first section; None without it."""
    for number, line in enumerate(page.prose, start=1):
        if line.startswith("## "):
            break
        match = _STATED.match(line)
        if match:
            return number, [int(figure) for figure in match.groups()]
    return None


def check(root: Path, page: Page, measured: captures.Times) -> list[Problem]:
    """Of a chapter that is written: the sentence is there, and true."""
    where = page.path.relative_to(root).as_posix()
    found = [
        Problem(where, number, "time", 'an exercise says how long it takes: "... (10 minutes)"')
        for number, minutes in _exercises(page).items()
        if not minutes
    ]
    real = counted(root, page, measured)
    told = stated(page)
    if told is None:
        return [
            *found,
            Problem(
                where,
                0,
                "time",
                f"no line before the first section says how long this takes: {sentence(real)}",
            ),
        ]
    number, (total, *parts) = told
    if total != sum(parts):
        found.append(Problem(where, number, "time", f"{total} is not the sum of the three"))
    counts = {"read": real.read, "run": real.run, "do": real.do}
    for said, (name, minutes) in zip(parts, counts.items(), strict=True):
        if abs(said - minutes) > max(1, minutes * MAY_BE_OFF):
            found.append(
                Problem(where, number, "time", f"{said} to {name}, but {minutes:.1f} are counted")
            )
    return found


def sentence(minutes: Minutes) -> str:
    """How a page states these minutes."""
    whole = minutes.rounded()
    plural = "minute" if whole.sum == 1 else "minutes"
    return (
        f"About {whole.sum} {plural}: {whole.read} to read, {whole.run} to run, {whole.do} to do."
    )


@dataclass
class Part:
    counted: float = 0
    stated: float = 0  # by the pages; a page in two parts is divided as it is counted


@dataclass
class Session:
    number: int
    pages: dict[str, Minutes]
    parts: list[Part]

    @property
    def minutes(self) -> Minutes:
        return sum(self.pages.values(), Minutes())

    def named_parts(self) -> list[tuple[str, Part]]:
        name = f"session {self.number}"
        if len(self.parts) == 1:
            return [(name, self.parts[0])]
        return [(f"{name}, part {n}", part) for n, part in enumerate(self.parts, start=1)]


def by_session(root: Path, pages: dict[str, Page], sessions: Sessions) -> list[Session]:
    """The minutes that are counted, in the order of the sessions."""
    measured = captures.read_times(root)
    result = []
    for number, names in sorted(sessions.pages.items()):
        written = [name for name in names if name in pages]
        result.append(
            Session(
                number,
                {name: counted(root, pages[name], measured) for name in written},
                _parts(root, [pages[name] for name in written], measured),
            )
        )
    return result


def _parts(root: Path, pages: list[Page], measured: captures.Times) -> list[Part]:
    parts = [Part()]
    for page in pages:
        marks = [n for n, line in enumerate(page.prose, start=1) if _NEW_PART.search(line)]
        rests = [counted(root, page, measured, start).sum for start in (1, *marks)]
        told = stated(page)
        for i, (rest, later) in enumerate(itertools.pairwise([*rests, 0])):
            parts += [Part()] if i else []
            parts[-1].counted += rest - later
            parts[-1].stated += told[1][0] * (rest - later) / rests[0] if told and rest else 0
    return parts


def check_session(session: Session, table: str) -> list[Problem]:
    minutes, name = session.minutes, f"session {session.number}"
    found = []
    if len(session.parts) > MOST_PARTS:
        found.append(f"{name} has {len(session.parts)} parts: {MOST_PARTS} are the most")
    most = f"{PART_MINUTES} are the most"
    for which, part in session.named_parts():
        if part.counted > PART_MINUTES:
            found.append(f"{which} takes {part.counted:.1f} minutes: {most}")
        if round(part.stated) > PART_MINUTES:
            found.append(f"{which} takes {part.stated:.0f} minutes by its pages: {most}")
    if minutes.own < OWN_MINUTES:
        found.append(
            f"{name} leaves {minutes.own:.1f} minutes to run and to do: {OWN_MINUTES} are the least"
        )
    return [Problem(table, 0, "session-time", what) for what in found]


def table(sessions: list[Session]) -> list[str]:
    """For people: a line for each page, and one for each session."""
    lines = [f"{'':44}  read   run    do   sum"]
    for session in sessions:
        for name, minutes in session.pages.items():
            lines.append(_row(f"  {name}", minutes))
        lines.append(_row(f"session {session.number}", session.minutes))
        if len(session.parts) > 1:
            lines += [f"{name:62}{part.counted:6.1f}" for name, part in session.named_parts()]
    return lines


def _row(name: str, minutes: Minutes) -> str:
    figures = (minutes.read, minutes.run, minutes.do, minutes.sum)
    return f"{name:44}" + "".join(f"{figure:6.1f}" for figure in figures)


def _words(line: str) -> int:
    return len(_WORD.findall(_TAG.sub(" ", _TARGET.sub(" ", line))))


def _headings(page: Page) -> list[tuple[int, int, str]]:
    """The line, the depth and the words of each heading."""
    found = [(number, _HEADING.match(line)) for number, line in enumerate(page.prose, start=1)]
    return [(number, len(match[1]), match[2]) for number, match in found if match]


def _exercises(page: Page) -> dict[int, int]:
    """The minutes of each exercise, by the line of its heading; 0 where it states none."""
    minutes = {}
    for number, _, words in _headings(page):
        if _EXERCISE.match(words):
            match = _EXERCISE_WITH_MINUTES.match(words)
            minutes[number] = int(match[1]) if match else 0
    return minutes


def _lines_of_exercises(page: Page) -> set[int]:
    """From the heading of an exercise to the next that is not below it: its minutes count them."""
    headings = _headings(page)
    lines: set[int] = set()
    for i, (start, depth, words) in enumerate(headings):
        if _EXERCISE.match(words):
            after = (number for number, other, _ in headings[i + 1 :] if other <= depth)
            lines |= set(range(start, next(after, len(page.lines) + 1)))
    return lines


def _lines_of_proofs(page: Page) -> set[int]:
    """From each proof's mark to the next heading."""
    ends = [number for number, _, _ in _headings(page)] + [len(page.lines) + 1]
    starts = [number for number, line in enumerate(page.lines, start=1) if line == PROOF]
    return {number for start in starts for number in range(start, min(end for end in ends if end > start))}


def _seconds(root: Path, page: Page, fence: Fence, measured: captures.Times) -> float:
    """How long the captured commands of this block ran when they were captured."""
    return sum(measured.get(part, 0) for part in captures.parts_in(root, page, fence))
