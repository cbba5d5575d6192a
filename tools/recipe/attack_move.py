"""Attacks on a file with the functions start, switch and cancel of recipes/move.py."""

import itertools
import random
import time
from concurrent.futures import Future
from contextlib import suppress
from typing import Any

import psycopg
from psycopg.errors import DeadlockDetected, InsufficientPrivilege, QueryCanceled, UniqueViolation
from servers import stopped
from trial import CallFailed, Database, Trial, Violation, expect, within

SERVERS = ("postgres", "second_postgres")
NAMES = ("start", "switch", "cancel")
TABLES = """
CREATE TABLE photos (id bigint PRIMARY KEY, thumbnail bytea DEFAULT 'owl', exposure interval DEFAULT '1 s',
                     shown tstzrange DEFAULT '[2020-01-02,)');
CREATE TABLE captions (id bigserial PRIMARY KEY, photo bigint REFERENCES photos ON DELETE CASCADE, caption text);
CREATE VIEW short_captions AS SELECT * FROM captions WHERE length(caption) < 80;
GRANT ALL ON photos, captions, captions_id_seq TO web;
GRANT INSERT ON short_captions TO web;
CREATE FUNCTION gate_ddl() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM public.gate(); END $$;
"""
ROWS = "INSERT INTO photos VALUES (1); INSERT INTO captions (caption) SELECT n FROM generate_series(1, 1000) AS n"
GATE_DDL = """CREATE EVENT TRIGGER gate ON ddl_command_start
              WHEN TAG IN ('CREATE TRIGGER', 'DROP TRIGGER', 'ALTER TABLE', 'GRANT', 'REVOKE')
              EXECUTE FUNCTION gate_ddl()"""
INSERT = "INSERT INTO captions (caption) VALUES (%s)"


class Site:
    """An application that writes to whichever server lets it, and a mover."""

    def __init__(self, trial: Trial, owner: str = "lab") -> None:
        self.trial = trial
        tables = f"{TABLES} ALTER TABLE photos OWNER TO {owner}; ALTER TABLE captions OWNER TO {owner};"
        self.old = Database(trial, trial.servers.postgres, tables + ROWS + ";" + trial.sql)
        self.new = Database(trial, trial.servers.second_postgres, tables + trial.sql)
        self.forward, self.backward = (self.old.url, self.new.url), (self.new.url, self.old.url)
        self.mover = trial.worker("mover")
        self.acknowledged = {str(n) for n in range(1, 1001)}
        self.numbers = itertools.count(1001)

    def write(self, db: Database, statement: str = INSERT) -> bool:
        caption = str(next(self.numbers))
        try:
            with psycopg.connect(db.web_url, autocommit=True) as web:
                web.execute(statement, [caption])
        except InsufficientPrivilege:
            return False
        except UniqueViolation:
            raise Violation("an insert got an ID that is already in use") from None
        self.acknowledged.add(caption)
        return True

    def start(self, target: Database | None = None) -> None:
        """Returns once the initial copy has finished."""
        self.mover.call("start", *(self.backward if target is self.old else self.forward))
        copied = "SELECT bool_and(srsubstate = 'r') FROM pg_subscription_rel"
        self.trial.eventually(lambda: (target or self.new).sql(copied)[0][0], "the copy did not finish")

    def succeeds(self, call: Future[Any]) -> bool:
        with suppress(CallFailed):
            self.trial.result(call)
            return True
        return False

    def tries(self, step: str, *urls: str) -> bool:
        return self.succeeds(self.mover.begin(step, *urls))

    def kill_held_switch(self) -> None:
        self.new.begin_held(self.mover, "switch", *self.forward)
        self.mover.crash_and_restart()
        self.new.disconnect("mover")
        self.new.release("mover")

    def applier(self) -> int:
        """The process that applies changes on the new server."""
        pids = self.new.sql("SELECT pid FROM pg_stat_subscription WHERE pid IS NOT NULL AND relid IS NULL")
        expect(pids, "the subscription ended before the new server was in use")
        return int(pids[0][0])

    def open_writer(self) -> psycopg.Connection:
        """Any attempt to stop the old server's writes has to wait for this transaction."""
        writer = self.old.connect(self.old.web_url)
        writer.execute("BEGIN; INSERT INTO captions (caption) VALUES ('slow')")
        return writer

    def stops_writes_before(self, switch: Future[Any], seconds: float) -> bool:
        """Needs an open writer."""
        return within(seconds, lambda: switch.done() or self.old.is_waiting("mover")) and not switch.done()

    def expect_closed(self, db: Database) -> None:
        web = db.connect(db.web_url)
        for statement in ("SELECT FROM captions", "UPDATE captions SET caption = ''", "DELETE FROM captions",
                          "TRUNCATE captions"):
            with suppress(InsufficientPrivilege):
                web.execute(statement)
                raise Violation(f"a server that is not in use accepts {statement.split()[0]}")

    def expect_one_server_with_everything(self, expected: Database | None = None) -> None:
        serving = [db for db in (self.old, self.new) if self.write(db)]
        expect(len(serving) == 1, f"{len(serving)} servers accept writes")
        found = self.acknowledged & {caption for (caption,) in serving[0].sql("SELECT caption FROM captions")}
        expect(found == self.acknowledged, f"the server in use has {len(found)} of {len(self.acknowledged)} rows")
        expect(expected in (None, serving[0]), "the wrong server is in use")


