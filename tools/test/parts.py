"""Reads the parts from parts.txt, which documents its own format."""

import re
import shlex
from dataclasses import dataclass, field, replace
from pathlib import Path

from topics import Topic, topics_named, value_in

PARTS_FILE = "tools/test/parts.txt"
UNLISTED_MINUTES = 10.0
WHOLE = "1/1"


class UsageError(Exception):
    pass


@dataclass(frozen=True)
class Command:
    words: tuple[str, ...]
    topic: str = ""  # it runs only if this one is chosen


@dataclass
class Part:
    """A part as parts.txt declares it, or the share of it that `slice` and `chosen` describe."""

    name: str
    about: str
    quick: bool
    required: bool = False
    waits: bool = False
    sample_of: str = ""
    slices: int = 1
    listed_minutes: float = UNLISTED_MINUTES
    warm_minutes: float = 0
    near: list[str] = field(default_factory=list)
    commands: list[Command] = field(default_factory=list)
    inputs: list[list[str]] = field(default_factory=list)  # the patterns of each line
    ignores: list[str] = field(default_factory=list)
    release: list[str] = field(default_factory=list)
    targets: list[str] = field(default_factory=list)
    needs: list[str] = field(default_factory=list)
    programs: list[str] = field(default_factory=list)
    topics: list[Topic] = field(default_factory=list)
    slice: str = WHOLE
    chosen: list[str] = field(default_factory=list)  # the names of topics

    @property
    def label(self) -> str:
        if self.slice != WHOLE:
            return f"{self.name}:{self.slice}"
        return self.name if len(self.chosen) == len(self.topics) else f"{self.name}:{','.join(self.chosen)}"

    @property
    def minutes(self) -> float:
        share = len(self.chosen) / len(self.topics) if self.topics else 1 / int(self.slice.split("/")[1])
        return self.listed_minutes * share

    def only(self, names: list[str]) -> Part:
        return self if names == self.chosen else replace(self, slice=WHOLE, chosen=names)

    def sliced(self, number: int, count: int) -> Part:
        """A slice of a part with topics has every Nth of them."""
        names = [topic.name for topic in self.topics[number - 1 :: count]]
        whole = replace(self, slice=f"{number}/{count}", chosen=names)
        return whole.only([name for name in names if name in self.chosen])

    def in_slices(self) -> list[Part]:
        if self.slice != WHOLE:
            return [self]
        slices = [self.sliced(number, self.slices) for number in range(1, self.slices + 1)]
        return [one for one in slices if one.chosen or not self.topics]

    def units(self) -> list[Part]:
        """The smallest shares, for each of which a result is remembered."""
        if not self.topics:
            return self.in_slices()
        return [replace(self, slice=WHOLE, chosen=[name]) for name in self.chosen]

    def command_lines(self, since: str) -> list[list[str]]:
        names = [name for name in self.chosen if all(command.topic != name for command in self.commands)]
        values = {"{slice}": [self.slice], "{since}": [since], "{topics}": names}

        def expanded(word: str) -> list[str]:
            return values.get(word, [word.replace("{topics}", "|".join(names))])

        def applies(command: Command) -> bool:
            return command.topic in ("", *self.chosen) and (bool(names) or "{topics}" not in " ".join(command.words))

        return [[new for word in one.words for new in expanded(word)] for one in self.commands if applies(one)]


def files_of_parts(root: Path) -> list[Path]:
    return [root / PARTS_FILE, *sorted(root.glob("examples/*/parts.txt"))]


def add_command(part: Part, words: list[str], topic: str) -> None:
    part.commands.append(Command(tuple(words), topic))
    if "--target" in words:
        part.targets += words[words.index("--target") + 1 :]
    if "{lab}" in words:
        part.targets.append("lab")


def add_line(part: Part, kind: str, words: list[str], groups: dict[str, Part], file: Path) -> None:
    match kind:
        case "run":
            declaration = file.with_name("system.toml")
            system = value_in(declaration, "name") if declaration.exists() else ""
            add_command(part, words, system if system in part.chosen else "")
        case "only" if words[0] in part.chosen:
            add_command(part, words[1:], words[0])
        case "each":
            part.topics = [topic for word in words for topic in topics_named(word, file.parents[2])]
            part.chosen = [topic.name for topic in part.topics]
        case "inputs":
            part.inputs.append(words)
        case "uses":
            for name in words:
                part.inputs += groups[name].inputs
                part.targets += groups[name].targets
        case "targets" | "needs" | "programs" | "ignores" | "release" | "near":
            getattr(part, kind).extend(words)
        case "required" | "waits":
            setattr(part, kind, True)
        case "sample-of":
            part.sample_of = words[0]
        case "slices":
            part.slices = int(words[0])
        case "minutes":
            part.listed_minutes = float(words[0])
        case "warm":
            part.warm_minutes = float(words[0])
        case _:
            raise KeyError(kind)


def read_parts(root: Path) -> list[Part]:
    parts: dict[str, Part] = {}
    groups: dict[str, Part] = {}
    for file in files_of_parts(root):
        quick, current = True, Part("", "", quick=False)
        for number, line in enumerate(file.read_text(encoding="utf-8-sig").splitlines(), start=1):
            kind, _, rest = line.strip().partition(" ")
            if kind in ("part", "group"):
                name, _, about = rest.partition(" ")
                current = (parts if kind == "part" else groups).setdefault(name, Part(name, about, quick))
            elif kind == "rest":
                quick = False
            elif kind and not kind.startswith("#"):
                try:
                    add_line(current, kind, shlex.split(rest), groups, file)
                except (LookupError, ValueError):
                    raise UsageError(f"{file}:{number}: this line is not understood: {line}") from None
    return list(parts.values())


def find_part(parts: list[Part], word: str) -> Part:
    """The part that `word` names: NAME, NAME:K/N for a slice of it, or NAME:TOPIC,TOPIC."""
    name, _, which = word.partition(":")
    numbers = re.fullmatch(r"(\d+)/(\d+)", which)
    for part in parts:
        if part.name == word:
            return part
        if part.name != name:
            continue
        if numbers and (part.slices > 1 or part.topics) and 1 <= int(numbers[1]) <= int(numbers[2]):
            return part.sliced(int(numbers[1]), int(numbers[2]))
        if set(which.split(",")) <= set(part.chosen):
            return part.only([topic for topic in part.chosen if topic in which.split(",")])
        if part.topics:
            raise UsageError(f"there is no part '{word}' to test. The topics of {name} are: {' '.join(part.chosen)}")
    raise UsageError(f"there is no part '{word}' to test. ./lab test --list shows them.")
