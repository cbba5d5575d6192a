"""fresh_globals.py MAIN: runs an answer, and runs it again with fresh modules at each empty line of its input.

The simulator sends that line before each start of a node (lib/child/process.hpp). A new interpreter would have the
same effect, but often takes longer than the whole run.
"""

import builtins
import dataclasses
import functools
import gc
import os
import sys
from collections.abc import Iterable, Iterator
from importlib.machinery import SourceFileLoader
from types import CodeType, ModuleType


class Reload(BaseException):
    """Leaves the input loop of a support file. A killed process would run none of the answer's handlers for it, so
    whatever they print or raise is discarded."""

    saved_stderr: int | None = None  # a descriptor, until the answer's code has ended

    def __init__(self) -> None:
        Reload.saved_stderr = os.dup(2)
        with open(os.devnull, "wb", buffering=0) as nowhere:
            os.dup2(nowhere.fileno(), 2)

    @staticmethod
    def finish() -> bool:
        """Returns whether a reload is due."""
        saved, Reload.saved_stderr = Reload.saved_stderr, None
        if saved is not None:
            os.dup2(saved, 2)
            os.close(saved)
        return saved is not None


class Input:
    """Stands in for sys.stdin and for its buffer."""

    def __init__(self, stream: Iterable[str | bytes]) -> None:
        self.stream = stream

    def __iter__(self) -> Iterator[str | bytes]:
        Reload.finish()  # the answer may have caught it, and begun its input loop again
        for line in self.stream:
            if len(line) == 1:
                raise Reload
            yield line

    def close(self) -> None:
        """exit() calls this, but the next start needs the stream."""

    def __getattr__(self, name: str) -> object:
        value = getattr(self.stream, name)
        return Input(value) if name == "buffer" else value


@functools.cache
def compiled(source: str | bytes, file: str) -> CodeType:
    return compile(source, file, "exec")


def is_installed(module: ModuleType) -> bool:
    """A folder without __init__.py is a package that has no file."""
    files = [getattr(module, "__file__", None) or ""]
    if not files[0]:
        files = [f"{folder}/__init__.py" for folder in getattr(module, "__path__", ())]
    return all(not file.endswith(".py") or "-packages/" in file or file.startswith(os.path.dirname(os.__file__))
               for file in files)


def forget_answer(kept: set[str]) -> None:
    """Installed modules stay, because some cannot be imported twice. `kept` collects their names."""
    kept.update([name for name in sys.modules.keys() - kept if is_installed(sys.modules[name])])
    for name in sys.modules.keys() - kept:
        del sys.modules[name]
    if logging := sys.modules.get("logging"):  # or each start would add its handlers again
        logging.root.handlers.clear()
        logging.root.manager.loggerDict.clear()


def run(main: str) -> None:
    with open(main, "rb") as file:
        code = compiled(file.read(), main)
    path = [os.path.dirname(os.path.realpath(main)), *sys.path[1:]]
    streams, kept, standard_builtins = (Input(sys.stdin), sys.stdout), set(sys.modules), dict(vars(builtins))
    while True:
        sys.argv, sys.path[:] = [main], path
        sys.stdin, sys.stdout = streams
        module = sys.modules["__main__"] = ModuleType("__main__")
        module.__file__ = main
        try:
            exec(code, vars(module))
        except BaseException:
            if Reload.saved_stderr is None:
                raise
        if not Reload.finish():
            return
        vars(builtins).update(standard_builtins)
        forget_answer(kept)


if __name__ == "__main__":
    # Compiling would take most of each start: the modules, and the methods that a dataclass generates.
    SourceFileLoader.get_code = functools.cache(SourceFileLoader.get_code)  # type: ignore[method-assign]
    vars(dataclasses)["exec"] = lambda source, *scopes: exec(compiled(source, "<string>"), *scopes)
    gc.freeze()
    gc.set_threshold(20_000)
    run(sys.argv[1])
