"""Attacks on a file with the functions add and relay of recipes/outbox.py."""

import random
import runpy
import time
from collections import defaultdict
from functools import partial

import psycopg
from confluent_kafka import OFFSET_BEGINNING, Consumer, TopicPartition
from trial import CallFailed, Database, Trial, Violation, Worker, expect, within
from worker import describe

SERVERS = ("postgres", "kafka")
NAMES = ("add", "relay")


class Shop:
    """Commits the events 1, 2, ... for each key, and reads the topic as a consumer with an inbox would."""

    def __init__(self, trial: Trial, setup: str = "", partitions: int = 3, max_bytes: int = 1_000_000) -> None:
        self.trial, self.kafka, self.topic = trial, trial.servers.kafka, trial.name
        self.db = Database(trial, trial.servers.postgres, trial.sql + setup)
        self.recipe = runpy.run_path(str(trial.file))
        self.kafka.create_topic(self.topic, partitions, max_bytes)
        self.consumer = Consumer(self.kafka.settings(group_id=self.topic, enable_auto_commit=False,
                                                     fetch_wait_max_ms=50))
        trial.cleanup.callback(self.consumer.close)
        self.consumer.assign([TopicPartition(self.topic, one, OFFSET_BEGINNING) for one in range(partitions)])
        self.inbox: set[str] = set()
        self.copies = 0
        self.received: dict[str, list[int]] = defaultdict(list)
        self.partitions: dict[str, int | None] = {}

    def add(self, key: str, number: int, db: psycopg.Connection | None = None, size: int = 0, topic: str = "") -> None:
        db = db or self.db.db
        try:
            with db.transaction():
                self.recipe["add"](db, topic or self.topic, key, f"{key} {number} ".ljust(size))
        except Exception as error:
            raise CallFailed(f"add failed with {describe(error)}") from None

    def relay(self, name: str = "relay") -> Worker:
        return self.trial.worker(name, "relay", self.db.url, self.kafka.address)

    def has_received(self, counts: dict[str, int]) -> bool:
        for record in self.consumer.consume(1000, 0.05):
            if record.error():
                continue
            key, number = (record.value() or b"").decode().split()
            expect(self.partitions.setdefault(key, record.partition()) == record.partition(),
                   f"the events of {key} are in two partitions")
            self.copies += 1
            if (message_id := str(dict(record.headers() or ()).get("id"))) not in self.inbox:
                self.inbox.add(message_id)
                self.received[key].append(int(number))
                expect(int(number) == len(self.received[key]), f"{key} got its events as {self.received[key][-5:]}")
        return all(len(self.received[key]) >= count for key, count in counts.items())

    def expect_events(self, counts: dict[str, int]) -> None:
        try:
            self.trial.eventually(lambda: self.has_received(counts), "not every event arrived")
        except Violation as violation:
            missing = sum(max(0, count - len(self.received[key])) for key, count in counts.items())
            raise Violation(f"{violation} ({missing} of {sum(counts.values())} missing)") from None

    def wait_until_empty(self) -> None:
        self.trial.eventually(lambda: not self.db.sql("SELECT FROM outbox ORDER BY id DESC LIMIT 1"),
                              "the outbox was not emptied")

    def lose_topic(self) -> str:
        """Returns a topic that is deleted after the running relay has had time to check it, so its events hang."""
        topic = f"missing-{self.topic}"
        self.kafka.create_topic(topic, 1)
        self.db.sql("INSERT INTO outbox (topic, key, event, due) VALUES (%s, 'later', '', now() + '1 hour')", topic)
        for number in (1, 2):  # a whole round lies between these
            self.add("before", number)
            self.expect_events({"before": number})
        self.kafka.delete_topic(topic)
        return topic

    def rows_read(self, relay: Worker) -> int:
        """From the table and its indexes. Ends the relay, which makes its session report them."""
        relay.kill()
        self.db.disconnect(relay.name)
        count = "SELECT sum(pg_stat_get_tuples_returned(oid)) FROM pg_class WHERE relname ^@ 'outbox'"
        return int(self.db.sql(count)[0][0])


