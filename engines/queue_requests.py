"""The request bodies of the queue's HTTP API (examples/01-queue/programs/openapi.yaml)."""

import re
from itertools import accumulate
from typing import Annotated, TypeVar

import msgspec
from aiohttp import web
from gateway import Problem, unsupported
from msgspec import Meta, Raw

NAME = r"^[A-Za-z0-9_-][A-Za-z0-9._-]{0,99}\Z"
KEY = r"^[!-~]{1,200}\Z"
MAX_PAYLOAD_BYTES = 65_536
MAX_PAYLOAD_DEPTH = 31


class Body(msgspec.Struct, forbid_unknown_fields=True):
    pass


class Task(Body):
    payload: Raw = Raw()
    idempotency_key: str | None = None
    delay_ms: int = 0
    max_attempts: int | None = None


class Enqueue(Task):
    tasks: Annotated[list[Task], Meta(min_length=1)] | None = None


class Lease(Body):
    worker: Annotated[str, Meta(pattern=NAME)]
    max: Annotated[int, Meta(ge=1, le=100)] = 1
    visibility_ms: int | None = None
    wait_ms: Annotated[int, Meta(ge=0, le=30_000)] = 0


class Held(Body):
    lease: str


class Extend(Held):
    visibility_ms: int | None = None


class Ack(Held):
    id: str


class Acks(Body):
    tasks: Annotated[list[Ack], Meta(min_length=1, max_length=100)]


B = TypeVar("B", bound=Body)


def invalid(detail: str) -> Problem:
    return Problem(400, "bad_request", f"{detail}. Nothing was changed.")


def queue_of(request: web.Request) -> str:
    queue = request.match_info["queue"]
    if not re.match(NAME, queue):
        raise Problem(400, "bad_name", "A name is 1 to 100 letters, digits, '-', '_' and '.', without a leading '.'.")
    return queue


async def body_of(request: web.Request, shape: type[B]) -> B:
    try:
        return msgspec.json.decode((await request.read()).decode("utf-8-sig"), type=shape)
    except (msgspec.DecodeError, UnicodeError, RecursionError) as error:
        raise invalid(f"The body is not the expected JSON in UTF-8: {error}") from error


def depth_of(payload: bytes) -> int:
    without_strings = re.sub(rb'"(?:[^"\\]|\\.)*"', b"", payload)
    return max(accumulate((byte in b"[{") - (byte in b"]}") for byte in without_strings), default=0)


async def task_of(request: web.Request) -> Task:
    body = await body_of(request, Enqueue)
    if body.tasks and body != Enqueue(tasks=body.tasks):
        raise invalid("A body with tasks cannot have other fields")
    task, *others = body.tasks or [body]
    if others:
        raise unsupported("atomic batches", "Send one task per request.")
    if task.delay_ms or task.max_attempts is not None:
        raise unsupported("delay_ms or max_attempts on a task")
    if len(task.payload) > MAX_PAYLOAD_BYTES:
        raise Problem(413, "payload_too_large", f"The payload is larger than {MAX_PAYLOAD_BYTES} bytes.")
    if not task.payload or depth_of(bytes(task.payload)) > MAX_PAYLOAD_DEPTH:
        raise invalid(f"A task needs a payload, at most {MAX_PAYLOAD_DEPTH} levels deep")
    for header in request.headers.getall("Idempotency-Key", []):
        key = re.sub(r'^"(.*)"$', r"\1", header)
        if task.idempotency_key not in (None, key):
            raise invalid("The request has two different idempotency keys")
        task.idempotency_key = key
    if task.idempotency_key is not None and not re.match(KEY, task.idempotency_key):
        raise invalid("An idempotency key is 1 to 200 visible ASCII characters")
    return task
