"""The request bodies of the queue's HTTP API (examples/01-queue/programs/openapi.yaml)."""

import re
from itertools import accumulate
from typing import Annotated

import msgspec
import strict_json
from aiohttp import web
from gateway import Problem, invalid, unsupported
from msgspec import Meta, Raw

NAME = r"^[A-Za-z0-9_-][A-Za-z0-9._-]{0,99}\Z"
KEY = r"^[!-~]{1,200}\Z"
TASK_ID = r"^[0-9]{1,20}\Z"
MAX_PAYLOAD_BYTES = 65_536
MAX_PAYLOAD_DEPTH = 31

Visibility = Annotated[int, Meta(ge=1, le=3_600_000)]


class Body(msgspec.Struct, forbid_unknown_fields=True):
    pass


class Task(Body):
    payload: Raw = Raw()
    idempotency_key: str | None = None
    delay_ms: Annotated[int, Meta(ge=0, le=604_800_000)] = 0
    max_attempts: Annotated[int, Meta(ge=1, le=100)] | None = None


class Enqueue(Task):
    tasks: Annotated[list[Task], Meta(min_length=1, max_length=100)] | None = None


class Lease(Body):
    worker: str
    max: Annotated[int, Meta(ge=1, le=100)] = 1
    visibility_ms: Visibility | None = None
    wait_ms: Annotated[int, Meta(ge=0, le=30_000)] = 0


class Held(Body):
    lease: Annotated[str, Meta(pattern=r"^[0-9]{1,20}-[0-9]{1,20}\Z")]


class Extend(Held):
    visibility_ms: Visibility | None = None


class Ack(Held):
    id: Annotated[str, Meta(pattern=TASK_ID)]


class Acks(Body):
    tasks: Annotated[list[Ack], Meta(min_length=1, max_length=100)]


def checked_name(name: str) -> str:
    if not re.match(NAME, name):
        raise Problem(400, "bad_name", "A name is 1 to 100 letters, digits, '-', '_' and '.', without a leading '.'.")
    return name


def queue_of(request: web.Request) -> str:
    queue = checked_name(request.match_info["queue"])
    if request.query_string:
        raise invalid("This request takes no query parameters")
    return queue


def task_id_of(request: web.Request) -> int:
    if not re.match(TASK_ID, request.match_info["task"]):
        raise Problem(404, "no_such_task", "A task's ID is a number. Nothing was changed.")
    return int(request.match_info["task"])


async def body_of[B: Body](request: web.Request, shape: type[B]) -> B:
    try:
        text = (await request.read()).decode("utf-8-sig")
        return strict_json.decode(text, msgspec.json.Decoder(shape, strict=False))
    except ValueError as error:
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
    if headers := request.headers.getall("Idempotency-Key", []):
        key = re.sub(r'^"(.*)"$', r"\1", headers[0])
        if len(headers) > 1 or task.idempotency_key not in (None, key):
            raise invalid("The request has more than one idempotency key")
        task.idempotency_key = key
    if task.idempotency_key is not None and not re.match(KEY, task.idempotency_key):
        raise invalid("An idempotency key is 1 to 200 visible ASCII characters")
    return task
