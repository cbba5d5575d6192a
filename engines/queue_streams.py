"""A queue on NATS: a replicated stream of tasks, one consumer that all workers share, and the keys of completed tasks.

NATS deletes a task when it is acknowledged, and its idempotency key with it. So the key is first recorded in a second
stream, and NATS gets the ack after that.
"""

import asyncio
import hashlib
from weakref import WeakValueDictionary

import gateway
import msgspec
import streams
from gateway import Problem, connection, jetstream
from nats.aio.msg import Msg
from nats.errors import Error as NatsError
from nats.js.api import AckPolicy, DiscardPolicy, RetentionPolicy
from nats.js.errors import APIError, NotFoundError

CONSUMER = "workers"
COMPLETED = "completed"  # one stream for all queues
COMPLETED_KEPT_S = 3600
HASH_HEADER = "Payload-Hash"  # of a record there; a record without it matches any payload
LEASE_S = 5
MAX_ATTEMPTS = 5
MAX_LENGTH = 100_000
MAX_QUEUES = 100
MAX_LEASES = 1000  # per queue
ENQUEUE_TIMEOUT_S = 5  # including the wait for other requests with the same key
# A pull is lost when the leader changes, so a long wait consists of short ones.
PULL_S = 1
# Every pull must expire, because NATS leaves even a no_wait pull unanswered while the queue has MAX_LEASES.
MIN_PULL_S = 0.07

opened: set[str] = set()
key_locks: WeakValueDictionary[str, asyncio.Lock] = WeakValueDictionary()


def stream_of(queue: str) -> str:
    return "queue-" + queue.replace(".", "~")  # NATS reserves the dot


async def add_stream(stream: str) -> None:
    await jetstream.add_stream(
        name=stream,
        subjects=streams.subjects_of(stream),
        num_replicas=streams.REPLICAS,
        retention=RetentionPolicy.WORK_QUEUE,  # keep until acked
        max_msgs=MAX_LENGTH,
        discard=DiscardPolicy.NEW,  # when full, reject new tasks
    )


async def add_consumer(stream: str) -> None:
    await jetstream.add_consumer(
        stream,
        durable_name=CONSUMER,
        ack_policy=AckPolicy.EXPLICIT,
        ack_wait=LEASE_S,
        max_deliver=MAX_ATTEMPTS,
        max_ack_pending=MAX_LEASES,
    )


async def open_stream(stream: str, may_create: bool) -> bool:
    """Returns whether the queue exists. Also finishes an interrupted creation, and upgrades an older stream."""
    if stream in opened:
        return True
    found = await streams.info(stream)
    if not found and not may_create:
        return False
    if not await streams.info(COMPLETED):
        await jetstream.add_stream(
            name=COMPLETED,
            subjects=streams.subjects_of(COMPLETED),
            num_replicas=streams.REPLICAS,
            max_age=COMPLETED_KEPT_S,
        )
    if not found:
        if (await jetstream.account_info()).streams - 1 >= MAX_QUEUES:
            raise Problem(429, "too_many_queues", f"There are already {MAX_QUEUES} queues.")
        await add_stream(stream)
    elif found.config.subjects != streams.subjects_of(stream):
        await jetstream.update_stream(found.config.evolve(subjects=streams.subjects_of(stream)))
    try:
        await jetstream.consumer_info(stream, CONSUMER)
    except NotFoundError:
        await add_consumer(stream)
    opened.add(stream)
    return True


async def append(stream: str, payload: bytes, subject: str | None = None) -> int:
    try:
        return (
            await streams.append_once(subject, payload) if subject else (await jetstream.publish(stream, payload)).seq
        )
    except APIError as error:
        if error.description == "maximum messages exceeded":
            raise Problem(429, "queue_full", "The queue is full. Try again later.") from error
        raise


def hash_of(payload: bytes) -> str:
    return hashlib.blake2b(payload, digest_size=8).hexdigest()


def repeat_of(task: int, key: str, is_same_payload: bool) -> int:
    if is_same_payload:
        return task
    detail = "This idempotency key was already used with another payload; use a new key for a new task."
    raise Problem(422, "key_reused", f"{detail} Nothing was changed.", idempotency_key=key, id=str(task))


async def enqueue(stream: str, payload: bytes, key: str | None) -> int:
    """Returns the task's ID once a majority has it."""
    await open_stream(stream, may_create=True)
    if not key:
        return await append(stream, payload)
    subject = streams.subject_of(stream, key)
    async with asyncio.timeout(ENQUEUE_TIMEOUT_S), key_locks.setdefault(subject, asyncio.Lock()):
        # A task is deleted only after its record is written, so in this order one of the reads finds a known key.
        if (stored := await streams.find(stream, subject)) and stored.seq:
            return repeat_of(stored.seq, key, stored.data == payload)
        if (record := await streams.find(COMPLETED, f"{COMPLETED}.{subject}")) and record.data:
            known_hash = (record.headers or {}).get(HASH_HEADER)
            return repeat_of(int(record.data), key, known_hash in (None, hash_of(payload)))
        return await append(stream, payload, subject)


async def pull(stream: str, wait_s: float) -> Msg | None:
    """Unlike the library's fetch(), this distinguishes an empty queue from a cluster that does not respond."""
    wait_s = min(wait_s, PULL_S)
    if not await open_stream(stream, may_create=False):
        await asyncio.sleep(wait_s)
        return None
    message = await connection.request(
        f"$JS.API.CONSUMER.MSG.NEXT.{stream}.{CONSUMER}",
        msgspec.json.encode({"batch": 1, "expires": int(max(wait_s, MIN_PULL_S) * 1e9)}),
        timeout=PULL_S + gateway.TIMEOUT_S,
        old_style=True,
    )
    if message.reply:
        return message
    status = message.headers or {}
    if status.get("Description") == "Exceeded MaxWaiting":  # hundreds of other workers are waiting for the next task
        await asyncio.sleep(wait_s)
    elif status.get("Status") != "408":
        raise NatsError(status.get("Description"))
    return None


async def extend(task: Msg) -> None:
    """Restarts NATS's timer for the lease. The library's in_progress() would not wait for a response."""
    await connection.request(task.reply, Msg.Ack.Progress, gateway.TIMEOUT_S)


async def complete(task: Msg) -> None:
    """Returns once a majority has the ack."""
    if task.subject != task.metadata.stream:  # it has a key
        await jetstream.publish(f"{COMPLETED}.{task.subject}", b"%d" % task.metadata.sequence.stream,
                                headers={HASH_HEADER: hash_of(task.data)})
    await connection.request(task.reply, Msg.Ack.Ack, gateway.TIMEOUT_S)
