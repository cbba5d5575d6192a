"""Finds mdBook and Node: what ./lab has installed comes first, then what is on the PATH."""

import shutil
from dataclasses import dataclass
from pathlib import Path


class Missing(Exception):
    """Something that the checks need is not there; the text says what, and the mend."""


@dataclass(frozen=True)
class Programs:
    mdbook: str
    node: str
    modules: Path  # node_modules


def find(root: Path) -> Programs:
    modules = root / "node_modules"
    for package in ("@mermaid-js/tiny", "jsdom"):
        if not (modules / package / "package.json").is_file():
            raise Missing(
                f"node_modules has no {package}: run npm ci, or ./lab test, which does it"
            )
    return Programs(_program(root, "mdbook"), _program(root, "node"), modules)


def _program(root: Path, name: str) -> str:
    """./lab has checked the versions, and a test that runs without ./lab still finds what it has installed."""
    found = shutil.which(name, path=f"{root}/.lab/conda/{name}/bin") or shutil.which(name)
    if not found:
        raise Missing(f"{name} was not found: ./lab book build installs it")
    return found
