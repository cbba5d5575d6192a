"""Finds the line of a reader's code at which it crashed, threw or got stuck."""

import os
import re
import subprocess
from pathlib import Path
from urllib.parse import unquote

SHOWN_FRAMES = 3


def native_stack(command: list[str]) -> str:
    """Runs a C++ program again with exercises/harness/crash_trace.cpp switched on. Returns FILE:LINE for each
    frame of its last stack trace, innermost first."""
    done = subprocess.run(command, env={**os.environ, "LAB_CRASH_TRACE": "1"}, stdout=subprocess.DEVNULL,
                          stderr=subprocess.PIPE, text=True, errors="replace", check=False)
    trace = done.stderr.rpartition("stack trace:\n")[2]
    addresses = re.findall(rf"(?m)^{re.escape(command[0])}\(\+(0x[0-9a-f]+)\)", trace)
    return subprocess.run(["addr2line", "--inlines", "--exe", command[0]], input="\n".join(addresses),
                          capture_output=True, text=True, check=False).stdout


def places(stack: str, folder: Path) -> list[str]:
    """The innermost frames that are in `folder`, with their source lines. `stack` comes from
    native_stack(), Python or Node."""
    file = rf"/{re.escape(folder.name)}/([\w.-]+)"
    frames = re.findall(rf'{file}", line (\d+)', stack)[::-1] or re.findall(rf"{file}:(\d+)", unquote(stack))
    lines: list[str] = []
    for name, number in dict.fromkeys(frames):
        if not (folder / name).is_file():
            continue
        source = (folder / name).read_text(encoding="utf-8-sig", errors="replace").split("\n")
        if 1 <= int(number) <= len(source):
            where = "called from" if lines else "at"
            lines.append(f"  {where} my/{folder.name}/{name}:{number}: {source[int(number) - 1].strip()[:100]}")
    return lines[:SHOWN_FRAMES]