def failing_copy(trial: Trial) -> None:
    """The initial copy keeps failing, because one row breaks a constraint on the new server."""
    site = Site(trial)
    site.new.sql("ALTER TABLE captions ADD CHECK (caption <> '500')")
    site.mover.call("start", *site.forward)
    with site.open_writer():
        switch = site.mover.begin("switch", *site.forward)
        has_stopped_writes = site.stops_writes_before(switch, trial.timeout_s)
    site.succeeds(switch)
    site.expect_one_server_with_everything(site.old)
    expect(not has_stopped_writes, "the site was closed for a switch that could not succeed")
    site.mover.call("cancel", *site.forward)
    site.expect_one_server_with_everything(site.old)
    expect(not site.old.sql("SELECT FROM pg_replication_slots WHERE slot_name = 'move'"), "the slot was left behind")


def damaged_copy(trial: Trial) -> None:
    """One row of the copy has been changed."""
    site = Site(trial)
    site.start()
    site.new.sql("SET LOCAL session_replication_role = replica; UPDATE captions SET caption = '' WHERE id = 7")
    site.tries("switch", *site.forward)
    site.expect_one_server_with_everything(site.old)


def there_and_back(trial: Trial) -> None:
    """The tables move and return, while clients keep using the server that they know, also through a view."""
    site = Site(trial)
    for setting in ("bytea_output = escape", "intervalstyle = iso_8601", "datestyle = german", "timezone = -5"):
        site.old.sql(f"ALTER DATABASE {site.old.name} SET {setting}")  # equal rows then print differently
    site.old.sql(r"""ALTER TABLE photos ADD exif json DEFAULT '"\u0000"', ADD "Width" int DEFAULT 1""")
    site.new.sql('ALTER TABLE photos ADD "Width" int, ADD exif json')
    for source, target in ((site.old, site.new), (site.new, site.old)):
        site.start(target)
        site.write(target)
        site.expect_one_server_with_everything(source)
        source.sql("SELECT setval('captions_id_seq', max(id) + 1, false) FROM captions")  # as after an import
        site.mover.call("switch", source.url, target.url)
        site.write(source, INSERT.replace("captions", "short_captions"))
        site.expect_one_server_with_everything(target)
        site.expect_closed(source)


