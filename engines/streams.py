"""Reads and writes on JetStream whose results can be passed on to a client as they are.

Deduplication does not use the Nats-Msg-Id header. NATS remembers that ID only for a fixed time, and the gateways must
recognize it for as long as they have its message. Instead, each ID gets its own subject, and a write requires that
subject to be empty.
"""

import contextlib
import hashlib

from gateway import jetstream
from nats.errors import Error as NatsError
from nats.js.api import Header, RawStreamMsg, StreamInfo
from nats.js.errors import APIError, NotFoundError

REPLICAS = 3
NO_MESSAGE = 10037  # JetStream's error codes
DELETE_FAILED = 10057


def subjects_of(stream: str) -> list[str]:
    return [stream, f"{stream}.>"]


def subject_of(stream: str, key: str) -> str:
    return f"{stream}.{hashlib.sha256(key.encode()).hexdigest()}"


async def info(stream: str) -> StreamInfo | None:
    """None if there is no such stream. While it has no leader, any node may respond from stale state."""
    try:
        found = await jetstream.stream_info(stream)
    except NotFoundError:
        with contextlib.suppress(NotFoundError):
            await jetstream.find_stream_name_by_subject(stream)  # only the cluster's leader responds
            raise NatsError("a node has not loaded the stream yet") from None
        return None
    if not (found.cluster and found.cluster.leader):
        raise NatsError("the stream has no leader")
    return found


async def settle(stream: str) -> None:
    """Returns once the leader has applied every earlier write, including one that timed out. This needs a majority.

    A read alone does not pass through the Raft log, so this asks to delete message 0, which never exists.
    """
    try:
        await jetstream.delete_msg(stream, 0)
    except APIError as error:
        if (error.err_code, error.description) != (DELETE_FAILED, "no message found"):
            raise


async def find(stream: str, subject: str) -> RawStreamMsg | None:
    await settle(stream)
    try:
        return await jetstream.get_last_msg(stream, subject)
    except NotFoundError as error:
        if error.err_code != NO_MESSAGE:
            raise
        return None


async def append_once(subject: str, body: bytes) -> int:
    """Returns the message's sequence number once a majority has it. Raises if the subject is not empty."""
    return (await jetstream.publish(subject, body, headers={Header.EXPECTED_LAST_SUBJECT_SEQUENCE.value: "0"})).seq
