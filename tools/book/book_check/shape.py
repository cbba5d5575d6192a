"""What is printed is short, and a page ends with a link to the next."""

import itertools
import re
from pathlib import Path
from urllib.parse import urlsplit

from . import includes
from .captures import GAP, PROMPT, TRANSCRIPT_WIDTH
from .links import targets
from .page import Page, folded, lines_below
from .problem import Problem
from .sessions import Sessions

TRANSCRIPT_LINES = 8
LISTING_LINES = 25
NEXT = "## Next"
HEADER_RULE = re.compile(r"[ >]*(\| *:?-+:? *)+\|")
TOP_LEVEL_ENTRY = re.compile(r"^- \[.*\]\((.*)\)", re.MULTILINE)
EMPTY_CELL = re.compile(r"(?<!\\)\| *\|")
FOLD_TAGS = {  # by a pattern for the fold's title
    "^The contract": '<details class="contract" open>',
    "[Oo]ne solution|the solution works": '<details class="solution">',
}


def check_sizes(root: Path, page: Page) -> list[Problem]:
    """Of a chapter: what it prints in sight."""
    where, aside, found = page.path.relative_to(root).as_posix(), folded(page), []
    for fence in page.fences:
        if fence.line in aside or fence.language == "mermaid":
            continue
        lines = [line for line in includes.shown(page, fence) if line.strip()]
        is_transcript = fence.language == "console"
        most = TRANSCRIPT_LINES if is_transcript else LISTING_LINES
        count = len(_printed(lines) if is_transcript else lines)
        if count > most:
            found.append(f"{count} lines: {most} are the most")
        elif is_transcript and max(map(len, lines), default=0) > TRANSCRIPT_WIDTH:
            found.append(f"a line is wider than the text, which has {TRANSCRIPT_WIDTH} columns")
        else:
            continue
        found[-1] = Problem(where, fence.line, "size", found[-1])
    return found


def _printed(lines: list[str]) -> list[str]:
    """Without what is typed, and the marks for what is left out."""
    typed = {i for i, line in enumerate(lines) if line.startswith(PROMPT)}
    typed |= {i + 1 for i in range(len(lines)) if lines[i].endswith("\\")}
    return [line for i, line in enumerate(lines) if i not in typed and line != GAP]


def check_tables(root: Path, page: Page) -> list[Problem]:
    """A screen reader names each cell by its column's heading."""
    where = page.path.relative_to(root).as_posix()
    return [
        Problem(where, number, "table", "a column has no heading")
        for number, (line, below) in enumerate(zip(page.lines, page.prose[1:], strict=False), start=1)
        if HEADER_RULE.match(below) and EMPTY_CELL.search(line)
    ]


def check_folds(root: Path, page: Page) -> list[Problem]:
    """A contract starts open, and a solution has the class by which the theme leads to the whole solution."""
    where, text, found = page.path.relative_to(root).as_posix(), "\n".join(page.prose), []
    for fold in re.finditer(r"(<details[^>]*>)\s*<summary>(.*)</summary>", text):
        title = "The contract" if "contract" in fold[1] else fold[2]
        found += [Problem(where, text.count("\n", 0, fold.start()) + 1, "fold", f"this fold must begin with {tag}")
                  for pattern, tag in FOLD_TAGS.items() if re.search(pattern, title) and fold[1] != tag]
    return found


def check_next(root: Path, pages: dict[str, Page], sessions: Sessions) -> list[Problem]:
    """Each page in or between the sessions leads on to the next."""
    order = [name for name in sessions.path if name in pages]
    found = []
    for name, following in itertools.pairwise([*order, ""]):
        page = pages[name]
        below = lines_below(page, NEXT)
        links = [urlsplit(target).path for number, target in targets(page) if number in below]
        wanted = (root / "src" / following).resolve()
        if not links:
            found.append((name, f'a page ends with a section "{NEXT}" and a link: what comes?'))
        elif following and (page.path.parent / links[0]).resolve() != wanted:
            found.append((name, f"the next page is {following}, not {links[0]}"))
    return [Problem(f"src/{name}", 0, "next", what) for name, what in found]


def check_contents(root: Path, sessions: Sessions) -> list[Problem]:
    """The "Next" links follow the sessions' order, so the top level of the contents must have it too."""
    contents = TOP_LEVEL_ENTRY.findall((root / "src/SUMMARY.md").read_text(encoding="utf-8"))
    successors = dict(itertools.pairwise(contents))
    return [
        Problem("src/SUMMARY.md", 0, "next", f"{name} leads to {following}, which is not the next top-level entry")
        for name, following in itertools.pairwise(sessions.path)
        if successors.get(name) != following
    ]
