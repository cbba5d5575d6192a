"""A temporary PostgreSQL server, and psql sessions on it."""

import ctypes
import os
import pwd
import re
import secrets
import select
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

TIMEOUT_S = 120
POLL_S = 0.02
PR_SET_PDEATHSIG = 1
SUCCESS = "00000"
ENDING_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


class Failure(Exception):
    """Its text is for the reader."""


class SqlError(Failure):
    def __init__(self, message: str, sqlstate: str) -> None:
        super().__init__(message)
        self.sqlstate = sqlstate


def statements_in(text: str) -> list[str]:
    """Without comments. Rejects what would make psql wait for more input, or run a command of its own."""
    plain = re.sub(r"--.*|/\*[\s\S]*?\*/", " ", text)
    statements = [one.strip() for one in plain.split(";") if one.strip()]
    for one in statements:
        unquoted = re.sub(r"'[^'\\]*'|\"[^\"]*\"", "", one)
        if re.search(r"""['"\\$]|/\*""", unquoted) or unquoted.count("(") != unquoted.count(")"):
            raise Failure(f"this has an unclosed quote, comment or parenthesis, a backslash or a dollar sign: {one}")
    return statements


def find_programs() -> Path:
    """Debian keeps them off the PATH."""
    debian = sorted(Path("/usr/lib/postgresql").glob("*/bin/initdb"), key=lambda path: float(path.parts[-3]))
    initdb = shutil.which("initdb") or (debian and debian[-1])
    if not initdb:
        raise Failure("PostgreSQL is not installed. On Debian: sudo apt-get install postgresql")
    return Path(initdb).resolve().parent


def signal_when_we_die(number: int) -> Callable[[], object]:
    """A `preexec_fn` after which the kernel sends the child this signal, even if we are killed."""
    prctl = ctypes.CDLL(None).prctl
    return lambda: prctl(PR_SET_PDEATHSIG, number)


def exit_on_signals() -> None:
    """Turns Ctrl-C, SIGTERM and SIGHUP into SystemExit, so that the cleanup runs."""
    def end(number: int, _frame: object) -> None:
        for one in ENDING_SIGNALS:
            signal.signal(one, signal.SIG_IGN)  # a second Ctrl-C must not interrupt the cleanup
        sys.exit(128 + number)

    for one in ENDING_SIGNALS:
        signal.signal(one, end)


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return int(probe.getsockname()[1])


class Session:
    """One connection. `send` returns at once, so that a statement can wait for another session's lock."""

    def __init__(self, psql: subprocess.Popen[bytes]) -> None:
        assert psql.stdin and psql.stdout
        self.input, self.output, self.received = psql.stdin, psql.stdout, b""
        self.pid = self.ask("select pg_backend_pid()")

    def send(self, sql: str) -> None:
        self.input.write(f"{sql};\n\\echo @ :SQLSTATE\n".encode())

    def bind(self, **parameters: str | int) -> None:
        """Gives each :name in later statements its value."""
        for name, value in parameters.items():
            literal = "'" + value.replace("'", "''") + "'" if isinstance(value, str) else str(value)
            self.ask(f"select $value${literal}$value$ as {name} \\gset\nselect")

    def result(self, timeout_s: float) -> tuple[str, str] | None:
        """The statement's output and its SQLSTATE, or None if it has not finished in time."""
        while b"@ " not in self.received or not self.received.endswith(b"\n"):
            if not select.select([self.output], [], [], timeout_s)[0]:
                return None
            if not (chunk := self.output.read(4096)):
                raise Failure(f"psql ended: {self.received.decode().strip()}")
            self.received += chunk
        text, _, state = self.received.decode().rpartition("@ ")
        self.received = b""
        return text.strip(), state.strip()

    def result_unless_blocked(self, monitor: Session) -> tuple[str, str] | None:
        """Like `result`, but None means that the statement is waiting for another session."""
        blockers = f"select pg_blocking_pids({self.pid}) || pg_safe_snapshot_blocking_pids({self.pid})"
        deadline = time.monotonic() + TIMEOUT_S
        while not (result := self.result(POLL_S)):
            if monitor.ask(blockers) != "{}":
                return None
            if time.monotonic() > deadline:
                raise Failure(f"PostgreSQL did not answer within {TIMEOUT_S} s")
        return result

    def ask(self, sql: str) -> str:
        self.send(sql)
        text, state = self.result(TIMEOUT_S) or ("no answer", "")
        if state != SUCCESS:
            raise SqlError(f"PostgreSQL did not run '{sql}': {text}", state)
        return text


