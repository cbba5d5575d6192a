"""One attack on one file: fresh databases, workers that run the file, and the means to stop them at a chosen point."""

import itertools
import json
import logging
import os
import random
import secrets
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from threading import Event, Lock, Thread
from typing import Any

import psycopg
from servers import Postgres, Process, Servers
from worker import ERROR

logging.getLogger("psycopg").setLevel(logging.ERROR)  # or it reports the connections that our faults break

# An attack puts gate() into a trigger or a policy. It then stops any worker whose name the attack holds as a lock.
GATE = """
CREATE SEQUENCE passes;
GRANT ALL ON passes TO web;
CREATE FUNCTION gate() RETURNS boolean LANGUAGE plpgsql SET lock_timeout = 0 AS $$ BEGIN
  PERFORM nextval('public.passes'), pg_advisory_lock_shared(hashtext(current_setting('application_name')));
  RETURN pg_advisory_unlock_shared(hashtext(current_setting('application_name')));
END $$;
CREATE FUNCTION gate_trigger() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  PERFORM public.gate(); RETURN coalesce(NEW, OLD);
END $$;
"""


class Violation(Exception):
    """The file under attack broke its promise."""


class CallFailed(Violation):
    """A violation, unless the attack expects it."""


def expect(condition: object, otherwise: str) -> None:
    if not condition:
        raise Violation(otherwise)


def within(seconds: float, condition: Callable[[], object]) -> bool:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.05)
    return True


class Worker(Process):
    """See worker.py."""

    def __init__(self, trial: Trial, name: str, service: Sequence[str], constructor: Sequence[str]) -> None:
        self.trial, self.name, self.service, self.constructor = trial, name, service, constructor
        self.lock, self.numbers = Lock(), itertools.count()
        self.start()

    def start(self) -> None:
        with self.lock, self.trial.log.open("ab") as log:
            self.spawn(sys.executable, Path(__file__).with_name("worker.py"), self.trial.file, *self.service,
                       stdin=subprocess.PIPE, stdout=log if self.service else subprocess.PIPE, stderr=log, bufsize=0,
                       env={**os.environ, "PGAPPNAME": self.name, "PYTHONDONTWRITEBYTECODE": ""})
            self.pending: dict[int, Future[Any]] = {}
            Thread(target=self.receive, args=(self.process, self.pending), daemon=True).start()

    def receive(self, process: subprocess.Popen[bytes], pending: dict[int, Future[Any]]) -> None:
        for line in process.stdout or ():
            number, result, error = json.loads(line)
            if error:
                pending.pop(number).set_exception(CallFailed(f"a call failed with {error}"))
            else:
                pending.pop(number).set_result(result)
        process.wait()
        with self.lock, process:
            for call in pending.values():
                call.set_exception(CallFailed(f"{self.name} has ended"))

    def begin(self, function: str, *arguments: object) -> Future[Any]:
        call: Future[Any] = Future()
        with self.lock:
            number = next(self.numbers)
            self.pending[number] = call
            assert self.process.stdin
            try:
                self.process.stdin.write(json.dumps([number, function, arguments, self.constructor]).encode() + b"\n")
            except (OSError, ValueError):
                self.pending.pop(number).set_exception(CallFailed(f"{self.name} has ended"))
        return call

    def call(self, function: str, *arguments: object) -> Any:
        return self.trial.result(self.begin(function, *arguments))


