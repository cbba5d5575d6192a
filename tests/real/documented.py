"""Runs the shell commands that a document prints, exactly as they are written."""

import os
import re
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def blocks(document: str, heading: str) -> list[str]:
    """The `sh` blocks of one section."""
    section = (ROOT / document).read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return re.findall(r"(?s)```sh\n(.*?)```", section)


def run(script: str, folder: Path, names: dict[str, str] | None = None) -> subprocess.CompletedProcess[str]:
    """Continues after a failed line, as a terminal does. Meanwhile the directories have the document's `names`."""

    def rename(pairs: dict[str, str]) -> None:
        for old, new in pairs.items():
            if (folder / old).exists():
                os.renames(folder / old, folder / new)

    rename(names or {})
    done = subprocess.run(["sh", "-c", script], cwd=folder, text=True, capture_output=True, check=False)
    rename({new: old for old, new in (names or {}).items()})
    return done


def succeed(script: str, folder: Path, names: dict[str, str] | None = None) -> None:
    done = run(script, folder, names)
    assert (done.returncode, done.stderr) == (0, ""), f"{script}\n{done.stdout}{done.stderr}"
