"""Reads a reader's source files: which there are, whether they can be run, and which lines look nondeterministic."""

import codecs
import hashlib
import importlib.util
import re
import sys
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path

PYTHON_MODULES = "random|secrets|uuid|time|datetime"
PYTHON_IMPORT = rf"^\s*(?:lazy )?(?:from (?:{PYTHON_MODULES}) import|import (?:{PYTHON_MODULES}) as)"
NONDETERMINISTIC = {
    ".py": rf"(?<![\w.])(?!random\.Random\([^)])({PYTHON_MODULES})\.[\w.]+\(|\burandom\(",
    ".ts": r"\b(Math\.random|Date\.now|Temporal\.Now|performance\.now|hrtime|new Date\(\)"
           r"|random(UUID|Int|Bytes)|getRandomValues)",
    ".cpp": r"\b(rand|srand|getrandom|gettimeofday)\(|random_device|_clock::now|\btime\((nullptr|NULL|0)\)",
}


def text_of(file: Path) -> str:
    return file.read_text("utf-8-sig", errors="replace")


def with_includes(files: Iterable[Path]) -> list[Path]:
    """These C++ files, the headers beside them that they include, and each such header's own .cpp file. A backup
    copy such as queue_old.cpp is therefore not compiled."""
    found = [file for file in files if file.is_file()]
    for file in found:
        for name in re.findall(r'(?m)^\s*#\s*include\s*"([^"]+)"', text_of(file)):
            header = file.parent / name
            if header.suffix != ".cpp":
                found += [one for one in (header, header.with_suffix(".cpp")) if one.is_file() and one not in found]
    return found


def digest_of(files: Iterable[Path], folder: Path) -> str:
    """Changes with the contents of these C++ files, and of all that they include from their own folder or `folder`."""
    found = [file.resolve() for file in files if file.is_file()]
    for file in found:
        for name in re.findall(r'(?m)^\s*#\s*include\s*["<]([^">\n]+)', text_of(file)):
            included = {(place / name).resolve() for place in (file.parent, folder)}
            found += sorted(one for one in included if one.is_file() and one not in found)
    return hashlib.sha256(repr([(str(file), file.read_bytes()) for file in found]).encode()).hexdigest()


def with_imports(files: Iterable[Path]) -> list[Path]:
    """These Python or TypeScript files, and those beside them that they import."""
    found = [file for file in files if file.is_file()]
    for file in found:
        for imported in re.findall(r"""\b(?:from|import)\s+["']?(?:\./)?([\w-]+)""", text_of(file)):
            if (module := file.with_stem(imported)).is_file() and module not in found:
                found.append(module)
    return found


def stray_modules(named: Collection[Path]) -> list[Path]:
    """The files beside the `named` ones that would hide a standard Python module, such as random.py, although the
    answer uses nothing that they define."""
    stray = []
    for module in sorted({one for file in named for one in file.parent.glob("*.py")}.difference(named)):
        if module.stem in sys.stdlib_module_names and module.is_file():
            code = "\n".join(text_of(file) for file in with_imports(named) if file != module)
            prefixes = "|".join([module.stem, *re.findall(rf"\b{module.stem} as (\w+)", code)])
            used = re.findall(rf"\b(?:{prefixes})\.(\w+)|\bfrom {module.stem} import (\([^)]*|.*)", code)
            names = set(re.findall(r"\w+|\*", " ".join(map("".join, used))))
            defined = re.findall(r"(?m)^(?:def |class |(?=\w+ *[:=]))(\w+)", text_of(module))
            stray += [module] if names.isdisjoint([*defined, "*"]) else []
    return stray


def encoding_problem(file: Path) -> str:
    """Empty if a compiler or an interpreter can read the file."""
    content = file.read_bytes()
    if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)) or b"\0" in content[:2]:
        return "is saved as UTF-16"
    if content.startswith(b"{\\rtf"):
        return "is saved as rich text (RTF)"
    if file.suffix == ".py":
        try:
            importlib.util.decode_source(content)
        except (SyntaxError, UnicodeDecodeError):
            line = content.decode(errors="replace").partition("\ufffd")[0].count("\n") + 1
            return f"is not saved as UTF-8 (see line {line})"
    return ""


def pattern_for_page(suffix: str) -> str:
    """The editor does not follow imported names, so it suspects their import instead."""
    pattern = NONDETERMINISTIC.get(suffix, NONDETERMINISTIC[".cpp"])
    return rf"{pattern}|{PYTHON_IMPORT} (?!Random\s*$)" if suffix == ".py" else pattern


def nondeterministic_lines(file: Path) -> Iterator[tuple[int, str]]:
    """Lines that seem to read a real clock or an unseeded random number. They prove nothing: only two runs that
    differ do, because such a value may just be printed."""
    text = text_of(file)
    pattern = NONDETERMINISTIC.get(file.suffix, NONDETERMINISTIC[".cpp"])
    if file.suffix == ".py":
        imports = re.findall(rf"(?m){PYTHON_IMPORT} (.+)", text)
        for name in set(re.findall(r"\w+", " ".join(imports))) - {"Random"}:
            pattern += rf"|(?<![\w.]){name}(\.\w+)?\("
    for number, line in enumerate(text.split("\n"), start=1):
        if re.search(pattern, re.split(r"#|//", line)[0]):
            yield number, line.strip()
