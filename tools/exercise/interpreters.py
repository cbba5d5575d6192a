"""The shell commands that run an answer in Python or TypeScript."""

import os
import shlex
import subprocess
from collections.abc import Sequence
from pathlib import Path

from sandbox import Sandbox
from stages import ROOT

PRELOAD = Path(__file__).resolve().parent / "preload"
RELOADERS = {".py": "fresh_globals.py", ".ts": "fresh_globals.cjs"}
IGNORED_FIELDS = "LAB_IGNORED_FIELDS"  # names the file to which preload/preload.cjs appends


def python() -> str:
    """That of the PATH, which belongs to the active virtual or Conda environment if there is one."""
    sandbox = Sandbox.inherited()
    return sandbox.python if sandbox else "python3"


def preload(sandbox: Sandbox | None) -> Path:
    return sandbox.copy_of(PRELOAD) if sandbox else PRELOAD


def node(environment: Sequence[str], sandbox: Sandbox | None) -> list[str]:
    """An interpreter starts in half the time with a cache. Colors would hide a stack's lines."""
    cache = (sandbox.scratch if sandbox else ROOT / ".lab") / "node-cache"
    environment = [*environment, f"NODE_COMPILE_CACHE={cache}", "FORCE_COLOR=0"]
    if not sandbox:
        return ["env", *environment, "node"]
    return [*sandbox.for_answer(sandbox.node, environment), sandbox.node]


def node_load_error(main: Path, flags: Sequence[str], sandbox: Sandbox | None) -> str:
    """Why Node cannot load this file and its imports; empty if it can. None of their code runs, because Node links all
    modules first, and the first module that it then runs exits."""
    probe = f'import "data:text/javascript,process.exit()"; import "{main.absolute().as_uri()}";'
    done = subprocess.run([*node([], sandbox), *flags, "--input-type=module", "-e", probe],
                          capture_output=True, text=True, errors="replace", check=False)
    return done.stderr if done.returncode else ""


def python_environment(is_core: bool, stray_modules: Sequence[Path], sandbox: Sandbox | None = None) -> list[str]:
    path = os.pathsep.join(filter(None, [str(preload(sandbox)), None if sandbox else os.environ.get("PYTHONPATH")]))
    environment = [f"PYTHONPATH={path}", "PYTHONUNBUFFERED=1", "PYTHON_COLORS=0"]  # crashes.py reads tracebacks
    environment += ["PYTHONHASHSEED=0"] if is_core else []  # or the order of a set would differ between runs
    environment += [f"LAB_STRAY_MODULES={','.join(one.stem for one in stray_modules)}"] if stray_modules else []
    return environment


def command(scripts: Sequence[Path], uses_support: bool, is_core: bool, stray_modules: Sequence[Path],
            node_flags: Sequence[str], sandbox: Sandbox | None) -> str:
    """An answer that uses no support file speaks the line protocol itself, so its output is left alone."""
    environment = ["LAB_ROUTE_PRINTS=1"] if uses_support else []
    if scripts[-1].suffix == ".py":
        environment += python_environment(is_core, stray_modules, sandbox)
        program = [*(sandbox.for_answer(python(), environment) if sandbox else ["env", *environment]), python()]
    else:
        program = [*node(environment, sandbox), "--trace-sigint", "--require", str(preload(sandbox) / "preload.cjs"),
                   *node_flags]
    return shlex.join(["exec", *program, *map(str, scripts)])
