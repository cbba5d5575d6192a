"""An outbox and its relay: every committed event reaches Kafka, first copies in order for each key.

Needs outbox.sql. Explained in outbox.md. Test your changes: ./lab recipe outbox FILE
"""

# ANCHOR: all
import logging
import sys
import time
from collections import Counter
from functools import cache, partial

import psycopg
from confluent_kafka import KafkaError, KafkaException, Message, Producer
from confluent_kafka.admin import AdminClient, ConfigResource  # type: ignore[attr-defined]

RETRY_S = 5  # an entry that isn't acknowledged by then is sent again
KEYS_PER_ROUND = 500  # in each topic
MAX_IN_FLIGHT = 500  # for each topic, or a backlog would time out in the client's queue
REQUIRED_SETTINGS = {"cleanup.policy": "delete", "unclean.leader.election.enable": "false"}
UNREACHABLE = (KafkaError._TIMED_OUT, KafkaError._TRANSPORT)


# ANCHOR: add
def add(db: psycopg.Connection, topic: str, key: str, event: str) -> None:
    """Call this inside the transaction that makes the change. Add several keys in sorted order."""
    # The lock lasts until the commit, so one key's IDs follow the order of its commits.
    db.execute("SELECT pg_advisory_xact_lock(hashtext(%s), hashtext(%s))", [topic, key])
    db.execute("INSERT INTO outbox (topic, key, event) VALUES (%s, %s, %s)",
               [topic, key, event])
# ANCHOR_END: add


# Each step of these two queries jumps through the index to the next topic, or the next key.
TOPICS = """
WITH RECURSIVE topics AS (
  SELECT max(topic) AS name FROM outbox
  UNION ALL
  SELECT (SELECT max(topic) FROM outbox WHERE topic < name) FROM topics WHERE name IS NOT NULL)
SELECT name FROM topics WHERE name IS NOT NULL
"""
HEADS = """
WITH RECURSIVE heads AS (
  (SELECT key, id FROM outbox WHERE topic = %(topic)s AND key >= %(start)s
   ORDER BY key, id LIMIT 1)
  UNION ALL
  SELECT next.* FROM heads, LATERAL (
    SELECT key, id FROM outbox WHERE topic = %(topic)s AND key > heads.key
    ORDER BY key, id LIMIT 1) AS next)
SELECT key, id FROM heads LIMIT %(limit)s
"""
# For a plain list of 500 IDs, PostgreSQL would rather read a table of 50,000 entries than use its index.
LISTED = "id = ANY (ARRAY(SELECT unnest(%s::bigint[])))"
# The claim returns no events: a frozen relay that left a long reply unread would keep its locks.
CLAIM = f"""
UPDATE outbox SET due = now() + make_interval(secs => %s) WHERE id = ANY (ARRAY(
  SELECT id FROM outbox WHERE {LISTED} AND due <= now() FOR UPDATE SKIP LOCKED))
RETURNING id
"""
LOAD = f"SELECT id, message_id::text, key, event FROM outbox WHERE {LISTED}"
DELETE = f"DELETE FROM outbox WHERE {LISTED}"


@cache  # remembers a result, but not an exception
def is_supported(admin: AdminClient, topic: str) -> bool:
    [reply] = admin.describe_configs([ConfigResource("topic", topic)], request_timeout=RETRY_S).values()
    settings = reply.result()
    for name, required in REQUIRED_SETTINGS.items():
        if name not in settings or settings[name].value != required:
            logging.error("%s needs %s=%s. Its events wait until you set that and restart the relay",
                          topic, name, required)
            return False
    return True


def relay(postgres_url: str, kafka_servers: str) -> None:
    """Run any number of these, under a supervisor that restarts them when they exit."""
    # A prepared statement would keep a plan for an empty table, and fail behind some poolers.
    db = psycopg.connect(postgres_url, autocommit=True, prepare_threshold=None)
    producer = Producer({
        "bootstrap.servers": kafka_servers,
        "acks": "all",
        "message.timeout.ms": RETRY_S * 1000,
        "batch.size": 8192,  # a larger event travels alone, since Kafka rejects whole batches
        "linger.ms": 1,
        "partitioner": "murmur2",  # as in the Java client
    })
    admin = AdminClient({"bootstrap.servers": kafka_servers})
    in_flight: Counter[str] = Counter()
    acknowledged: list[int] = []
    bookmarks: dict[str, str] = {}  # the key at which each topic's next round starts
    next_check: dict[str, float] = {}  # for topics whose settings could not be read

    def may_send(topic: str) -> bool:
        try:
            return time.monotonic() >= next_check.get(topic, 0) and is_supported(admin, topic)
        except KafkaException as error:
            if error.args[0].code() in UNREACHABLE:
                logging.warning("waiting for Kafka, because the settings of %s are unchecked: %s", topic, error)
            else:
                logging.error("the events of %s wait, because its settings can't be read. The topic must exist, "
                              "and this user needs the right DescribeConfigs: %s", topic, error)
            next_check[topic] = time.monotonic() + RETRY_S
            return False

    def on_delivery(entry: int, topic: str, error: KafkaError | None, _: Message) -> None:
        in_flight[topic] -= 1
        if error:
            logging.warning("outbox entry %d was not acknowledged: %s", entry, error)
        else:
            acknowledged.append(entry)

    def claim_heads(topic: str) -> list[int]:
        place = {"topic": topic, "start": bookmarks.pop(topic, ""), "limit": KEYS_PER_ROUND}
        heads = db.execute(HEADS, place).fetchall()
        if len(heads) == KEYS_PER_ROUND:
            bookmarks[topic] = heads[-1][0]
        claimed = db.execute(CLAIM, [RETRY_S, [entry for _, entry in heads]]).fetchall()
        return [row[0] for row in claimed]

    def send(topic: str, entries: list[int]) -> None:
        for entry, message_id, key, event in db.execute(LOAD, [entries]).fetchall():
            try:
                producer.produce(topic, key=key, value=event, headers={"id": message_id},
                                 on_delivery=partial(on_delivery, entry, topic))
                in_flight[topic] += 1
            except (KafkaException, BufferError) as error:
                logging.warning("outbox entry %d was not sent: %s", entry, error)

    # ANCHOR: loop
    while True:
        for (topic,) in db.execute(TOPICS).fetchall():
            if may_send(topic) and in_flight[topic] < MAX_IN_FLIGHT:
                send(topic, claim_heads(topic))
        producer.poll(0.1)  # waits for any reply, never for one particular entry
        if acknowledged:
            db.execute(DELETE, [acknowledged])
            acknowledged.clear()
    # ANCHOR_END: loop


if __name__ == "__main__":
    relay(*sys.argv[1:])
# ANCHOR_END: all
