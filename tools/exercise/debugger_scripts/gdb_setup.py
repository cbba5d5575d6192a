"""gdb runs this before a reader's C++ answer."""

import importlib
import sys
from collections.abc import Iterator
from pathlib import Path

import gdb.types  # type: ignore[import-untyped]


class DequePrinter:
    """The library's printer assumes the default block size, which answers.py changes."""

    def __init__(self, deque: gdb.Value) -> None:
        self.start, self.finish = deque["_M_impl"]["_M_start"], deque["_M_impl"]["_M_finish"]

    def to_string(self) -> str:
        return "std::deque"

    def display_hint(self) -> str:
        return "array"

    def children(self) -> Iterator[tuple[str, gdb.Value]]:
        for index in range(int(self.finish["_M_node"] - self.start["_M_node"])):
            yield f"[{index}]", self.start["_M_node"][index].dereference()


def printer_for(value: gdb.Value) -> object:
    name = gdb.types.get_basic_type(value.type).tag or ""
    if name == "core::Bytes":
        return gdb.default_visualizer(value["view_"])
    if not name.startswith("std::deque<"):
        return None
    printer = DequePrinter(value)
    return printer if printer.start["_M_last"] - printer.start["_M_first"] == 1 else None


def start(folder: str, places: list[str]) -> None:
    """Sets the breakpoints. After a crash or Ctrl-C, gdb selects the innermost frame that is in `folder`."""
    def select_own_frame(event: gdb.StopEvent) -> None:
        frame = gdb.newest_frame() if isinstance(event, gdb.SignalEvent) else None
        while frame and f"/{folder}/" not in getattr(frame.find_sal().symtab, "filename", ""):
            frame = frame.older()
        if frame:
            frame.select()
            gdb.execute("frame")

    gdb.events.stop.connect(select_own_frame)
    for command in ("set confirm off", "set pagination off", "set print pretty on",
                    "skip -rfunction ^(std|__gnu_cxx)::", *(f"break {place}" for place in places)):
        gdb.execute(command, to_string=True)


def load_printers(event: gdb.NewObjFileEvent) -> None:
    """conda-forge installs the printers beside its standard library, where gdb does not look for them."""
    library = Path(event.new_objfile.filename)
    if library.name.startswith("libstdc++"):
        for printers in sorted(library.parent.parent.glob("share/gcc-*/python/libstdcxx"))[-1:]:
            sys.path.insert(0, str(printers.parent))
            importlib.import_module("libstdcxx.v6").register_libstdcxx_printers(event.new_objfile)


gdb.events.new_objfile.connect(load_printers)
# The first object file is the program, whose printers precede the library's.
gdb.events.new_objfile.connect(lambda _: setattr(gdb.objfiles()[0], "pretty_printers", [printer_for]))
