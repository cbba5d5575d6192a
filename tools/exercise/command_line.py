"""Exercises: you write a part of a core, and the machine that judges ours judges yours.

Everything that you write stands in my/NAME, which git ignores. ./lab sim, replay and up run it with
--mine NAME, in whichever language it is.
"""

import argparse
import sys
from pathlib import Path

import check
import commands
import mine
import stages
from exercises import Exercise, read_exercises


def read_flags(words: list[str], names: list[str], stage_names: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="./lab exercise", description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    what = parser.add_subparsers(dest="what", required=True, metavar="WHAT")

    def add(name: str, about: str) -> argparse.ArgumentParser:
        one = what.add_parser(name, help=about, description=about)
        one.add_argument("name", choices=names, metavar="NAME", help=", ".join(names))
        one.add_argument("--step", type=int, metavar="N", help="for an exercise in steps; default: the one you are on")
        return one

    def add_language(one: argparse.ArgumentParser, default: str | None, about: str) -> None:
        one.add_argument("--in", dest="language", choices=stages.LANGUAGES, default=default,
                         metavar="LANGUAGE", help=f"{', '.join(stages.LANGUAGES)}; default: {about}")

    what.add_parser("list", help="what there is, and how long it takes")
    one = add("start", "copies where you begin to my/NAME")
    add_language(one, stages.CPP, stages.CPP)
    add("check", "builds it, tries it and judges it: 0 all promises are kept, 1 not, "
                 "3 it does not build")
    one = add("hint", "a hint; hint NAME 2 and 3 tell more")
    one.add_argument("number", type=int, choices=(1, 2, 3), default=1, nargs="?", help="1, 2 or 3")
    add("solution", "what had to be written, as a difference")
    one = add("reset", "begins again; what you had stays beside it")
    add_language(one, None, "as it was")
    show = what.add_parser("show", help="a stage of a chapter: all of it, or what you name")
    show.add_argument("stage", metavar="STAGE", choices=stage_names, help=", ".join(stage_names))
    show.add_argument("names", metavar="NAME", nargs="*", help="a function or type: Queue::on_ack")
    add_language(show, stages.CPP, stages.CPP)
    prove = what.add_parser("prove", help="for the makers: is every stage and exercise as it says?")
    prove.add_argument("names", metavar="NAME", nargs="*", help="these exercises alone")
    prove.add_argument("--seeds", type=int, default=200, help="of each; default: %(default)s")
    make = what.add_parser("make", help="for ./lab --mine: builds it, writes what to run to FILE")
    make.add_argument("program", choices=mine.PROGRAMS)
    make.add_argument("file", type=Path)
    make.add_argument("name")
    make.add_argument("--system", default="", help="reject an exercise of any other system")
    return parser.parse_args(words)


def main(words: list[str]) -> int:
    """Gives the exit code."""
    try:
        return run(words or ["list"])
    except stages.Broken as problem:
        print(f"lab: {problem}", file=sys.stderr)
        return 1


def chosen(flags: argparse.Namespace) -> Exercise:
    """In the language and at the step that the flags name, or else as the reader left it."""
    language = getattr(flags, "language", None)
    exercise = commands.in_language(flags.name, language) if language else commands.begun(flags.name)
    return commands.at_step(exercise, getattr(flags, "step", None))


def check_step(exercise: Exercise) -> int:
    commands.show_step(exercise)
    status = check.check(exercise)
    commands.remember_step(exercise, status == 0)
    return status


def run(words: list[str]) -> int:
    exercises = read_exercises()
    systems = {stage.name: one.system.name
               for one in exercises.values() for stage in one.system.stages}
    flags = read_flags(words, list(exercises), list(systems))
    match flags.what:
        case "list":
            commands.show_list(exercises)
            return 0
        case "start":
            return commands.start(chosen(flags))
        case "check":
            return check_step(chosen(flags))
        case "hint":
            return commands.hint(chosen(flags), flags.number)
        case "solution":
            return commands.solution(chosen(flags))
        case "reset":
            return commands.reset(chosen(flags))
        case "show":
            system = stages.read_system(systems[flags.stage], flags.language)
            return commands.show(system, flags.stage, flags.names)
        case "prove":
            return check.prove(flags.seeds, flags.names)
        case _:
            exercise = chosen(flags) if flags.name in exercises else None
            return mine.make(exercise, flags.name, flags.program, flags.file, flags.system)
