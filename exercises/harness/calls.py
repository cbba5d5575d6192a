"""Serves the checker's calls to your functions, one JSON line each. You do not need to change this file."""

import json
import sys
from collections.abc import Callable
from typing import Any

Json = dict[str, Any]


def serve(**functions: Callable[..., object]) -> None:
    if sys.stdin.isatty():
        sys.exit("The checker runs this program: ./lab exercise check NAME")
    results, sys.stdout = sys.stdout, sys.stderr  # print() in your code must not corrupt the results
    for line in sys.stdin:
        name, arguments = json.loads(line)
        results.write(json.dumps(functions[name](**arguments)) + "\n")
        results.flush()
