"""Who may include whom. CMake checks what is linked; headers alone could still reach across."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator
from pathlib import PurePosixPath

from house.source import Problem, Source

CORE_MAY_USE = {"core", "wire", "check"}
# What the C++ of a top-level folder may include besides its own files. Each tool and each system counts as a folder of
# its own, and no entry names tools/. Inside lib/, cmake/lab.cmake decides.
MAY_INCLUDE = {
    "bench": ("lib/",),
    "examples": ("lib/",),
    "exercises": ("lib/", "examples/", "workloads/"),
    "tests": ("lib/", "examples/"),
    "tools": ("lib/",),
    "web": ("lib/", "examples/"),
    "workloads": ("lib/core/", "lib/check/", "lib/node/", "lib/workload/"),
}
# The rooms of a system, and whose headers each may include beside its own.
ROOMS: dict[str, set[str]] = {"core": set(), "programs": {"core"}, "proof": {"core", "programs"}}
ROOM = re.compile(r"(examples/[^/]+)/(core|programs|proof)/")
LIBRARY_OF = {"torture": "torture_parts"}  # the CMake target `torture` is the program
# Boost.JSON needs exceptions and rewrites numbers: only hosts and tools use the library over it.
JSON_HEADERS = {"wire/json.hpp", "wire/json_read.hpp"}
ASIO = re.compile(r"boost/(?:asio|beast)\b")
ASIO_FILES = 6

MAY_USE = re.compile(r"^set\(LAB_MAY_USE_(\w+)\s+([^)]*)\)", re.MULTILINE)
TARGET = re.compile(r"\blab_(core|library|program)\(\s*(\w+)\s+SOURCES\s+([^)]*)\)", re.DOTALL)


class Layers:
    """What the CMake files say: which part may use which, and which files make up a core."""

    def __init__(self, sources: list[Source]) -> None:
        self.may_use: dict[str, set[str]] = {}
        self.core_files: set[str] = set()  # paths without a suffix
        self.sim_files: set[str] = set()
        self.files = {source.path for source in sources}
        self.outside_lib: dict[str, list[str]] = {}  # paths, by file name
        for source in sources:
            if not source.path.startswith("lib/"):
                self.outside_lib.setdefault(posixpath.basename(source.path), []).append(source.path)
            if source.kind == ".cmake":
                self.read(source)

    def resolve(self, source: Source, include: str) -> list[str]:
        """The project's files that an include can mean. There are several if the build's search path decides."""
        for folder in (posixpath.dirname(source.path), "lib"):
            if (path := posixpath.normpath(f"{folder}/{include}")) in self.files:
                return [path]
        ending = "/" + posixpath.normpath(include).replace("../", "")
        return [path for path in self.outside_lib.get(posixpath.basename(include), []) if f"/{path}".endswith(ending)]

    def read(self, source: Source) -> None:
        for name, used in MAY_USE.findall(source.text):
            self.may_use[name] = set(used.replace('"', "").split())
        folder = PurePosixPath(source.path).parent
        for kind, name, rest in TARGET.findall(source.text):
            files = [word for word in rest.split() if word.endswith(".cpp")]
            stems = {posixpath.normpath((folder / file).with_suffix("")) for file in files}
            if kind == "core":
                self.core_files |= stems
            elif name.endswith("_sim"):
                self.sim_files |= stems

    def is_core(self, source: Source) -> bool:
        """Whether the file belongs to a core: its sources, their headers, all that is in core/."""
        stem = str(PurePosixPath(source.path).with_suffix(""))
        room = ROOM.match(source.path)
        return source.is_cpp and (stem in self.core_files or (room is not None and room[2] == "core"))

    def is_deterministic(self, source: Source) -> bool:
        """Whether the file's code runs in a simulation that must be the same everywhere."""
        if not source.is_cpp or source.is_test:
            return False
        path = PurePosixPath(source.path)
        if self.is_core(source) or str(path.with_suffix("")) in self.sim_files:
            return True
        if path.parts[0] != "lib" or len(path.parts) < 3:
            return False
        return {
            "core": True,
            "check": True,
            "wire": "json" not in path.name,
            "disk": "posix" not in path.name,
            "sim": re.match(r"campaign|workers|program|arguments", path.name) is None,
        }.get(path.parts[1], False)

    def holds_state(self, source: Source) -> bool:
        """Whether what the file's classes hold may be part of a core's state."""
        return self.is_core(source) or source.path.startswith(("lib/core/", "lib/check/"))


