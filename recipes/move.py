"""Moves tables that are in use to another PostgreSQL server: move.py STEP SOURCE TARGET

Needs move.sql. Explained in move.md. Test your changes: ./lab recipe move FILE
"""

# ANCHOR: all
import logging
import signal
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any

import psycopg
from psycopg import Connection, sql

DRAIN_S = 10
READERS_S = 2
DEADLOCK_RETRIES = 20
SIGNALS_RECEIVED: list[int] = []
TABLES = "SELECT string_agg(name::text, ', ') FROM move.tables"
CLOSED = "SELECT move.is_closed()"
CHECKSUMS = "SELECT * FROM move.checksums() ORDER BY 1"
SUBSCRIPTION = """SELECT s.oid FROM pg_subscription AS s JOIN pg_database AS d ON d.oid = subdbid
                  WHERE subname = 'move' AND datname = current_database()"""
COPIED = f"""SELECT bool_and(srsubstate = 'r') FROM pg_subscription_rel
             WHERE srsubid = ({SUBSCRIPTION})"""
SLOT = "FROM pg_replication_slots WHERE slot_name = 'move' AND database = current_database()"
TAKE_OVER = """SELECT pg_terminate_backend(pid) FROM pg_locks JOIN pg_database AS d ON d.oid = database
               WHERE locktype = 'advisory' AND (classid, objid) = (7301, 7301)
                 AND datname = current_database();
               SELECT pg_advisory_lock(7301, 7301)"""
NO_TIMEOUTS = """SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN (
                   'statement_timeout', 'transaction_timeout', 'idle_session_timeout',
                   'idle_in_transaction_session_timeout')"""
SNAPSHOT = "BEGIN ISOLATION LEVEL REPEATABLE READ; SET LOCAL lock_timeout = 0; SELECT 1"
OWNER_IS_LOCKED_OUT = """SELECT true FROM move.tables JOIN pg_class ON oid = name
                         WHERE NOT has_table_privilege(relowner, oid, 'SELECT')"""
REPLICA_TRIGGER = """SELECT tgname FROM pg_trigger
                     WHERE tgrelid IN (TABLE move.tables) AND tgenabled IN ('A', 'R')"""
FORCED_POLICY = """SELECT name FROM move.tables JOIN pg_class ON oid = name
                   JOIN pg_roles AS r ON r.oid = relowner AND NOT (rolsuper OR rolbypassrls)
                   WHERE relrowsecurity AND relforcerowsecurity"""
# Unlike the system identifier, the start time differs between a server and its restored backup.
SERVER = "SELECT extract(epoch FROM pg_postmaster_start_time())"
DEFAULT_TIMEOUT = "SELECT reset_val::int FROM pg_settings WHERE name = 'statement_timeout'"
OTHER_MOVE = """SELECT true FROM pg_replication_slots
                WHERE slot_name = 'move' AND (database <> current_database() OR active AND %s)"""
LONG_TRANSACTION = """SELECT pid FROM pg_locks JOIN pg_stat_activity USING (pid)
                      WHERE relation IN (TABLE move.tables) AND datname = current_database()
                        AND backend_type = 'client backend' AND now() - xact_start > '1s'"""
STATUS = f"""
SELECT CASE WHEN move.is_closed() THEN 'closed' ELSE 'open' END
UNION ALL SELECT pg_size_pretty(pg_current_wal_lsn() - confirmed_flush_lsn) || ' of log to send' {SLOT}
UNION ALL SELECT srrelid::regclass || CASE WHEN srsubstate = 'r' THEN ' copied'
                 ELSE ' not copied yet' || coalesce(' (' || tuples_processed || ' rows)', '') END
  FROM pg_subscription_rel LEFT JOIN pg_stat_progress_copy ON relid = srrelid AND command = 'COPY FROM'
  WHERE srsubid = ({SUBSCRIPTION})
UNION ALL SELECT sync_error_count + apply_error_count || ' errors' FROM pg_stat_subscription_stats
  WHERE subid = ({SUBSCRIPTION})"""


