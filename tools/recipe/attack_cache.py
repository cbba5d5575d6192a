"""Attacks on a file with the class Captions of recipes/cache.py."""

import itertools
import random
import socket
import time
from contextlib import suppress
from functools import partial
from queue import SimpleQueue
from threading import Event, Thread

from redis import RedisError
from trial import CallFailed, Database, Trial, Worker, expect, within

SERVERS = ("postgres", "redis")
NAMES = ("Captions",)
# A select stops at the gate after it has taken its snapshot, and a write at its commit.
SETUP = """
INSERT INTO captions VALUES (1, 'old');
CREATE TABLE history (version serial, caption text);
CREATE FUNCTION record() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO history (caption) VALUES (NEW.caption); RETURN NEW;
END $$;
CREATE TRIGGER record AFTER INSERT OR UPDATE ON captions FOR EACH ROW EXECUTE FUNCTION record();
CREATE CONSTRAINT TRIGGER gate AFTER UPDATE ON captions INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION gate_trigger();
ALTER TABLE captions ENABLE ROW LEVEL SECURITY;
CREATE POLICY gate ON captions USING (CASE WHEN EXISTS (
  SELECT FROM pg_locks WHERE pid = pg_backend_pid() AND relation = 'captions'::regclass AND mode = 'RowExclusiveLock'
) THEN true ELSE (SELECT gate()) END);
GRANT ALL ON captions, history, history_version_seq TO web;
"""


class Network:
    """Stands between a worker and the trial's Redis. It can go down, or keep one request back."""

    def __init__(self, trial: Trial) -> None:
        self.trial, self.redis, self.is_down, self.delays = trial, trial.servers.redis, Event(), Event()
        self.delayed: SimpleQueue[tuple[socket.socket, bytes]] = SimpleQueue()
        self.listener = trial.cleanup.enter_context(socket.create_server(("127.0.0.1", 0)))
        trial.cleanup.callback(self.listener.shutdown, socket.SHUT_RDWR)
        self.url = f"{self.redis.url.rpartition(':')[0]}:{self.listener.getsockname()[1]}"
        Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        with suppress(OSError):
            while client := self.listener.accept()[0]:
                server = self.trial.cleanup.enter_context(socket.create_connection(("127.0.0.1", self.redis.port)))
                for ends in ((client, server), (server, client)):
                    Thread(target=self.forward, args=ends, daemon=True).start()

    def forward(self, sender: socket.socket, receiver: socket.socket) -> None:
        with suppress(OSError), sender:
            while (data := sender.recv(65536)) and not self.is_down.is_set():
                if self.delays.is_set():
                    self.delays.clear()
                    self.delayed.put((receiver, data))
                    break
                receiver.sendall(data)
            sender.shutdown(socket.SHUT_RDWR)

    def worker(self, db: Database, name: str) -> Worker:
        """Its address turns retries on, as many applications' settings do."""
        return self.trial.worker(name, constructor=("Captions", db.web_url, self.url + "?retry_on_timeout=true"))


def site(trial: Trial, *names: str) -> tuple[Database, list[Worker]]:
    db = Database(trial, trial.servers.postgres, trial.sql + SETUP)
    trial.servers.redis.client.flushall()
    return db, [trial.worker(name, constructor=("Captions", db.web_url, trial.servers.redis.url)) for name in names]


def let_timeouts_pass(trial: Trial) -> None:
    cache = trial.servers.redis.client
    for key in cache.keys():
        if cache.ttl(key) >= 0:
            cache.delete(key)


def expect_new(caption: object) -> None:
    expect(caption == "new", f"stale read: {caption!r}, after 'new' was acknowledged")


def late_fill(trial: Trial) -> None:
    """Ann selects the old caption, and fills the cache only after Pat's write and Bob's miss."""
    db, (ann, pat, bob) = site(trial, "ann", "pat", "bob")
    for worker in (ann, pat, bob):
        worker.call("write", 2, "ready")
    db.hold("bob")
    late = db.begin_held(ann, "read", 1)
    pat.call("write", 1, "new")
    bob.begin("read", 1)
    within(3, lambda: db.is_waiting("bob"))
    db.release("ann")
    trial.result(late)
    read = pat.begin("read", 1)
    within(1, read.done)
    db.release("bob")
    expect_new(trial.result(read))


