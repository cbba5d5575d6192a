"""Counts the tests that a command ran, from its test runner's closing lines."""

import re

# ctest comes first, because it repeats the output of a program that fails. It counts each program as one test.
CLOSING_LINES = (
    r"\d+% tests passed(?:, \d+ tests failed)? out of (\d+)",  # ctest
    r"Ran (\d+) tests? in ",  # unittest
    r"\[=+\] (\d+) tests? from .* ran\.",  # GoogleTest
    r"\N{INFORMATION SOURCE} tests (\d+)",  # Node
)


def tests_in(output: list[str]) -> int:
    for pattern in CLOSING_LINES:
        if counts := [int(found[1]) for line in output if (found := re.match(pattern, line))]:
            return sum(counts)
    return 0