class Refused(Exception):
    pass


def require(condition: object, otherwise: str) -> None:
    if not condition:
        raise Refused(otherwise)


def ask(db: Connection, query: str, *parameters: object) -> Any:
    row = db.execute(query, parameters or None).fetchone()
    return row[0] if row else None


@contextmanager
def session(url: str) -> Iterator[Connection]:
    with psycopg.connect(url, autocommit=True) as db:
        db.execute(NO_TIMEOUTS)
        db.execute("SET lock_timeout = '2s'; SET synchronous_commit = on")
        yield db


@contextmanager
def connect(url: str) -> Iterator[Connection]:
    with session(url) as db:
        db.execute("SET deadlock_timeout = '100ms'")  # also how soon autovacuum yields its lock
        db.execute(TAKE_OVER)  # disconnects an earlier run, which may be only paused
        yield db


def retry_deadlocks(action: Callable[[], object]) -> object:
    """The application may lock the tables in another order. Giving up our locks lets it go on."""
    for _ in range(DEADLOCK_RETRIES):
        with suppress(psycopg.errors.DeadlockDetected):
            return action()
        time.sleep(0.3)
    return action()


def check_servers(source_url: str, target_url: str) -> None:
    with session(source_url) as source, session(target_url) as target:
        require(ask(source, SERVER) != ask(target, SERVER), "both addresses lead to the same server")
        require(ask(source, "SHOW wal_level") == "logical", "the source needs wal_level = logical")
        for name, db in (("source", source), ("target", target)):
            require(ask(db, "SHOW is_superuser") == "on", f"connect to the {name} as a superuser")
            require(db.info.server_version >= 150000, f"the {name} needs PostgreSQL 15 or later")
            require(not ask(db, DEFAULT_TIMEOUT), f"the {name}'s statement_timeout could end the copy: "
                    "run ALTER ROLE CURRENT_USER SET statement_timeout = 0 there")
        is_new_target = not ask(target, SUBSCRIPTION)
        require(not ask(source, OTHER_MOVE, is_new_target), "the source's server is in another move")


def check_tables(source: Connection, target: Connection) -> None:
    obstacles = [f"on the {name}, {obstacle}" for name, db in (("source", source), ("target", target))
                 for (obstacle,) in db.execute("SELECT move.obstacles() ORDER BY 1")]
    require(not obstacles, "\n".join(obstacles))


def drain(source: Connection) -> None:
    """Commits a marker to the source's log, and waits until the target has reached it."""
    latest = ask(source, "SELECT pg_logical_emit_message(true, 'move', '')")
    deadline = time.monotonic() + DRAIN_S
    while not ask(source, f"SELECT confirmed_flush_lsn >= %s {SLOT}", latest):
        require(time.monotonic() < deadline, "the target is behind: see its log")
        time.sleep(0.05)


def verify(source: Connection, target: Connection, source_url: str) -> None:
    """Holds writes up for a moment to get equal snapshots, and compares those while the site runs."""
    with session(source_url) as reader:
        drain(source)  # catch up first, so that the pause is short
        with source.transaction():
            # If this process freezes, the server ends the pause.
            source.execute(f"SET LOCAL idle_in_transaction_session_timeout = '{DRAIN_S + 2}s'")
            source.execute(f"LOCK TABLE {ask(source, TABLES)} IN SHARE MODE")
            drain(reader)
            reader.execute(SNAPSHOT)
            target.execute(SNAPSHOT)
        logging.info("Comparing all rows, while the source stays open ...")
        old, new = (db.execute(CHECKSUMS).fetchall() for db in (reader, target))
        target.execute("COMMIT")
    differing = [f"{a[0]} ({a[1]} and {b[1]} rows)" for a, b in zip(old, new, strict=True) if a != b]
    require(not differing, f"the tables differ: {', '.join(differing)}. Run start to copy them again")


