"""Names the variables of an answer that outlive a node or an object, because the answer is not loaded again."""

import os
import re
import subprocess
from pathlib import Path

import commands
import sources
from answers import STATICS, Answer
from editors import DIAGNOSTICS
from stages import CPP
from waiting import NOT_CODE, Rule

ADVICE = ("If your code changes any of them, that may cause this failure, and a replay may differ. The check runs all "
          "your objects in one process, so they share these variables, even across crashes and runs. Keep an object's "
          "state in its own members.")
ADVICE_IF_RELOADED = ("If your code relies on any of them, that may cause this failure. As on real machines, each node "
                      "has its own copy, and a crash erases it. Only what a node saves survives.")

# The book's editor uses these patterns too, so they must also be valid in JavaScript.
PYTHON_FUNCTION = r"(?<![^\n])([ \t]*)(async )?def .*(\n\1[ \t)].*|\n[ \t]*(?=\n))*"
PYTHON_CONTAINER = r"[\[{]|[\w.]*(list|[dD]ict|set|deque|Counter|count)\("
NOT_A_TABLE = r"(?![A-Z_]+\b[^=]*=\s*[\[{](?![\]}]))"  # an uppercase name with contents is a constant
RULES = {
    "python": [
        Rule(rf"^\s*{NOT_A_TABLE}\w+\s*(:[^=]+)?=\s*({PYTHON_CONTAINER})|^[a-z_]\w*\s*=\s*[A-Z]\w*\(",
             f"{PYTHON_FUNCTION}|{NOT_CODE['python']}", ADVICE),
        Rule(rf"^\s*(global |(cls|type\(self\)|self\.__class__|[A-Z]\w*)\.\w+\s*[-+*]?=[^=]"
             rf"|def .*=\s*({PYTHON_CONTAINER}))", NOT_CODE["python"], ADVICE),
    ],
    "typescript": [
        Rule(rf"^(export )?(let |var |const {NOT_A_TABLE}\w+\s*(:[^=]+)?=\s*([\[{{]|new ))"
             r"|\bstatic (readonly #?\w+\s*(:[^=]+)?=\s*([\[{]|new )|#?\w+\s*[:=;])", NOT_CODE["typescript"], ADVICE),
    ],
    CPP: [],
}


def in_script(answer: Answer) -> list[str]:
    """The lines of Python or TypeScript that look like a mutable global or class attribute."""
    found = {(file.name, number, line) for file in answer.own_files for rule in RULES[answer.exercise.language]
             for number, line in rule.lines_in(sources.text_of(file))}
    return [f"{name}:{number}: {line[:100]}" for name, number, line in sorted(found)]


def in_cpp(answer: Answer) -> list[str]:
    """The global and static variables. A constant with a constructor looks like a variable to nm."""
    objects = answer.object_folder.rglob("*.o")
    confining = answer.sandbox.for_compiler([answer.object_folder]) if answer.sandbox else []
    symbols = subprocess.run([*confining, "nm", "--demangle", "--line-numbers", "--defined-only", *objects],
                             capture_output=True, text=True, errors="replace", check=False).stdout
    own = {f"{folder}/{file.name}" for file in answer.own_files for folder in (answer.folder, answer.link)}
    found = [(Path(file), int(line), re.sub(r"(<.*>|\[.*\])$", "", symbol).rpartition("::")[2])
             for symbol, file, line in re.findall(r"(?m)^\w+ [bBdDuV] (.*)\t(.*):(\d+)$", symbols)
             if os.path.normpath(file) in own and "lab_names" not in symbol]
    found += [(file, line, name) for file in answer.own_files  # nm knows no lines for these
              for line, text in enumerate(sources.text_of(file).split("\n"), start=1)
              for name in re.findall(r"^[^/]*\bthread_local\b[^=;{(]*\b(\w+) *[=;{(]", text)]
    return [f"{file.name}:{line}: {name}" for file, line, name in found if not declares_constant(file, line, name)]


def declares_constant(file: Path, line: int, name: str) -> bool:
    """`line` has the name, but the declaration may begin earlier."""
    text = "\n".join(sources.text_of(file).split("\n")[max(0, line - 3) : line + 1])
    return bool(re.search(DIAGNOSTICS["cpp_constant"].replace("NAME", re.escape(name)), re.sub("//.*", "", text)))


def record_statics(answer: Answer) -> None:
    """For Answer.statics. Call it while the answer's object files are current."""
    if answer.exercise.is_workload:
        commands.write_files({STATICS: "\n".join(in_cpp(answer))}, answer.home)


def variables_of(answer: Answer) -> list[str]:
    if not answer.is_compiled:
        return [] if answer.reloads else in_script(answer)
    # A graded answer's nodes have a process each.
    return answer.statics if answer.exercise.is_workload or answer.sandbox else in_cpp(answer)