def late_commit(trial: Trial) -> None:
    """Pat's event gets the lower ID, and commits after Ann's has been sent."""
    shop = Shop(trial)
    pat = shop.db.connect()
    with pat.transaction():
        shop.add("pat", 1, pat)
        shop.add("ann", 1)
        shop.relay()
        shop.expect_events({"ann": 1})
    shop.expect_events({"pat": 1, "ann": 1})


def crossed_commits(trial: Trial) -> None:
    """Pat stalls after his insert, and later before his commit. Each time, Ann tries to overtake him on one key."""
    shop = Shop(trial, "CREATE TRIGGER gate AFTER INSERT ON outbox FOR EACH ROW EXECUTE FUNCTION gate_trigger();"
                       "CREATE CONSTRAINT TRIGGER late AFTER INSERT ON outbox INITIALLY DEFERRED FOR EACH ROW "
                       "EXECUTE FUNCTION gate_trigger()")

    def add_as(name: str, key: str, number: int) -> None:
        """The thread owns its connection, because after a violation it may outlast the cleanup."""
        with psycopg.connect(shop.db.url, autocommit=True, application_name=name) as db:
            shop.add(key, number, db)

    def race(key: str) -> None:
        shop.db.hold("pat")
        first = trial.threads.submit(add_as, "pat", key, 1)
        shop.db.wait_until_held("pat")
        second = trial.threads.submit(add_as, "ann", key, 2)
        trial.eventually(lambda: second.done() or shop.db.is_waiting("ann"), "add did not return")
        has_overtaken = second.done()
        shop.db.release("pat")
        trial.result(first)
        trial.result(second)
        if has_overtaken:  # number the events in the order of their commits
            shop.db.sql("UPDATE outbox SET event = translate(event, '12', '21') WHERE key = %s", key)

    race("order")
    shop.db.sql("DROP TRIGGER gate ON outbox")
    race("refund")
    shop.relay()
    shop.expect_events({"order": 2, "refund": 2})


def dead_relay(trial: Trial) -> None:
    """A relay dies between sending an event and deleting it. Later, a restore resets the IDs."""
    shop = Shop(trial, "CREATE TRIGGER gate BEFORE DELETE ON outbox FOR EACH ROW EXECUTE FUNCTION gate_trigger()")
    shop.add("order", 1)
    shop.db.hold("doomed")
    doomed = shop.relay("doomed")
    shop.db.wait_until_held("doomed")
    doomed.kill()
    shop.db.disconnect("doomed")
    shop.add("order", 2)
    shop.relay()
    shop.expect_events({"order": 2})
    shop.wait_until_empty()
    shop.db.sql("ALTER TABLE outbox ALTER id RESTART")
    shop.add("order", 3)
    shop.expect_events({"order": 3})


def slow_delete(trial: Trial) -> None:
    """One relay's deletion stalls until its claim has expired. A second relay must still serve the other keys."""
    shop = Shop(trial, "CREATE CONSTRAINT TRIGGER gate AFTER DELETE ON outbox INITIALLY DEFERRED FOR EACH ROW "
                       "EXECUTE FUNCTION gate_trigger()")
    shop.add("order", 1)
    shop.db.hold("slow")
    shop.relay("slow")
    shop.db.wait_until_held("slow")
    trial.eventually(lambda: not shop.db.sql("SELECT FROM outbox WHERE due > now()"), "the claim did not expire")
    shop.add("order", 2)
    shop.add("other", 1)
    shop.relay()
    shop.expect_events({"other": 1})
    shop.db.release("slow")
    shop.expect_events({"order": 2})