def wait_for_readers(source: Connection) -> None:
    """A transaction that has already read a table may not notice the REVOKE."""
    earlier = ask(source, "SELECT array_agg(virtualtransaction) FROM move.readers")
    deadline = time.monotonic() + READERS_S
    while pid := ask(source, "SELECT pid FROM move.readers WHERE virtualtransaction = ANY (%s)", earlier):
        require(time.monotonic() < deadline, f"process {pid} is still reading on the source")
        time.sleep(0.05)


def copy_sequences(source: Connection, target: Connection) -> None:
    for (name,) in source.execute("TABLE move.sequences"):
        [state] = source.execute(f"SELECT last_value, is_called FROM {name}")
        target.execute("SELECT setval(%s, %s, %s)", [name, *state])


def unlink(source: Connection, target: Connection) -> None:
    if ask(target, SUBSCRIPTION) and not ask(source, f"SELECT true {SLOT}"):
        target.execute("ALTER SUBSCRIPTION move DISABLE")  # or dropping it fails
        target.execute("ALTER SUBSCRIPTION move SET (slot_name = NONE)")
    target.execute("DROP SUBSCRIPTION IF EXISTS move")
    source.execute(f"SELECT pg_drop_replication_slot(slot_name) {SLOT}")
    source.execute("DROP PUBLICATION IF EXISTS move")


def start(source_url: str, target_url: str) -> None:
    """Begins the copy, or begins it again. Discards what a closed target has."""
    check_servers(source_url, target_url)
    with connect(source_url) as source, connect(target_url) as target:
        check_tables(source, target)
        tables = ask(source, TABLES)
        require(tables == ask(target, TABLES), "move.tables differs between the servers")
        require(not ask(source, CLOSED), "the source is closed, so it may be out of date")
        with target.transaction():
            was_closed = ask(target, CLOSED)
            target.execute("CALL move.close()")
            has_rows = any(ask(target, f"SELECT true FROM {name} LIMIT 1")
                           for (name,) in target.execute("TABLE move.tables"))
            require(was_closed or not has_rows, "the target is open and has rows")
            # From version 16 on, changes are applied as the table's owner, unless we ask otherwise.
            as_superuser = ask(target, OWNER_IS_LOCKED_OUT)
            trigger = as_superuser and ask(target, REPLICA_TRIGGER)
            require(not trigger, f"the target's trigger {trigger} would run as a superuser")
            is_16_or_later = target.info.server_version >= 160000
            forced = is_16_or_later and not as_superuser and ask(target, FORCED_POLICY)
            require(not forced, f"FORCE ROW LEVEL SECURITY on the target's {forced} blocks the copy")
        unlink(source, target)
        unlink(target, source)
        target.execute(f"SET LOCAL session_replication_role = replica; TRUNCATE {tables}")
        source.execute(f"CREATE PUBLICATION move FOR TABLE {tables}")
        options = "WITH (run_as_owner)" if as_superuser and is_16_or_later else ""
        subscribe = sql.SQL("CREATE SUBSCRIPTION move CONNECTION {} PUBLICATION move {}")
        target.execute(subscribe.format(source_url, sql.SQL(options)))
        logging.info("The copy has begun. Run status until every table is copied, and then switch.")


# ANCHOR: switch
def cut_over(source: Connection, target: Connection) -> None:
    drain(source)  # catch up, so that the gap is short
    with target.transaction():  # once this commits, only a move leads back
        try:
            source.execute("CALL move.close()")
            wait_for_readers(source)
            drain(source)
            copy_sequences(source, target)
            target.execute("CALL move.open()")
        except BaseException:
            reopen(source)  # safe, since the target won't commit
            raise
# ANCHOR_END: switch


def reopen(source: Connection) -> None:
    if ask(source, CLOSED):
        source.execute("CALL move.open()")