def slow_commit(trial: Trial) -> None:
    """Ann reads while Pat's write is about to commit."""
    db, (ann, pat) = site(trial, "ann", "pat")
    write = db.begin_held(pat, "write", 1, "new")
    ann.call("read", 1)
    db.release("pat")
    trial.result(write)
    expect_new(ann.call("read", 1))


def stampede(trial: Trial) -> None:
    """Ten reads miss at once."""
    db, (ann,) = site(trial, "ann")
    reads = [db.begin_held(ann, "read", 1), *(ann.begin("read", 1) for _ in range(9))]
    within(2, lambda: db.passes() >= 10)
    db.release("ann")
    expect(all(trial.result(read) == "old" for read in reads), "a read returned the wrong caption")
    expect(db.passes() <= 2, f"stampede: {db.passes()} selects for 10 reads")


def dead_holder(trial: Trial) -> None:
    """The web server that was to fill the cache dies."""
    db, (ann, bob) = site(trial, "ann", "bob")
    db.begin_held(ann, "read", 1)
    ann.kill()
    let_timeouts_pass(trial)
    expect(bob.call("read", 1) == "old", "a read returned the wrong caption")


def failed_select(trial: Trial) -> None:
    """Ann's select loses its connection. Bob must not have to wait until her lease expires."""
    db, (ann, bob) = site(trial, "ann", "bob")
    read = db.begin_held(ann, "read", 1)
    cache = trial.servers.redis.client
    for key in cache.keys():
        cache.persist(key)
    db.disconnect("ann")
    db.release("ann")
    with suppress(CallFailed):
        trial.result(read)
    expect(bob.call("read", 1) == "old", "a read returned the wrong caption")


def redis_down(trial: Trial) -> None:
    """Pat loses Redis while he writes. A few of his reads may use the database, but not 16 at once."""
    db, (ann,) = site(trial, "ann")
    pat = (network := Network(trial)).worker(db, "pat")
    pat.call("read", 1)
    write = db.begin_held(pat, "write", 1, "new")
    network.is_down.set()
    db.release("pat")
    with suppress(CallFailed):
        trial.result(write)
    if not write.exception():
        expect_new(ann.call("read", 1))
    expect_new(pat.call("read", 1))
    db.sql("INSERT INTO captions SELECT generate_series(2, 17), 'old'")
    db.hold("pat")
    before, reads = db.passes(), [pat.begin("read", photo) for photo in range(2, 18)]
    trial.eventually(lambda: db.passes() - before + sum(read.done() for read in reads) >= 16, "the reads piled up")
    expect(db.passes() - before < 16, "without Redis, all 16 reads went to the database at once")


def late_duplicate(trial: Trial) -> None:
    """Ann's connection breaks while she asks for a lease. That request reaches Redis after Pat's write."""
    db, (pat,) = site(trial, "pat")
    ann = (network := Network(trial)).worker(db, "ann")
    ann.call("read", 2)
    network.delays.set()
    db.hold("ann")
    read = ann.begin("read", 1)
    trial.eventually(lambda: read.done() or db.is_waiting("ann"), "read made no progress")
    pat.call("write", 1, "new")
    keys = (cache := trial.servers.redis.client).dbsize()
    expect(not network.delayed.empty(), "read did not ask Redis")
    server, request = network.delayed.get()
    server.sendall(request)
    within(1, lambda: cache.dbsize() > keys)
    db.release("ann")
    trial.eventually(read.done, "read made no progress")
    expect_new(pat.call("read", 1))


def dead_writer(trial: Trial) -> None:
    """Pat's web server dies between its commit and its invalidation."""
    db, (ann, pat) = site(trial, "ann", "pat")
    ann.call("read", 1)
    db.begin_held(pat, "write", 1, "new")
    pat.kill()
    db.release("pat")
    [(stored,)] = db.sql("SELECT caption FROM captions FOR UPDATE")
    let_timeouts_pass(trial)
    expect(ann.call("read", 1) == stored, "the old caption never expires")


