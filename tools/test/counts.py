"""Reads a test runner's output: how many tests ran, and whether a test has failed."""

import re

# ctest comes first, because it repeats the output of a program that fails. It counts each program as one test.
CLOSING_LINES = (
    r"\d+% tests passed(?:, \d+ tests failed)? out of (\d+)",  # ctest
    r"Ran (\d+) tests? in ",  # unittest
    r"\[=+\] (\d+) tests? from .* ran\.",  # GoogleTest
    r"\N{INFORMATION SOURCE} tests (\d+)",  # Node
)
FAILURE_LINE = re.compile(r"Test +#\d+: .*\*\*\*|^test \d+ of \d+: \S+ [FE]+$|^\[  FAILED  \]|^ *✖")  # the same runners


def shows_failure(output: list[str]) -> bool:
    return any(map(FAILURE_LINE.search, output))


def tests_in(output: list[str]) -> int:
    for pattern in CLOSING_LINES:
        if counts := [int(found[1]) for line in output if (found := re.match(pattern, line))]:
            return sum(counts)
    return 0
