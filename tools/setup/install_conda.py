"""install_conda.py FOLDER CACHE PACKAGE...: adds these packages from conda-forge to FOLDER, and prints its progress.

This installs the course's Python, so unlike the rest of the course it runs on every Python from 3.10 on.
"""

import asyncio
import os
import re
import sys
from pathlib import Path

import rattler

MEGABYTE = 1_000_000


class Progress(rattler.InstallerReporter):
    """./lab shows the last line of the output. Each package is identified by its position in `sizes`."""

    def __init__(self, sizes: dict[str, int]) -> None:
        self.names = list(sizes)
        self.sizes = list(sizes.values())
        self.fetched = [0] * len(sizes)
        self.shown = ""

    def on_populate_cache_start(self, operation: int, package_name: str) -> int:
        return self.names.index(package_name)

    def on_download_start(self, cache_entry: int) -> int:
        return cache_entry

    def on_download_progress(self, download_idx: int, progress: int, total: int | None) -> None:
        self.fetched[download_idx] = progress
        line = f"{sum(self.fetched) // MEGABYTE} of {sum(self.sizes) // MEGABYTE} MB"
        if line != self.shown:
            self.shown = line
            print(line, flush=True)

    def on_populate_cache_complete(self, cache_entry: int) -> None:
        self.on_download_progress(cache_entry, self.sizes[cache_entry], None)


async def install(folder: Path, cache: Path, packages: list[str]) -> None:
    """What is installed keeps its version if possible, so that the course is not compiled again."""
    installed = [rattler.PrefixRecord.from_path(file) for file in folder.glob("conda-meta/*.json")]
    print("Reading conda-forge's package lists", flush=True)
    records = await rattler.solve(
        ["conda-forge"], [package.format(platform=rattler.Subdir.current()) for package in packages],
        rattler.Gateway(cache / "lists"), locked_packages=installed, virtual_packages=rattler.VirtualPackage.detect())
    present = {record.url for record in installed}
    sizes = {record.name.normalized: 0 if record.url in present else record.size or 0 for record in records}
    progress = Progress(sizes)  # type: ignore[abstract]  # the other callbacks are optional, and do nothing
    await rattler.install(records, folder, cache_dir=cache / "packages", reporter=progress)


def escape_spaces_for_gcc(folder: Path) -> None:
    """GCC's specs files have the folder's path among their flags, where a space would end an argument."""
    escaped = re.sub(r"(\s)", r"\\\1", str(folder))
    for specs in folder.glob("lib/gcc/*/*/*specs"):
        specs.write_text(specs.read_text(encoding="utf-8").replace(str(folder), escaped), encoding="utf-8")


def main(folder: str, cache: str, *packages: str) -> int:
    try:
        asyncio.run(install(Path(folder), Path(cache), list(packages)))
    except Exception as error:  # py-rattler's errors share no narrower base class
        print(error, flush=True)
        return 1
    escape_spaces_for_gcc(Path(folder))
    return 0


if __name__ == "__main__":
    os._exit(main(*sys.argv[1:]))  # py-rattler's threads sometimes abort the process while Python shuts down