def frozen_relay(trial: Trial) -> None:
    """A relay freezes while it claims large events, and wakes up after another has sent later ones."""
    shop = Shop(trial, "CREATE TRIGGER gate BEFORE UPDATE OR DELETE ON outbox FOR EACH ROW "
                       "EXECUTE FUNCTION gate_trigger()")
    keys = [f"order{n}" for n in range(20)]
    for number, size in ((1, 900_000), (2, 0)):
        for key in keys:
            shop.add(key, number, size=size)
    shop.db.hold("frozen")
    frozen = shop.relay("frozen")
    shop.db.wait_until_held("frozen")
    with frozen.paused():
        shop.db.release("frozen")
        other = shop.relay()
        shop.expect_events(dict.fromkeys(keys, 2))
    other.kill()
    for key in keys:
        shop.add(key, 3)
    shop.expect_events(dict.fromkeys(keys, 3))


def rejected_event(trial: Trial) -> None:
    """Kafka rejects one event as too large, until its limit is raised. The client rejects another."""
    shop = Shop(trial, partitions=1, max_bytes=10_000)
    shop.add("huge", 1, size=2_000_000)
    for number in (1, 2):
        shop.add("large", number, size=20_000 if number == 1 else 0)
        shop.add("small", number)
    shop.relay()
    shop.expect_events({"small": 2})
    shop.kafka.configure(shop.topic, "max.message.bytes", 100_000)
    shop.expect_events({"small": 2, "large": 2})


def stuck_events(trial: Trial) -> None:
    """Older events stay claimed, or are for a missing or invalid topic. A healthy key must get past them all."""
    shop = Shop(trial, """
        CREATE FUNCTION due_now() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          IF NEW.topic ^@ 'missing' THEN NEW.due = least(NEW.due, clock_timestamp()); END IF; RETURN NEW;
        END $$;
        CREATE TRIGGER due_now BEFORE UPDATE ON outbox FOR EACH ROW EXECUTE FUNCTION due_now()""")
    shop.relay()
    missing = shop.lose_topic()
    shop.db.sql("INSERT INTO outbox (topic, key, event, due) SELECT %s, 'claimed' || n, 'claimed' || n || ' 1', "
                "now() + '1 hour' FROM generate_series(1, 600) AS n", shop.topic)
    for n in range(150):
        shop.add(f"stuck{n}", 1, topic=missing if n < 7 else "missing" * 100)
    for number in range(1, 16):
        shop.add("healthy", number)
    shop.expect_events({"healthy": 15})


def long_queue(trial: Trial) -> None:
    """5,000 events wait behind a stuck one. A relay must not keep reading them while it serves another key."""
    shop = Shop(trial, "ALTER TABLE outbox SET (autovacuum_enabled = false)")
    shop.add("stuck", 1, size=2_000_000)
    shop.db.sql("INSERT INTO outbox (topic, key, event) SELECT %s, 'stuck', 'stuck ' || n "
                "FROM generate_series(2, 5001) AS n", shop.topic)
    shop.db.sql("ANALYZE outbox")  # the planner now expects every entry to have the same key
    for numbers in (range(1, 2), range(2, 12)):  # only the second round is measured
        for number in numbers:
            shop.add("healthy", number)
        shop.db.sql("SELECT pg_stat_reset()")
        relay = shop.relay()
        shop.expect_events({"healthy": numbers[-1]})
        rows = shop.rows_read(relay)
    expect(rows < 25_000, f"the relay read {rows} rows to send 10 events")


def two_relays(trial: Trial) -> None:
    """Two relays run while Kafka stalls for a second. They must not both send everything, again and again."""
    shop = Shop(trial)
    shop.relay("first")
    shop.relay("second")
    shop.add("order", 1)
    shop.wait_until_empty()
    with shop.kafka.paused():
        shop.add("order", 2)
        time.sleep(1)
    shop.wait_until_empty()
    shop.add("order", 3)
    shop.expect_events({"order": 3})
    expect(shop.copies <= 6, f"3 events were sent {shop.copies} times")