class Database:
    def __init__(self, trial: Trial, server: Postgres, setup: str) -> None:
        self.trial, self.server, self.name = trial, server, trial.name
        self.url = server.url(self.name)
        self.web_url = self.url + "?options=-c%20role%3Dweb"
        with psycopg.connect(server.url("postgres"), autocommit=True) as db:
            db.execute(f"CREATE DATABASE {self.name} TEMPLATE template0 ENCODING utf8")
        # After Ctrl-C the server may be down, and is about to be deleted anyway.
        trial.cleanup.push(lambda kind, *_: None if kind is SystemExit else self.drop())
        self.db = self.connect()
        self.sql(GATE + setup)

    def drop(self) -> None:
        with psycopg.connect(self.url, autocommit=True) as db:
            db.execute("SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity "
                       "WHERE datname = current_database() AND pid <> pg_backend_pid()")
            for (name,) in db.execute("SELECT quote_ident(subname) FROM pg_subscription"):
                for step in ("ALTER SUBSCRIPTION {} DISABLE", "ALTER SUBSCRIPTION {} SET (slot_name = NONE)",
                             "DROP SUBSCRIPTION {}"):
                    db.execute(step.format(name))
        with psycopg.connect(self.server.url("postgres"), autocommit=True) as db:
            db.execute(f"ALTER DATABASE {self.name} ALLOW_CONNECTIONS false")
            for _ in range(100):
                with suppress(psycopg.errors.ObjectInUse):  # a subscriber on the other server still has its slot
                    db.execute("SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots")
                    db.execute(f"DROP DATABASE {self.name} (FORCE)")
                    return
                time.sleep(0.1)

    def connect(self, url: str = "") -> psycopg.Connection:
        db = psycopg.connect(url or self.url, autocommit=True)
        self.trial.cleanup.callback(db.close)
        return db

    def sql(self, text: str, *parameters: object) -> list[Any]:
        cursor = self.db.execute(text, parameters or None)
        return [] if cursor.description is None else cursor.fetchall()

    def reconnect(self) -> None:
        self.db = self.connect()

    def passes(self) -> int:
        return int(self.sql("SELECT coalesce(pg_sequence_last_value('passes'), 0)")[0][0])

    def hold(self, name: str) -> None:
        self.sql("SELECT pg_advisory_lock(hashtext(%s))", name)

    def release(self, name: str) -> None:
        self.sql("SELECT pg_advisory_unlock(hashtext(%s))", name)

    def is_waiting(self, name: str) -> bool:
        return bool(self.sql("SELECT FROM pg_stat_activity WHERE application_name = %s AND wait_event_type = 'Lock'",
                             name))

    def wait_until_held(self, name: str) -> None:
        self.trial.eventually(lambda: self.is_waiting(name), f"{name} did not reach the database")

    def begin_held(self, worker: Worker, function: str, *arguments: object) -> Future[Any]:
        """Begins a call, and returns once it waits at the gate."""
        self.hold(worker.name)
        call = worker.begin(function, *arguments)
        self.trial.eventually(lambda: self.is_waiting(worker.name) or call.done(), f"{function} made no progress")
        if call.done():
            raise Violation(f"{function} returned {call.result()!r} without reaching the database")
        return call

    def disconnect(self, name: str) -> None:
        self.sql("SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE application_name = %s", name)


class Trial:
    def __init__(self, cleanup: ExitStack, servers: Servers, file: Path, sql: str, timeout_s: float) -> None:
        self.cleanup, self.servers, self.file, self.sql, self.timeout_s = cleanup, servers, file, sql, timeout_s
        self.name = "trial_" + secrets.token_hex(4)
        self.log = Path(cleanup.enter_context(tempfile.NamedTemporaryFile(prefix="lab-recipe-")).name)
        self.threads = ThreadPoolExecutor(8)
        cleanup.callback(self.threads.shutdown, wait=False)
        self.is_ending = Event()

    def worker(self, name: str, *service: str, constructor: Sequence[str] = ()) -> Worker:
        worker = Worker(self, name, service, constructor)
        self.cleanup.callback(worker.kill)
        return worker

    def errors(self) -> list[str]:
        """The exceptions that have ended a supervised worker."""
        lines = self.log.read_text(errors="replace").splitlines()
        return [line.removeprefix(ERROR) for line in lines if line.startswith(ERROR)]

    def eventually(self, condition: Callable[[], object], otherwise: str) -> None:
        if not within(self.timeout_s, condition):
            raise Violation(f"{otherwise} within {self.timeout_s:g} s" + "".join(f"; {e}" for e in self.errors()[-1:]))

    def result(self, call: Future[Any]) -> Any:
        expect(wait([call], self.timeout_s).done, f"a call did not return within {self.timeout_s:g} s")
        return call.result()

    @contextmanager
    def load(self, *steps: Callable[[], object]) -> Iterator[None]:
        """Repeats each step in a thread of its own. A step may fail because of a fault."""
        def repeat(step: Callable[[], object]) -> None:
            while not self.is_ending.wait(0.02):
                with suppress(CallFailed, psycopg.OperationalError):
                    step()

        running = [self.threads.submit(repeat, step) for step in steps]
        try:
            yield
        finally:
            self.is_ending.set()
            wait(running, 5)  # after a violation, the cleanup closes connections that a step may still be using
        for one in running:
            self.result(one)

    def inject_faults(self, seed: int, victims: Sequence[Process], longest_pause_s: float) -> None:
        """The seed decides the faults and their times, but not how the processes are scheduled."""
        dice = random.Random(seed)
        for _ in range(6):
            time.sleep(dice.uniform(0.3, 1.2))
            victim = dice.choice(victims)
            if dice.random() < 0.5:
                victim.crash_and_restart()
            else:
                with victim.paused():
                    time.sleep(dice.choice((0.2, 1, longest_pause_s)))
        time.sleep(1)


def attempt(attack: Callable[[Trial], None], servers: Servers, file: Path, sql: str, timeout_s: float) -> str | None:
    """What went wrong, if anything. `timeout_s` bounds each wait for progress."""
    with ExitStack() as cleanup:
        try:
            attack(Trial(cleanup, servers, file, sql, timeout_s))
        except Violation as violation:
            return str(violation)
    return None
