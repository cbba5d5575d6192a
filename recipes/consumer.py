"""A Kafka consumer that adds every committed record to a total in PostgreSQL exactly once.

Needs consumer.sql. Explained in consumer.md. Test your changes: ./lab recipe consumer FILE
"""

# ANCHOR: all
import logging
import re
import sys
import time
from contextlib import closing
from dataclasses import dataclass, field

import psycopg
from confluent_kafka import Consumer, KafkaError, KafkaException, Message, TopicPartition
from confluent_kafka.admin import AdminClient, ConfigResource  # type: ignore[attr-defined]

# ANCHOR: count
COUNT = """
WITH moved AS (
  UPDATE offsets SET next_offset = %(end)s
  WHERE topic = %(topic)s AND partition = %(partition)s AND next_offset = %(start)s
  RETURNING 1
), added AS (
  INSERT INTO views (photo, total)
  SELECT photo, count(*) FROM moved, unnest(%(photos)s::text[]) AS photo
  GROUP BY photo ORDER BY photo
  ON CONFLICT (photo) DO UPDATE SET total = views.total + excluded.total
)
SELECT * FROM moved
"""
# ANCHOR_END: count

CREATE = "INSERT INTO offsets VALUES (%s, %s, %s) ON CONFLICT DO NOTHING"
LOAD = "SELECT next_offset FROM offsets WHERE topic = %s AND partition = %s"
PHOTO = re.compile(r"[^\0\ufffd]{1,500}")  # valid text that PostgreSQL can store and index
REQUIRED_SETTINGS = {"cleanup.policy": "delete", "unclean.leader.election.enable": "false"}
UNREACHABLE = (KafkaError._TIMED_OUT, KafkaError._TRANSPORT)


@dataclass
class Batch:
    start: int  # the offset that we last loaded or saved, since records' offsets have gaps
    end: int
    photos: list[str] = field(default_factory=list)
    is_stopped: bool = False  # at a record that can't be counted


def add(batches: dict[int, Batch], record: Message) -> None:
    error, partition, offset = record.error(), record.partition(), record.offset()
    if (error and error.code() != KafkaError._PARTITION_EOF) or partition is None or offset is None:
        raise KafkaException(error)
    batch = batches[partition]
    if batch.is_stopped:
        return
    batch.end = offset  # passes any commit markers and aborted records
    if not error:
        photo = (record.value() or b"").decode(errors="replace")
        if PHOTO.fullmatch(photo):
            batch.photos.append(photo)
            batch.end += 1
        else:
            logging.error("can't count offset %d, so partition %d has stopped", offset, partition)
            batch.is_stopped = True


def check_settings(kafka_servers: str, topic: str) -> None:
    admin = AdminClient({"bootstrap.servers": kafka_servers})
    while True:
        [reply] = admin.describe_configs([ConfigResource("topic", topic)], request_timeout=5).values()
        try:
            settings = reply.result()
            break
        except KafkaException as error:
            if error.args[0].code() not in UNREACHABLE:
                raise ValueError(f"nothing was counted, because the settings of {topic} can't be read. The topic "
                                 f"must exist, and this user needs the right DescribeConfigs: {error}") from None
            logging.warning("waiting for Kafka, because the settings of %s are unchecked: %s", topic, error)
            time.sleep(1)
    for name, required in REQUIRED_SETTINGS.items():
        if name not in settings or settings[name].value != required:
            raise ValueError(f"nothing was counted, because {topic} needs {name}={required}")


def consume(postgres_url: str, kafka_servers: str, topic: str) -> None:
    """Run any number of these, under a supervisor that restarts them when they exit."""
    check_settings(kafka_servers, topic)
    db = psycopg.connect(postgres_url, autocommit=True)
    consumer = Consumer({
        "bootstrap.servers": kafka_servers,
        "group.id": f"count-{topic}",
        "enable.auto.commit": False,
        "enable.partition.eof": True,  # also report where each partition ends
        "isolation.level": "read_committed",  # skip the records of aborted transactions
        "auto.offset.reset": "error",  # stop if uncounted records have expired
        "session.timeout.ms": 6000,  # decides only how soon a dead consumer is replaced
        "heartbeat.interval.ms": 1000,
    })
    batches: dict[int, Batch] = {}

    def saved_position(partition: int) -> TopicPartition:
        if not db.execute(LOAD, [topic, partition]).rowcount:
            oldest, _ = consumer.get_watermark_offsets(TopicPartition(topic, partition), timeout=10)
            db.execute(CREATE, [topic, partition, oldest])
        [(offset,)] = db.execute(LOAD, [topic, partition])
        batches[partition] = Batch(offset, offset)
        return TopicPartition(topic, partition, offset)

    def on_assign(_consumer: Consumer, assigned: list[TopicPartition]) -> None:
        consumer.resume(assigned)  # a pause outlasts a rebalance
        consumer.assign([saved_position(one.partition) for one in assigned])

    def save(partition: int, batch: Batch) -> None:
        if db.execute(COUNT, {"topic": topic, "partition": partition, **vars(batch)}).rowcount:
            batches[partition] = Batch(batch.end, batch.end, is_stopped=batch.is_stopped)
            if batch.is_stopped:
                consumer.pause([TopicPartition(topic, partition)])
        else:  # another consumer has moved the offset, or an operator has
            consumer.resume([TopicPartition(topic, partition)])
            consumer.seek(saved_position(partition))

    with closing(consumer):
        consumer.subscribe([topic], on_assign=on_assign, on_revoke=lambda *_: batches.clear())
        next_report = 0.0
        while True:
            deadline = time.monotonic() + 0.2
            try:
                while time.monotonic() < deadline and (record := consumer.poll(0.1)) is not None:
                    add(batches, record)
            finally:  # the records before an error count too
                for partition, batch in list(batches.items()):
                    if batch.end > batch.start or batch.is_stopped:
                        save(partition, batch)
            if batches and time.monotonic() > next_report:  # only for lag monitoring
                saved = [TopicPartition(topic, one, batch.start) for one, batch in batches.items()]
                consumer.commit(offsets=saved, asynchronous=True)
                next_report = time.monotonic() + 1


if __name__ == "__main__":
    consume(*sys.argv[1:])
# ANCHOR_END: all
