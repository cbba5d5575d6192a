"""Explains why a reader's code stopped: the error, the line at which it crashed or got stuck, and its last prints."""

import linecache
import os
import re
import subprocess
from collections.abc import Collection, Sequence
from pathlib import Path
from typing import NamedTuple
from urllib.parse import unquote

import commands
import limits
import sources
from answers import Answer
from stages import ROOT

SHOWN_FRAMES = 3
SHOWN_PRINTS = 12
LOOK_BACK_BYTES = range(0, 512, 8)  # see is_closing_brace()
STACK = r"(?m)^stack trace:$|KEYBOARD_INTERRUPT: .*"  # from crash_trace.cpp and preload/, or from Node's SIGINT
# From lib/child/core_process.cpp and lib/system/reader_core.hpp.
HOST_ERROR = r"(?m)^(?:seed \d+: )?error: (?:the core|your code) (?:`.*?` )?(.*(?:\n  .*)*)"
DESTROYED = "destroyed at:\n"  # from undefined_behavior.cpp
DIAGNOSIS = r"(?m)^={20,}$|^AddressSanitizer:|undefined behavior: |^it seems to be in an endless"  # begins a report
LAST_WORDS = r"(?m)(?:undefined behavior: |^it seems to be in an endless|^it sleeps for|^  what\(\): ).*"  # of C++
OUR_LINE = r"\| |\[[ =A-Z-]{10}\]|\s*\d+\.\d{6}s "  # of a test's story, GoogleTest or a transcript
ADVICE = {
    "Cannot find package": "Install that package with npm, or start the name of your own file with ./",
    "Cannot find module": 'Node needs the whole name of a file: import { x } from "./helper.ts".',
    "does not provide an export named": "Check its spelling. If it is a type, write: import { type Name } from ...",
    "ModuleNotFoundError": "To use an installed package, activate its virtual environment before you run ./lab.",
}


class Frame(NamedTuple):
    place: str  # FILE:LINE
    source: str


def native_stack(command: list[str], answer: Answer | None = None) -> str:
    """Runs a C++ program again with exercises/harness/crash_trace.cpp switched on. Returns what its last step printed,
    and then FILE:LINE for each frame of its last stack trace, innermost first. After a use after free, DESTROYED and
    the frames that freed the memory follow. A graded `answer` is not in the command's own program."""
    linecache.clearcache()  # --watch checks edited files
    tracing = {"LAB_CRASH_TRACE": "1", "ASAN_OPTIONS": "malloc_context_size=60"}
    done = limits.run(command, environment=os.environ | tracing, stderr=subprocess.STDOUT)
    before, _, trace = done.stdout.rpartition("stack trace:\n")
    last_step = re.split(rf"(?m)^(?:{OUR_LINE}).*", before[-20_000:])[-1]
    program, confining = command[0], []
    if answer and answer.sandbox:
        program = str(answer.executable(answer.program))
        confining = answer.sandbox.for_compiler([Path(program)])
    frames, freeing = (source_lines(program, one, confining) for one in (trace, last_step.partition(DESTROYED)[2]))
    return f"{re.split(DIAGNOSIS, last_step)[0]}\nstack trace:\n{frames}{DESTROYED}{freeing}"


def source_lines(program: str, trace: str, confining: Sequence[str] = ()) -> str:
    """A frame of `trace` has an offset if the program is position-independent, and otherwise an address:
    `program(+0x114f)`, `program[0x40114f]`, or since glibc 2.40 `program() [0x40114f]`."""
    addresses = re.findall(rf"(?m)^{re.escape(program)}[()+\[ ]+(0x[0-9a-f]+)", trace)
    asked = "\n".join(hex(max(0, int(address, 16) - back)) for address in addresses for back in LOOK_BACK_BYTES)
    lines = subprocess.run([*confining, "addr2line", "--addresses", "--inlines", "--exe", program],
                           input=asked, capture_output=True, text=True, errors="replace", check=False).stdout
    found = re.split(r"(?m)^0x\w+\n", lines)
    candidates = (found[first : first + len(LOOK_BACK_BYTES)] for first in range(1, len(found), len(LOOK_BACK_BYTES)))
    return "".join(min(nearby, key=is_closing_brace) for nearby in candidates)