def switch(source_url: str, target_url: str) -> None:
    with connect(source_url) as source, connect(target_url) as target:
        require(not ask(source, SUBSCRIPTION), "the move goes the other way")
        if ask(target, CLOSED):
            require(ask(target, COPIED), "the initial copy has not finished")
            try:
                reopen(source)  # an earlier switch may have died in the gap
                retry_deadlocks(lambda: verify(source, target, source_url))
                check_tables(source, target)  # a grant may have changed since the start
                retry_deadlocks(lambda: cut_over(source, target))
            finally:
                if SIGNALS_RECEIVED:
                    recover(source_url, target_url)
        require(ask(source, CLOSED), "no move has been started")
        unlink(source, target)
        logging.info("The target is in use. Run finish when you no longer need a way back.")


def recover(source_url: str, target_url: str) -> None:
    """A signal may have interrupted the reopening itself, or left a connection unusable."""
    with suppress(psycopg.Error), connect(source_url) as source:
        if ask(source, CLOSED):
            with connect(target_url) as target:
                if ask(target, CLOSED) and ask(target, SUBSCRIPTION):
                    reopen(source)


def cancel(source_url: str, target_url: str) -> None:
    """Returns to the source, unless the target has been opened."""
    with connect(source_url) as source, connect(target_url) as target:
        if ask(source, CLOSED):
            require(ask(target, CLOSED), "the target is open: to go back, move the other way")
            require(ask(target, SUBSCRIPTION), "no move goes from this source to this target")
            source.execute("CALL move.open()")
        unlink(source, target)


def uninstall(db: Connection) -> None:
    """On the open server, DROP TRIGGER waits even for readers, and the site queues behind it."""
    pid = not ask(db, CLOSED) and ask(db, LONG_TRANSACTION)
    require(not pid, f"process {pid} has a long transaction on the open server: wait until it ends")
    db.execute("SET lock_timeout = '200ms'")
    retry_deadlocks(lambda: db.execute("CALL move.uninstall()"))


def finish(source_url: str, target_url: str) -> None:
    """Removes move.sql from both servers. The closed one keeps its rows, and stays closed."""
    with connect(source_url) as source, connect(target_url) as target:
        require(not ask(source, SUBSCRIPTION) and not ask(target, SUBSCRIPTION),
                "a move is in progress: run switch or cancel first")
        unlink(source, target)
        installed = [db for db in (source, target) if ask(db, "SELECT to_regnamespace('move')")]
        for db in sorted(installed, key=lambda db: ask(db, CLOSED)):  # the open server may refuse
            uninstall(db)


def status(source_url: str, target_url: str) -> None:
    """Changes nothing, so it can run beside another step."""
    for name, url in (("source", source_url), ("target", target_url)):
        try:
            with psycopg.connect(url, connect_timeout=5) as db:
                print(f"{name}:", ", ".join(fact for (fact,) in db.execute(STATUS)))
        except psycopg.errors.InvalidSchemaName:
            print(f"{name}: move.sql is not installed")
        except psycopg.Error as error:
            print(f"{name}: unknown, because", str(error).partition("\n")[0])


def interrupt(number: int, _frame: object) -> None:
    """A lost terminal sends SIGHUP twice, so only Ctrl-C may interrupt the cleanup."""
    if number == signal.SIGINT or not SIGNALS_RECEIVED:
        SIGNALS_RECEIVED.append(number)
        raise KeyboardInterrupt


if __name__ == "__main__":
    steps = {step.__name__: step for step in (start, status, switch, cancel, finish)}
    if len(sys.argv) != 4 or sys.argv[1] not in steps:
        sys.exit(f"usage: move.py {'|'.join(steps)} SOURCE_URL TARGET_URL")
    logging.basicConfig(level=logging.INFO, format="%(message)s")
    for ending in (signal.SIGINT, signal.SIGHUP, signal.SIGTERM):
        signal.signal(ending, interrupt)
    try:
        steps[sys.argv[1]](*sys.argv[2:])
    except (Refused, psycopg.Error, KeyboardInterrupt) as error:
        logging.error("%s stopped: %s", sys.argv[1], str(error) or "interrupted")
        logging.error("It is safe to repeat this step, or to run cancel.")
        sys.exit(1)
    finally:
        if sys.argv[1] != "status":
            status(*sys.argv[2:])
# ANCHOR_END: all
