"""Moves tables that are in use to another PostgreSQL server: move.py STEP SOURCE TARGET

Needs move.sql. Explained in move.md. Test your changes: ./lab recipe move FILE
"""

# ANCHOR: all
import logging
import signal
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import psycopg
from psycopg import Connection, sql

DRAIN_S = 10
READERS_S = 2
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
        db.execute("SET deadlock_timeout = '100ms'")  # also how soon autovacuum yields its lock
        yield db


@contextmanager
def connect(url: str) -> Iterator[Connection]:
    with session(url) as db:
        db.execute(TAKE_OVER)  # disconnects an earlier run, which may be only paused
        yield db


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
    with connect(source_url) as source, connect(target_url) as target:
        obstacle = ask(source, "SELECT move.obstacles()")
        require(not obstacle, obstacle)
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
        unlink(source, target)
        unlink(target, source)
        target.execute(f"SET LOCAL session_replication_role = replica; TRUNCATE {tables}")
        source.execute(f"CREATE PUBLICATION move FOR TABLE {tables}")
        options = "WITH (run_as_owner)" if as_superuser and target.info.server_version >= 160000 else ""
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
            reopen(source)  # an earlier switch may have died in the gap
            verify(source, target, source_url)
            cut_over(source, target)
        require(ask(source, CLOSED), "no move has been started")
        unlink(source, target)
        logging.info("The target is in use. Run finish when you no longer need a way back.")


def cancel(source_url: str, target_url: str) -> None:
    """Returns to the source, unless the target has been opened."""
    with connect(source_url) as source, connect(target_url) as target:
        if ask(source, CLOSED):
            require(ask(target, CLOSED), "the target is open: to go back, move the other way")
            require(ask(target, SUBSCRIPTION), "no move goes from this source to this target")
            source.execute("CALL move.open()")
        unlink(source, target)


def finish(source_url: str, target_url: str) -> None:
    """Removes move.sql from both servers. The closed one keeps its rows, and stays closed."""
    with connect(source_url) as source, connect(target_url) as target:
        require(not ask(source, SUBSCRIPTION) and not ask(target, SUBSCRIPTION),
                "a move is in progress: run switch or cancel first")
        unlink(source, target)
        for db in (source, target):
            if ask(db, "SELECT to_regnamespace('move')"):
                db.execute("CALL move.uninstall()")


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


if __name__ == "__main__":
    steps = {step.__name__: step for step in (start, status, switch, cancel, finish)}
    if len(sys.argv) != 4 or sys.argv[1] not in steps:
        sys.exit(f"usage: move.py {'|'.join(steps)} SOURCE_URL TARGET_URL")
    logging.basicConfig(level=logging.INFO, format="%(message)s")
    for ending in (signal.SIGHUP, signal.SIGTERM):  # like Ctrl-C, so that switch reopens the source
        signal.signal(ending, signal.default_int_handler)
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
