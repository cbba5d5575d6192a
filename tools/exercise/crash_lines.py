"""Prints the reader's lines in the stack of a C++ core that is crashing on a real node.

Usage: crash_lines.py PROGRAM FOLDER. exercises/harness/crash_trace.cpp starts it, and writes the stack to its input.
"""

import os
import sys
from pathlib import Path

import crashes


def main(program: str, folder: str) -> None:
    running = f"/proc/{os.getppid()}/exe"  # a check may have rebuilt `program` since the node started
    stack = crashes.source_lines(running, sys.stdin.read().replace(program, running))
    for line in crashes.places(stack, Path(folder)):
        print(line, file=sys.stderr)


if __name__ == "__main__":
    main(*sys.argv[1:])