def is_closing_brace(frames: str) -> bool:
    """g++ attributes the copies in `Message{a, b}` to the end of their function. The preceding code has their line."""
    place = re.match(r"(?!.*/include/c\+\+/)(.*):(\d+)", frames)
    return bool(place and re.fullmatch(r"\s*\}[,;)\s]*", linecache.getline(place[1], int(place[2]))))


def frames_in(stack: str, folder: Path, support: Collection[str] = ()) -> list[Frame]:
    """The innermost frames that are in `folder`. `stack` comes from native_stack(), Python or Node. Frames in the
    `support` files count only if there are no others."""
    stack = re.split(STACK, stack)[-1].partition(DESTROYED)[0]
    file = rf"/{re.escape(folder.name)}/([\w./-]+)"
    named = re.findall(rf'{file}", line (\d+)', stack)[::-1] or re.findall(rf"{file}:(\d+)", unquote(stack))
    frames = []
    for name, number in dict.fromkeys([frame for frame in named if frame[0] not in support] or named):
        is_own = ".." not in name and (folder / name).is_file()  # an answer can print a trace that names any file
        source = sources.text_of(folder / name).split("\n") if is_own else []
        if 1 <= int(number) <= len(source):
            frames.append(Frame(f"{name}:{number}", source[int(number) - 1].strip()[:100]))
    return frames[:SHOWN_FRAMES]


def places(stack: str, folder: Path, support: Collection[str] = ()) -> list[str]:
    """Those frames as lines of a report."""
    return [f"  {'called from' if depth else label} {commands.shown_answer(folder)}/{frame.place}: {frame.source}"
            for label, part in zip(("at", "destroyed at"), stack.split(DESTROYED), strict=False)
            for depth, frame in enumerate(frames_in(part, folder, support)[: None if label == "at" else 1])]


def last_prints(errors: str) -> list[str]:
    """What the answer printed before it stopped, as far as no story or timeline has shown it."""
    before, *rest = re.split(f"{STACK}|{HOST_ERROR.removeprefix('(?m)')}", errors, maxsplit=1)
    if not rest or "is not deterministic" in errors:
        return []
    lines = [line for line in re.sub(r"^seed \d+: ", "", before).splitlines() if line.strip()]
    return [f"your code printed: {line[:200]}" for line in lines[-SHOWN_PRINTS:]]


def cause(errors: str) -> str:
    """Why a program ended early, from its standard error. Raises NoVerdict."""
    host = re.search(HOST_ERROR, errors)
    if not host:
        return (errors.strip().splitlines() or ["it printed no error"])[-1]
    if host[1].startswith("could not run for "):  # see lib/child/process.cpp
        raise limits.NoVerdict(f"the answer {host[1].splitlines()[0]}")
    if host[1].startswith("was killed by a signal") and (said := re.findall(LAST_WORDS, errors[: host.start()])):
        return str(said[-1]).strip()[:400]
    has_stack = re.search(STACK, errors[: host.start()])
    if thrown := exception_in(fatal_stack(errors)):
        return "\n  ".join([thrown, *(advice for sign, advice in ADVICE.items() if sign in thrown)])
    lines = [f"it {host[1]}".split("\n")[0]] if has_stack else f"it {host[1]}".split("\n")
    return "\n".join(line[:400] for line in lines)


def fatal_stack(errors: str) -> str:
    """The stack of the uncaught exception that ended a Python or TypeScript answer. Empty after any other end."""
    host = re.search(HOST_ERROR, errors)
    if not host or not host[1].startswith("exited with status"):
        return ""
    _, *stacks = re.split(STACK, errors[: host.start()])
    return stacks[-1] if stacks else ""


def exception_in(stack: str) -> str:
    lines = [line for line in stack.splitlines() if not re.match(r"\s|$|}$|Node\.js v", line)]
    named = [line for line in lines if re.match(r"[\w.]*(Error|Exception)\b", line)]
    return (named or lines or [""])[-1][:400].replace(f"{ROOT}/", "")
