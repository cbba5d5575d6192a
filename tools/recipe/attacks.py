"""Runs a recipe's attacks on files, and prints the verdicts."""

import runpy
import textwrap
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial
from importlib import import_module
from pathlib import Path

from server import Failure
from servers import ROOT, Servers
from trial import Trial, attempt
from worker import describe

RECIPES = ROOT / "recipes"
TIMEOUT_S = 60
OBVIOUS_TIMEOUT_S = 15  # an event that is lost shows only as a timeout, so expected failures wait less


def attacks_on(recipe: str, seeds: range) -> dict[str, Callable[[Trial], None]]:
    module = import_module(f"attack_{recipe}")
    forced = {attack.__name__.replace("_", "-"): attack for attack in module.ATTACKS}
    return forced | {f"seed {seed}": partial(module.random_faults, seed=seed) for seed in seeds}


def sql_for(recipe: str, file: Path) -> str:
    own = file.with_suffix(".sql")
    return (own if own.exists() else RECIPES / f"{recipe}.sql").read_text(encoding="utf-8-sig")


def require_names(recipe: str, file: Path) -> None:
    try:
        names = runpy.run_path(str(file))
    except Exception as error:
        raise Failure(f"{file} could not be loaded: {describe(error)}") from None
    if missing := [name for name in import_module(f"attack_{recipe}").NAMES if name not in names]:
        raise Failure(f"{file} does not define {', '.join(missing)}. Start from a copy of recipes/{recipe}.py.")


def run(recipe: str, own_file: Path | None, attacks: dict[str, Callable[[Trial], None]]) -> bool:
    """Whether the reader's file, or else the recipe, has passed every attack."""
    files = {own_file or RECIPES / f"{recipe}.py": TIMEOUT_S}
    if own_file:
        require_names(recipe, own_file)
    else:
        files = {RECIPES / f"obvious/{recipe}.py": OBVIOUS_TIMEOUT_S, **files}
    print("Starting temporary servers ...", flush=True)
    with ExitStack() as cleanup:
        servers = Servers(cleanup)
        versions = [getattr(servers, name).version for name in import_module(f"attack_{recipe}").SERVERS]
        print(" and ".join(versions), "are ready.", flush=True)
        print(f"Allow about {1 + len(files) * len(attacks) // 8} min, and more if a file gets stuck.")
        for file, timeout_s in files.items():
            print(f"\n{own_file or file.relative_to(ROOT)}", flush=True)
            if file != list(files)[-1]:
                print("  This version is wrong on purpose, so expect failures. The recipe comes next.")
            failed, explained = 0, None
            for name, attack in attacks.items():
                print(f"  {name:<18}", end="", flush=True)
                problem = attempt(attack, servers, file, sql_for(recipe, file), timeout_s)
                print(f"FAILED: {problem}" if problem else "ok", flush=True)
                if (story := getattr(attack, "func", attack).__doc__) != explained:  # the seeds share theirs
                    print(textwrap.indent(textwrap.fill(f"({story})", 64), " " * 20))
                    explained = story
                failed += bool(problem)
            print(f"  {len(attacks) - failed} of {len(attacks)} passed", flush=True)
    return not failed