def owned_tables(trial: Trial) -> None:
    """The application's role owns the tables. Its changes must arrive, but its triggers must not run as a superuser."""
    site = Site(trial, owner="web")
    site.new.sql("CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF current_user = 'lab' THEN "
                 "PERFORM public.gate(); END IF; RETURN NEW; END $$; CREATE TRIGGER audit BEFORE INSERT ON photos "
                 "FOR EACH ROW EXECUTE FUNCTION audit(); ALTER TABLE photos ENABLE ALWAYS TRIGGER audit")
    with suppress(CallFailed):
        site.start()
        site.mover.call("cancel", *site.forward)
    expect(not site.new.passes(), "the application's trigger ran as a superuser")
    site.new.sql("DROP TRIGGER audit ON photos")
    site.start()
    site.old.sql("UPDATE captions SET photo = 1 WHERE id = 7")
    trial.eventually(lambda: site.new.sql("SELECT FROM captions WHERE photo = 1"), "an update did not arrive")
    site.expect_closed(site.new)
    site.mover.call("switch", *site.forward)
    site.expect_one_server_with_everything(site.new)


def slow_comparison(trial: Trial) -> None:
    """A switch dies in the gap. The next needs longer to read the copy than the timeouts allow. The site must be up."""
    site = Site(trial)
    site.start()
    site.new.sql(GATE_DDL)
    site.kill_held_switch()
    timeouts = "?options=-c%20statement_timeout%3D1000%20-c%20idle_in_transaction_session_timeout%3D1000"
    with site.new.connect() as lock, lock.transaction():
        lock.execute("SAVEPOINT start; LOCK TABLE photos")
        switch = site.mover.begin("switch", *(url + timeouts for url in site.forward))
        trial.eventually(lambda: switch.done() or site.new.is_waiting("mover"), "the next switch made no progress")
        expect(trial.result(trial.threads.submit(site.write, site.old)), "the site is closed while the copy is read")
        site.old.sql(GATE_DDL)
        time.sleep(1.2)
        with stopped(site.applier()):
            lock.execute("ROLLBACK TO start")
            expect(not within(1, site.old.passes), "the site was closed while the copy was behind")
    trial.result(switch)
    site.expect_one_server_with_everything(site.new)


def steady_writes(trial: Trial) -> None:
    """The copy is always a few writes behind. The comparison must not take that for damage."""
    site = Site(trial)
    site.start()
    site.new.sql("CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_sleep(0.2); "
                 "RETURN NEW; END $$; CREATE TRIGGER slow BEFORE INSERT ON captions FOR EACH ROW "
                 "EXECUTE FUNCTION slow(); ALTER TABLE captions ENABLE REPLICA TRIGGER slow")
    copied = "SELECT count(*) FROM captions"
    with trial.load(lambda: site.new.sql(copied)[0][0] + 3 > len(site.acknowledged) and site.write(site.old)):
        site.mover.call("switch", *site.forward)
    site.expect_one_server_with_everything(site.new)


def leftovers(trial: Trial) -> None:
    """After the move, a bulk load enables all triggers on the new server, and somebody tidies up the old one."""
    site = Site(trial)
    site.start()
    site.mover.call("switch", *site.forward)
    site.new.sql("ALTER TABLE captions DISABLE TRIGGER ALL; ALTER TABLE captions ENABLE TRIGGER ALL")
    site.old.sql("DROP SCHEMA IF EXISTS move CASCADE")
    site.expect_one_server_with_everything(site.new)


def wrong_steps(trial: Trial) -> None:
    """The operator repeats steps, swaps the servers, and cancels too late."""
    site = Site(trial)
    expect(not site.tries("switch", *site.forward), "switch reported success before any start")
    site.tries("start", *site.backward)
    expect(site.old.sql("SELECT FROM captions"), "a start with swapped servers deleted the rows")
    site.start()
    site.tries("start", *site.backward)
    expect(not site.tries("switch", *site.backward), "a switch with swapped servers reported success")
    site.tries("finish", *site.forward)
    site.expect_one_server_with_everything(site.old)
    site.mover.call("switch", *site.forward)
    for step in ("cancel", "start", "switch"):
        site.expect_one_server_with_everything(site.new)
        site.tries(step, *site.forward)
    site.expect_one_server_with_everything(site.new)


