"""Attacks on a file with the function consume of recipes/consumer.py."""

import random
import time
from collections import Counter
from collections.abc import Sequence
from contextlib import suppress

from confluent_kafka import OFFSET_END, Consumer, KafkaException, Producer, TopicPartition
from server import TIMEOUT_S
from servers import complete
from trial import Database, Trial, Worker, expect, within

SERVERS = ("postgres", "kafka")
NAMES = ("consume",)
BEFORE_WRITING = """
CREATE TRIGGER gate BEFORE INSERT OR UPDATE ON views EXECUTE FUNCTION gate_trigger();
CREATE TRIGGER gate BEFORE UPDATE ON offsets EXECUTE FUNCTION gate_trigger();
"""
AT_COMMIT = """CREATE CONSTRAINT TRIGGER gate AFTER INSERT OR UPDATE ON views INITIALLY DEFERRED
               FOR EACH ROW EXECUTE FUNCTION gate_trigger()"""


class Club:
    """Logs views, and compares the totals with them."""

    def __init__(self, trial: Trial, setup: str = "", partitions: int = 1) -> None:
        self.trial, self.kafka, self.topic = trial, trial.servers.kafka, trial.name
        self.db = Database(trial, trial.servers.postgres, trial.sql + setup)
        self.kafka.create_topic(self.topic, partitions)
        self.producer = Producer(self.kafka.settings(enable_idempotence=True))
        self.logged: Counter[str] = Counter()

    def log(self, photos: Sequence[str]) -> None:
        for photo in photos:
            self.producer.produce(self.topic, key=photo, value=photo)
        self.logged.update(photos)

    def view(self, *photos: str) -> None:
        self.log(photos)
        self.producer.flush(TIMEOUT_S)

    def consumer(self, name: str) -> Worker:
        return self.trial.worker(name, "consume", self.db.url, self.kafka.address, self.topic)

    def totals(self) -> Counter[str]:
        return Counter(dict(self.db.sql("SELECT photo, total FROM views")))

    def wait_until_saved(self, offset: int, otherwise: str) -> None:
        self.trial.eventually(lambda: self.db.sql("SELECT FROM offsets WHERE next_offset = %s", offset), otherwise)

    def expire_all(self) -> None:
        complete(self.kafka.admin.delete_records([TopicPartition(self.topic, 0, OFFSET_END)]))

    def has_counted_all(self) -> bool:
        totals = self.totals()
        for photo in totals - self.logged:
            expect(False, f"{photo} has {self.logged[photo]} views, but the total {totals[photo]}")
        return totals == self.logged

    def expect_exact_totals(self) -> None:
        """Then once more behind a last record, so that a late extra count shows."""
        for _ in range(2):
            self.trial.eventually(self.has_counted_all, "not every view was counted")
            self.view(*self.logged)
        self.trial.eventually(self.has_counted_all, "not every view was counted")


def crashes(trial: Trial) -> None:
    """A consumer's transaction is aborted at its commit. Then it dies during a commit that succeeds."""
    club = Club(trial, AT_COMMIT)
    club.view("owl", "owl", "wren")
    club.db.hold("first")
    first = club.consumer("first")
    club.db.wait_until_held("first")
    club.db.disconnect("first")
    club.view("heron")
    club.db.wait_until_held("first")
    first.kill()
    club.db.release("first")
    club.consumer("second")
    club.expect_exact_totals()


def make_zombie(club: Club) -> Worker:
    """Returns a consumer whose next write has been sent, and is held up."""
    zombie = club.consumer("zombie")
    club.view("owl")
    club.trial.eventually(club.has_counted_all, "not every view was counted")
    club.db.hold("zombie")
    club.view("owl")
    club.db.wait_until_held("zombie")
    club.view("wren", "wren")
    return zombie


def late_zombie(trial: Trial) -> None:
    """A paused consumer's write arrives after its successor has counted the same records."""
    club = Club(trial, BEFORE_WRITING)
    with make_zombie(club).paused():
        club.consumer("successor")
        within(trial.timeout_s, club.has_counted_all)
        club.db.release("zombie")
        club.expect_exact_totals()
    club.expect_exact_totals()


def early_zombie(trial: Trial) -> None:
    """A paused consumer's write arrives between its successor's fetch and write."""
    club = Club(trial, BEFORE_WRITING)
    with make_zombie(club).paused():
        club.db.hold("successor")
        club.consumer("successor")
        club.db.wait_until_held("successor")
        club.db.release("zombie")
        within(3, lambda: club.totals()["owl"] > 1)
        club.db.release("successor")
        club.expect_exact_totals()


def transact(club: Club, producer: Producer, photos: Sequence[str], commit: bool) -> None:
    producer.begin_transaction()
    for photo in photos:
        producer.produce(club.topic, key=photo, value=photo)
    producer.flush(TIMEOUT_S)
    if commit:
        producer.commit_transaction(TIMEOUT_S)
        club.logged.update(photos)
    else:
        producer.abort_transaction(TIMEOUT_S)