class Server:
    def __init__(self, cleanup: ExitStack) -> None:
        self.cleanup, self.programs = cleanup, find_programs()
        is_root = os.geteuid() == 0
        # Root's own temporary directory may be closed to the server's user.
        directory = tempfile.TemporaryDirectory(prefix="lab-postgres-", dir="/tmp" if is_root else None)
        self.directory = Path(cleanup.enter_context(directory))
        self.user: dict[str, Any] = {}
        if is_root:
            nobody = pwd.getpwnam("nobody")
            os.chown(self.directory, nobody.pw_uid, nobody.pw_gid)
            self.user = {"user": nobody.pw_uid, "group": nobody.pw_gid, "extra_groups": []}
        port = free_port()
        # Other users of this machine can reach the port, hence the password. The reader's PG variables do not apply.
        self.environment = {"PATH": os.defpath, "HOME": str(self.directory), "LC_ALL": "C", "PGDATA": "data",
                            "PGHOST": "127.0.0.1", "PGPORT": str(port), "PGUSER": "lab", "PGDATABASE": "postgres",
                            "PGPASSWORD": secrets.token_hex(16)}

    def spawn(self, program: str, *arguments: str, **streams: Any) -> subprocess.Popen[bytes]:
        """It gets SIGQUIT at the end, or from the kernel if we are killed. A server then stops all its processes."""
        process: subprocess.Popen[bytes] = subprocess.Popen(
            [self.programs / program, *arguments], cwd=self.directory, env=self.environment, bufsize=0,
            stderr=subprocess.STDOUT, start_new_session=True, **streams, **self.user,
            preexec_fn=signal_when_we_die(signal.SIGQUIT))  # noqa: PLW1509
        self.cleanup.enter_context(process)
        self.cleanup.callback(process.wait)
        self.cleanup.callback(process.send_signal, signal.SIGTERM if program == "psql" else signal.SIGQUIT)
        return process

    def start(self, *flags: str) -> subprocess.Popen[bytes]:
        password = self.directory / "password"
        password.write_text(self.environment["PGPASSWORD"])
        password.chmod(0o644)  # the directory is private
        return self.create_and_serve(["initdb", "--username=lab", "--auth=scram-sha-256", "--pwfile=password"], *flags)

    def create_and_serve(self, create: list[str], *flags: str) -> subprocess.Popen[bytes]:
        """The command `create` makes the data directory. Returns the server's process once it accepts queries."""
        with (self.directory / "log").open("ab") as log:
            if self.spawn(*create, "--no-sync", stdout=log).wait(TIMEOUT_S) != 0:
                raise self.failure()
        return self.serve(*flags)

    def serve(self, *flags: str) -> subprocess.Popen[bytes]:
        """Starts the server on its existing data directory, also after a crash."""
        with (self.directory / "log").open("ab") as log:
            server = self.spawn("postgres", "-h", "127.0.0.1", "-k", "", "-F", *flags, stdout=log)
        status, deadline = self.directory / "data/postmaster.pid", time.monotonic() + TIMEOUT_S
        while server.poll() is None and time.monotonic() < deadline:
            if status.exists() and "\nready" in status.read_text():
                return server
            time.sleep(POLL_S)
        raise self.failure()

    def failure(self) -> Failure:
        log = (self.directory / "log").read_text()
        return Failure("PostgreSQL did not start. Its log ends with:\n" + log[-600:].strip())

    def connect(self) -> Session:
        return Session(self.spawn("psql", "-XqAtw", stdin=subprocess.PIPE, stdout=subprocess.PIPE))


@contextmanager
def temporary_server(*flags: str) -> Iterator[Server]:
    """Passes `flags` to postgres. Leaves no process and no file behind."""
    with ExitStack() as cleanup:
        server = Server(cleanup)
        server.start(*flags)
        yield server