def open_transactions(trial: Trial) -> None:
    """A backup reads throughout. One writer stays open for too long, and the next commits during the close."""
    site = Site(trial)
    site.start()
    site.old.connect(site.old.url + "?application_name=pg_dump").execute("BEGIN; SELECT FROM captions, photos")
    with site.open_writer() as writer:
        site.tries("switch", *site.forward)
        site.expect_one_server_with_everything(site.old)
        writer.rollback()
    site.old.sql(GATE_DDL)
    switch = site.old.begin_held(site.mover, "switch", *site.forward)
    with stopped(site.applier()):
        with site.open_writer():
            site.old.release("mover")
            site.stops_writes_before(switch, trial.timeout_s)
        site.acknowledged.add("slow")
        within(2, switch.done)
    trial.result(switch)
    site.expect_one_server_with_everything(site.new)


def busy_servers(trial: Trial) -> None:
    """A VACUUM's lock keeps the new server from opening. Then a reader's transaction spans the switch."""
    site = Site(trial)
    site.start()
    with site.new.db.transaction():
        site.new.sql("LOCK TABLE photos IN SHARE UPDATE EXCLUSIVE MODE")
        site.tries("switch", *site.forward)
    site.expect_one_server_with_everything()
    reader = site.old.connect(site.old.web_url)
    with suppress(InsufficientPrivilege), reader.transaction():
        for _ in range(10):
            reader.execute("SELECT FROM captions", prepare=True)
        if site.tries("switch", *site.forward):
            reader.execute("SELECT FROM captions", prepare=True)
            raise Violation("an open transaction still reads from the server that was left")
    site.mover.call("switch", *site.forward)
    site.expect_one_server_with_everything(site.new)


def lagging_copy(trial: Trial) -> None:
    """The new server is behind, and the old one has acknowledged a write that it hasn't flushed."""
    site = Site(trial)
    site.start()
    site.old.sql(f"ALTER DATABASE {site.old.name} SET synchronous_commit = off")
    [(log_writer,)] = site.old.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'")
    with site.new.db.transaction(), site.open_writer():
        site.new.sql("LOCK TABLE captions IN SHARE MODE")
        site.old.sql(INSERT, "flushed")
        switch = site.mover.begin("switch", *site.forward)
        expect(not site.stops_writes_before(switch, 2), "the site was closed while the copy was behind")
        trial.cleanup.enter_context(stopped(log_writer))
        site.write(site.old)
    trial.result(switch)
    site.expect_one_server_with_everything(site.new)


def frozen_lock(trial: Trial) -> None:
    """The mover freezes as it first stops the writes. They must not wait for it forever."""
    site = Site(trial)
    site.start()
    writer = site.open_writer()
    site.stops_writes_before(site.mover.begin("switch", *site.forward), trial.timeout_s)
    with site.mover.paused():
        writer.commit()
        trial.result(trial.threads.submit(site.write, site.old))


def frozen_mover(trial: Trial) -> None:
    """The mover freezes with both servers closed. It wakes up after the operator has erred, and then canceled."""
    site = Site(trial)
    site.start()
    site.new.sql(GATE_DDL)
    switch = site.new.begin_held(site.mover, "switch", *site.forward)
    with site.mover.paused():
        operator = trial.worker("operator")
        site.succeeds(operator.begin("start", *site.backward))
        site.succeeds(operator.begin("cancel", *site.backward))
        site.succeeds(operator.begin("cancel", *site.forward))
        site.write(site.old)
        site.new.release("mover")
    site.succeeds(switch)
    site.expect_one_server_with_everything(site.old)


