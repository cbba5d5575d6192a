"""What `./lab sim|replay|up --mine NAME` runs: a reader's own work, built, as a command."""

import re
import shlex
import sys
from pathlib import Path

import build
import commands
import stages
from exercises import Exercise, read_exercises

PROGRAMS = ("sim", "broker", "core")
WRONG_USAGE = 2
DOES_NOT_BUILD = 3
NAME = re.compile("[a-z0-9][a-z0-9._-]*")  # CMake looks at no others (exercises/CMakeLists.txt)


def core_of(system: stages.System, folder: str) -> str:
    """The command that is the core in this folder; empty when the core is compiled."""
    return system.run.format(folder=shlex.quote(folder))


def runs_on_nodes(system: stages.System) -> bool:
    return system.name == system.simulator or "broker" in system.any_core


def make(exercise: Exercise | None, name: str, program: str, file: Path, system: str = "") -> int:
    """Writes the command to `file`, a word a line. The simulator judges as many promises as the
    exercise's solution keeps, and of what is no exercise all of them. For `core` it writes one
    line: the shell command that a node takes as --core."""
    if missing := missing_in(commands.MINE, name, exercise):
        print(f"lab: {missing}", file=sys.stderr)
        return WRONG_USAGE
    if system and exercise and exercise.system.simulator != system:
        print(f"lab: my/{name} belongs to {exercise.system.simulator}, not to {system}.", file=sys.stderr)
        return WRONG_USAGE
    is_core_alone = program == "core"
    program = "broker" if is_core_alone else program
    if program == "broker" and exercise and not runs_on_nodes(exercise.system):
        print(f"lab: my/{name} is no core, which a broker could have.\n"
              f"     ./lab sim and replay {exercise.system.simulator} --mine {name} run it.",
              file=sys.stderr)
        return WRONG_USAGE
    core = core_of(exercise.system, str(commands.MINE / name)) if exercise else ""
    built = build.build_shipped([exercise.system.any_core[program]]) if core else build.build_program(name, program)
    if built.error:
        print(f"my/{name} does not build:\n\n{built.error}", file=sys.stderr)
        return DOES_NOT_BUILD
    words = (build.with_core(exercise.system.any_core[program], core) if core
             else [str(build.program_of(name, program))])
    if program == "sim" and exercise is not None:
        words = build.simulator(words, exercise.solution.settings)
        words += ["--promises", str(len(exercise.solution.keeps))]
    if is_core_alone:  # without flags, a compiled node is just its core (exercises/mine_node.hpp)
        words = [core or shlex.join(["exec", *words])]
    file.write_text("".join(f"{word}\n" for word in words))
    return 0


def files_like(place: Path) -> tuple[str, ...]:
    """Those of the system of which the fewest are missing there; a core's, when none is there."""
    systems = {exercise.system.name: exercise.system for exercise in read_exercises().values()}
    cores_first = sorted(systems.values(), key=lambda system: system.name != system.simulator)
    return min((system.files for system in cores_first),
               key=lambda files: sum(not (place / file).is_file() for file in files))


def missing_in(mine: Path, name: str, exercise: Exercise | None) -> str:
    """What keeps my/NAME from being built, and what to do about it; nothing when all is there."""
    place = mine / name
    if not NAME.fullmatch(name) or not place.is_dir():
        if exercise is None:
            return (f"there is no exercise '{name}', and nothing of yours in my/{name}.\n"
                    "     ./lab exercise list names the exercises,"
                    " ./lab exercise start NAME begins one.")
        return f"there is nothing in my/{name} yet.\n     ./lab exercise start {name} begins it."
    wanted = exercise.starter() if exercise else files_like(place)
    lacks = [file for file in wanted if not (place / file).is_file()]
    if not lacks:
        return ""
    mend = f"\n     ./lab exercise reset {name} begins again and keeps what you have."
    return f"my/{name} lacks {' and '.join(lacks)}." + (mend if exercise else "")