def old_snapshot(trial: Trial) -> None:
    """Redis crashes after a write, and restarts from an earlier snapshot."""
    db, (ann, pat) = site(trial, "ann", "pat")
    pat.call("read", 1)
    trial.servers.redis.client.save()
    pat.call("write", 1, "new")
    trial.servers.redis.crash_and_restart()
    pat.crash_and_restart()
    pat.call("read", 2)  # on a busy machine, starting takes longer than the wait below
    db.hold("ann")
    first = ann.begin("read", 1)
    trial.eventually(lambda: first.done() or db.is_waiting("ann"), "read made no progress")
    second = pat.begin("read", 1)
    within(2, second.done)
    db.release("ann")
    expect_new(trial.result(first))
    expect_new(trial.result(second))


def odd_captions(trial: Trial) -> None:
    """A caption is missing, empty, or looks like a lease."""
    db, (pat,) = site(trial, "pat")
    for caption in (None, "", "lease:1", "wait", "null", "chouette ø"):
        if caption is not None:
            pat.call("write", 2, caption)
        miss = pat.call("read", 2)
        with db.db.transaction():
            db.sql("LOCK TABLE captions")
            hit = pat.begin("read", 2)
            expect(within(trial.timeout_s, hit.done), f"{caption!r} is not cached")
        expect(miss == hit.result() == caption, f"{caption!r} was not read back")


def full_cache(trial: Trial) -> None:
    """Redis is out of memory, and may not evict anything."""
    _, (ann,) = site(trial, "ann")
    cache = trial.servers.redis.client
    trial.cleanup.callback(cache.config_set, "maxmemory", 0)
    cache.config_set("maxmemory", 1)
    ann.call("write", 1, "new")
    expect_new(ann.call("read", 1))
    expect(not cache.keys(), "a lease was left for the next read to wait for")


def failed_save(trial: Trial) -> None:
    """Redis cannot save its snapshot, as on a full disk, and therefore rejects every write."""
    _, (ann,) = site(trial, "ann")
    cache, snapshot = trial.servers.redis.client, trial.servers.redis.directory / "dump.rdb"
    snapshot.unlink(missing_ok=True)
    snapshot.mkdir()
    trial.cleanup.callback(cache.save)
    trial.cleanup.callback(snapshot.rmdir)
    cache.bgsave()
    trial.eventually(lambda: cache.info()["rdb_last_bgsave_status"] == "err", "saving did not fail")
    expect(ann.call("read", 1) == "old", "a read returned the wrong caption")


def random_faults(trial: Trial, seed: int) -> None:
    """Web servers, Redis and PostgreSQL are killed and paused at random, during reads and writes."""
    db, workers = site(trial, "ann", "pat", "bob")
    numbers = itertools.count()
    writes: list[tuple[float, str]] = []  # when each was acknowledged
    reads: list[tuple[float, str]] = []  # when each began

    def use(worker: Worker, dice: random.Random) -> None:
        if dice.random() < 0.2:
            worker.call("write", 1, caption := f"caption {next(numbers)}")
            writes.append((time.monotonic(), caption))
        else:
            reads.append((time.monotonic(), worker.call("read", 1)))
        if dice.random() < 0.02:
            with suppress(RedisError):  # so that a restart brings old entries back
                trial.servers.redis.client.save()

    with trial.load(*(partial(use, one, random.Random(f"{seed} {n}")) for n, one in enumerate(workers * 2))):
        trial.inject_faults(seed, [*workers, db.server, trial.servers.redis], longest_pause_s=6)
        trial.eventually(lambda: len(writes) >= 10 and len(reads) >= 10, "too few requests succeeded")
    db.reconnect()
    versions = {"old": 0, **dict(db.sql("SELECT caption, version FROM history"))}
    expect(all(caption in versions for _, caption in writes + reads), "a caption is not in the database")
    for began, caption in reads:
        latest = max((versions[written] for acknowledged, written in writes if acknowledged < began), default=0)
        expect(versions[caption] >= latest, f"stale read: version {versions[caption]}, after {latest} was acknowledged")


ATTACKS = (late_fill, slow_commit, stampede, dead_holder, failed_select, redis_down, late_duplicate, dead_writer,
           old_snapshot, odd_captions, full_cache, failed_save)