def late_cancel(trial: Trial) -> None:
    """The mover dies right after it has opened the new server, and the operator tries to cancel."""
    site = Site(trial)
    site.start()
    site.new.sql("CREATE EVENT TRIGGER gate ON ddl_command_start WHEN TAG IN ('DROP SUBSCRIPTION') "
                 "EXECUTE FUNCTION gate_ddl()")
    site.kill_held_switch()
    site.tries("cancel", *site.forward)
    site.expect_one_server_with_everything()


def lost_slot(trial: Trial) -> None:
    """The slot is gone, as after a crash in the middle of dropping the subscription. The operator starts again."""
    site = Site(trial)
    site.start()
    site.new.sql("ALTER SUBSCRIPTION move DISABLE")
    drop = "SELECT pg_drop_replication_slot('move') FROM pg_replication_slots WHERE slot_name = 'move' AND NOT active"
    trial.eventually(lambda: site.old.sql(drop), "the slot was not released")
    site.write(site.old)
    site.start()
    site.mover.call("switch", *site.forward)
    site.expect_one_server_with_everything(site.new)


def unfit_tables(trial: Trial) -> None:
    """A table has a child, an outside foreign key, a sequence of others or no usable key. The move must not start."""
    site = Site(trial)
    site.new.sql("CREATE TABLE other (id bigint PRIMARY KEY, photo bigint, caption text); GRANT ALL ON other TO web")
    for problem, change in {
        "a child table": "CREATE TABLE other () INHERITS (captions)",
        "a foreign key from outside": "DROP TABLE other; CREATE TABLE other (photo bigint REFERENCES photos)",
        "a shared sequence": "DROP TABLE other; ALTER SEQUENCE captions_id_seq OWNED BY NONE",
        "a hidden sequence": "CREATE FUNCTION next_id() RETURNS bigint RETURN nextval('captions_id_seq');"
                             "ALTER TABLE captions ALTER id SET DEFAULT next_id()",
        "no replica identity": "ALTER SEQUENCE captions_id_seq OWNED BY captions.id;"
                               "ALTER TABLE captions REPLICA IDENTITY NOTHING",
        "no primary key": "ALTER TABLE captions REPLICA IDENTITY DEFAULT, DROP CONSTRAINT captions_pkey",
        "a deferrable key": "ALTER TABLE captions ADD PRIMARY KEY (id) DEFERRABLE",
    }.items():
        site.old.sql(change)
        expect(not site.tries("start", *site.forward), f"the move started despite {problem}")
    site.old.sql("ALTER TABLE captions DROP CONSTRAINT captions_pkey, ADD PRIMARY KEY (id)")
    [(tables,)] = site.new.sql("SELECT pg_get_viewdef('move.tables')")
    site.new.sql(f"CREATE OR REPLACE VIEW move.tables AS {tables.rstrip(';')} UNION ALL SELECT 'other'")
    expect(not site.tries("start", *site.forward), "the move started despite different lists of tables")
    site.new.sql(f"CREATE OR REPLACE VIEW move.tables AS {tables}")
    site.start()


