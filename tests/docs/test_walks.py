"""Each system has a walk through its code, whose excerpts stay short when that code changes."""

import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tools/book"))
from book_check import includes, page  # noqa: E402

PAGES = ["fundamentals/04-queue-implementation.md", "data-store/07-quorum.md", "real-time/04-message-ordering.md",
         "consensus/06-state-machine.md"]


def blocks_of_walk(chapter):
    headings = [number for number, line in enumerate(chapter.prose) if line.startswith("## ")]
    (start,) = [number for number in headings if chapter.prose[number].startswith("## Follow one ")]
    end = headings[headings.index(start) + 1]
    return [fence for fence in chapter.fences if start < fence.line < end]


class Walks(unittest.TestCase):
    def test_each_has_five_to_eight_excerpts_of_at_most_15_lines_in_each_language(self):
        for name in PAGES:
            chapter = page.read(ROOT / "src" / name)
            for language in ("cpp", "python", "typescript"):
                with self.subTest(name, language=language):
                    excerpts = [fence for fence in blocks_of_walk(chapter) if fence.language == language]
                    self.assertIn(len(excerpts), range(5, 9))
                    for excerpt in excerpts:
                        self.assertLessEqual(len(includes.shown(chapter, excerpt)), 15, excerpt.body)