def backlog(trial: Trial) -> None:
    """Kafka stalls while 2,000 events wait. A relay that takes them all at once lets them time out in its queue."""
    shop = Shop(trial)
    keys = [f"order{n}" for n in range(2000)]
    shop.add("first", 1)
    shop.relay()
    shop.wait_until_empty()
    with shop.kafka.paused():
        with shop.db.db.transaction():
            for key in keys:
                shop.add(key, 1)
        is_flooded = within(2, lambda: len(shop.db.sql("SELECT FROM outbox WHERE due > now()")) > 1000)
    expect(not is_flooded, "the relay took over 1,000 events without an acknowledgment")
    shop.expect_events(dict.fromkeys(keys, 1))


def outage(trial: Trial) -> None:
    """50,000 events pile up for an unavailable topic. Neither relaying past them nor deleting them may get costly."""
    shop = Shop(trial, "ALTER TABLE outbox SET (autovacuum_enabled = false)")
    shop.db.sql("VACUUM ANALYZE outbox")  # the planner now expects an empty table
    relay = shop.relay()
    for number in range(1, 21):
        shop.add("healthy", number)
        shop.expect_events({"healthy": number})
    missing = shop.lose_topic()
    with relay.paused():  # or its steps over the uncommitted rows would count
        shop.db.sql("INSERT INTO outbox (topic, key, event) SELECT %s, md5(n::text), '' "
                    "FROM generate_series(1, 50000) AS n", missing)
    for number in range(21, 51):  # so many that a relay which serves them only between timeouts cannot finish
        shop.add("healthy", number)
    shop.expect_events({"healthy": 50})
    expect((rows := shop.rows_read(relay)) < 40_000, f"the relay read {rows} rows to send 50 events")
    expect(len(shop.db.sql("SELECT FROM outbox WHERE due > now()")) < 2000, "the relay kept claiming without replies")
    pages = "SELECT sum(pg_stat_get_xact_blocks_fetched(oid)) FROM pg_class WHERE relname ^@ 'outbox'"
    with shop.db.connect() as db, db.transaction():
        db.execute("DELETE FROM outbox WHERE id <= 2000")
        [(touched,)] = db.execute(pages)
    expect(touched < 200_000, f"deleting 2,000 entries touched {touched} pages")


def random_faults(trial: Trial, seed: int) -> None:
    """Two relays, Kafka and PostgreSQL are killed and paused at random, while orders commit or roll back."""
    shop = Shop(trial, "CREATE TABLE orders AS SELECT 'order' || n AS key, 0 AS events FROM generate_series(0, 9) n")
    relays = [shop.relay("first"), shop.relay("second")]

    def change_an_order(dice: random.Random) -> None:
        key = f"order{dice.randrange(10)}"
        with psycopg.connect(shop.db.url, autocommit=True) as db, db.transaction(force_rollback=dice.random() < 0.1):
            [(number,)] = db.execute("UPDATE orders SET events = events + 1 WHERE key = %s RETURNING events", [key])
            shop.add(key, number, db)
            db.execute("SELECT pg_sleep(%s)", [dice.uniform(0, 0.2)])

    with trial.load(*(partial(change_an_order, random.Random(f"{seed} {n}")) for n in range(3))):
        trial.inject_faults(seed, [*relays, shop.db.server, shop.kafka], longest_pause_s=6)
    shop.db.reconnect()
    committed = dict(shop.db.sql("SELECT key, events FROM orders"))
    expect(sum(committed.values()), "no event was committed")
    shop.expect_events(committed)
    shop.wait_until_empty()
    within(0.5, lambda: not shop.has_received(committed))
    expect(all(len(shop.received[key]) == count for key, count in committed.items()), "an uncommitted event arrived")


ATTACKS = (late_commit, crossed_commits, dead_relay, slow_delete, frozen_relay, rejected_event, stuck_events,
           long_queue, two_relays, backlog, outage)
