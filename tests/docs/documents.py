"""Lists the project's Markdown files. It does not ask Git, which the quick tests do not install."""

from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
NOT_OURS = {"book", "build", "dist", "handed-in", "my", "node_modules"}


def documents() -> list[Path]:
    folders = [one for one in ROOT.glob("[!.]*") if one.is_dir() and one.name not in NOT_OURS]
    pages = [*ROOT.glob("*.md"), *(page for folder in folders for page in folder.rglob("*.md"))]
    return sorted(page for page in pages if "node_modules" not in page.parts)
