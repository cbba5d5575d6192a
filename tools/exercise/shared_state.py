"""Names the variables of an answer that outlive a node or an object, because the answer is not loaded again."""

import os
import re
import subprocess
from pathlib import Path

import sources
from answers import Answer
from stages import CPP
from waiting import NOT_CODE, Rule

ADVICE = ("If your code changes any of them, that may cause this failure, and a replay may differ. The check runs all "
          "your objects in one process, so they share these variables, even across crashes and runs. Keep an object's "
          "state in its own members.")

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
    symbols = subprocess.run(["nm", "--demangle", "--line-numbers", "--defined-only", *objects], capture_output=True,
                             text=True, errors="replace", check=False).stdout
    own = {f"{folder}/{file.name}" for file in answer.own_files for folder in (answer.folder, answer.link)}
    return [f"{Path(file).name}:{line}: {name.rpartition('::')[2].partition('[')[0]}"
            for name, file, line in re.findall(r"(?m)^\w+ [bBdDuV] (.*)\t(.*):(\d+)$", symbols)
            if os.path.normpath(file) in own and "lab_names" not in name
            and not declares_constant(Path(file), int(line))]


def declares_constant(file: Path, line: int) -> bool:
    text = "".join(sources.text_of(file).split("\n")[line - 1 : line])
    return bool(re.match(r"\s*((static|inline) )*const(expr)? ", text))


def variables_of(answer: Answer) -> list[str]:
    if answer.is_compiled:
        return [] if answer.sandbox else in_cpp(answer)  # a graded answer's nodes have a process each
    return [] if answer.reloads else in_script(answer)