def check(source: Source, layers: Layers) -> Iterator[Problem]:
    if not source.is_cpp:
        return
    parts = PurePosixPath(source.path).parts
    part = parts[1] if parts[0] == "lib" and len(parts) > 2 else ""
    yield from check_folders(source, layers)
    yield from check_rooms(source, layers.files)
    for line, path, quoted in source.includes:
        if not quoted or source.is_test:
            continue
        used = path.split("/")[0]
        if "/" not in path or not (LIBRARY_OF.get(used, used) in layers.may_use or used in ("sim", "net")):
            continue
        if layers.is_core(source) and used not in CORE_MAY_USE:
            yield Problem(source.path, line, "layer", f"a core may not use {used}")
        if part and used != part and used not in allowed(part, parts[-1], layers):
            yield Problem(source.path, line, "layer", f"{part} may not use {used}")
        if path in JSON_HEADERS and layers.is_deterministic(source):
            yield Problem(source.path, line, "layer", f"{path} is for hosts and tools")


def check_folders(source: Source, layers: Layers) -> Iterator[Problem]:
    parts = PurePosixPath(source.path).parts
    own = "/".join(parts[:2] if parts[0] in ("tools", "examples") else parts[:1]) + "/"
    folders = (own, *MAY_INCLUDE.get(parts[0], ()))
    if source.path.startswith("lib/system/"):
        folders += ("examples/",)  # its programs are compiled once for each system, with that system's headers
    for line, include, _ in source.includes:
        found = layers.resolve(source, include)
        if found and not any(path.startswith(folders) for path in found):
            message = f"{found[0]} is outside {', '.join(folders)}: move shared code into lib/"
            yield Problem(source.path, line, "layer", message)


def check_rooms(source: Source, files: set[str]) -> Iterator[Problem]:
    here = ROOM.match(source.path)
    if here is None:
        return
    system, room = here.groups()
    for line, path, _ in source.includes:
        owners = {other for other in ROOMS if f"{system}/{other}/" + path.removeprefix(f"../{other}/") in files}
        if owners and not owners & {room, *ROOMS[room]}:
            yield Problem(source.path, line, "layer", f"{room}/ may not use {owners.pop()}/")


def allowed(part: str, file: str, layers: Layers) -> set[str]:
    name = "wire_json" if part == "wire" and "json" in file else LIBRARY_OF.get(part, part)
    return layers.may_use.get(name, set())


def check_asio(sources: list[Source]) -> Iterator[Problem]:
    """Asio and Beast cost seconds in every file that reads them, directly or through a header of
    ours: a few files of lib/net may, one file of the small host, and what measures the network against them."""
    readers = [source for source in asio_readers(sources) if source.kind == ".cpp"]
    for source in readers:
        if not source.path.startswith(("lib/net/", "bench/", "exercises/raft/small_host/main.cpp")):
            message = "includes Asio or Beast, perhaps through a header: only lib/net does"
            yield Problem(source.path, 1, "asio", message)
    counted = [source for source in readers
               if source.path.startswith("lib/net/") and not source.is_test]
    for source in counted[ASIO_FILES:]:
        message = f"{len(counted)} files include Asio or Beast, {ASIO_FILES} are allowed"
        yield Problem(source.path, 1, "asio-files", message)


def asio_readers(sources: list[Source]) -> list[Source]:
    """Every file that includes Asio or Beast, or another file that does."""
    by_path = {source.path: source for source in sources if source.is_cpp}
    reads = {path for path, source in by_path.items()
             if any(ASIO.match(include) for _, include, _ in source.includes)}
    grown = True
    while grown:
        more = {path for path, source in by_path.items()
                if path not in reads and any(file in reads for file in files_of(source))}
        grown = bool(more)
        reads |= more
    return [by_path[path] for path in sorted(reads)]


def files_of(source: Source) -> Iterator[str]:
    """Where the files may be that `source` includes in quotes."""
    for _, include, quoted in source.includes:
        if quoted:
            yield f"lib/{include}"
            yield str(PurePosixPath(source.path).parent / include)