def transactional_producer(club: Club) -> Producer:
    producer = Producer(club.kafka.settings(transactional_id=club.topic))
    producer.init_transactions(TIMEOUT_S)
    return producer


def aborted_views(trial: Trial) -> None:
    """A producer aborts a transaction and commits one, which leaves gaps in the offsets. Then all of it expires."""
    club = Club(trial)
    producer = transactional_producer(club)
    transact(club, producer, ["owl", "wren"], commit=False)
    club.view("owl")
    consumer = club.consumer("consumer")
    transact(club, producer, ["owl", "wren"], commit=True)
    trial.eventually(club.has_counted_all, "not every view was counted")
    club.wait_until_saved(7, "the saved offset did not pass the commit marker")  # five records and two markers
    consumer.kill()
    club.expire_all()
    consumer.start()
    club.expect_exact_totals()


def expired_views(trial: Trial) -> None:
    """Kafka deletes records before the first batch is saved. The consumer must raise an error, and not skip them."""
    club = Club(trial, BEFORE_WRITING)
    club.view("owl", "owl")
    club.db.hold("first")
    first = club.consumer("first")
    club.db.wait_until_held("first")
    first.kill()
    club.db.disconnect("first")
    club.expire_all()
    club.view("wren")
    club.consumer("second")
    earlier = trial.errors()
    trial.eventually(lambda: trial.errors() != earlier or club.totals()["wren"], "the consumer raised no error")
    expect(not club.totals()["wren"], "2 expired views were skipped without an error")


def bad_records(trial: Trial) -> None:
    """Records that can't be counted follow good ones. The operator moves the offset past each."""
    club = Club(trial)
    values = (None, b"\xff", b"\0", random.Random(0).randbytes(4000).hex())
    for value in values:
        club.log(["owl", "wren"])
        club.producer.produce(club.topic, value=value)
    club.view()
    club.consumer("consumer")
    for offset in range(2, 3 * len(values), 3):
        club.wait_until_saved(offset, "the saved offset did not stop at the bad record")
        club.db.sql("UPDATE offsets SET next_offset = next_offset + 1")
    club.expect_exact_totals()


def stopped_partition(trial: Trial) -> None:
    """One of two partitions has a bad record. The other must go on, and Kafka must show where the first one is."""
    club = Club(trial, partitions=2)
    for value in ("owl", None, "owl"):
        club.producer.produce(club.topic, value=value, partition=0)
    club.view()
    club.consumer("first")
    club.wait_until_saved(1, "the saved offset did not stop at the bad record")
    club.producer.produce(club.topic, value="wren", partition=1)
    trial.eventually(lambda: trial.errors() or club.totals()["wren"], "the healthy partition was not counted")
    expect(not trial.errors(), "the bad record ended the consumer, which interrupts the whole group")
    monitor = Consumer(club.kafka.settings(group_id=f"count-{club.topic}", enable_auto_commit=False))
    trial.cleanup.callback(monitor.close)
    both = [TopicPartition(club.topic, 0), TopicPartition(club.topic, 1)]
    trial.eventually(lambda: [one.offset for one in monitor.committed(both, TIMEOUT_S)] == [1, 1],
                     "the group's offsets at Kafka did not match the saved ones")
    monitor.subscribe([club.topic])  # joins and leaves, which causes two rebalances
    trial.eventually(lambda: monitor.poll(0.1) is not None or monitor.assignment(), "the group did not rebalance")
    club.db.sql("UPDATE offsets SET next_offset = 2 WHERE partition = 0")
    monitor.unsubscribe()
    trial.eventually(lambda: monitor.poll(0) is None and club.totals()["owl"] == 2, "the partition did not resume")


def random_faults(trial: Trial, seed: int) -> None:
    """Two consumers, Kafka and PostgreSQL are killed and paused at random, while views are logged or aborted."""
    club, dice = Club(trial, partitions=3), random.Random(seed)
    consumers = [club.consumer("first"), club.consumer("second")]
    aborting = transactional_producer(club)
    club.view(*(photos := [f"photo{n}" for n in range(12)]))
    trial.eventually(club.has_counted_all, "not every view was counted")

    def abort_views() -> None:
        time.sleep(0.5)
        with suppress(KafkaException):
            transact(club, aborting, photos[:3], commit=False)

    with trial.load(lambda: club.log(dice.choices(photos, k=3)), abort_views):
        trial.inject_faults(seed, [*consumers, *consumers, club.db.server, club.kafka], longest_pause_s=8)
    transactional_producer(club)  # aborts what a fault may have left open
    club.db.reconnect()
    club.view()
    club.expect_exact_totals()


ATTACKS = (crashes, late_zombie, early_zombie, aborted_views, expired_views, bad_records, stopped_partition)