def unusual_grants(trial: Trial) -> None:
    """The application may read only some columns, or reads through a group. The move must not change its rights."""
    site = Site(trial)
    columns = "REVOKE SELECT ON photos FROM web; GRANT SELECT (id) ON photos TO web"
    for db in (site.old, site.new):
        db.sql(f"CREATE ROLE {trial.name} ROLE web")
        for problem, change in {
            "a grant on some columns": columns,
            "a group's grant": f"GRANT SELECT ON photos TO {trial.name}",
            "a grant to everybody": "GRANT SELECT (id) ON photos TO public",
            "a grant option": "GRANT SELECT ON photos TO web WITH GRANT OPTION",
        }.items():
            db.sql(change)
            expect(not site.tries("start", *site.forward), f"the move started despite {problem}")
            db.sql(f"REVOKE SELECT ON photos FROM web, public, {trial.name}; GRANT SELECT ON photos TO web")
    for problem, view in {
        "a view": "VIEW shown AS TABLE captions",
        "a view of a view": "VIEW shown AS TABLE short_captions",
        "a materialized view": "MATERIALIZED VIEW shown AS TABLE own_rights",
    }.items():
        site.old.sql("CREATE OR REPLACE VIEW own_rights WITH (security_invoker = on) AS TABLE captions;"
                     f"CREATE {view}; GRANT SELECT ON own_rights, shown TO web")
        expect(not site.tries("start", *site.forward), f"the move started despite {problem} that web can read")
        site.old.sql(f"DROP {view.partition(' AS ')[0]}")
    site.start()
    site.old.sql(columns)
    site.tries("switch", *site.forward)
    readable = "SELECT WHERE has_column_privilege('web', 'photos', 'thumbnail', 'SELECT')"
    expect(not site.old.sql(readable) + site.new.sql(readable), "a hidden column became readable")


def crossed_locks(trial: Trial) -> None:
    """A transaction writes the tables in the opposite order, and deadlocks with the pause and then with the gap."""
    site = Site(trial)
    site.start()
    site.old.sql(GATE_DDL)
    site.old.hold("mover")
    writer = site.old.connect()
    writer.execute("SET statement_timeout = '30s'")
    take_captions = "BEGIN; LOCK captions IN ROW EXCLUSIVE MODE"
    take_photos = """DO $$ BEGIN
      WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted) LOOP PERFORM pg_sleep(0.005); END LOOP;
    END $$; LOCK photos IN ROW EXCLUSIVE MODE"""

    def deadlock() -> None:
        with suppress(DeadlockDetected, QueryCanceled):  # we were too late, or the mover never waited
            writer.execute(take_photos)
        writer.rollback()

    writer.execute(take_captions)
    switch = site.mover.begin("switch", *site.forward)
    deadlock()
    trial.eventually(lambda: switch.done() or site.old.passes(), "the gap did not begin")
    if not switch.done():
        writer.execute(take_captions)
        site.old.release("mover")
        deadlock()
    trial.result(switch)
    site.expect_one_server_with_everything(site.new)


def random_faults(trial: Trial, seed: int) -> None:
    """The mover and both servers are killed and paused at random, while the tables move back and forth."""
    site, dice = Site(trial), random.Random(seed)
    site.start()
    source, target, step, moves, gives_up = site.old, site.new, "switch", 0, False

    def operate() -> None:
        """Moves the tables back and forth. After a failure, repeats the step or cancels."""
        nonlocal source, target, step, moves, gives_up
        if not site.tries(step, source.url, target.url):
            if step != "start":  # a cancel that fails may be too late, or half done, so try both from then on
                gives_up = gives_up or dice.random() < 0.1
                step = "cancel" if step == "switch" and gives_up else "switch"
            time.sleep(0.2)
        elif step == "switch":
            source, target, step, moves = target, source, "start", moves + 1
        else:
            step, gives_up = "switch" if step == "start" else "start", False

    with trial.load(operate, lambda: site.write(site.old), lambda: site.write(site.new)):
        trial.inject_faults(seed, [site.mover, site.old.server, site.new.server], longest_pause_s=3)
        before = moves
        trial.eventually(lambda: moves > before, "no move finished")
    site.tries("cancel", source.url, target.url)
    site.old.reconnect()
    site.new.reconnect()
    site.expect_one_server_with_everything()


ATTACKS = (failing_copy, damaged_copy, there_and_back, owned_tables, slow_comparison, steady_writes, leftovers,
           wrong_steps, open_transactions, busy_servers, lagging_copy, frozen_lock, frozen_mover, late_cancel,
           lost_slot, unfit_tables, unusual_grants, crossed_locks)
