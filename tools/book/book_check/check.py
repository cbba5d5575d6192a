"""All the checks of the book, in one go."""

import re
import tempfile
from pathlib import Path

from . import (
    captures,
    capturing,
    diagrams,
    guessing,
    includes,
    links,
    messages,
    output,
    probe,
    routes,
    self_check,
    sessions,
    shape,
    style,
    times,
    variants,
)
from .page import Page, read
from .problem import Problem
from .programs import Programs

PREREQUISITES = "reference/prerequisites.md"
_BREAK_THE_SITE = {"build", "diagram", "fence", "include", "link"}
_CHAPTER = re.compile(r"\[([^\]]+)\]\(([^)]*)\)")


def pages_of(root: Path) -> dict[str, Page]:
    """The pages, each by its path below src/."""
    source = root / "src"
    paths = sorted(path for path in source.rglob("*.md") if path != source / "SUMMARY.md")
    return {path.relative_to(source).as_posix(): read(path) for path in paths}


def problems(
    root: Path, programs: Programs, live: bool = False, still: bool = False
) -> list[Problem]:
    """Everything that is wrong with the book under `root`, in the order of the pages; with `live`
    the systems are started, too, whose transcripts it shows; with `still` nothing is run."""
    root = root.resolve()
    named = pages_of(root)
    pages = list(named.values())
    found = _summary(root, pages) + _chapters(root, named)
    found += [] if still else capturing.check(root, live)
    for page in pages:
        found += includes.check(root, page) + links.check(root, page) + style.check(root, page)
        found += diagrams.check(root, page) + messages.check(root, page) + shape.check_tables(root, page)
        found += captures.check_prompts(root, page) + variants.check(root, page) + shape.check_folds(root, page)
        found += _languages(root, page) + _prerequisites(root, page)
    beside = [read(path) for path in sorted(root.glob("*.md"))]  # shown by code hosts alone
    for page in beside:
        found += diagrams.check(root, page)
    return sorted(set(found + _built(root, pages + beside, programs)))


def publication_problems(root: Path, programs: Programs) -> list[Problem]:
    """Only what would be broken on the site, so that a fork may have its own style and sessions."""
    root = root.resolve()
    summary = re.sub(r"(?s)<!--.*?-->", "", (root / "src/SUMMARY.md").read_text("utf-8"))
    pages = [page for name, page in pages_of(root).items() if name in summary]
    found = [one for page in pages for one in includes.check(root, page) + links.check(root, page)]
    return sorted({one for one in found + _built(root, pages, programs) if one.rule in _BREAK_THE_SITE})


def _built(root: Path, pages: list[Page], programs: Programs) -> list[Problem]:
    with tempfile.TemporaryDirectory(prefix="book-check-") as folder:
        built = Path(folder).resolve() / "book"
        broken = output.build(root, programs, built)
        if broken or not built.is_dir():
            return broken
        return output.check(built) + probe.check(root, pages, built, programs)


def _chapters(root: Path, pages: dict[str, Page]) -> list[Problem]:
    """What holds for the pages of the sessions, and for those beyond them."""
    table = sessions.read(root)
    found = sessions.check(root, pages, table) + shape.check_next(root, pages, table)
    found += shape.check_contents(root, table) + routes.check(pages)
    measured = captures.read_times(root)
    written = {name: pages[name] for name in table.chapters if name in pages}
    for page in written.values():
        found += times.check(root, page, measured) + self_check.check(root, page)
        found += captures.check_page(root, page) + shape.check_sizes(root, page)
    found += guessing.check([question for page in written.values() for question in self_check.questions(page)])
    for session in times.by_session(root, pages, table):
        if session.pages.keys() != set(table.pages[session.number]):
            continue  # the rule "sessions" reports the missing page
        asked = [q for name in session.pages for q in self_check.questions(written[name])]
        found += times.check_session(session, sessions.TABLE)
        found += self_check.check_session(session.number, asked, sessions.TABLE)
        found += self_check.check_open(root, written[list(session.pages)[-1]])
        for name in session.pages:
            found += variants.check_visitor(root, written[name])
    return found


def _summary(root: Path, pages: list[Page]) -> list[Problem]:
    """Every page is a chapter, and every chapter a page."""
    summary = read(root / "src" / "SUMMARY.md")
    found, listed = [], set()
    for number, line in enumerate(summary.lines, start=1):
        for title, target in _CHAPTER.findall(line):
            path = (root / "src" / target).resolve()
            if not target or not path.is_file():
                found.append(Problem("src/SUMMARY.md", number, "summary", f"{title} has no page"))
            listed.add(path)
    return found + [
        Problem(
            page.path.relative_to(root).as_posix(),
            0,
            "summary",
            "no chapter of SUMMARY.md is this page",
        )
        for page in pages
        if page.path.resolve() not in listed
    ]


def _languages(root: Path, page: Page) -> list[Problem]:
    where = page.path.relative_to(root).as_posix()
    return [
        Problem(where, fence.line, "language", "this code block names no language")
        for fence in page.fences
        if not fence.language
    ]


def _prerequisites(root: Path, page: Page) -> list[Problem]:
    wanted = root / "src" / PREREQUISITES
    if page.path == wanted or links.leads_to(page, wanted):
        return []
    where = page.path.relative_to(root).as_posix()
    nested_entry = rf"(?m)^ +- .*\({re.escape(where.removeprefix('src/'))}\)"
    is_optional = re.search(nested_entry, (root / "src/SUMMARY.md").read_text("utf-8"))
    if is_optional and not any(fence.language in ("sh", "console") for fence in page.fences):
        return []
    return [Problem(where, 0, "prerequisites", f"this page has no link to {PREREQUISITES}")]
