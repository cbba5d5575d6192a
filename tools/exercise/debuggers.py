"""How each language's debugger is started, in a terminal and in VS Code. Their scripts are in debugger_scripts/."""

import json
import shlex
import shutil
import socket
from pathlib import Path
from typing import NamedTuple

import interpreters
from answers import Answer

SCRIPTS = Path(__file__).resolve().parent / "debugger_scripts"


class Stop(NamedTuple):
    file: str
    line: int


class Session(NamedTuple):
    command: list[str]
    help: str
    vscode: dict[str, object]  # for launch.json; the reader sets the breakpoints there


def gdb(command: list[str], stops: list[Stop], folder: Path, inputs: Path | None = None) -> Session:
    """With `inputs`, the command reads that file, and its responses are discarded."""
    setup = f"source {SCRIPTS / 'gdb_setup.py'}"
    # The compiler may have reached the folder through a symbolic link of the same name.
    places = [f"'{Path(stop.file).relative_to(folder.parent)}':{stop.line}" for stop in stops]
    redirection = ["<", str(inputs), ">", "/dev/null"] if inputs else []
    run = f"run {shlex.join(command[1:])} < {shlex.quote(str(inputs))} > /dev/null" if inputs else "run"
    return Session(
        ["gdb", "-quiet", "-ex", setup, "-ex", f"python start({folder.name!r}, {places!r})", "-ex", run,
         "--args", *command],
        "next, step, continue, print EXPRESSION, info locals, backtrace, quit",
        {"type": "cppdbg", "MIMode": "gdb", "program": command[0], "args": [*command[1:], *redirection],
         "setupCommands": [{"text": "-enable-pretty-printing"}, {"text": setup}]})


def pdb(answer: Answer, inputs: Path, stops: list[Stop]) -> Session:
    script, arguments = str(SCRIPTS / "replay.py"), [str(answer.main), str(inputs)]
    environment = interpreters.python_environment(True, answer.stray_modules)
    return Session(
        ["env", *environment, interpreters.python(), script, *arguments, json.dumps(stops)],
        "next, step, continue, p EXPRESSION, args, where, quit",
        {"type": "debugpy", "program": script, "args": arguments,
         "env": dict(setting.split("=", 1) for setting in environment)})


def node_inspector(answer: Answer, inputs: Path, stops: list[Stop]) -> Session:
    *reloader, main = map(str, answer.simulated_scripts)
    preload = ["--require", str(SCRIPTS / "replay.cjs"), *answer.node_flags, *reloader]
    with socket.create_server(("127.0.0.1", 0)) as unused:
        port = unused.getsockname()[1]
    return Session(
        ["env", f"LAB_INPUTS={inputs}", f"LAB_STOPS={json.dumps(stops)}", "NODE_INSPECT_RESUME_ON_START=1",
         "node", "inspect", f"--port={port}", *preload, main],
        "next, step, cont, exec EXPRESSION, backtrace, .exit",
        {"type": "node", "runtimeExecutable": shutil.which("node"), "runtimeArgs": preload, "program": main,
         "env": {"LAB_INPUTS": str(inputs)}, "outputCapture": "std"})
