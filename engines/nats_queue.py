"""The queue's HTTP API on NATS JetStream. The gateway keeps the leases, because NATS accepts late acks."""

import asyncio
import contextlib
import itertools
import time
from dataclasses import dataclass

import gateway
import msgspec
import queue_streams
import streams
from aiohttp import web
from gateway import UNAVAILABLE, Problem, log, unsupported, unsupported_route
from nats.aio.msg import Msg
from queue_requests import Acks, Extend, Held, Lease, body_of, checked_name, queue_of, task_id_of, task_of
from queue_streams import LEASE_S, MAX_ATTEMPTS, stream_of

TIMER_SKEW_S = 1  # NATS starts a lease's timer before the gateway does, by less than this


def respond(body: object, status: int = 200) -> web.Response:
    return web.Response(status=status, body=msgspec.json.encode(body) + b"\n", content_type="application/json")


def check_visibility(visibility_ms: int | None) -> None:
    if visibility_ms not in (None, LEASE_S * 1000):
        raise unsupported("leases of different lengths", f"Set visibility_ms to {LEASE_S * 1000}.")


@dataclass
class Delivery:
    token: str
    worker: str
    message: Msg
    expires: float  # by time.monotonic()


class Unclaimed:
    """Tasks that NATS delivered for a worker that had disconnected. Returning them would use up an attempt."""

    def __init__(self) -> None:
        self.queues: dict[str, list[tuple[Msg, asyncio.Task[None]]]] = {}

    def keep(self, queue: str, message: Msg) -> None:
        async def keep_leased() -> None:
            while True:
                with contextlib.suppress(*UNAVAILABLE):
                    await queue_streams.extend(message)
                await asyncio.sleep(LEASE_S / 3)

        self.queues.setdefault(queue, []).append((message, asyncio.create_task(keep_leased())))

    async def take(self, queue: str) -> Msg | None:
        if not self.queues.get(queue):
            return None
        message, keeper = self.queues[queue].pop(0)
        keeper.cancel()
        await queue_streams.extend(message)
        return message


class Leases:
    def __init__(self) -> None:
        self.unclaimed = Unclaimed()
        self.deliveries: dict[tuple[str, int], Delivery] = {}  # by queue and task
        incarnation = time.time_ns()
        self.tokens = (f"{incarnation}-{number}" for number in itertools.count(1))

    def seconds_left(self, queue: str, task: int) -> float:
        delivery = self.deliveries.get((queue, task))
        return max(0, delivery.expires - time.monotonic()) if delivery else 0

    async def grant(self, queue: str, worker: str, message: Msg) -> Delivery | None:
        """After an election, NATS may deliver a task that is still leased. No worker gets such a task."""
        task, expires = message.metadata.sequence.stream, time.monotonic() + LEASE_S
        if (left := self.seconds_left(queue, task)) < TIMER_SKEW_S:
            await asyncio.sleep(left)
        if self.seconds_left(queue, task):
            return None
        self.deliveries = {key: old for key, old in self.deliveries.items() if self.seconds_left(*key)}
        self.deliveries[queue, task] = Delivery(next(self.tokens), worker, message, expires)
        return self.deliveries[queue, task]

    async def lease(self, request: web.Request) -> web.Response:
        queue, body = queue_of(request), await body_of(request, Lease)
        worker = checked_name(body.worker)
        check_visibility(body.visibility_ms)
        deadline = time.monotonic() + body.wait_ms / 1000
        while True:
            wait_s = deadline - time.monotonic()
            message = await self.unclaimed.take(queue) or await queue_streams.pull(stream_of(queue), wait_s)
            if message and (delivery := await self.grant(queue, worker, message)):
                if request.transport is not None:
                    break
                delivery.expires = 0
                self.unclaimed.keep(queue, message)
            if request.transport is None or (not message and time.monotonic() >= deadline):
                return respond({"tasks": []})
        task, attempt = message.metadata.sequence.stream, message.metadata.num_delivered
        log.info("%s: task %d leased to %s attempt %d", queue, task, worker, attempt)
        leased = {
            "id": str(task),
            "lease": delivery.token,
            "attempt": attempt,
            "max_attempts": MAX_ATTEMPTS,
            "expires_at_ms": int((time.time() + self.seconds_left(queue, task)) * 1000),
            "payload": msgspec.Raw(message.data),
        }
        return respond({"tasks": [leased]})

    async def held(self, queue: str, task: int, token: str) -> Delivery:
        if self.seconds_left(queue, task) and self.deliveries[queue, task].token == token:
            return self.deliveries[queue, task]
        with contextlib.suppress(*UNAVAILABLE):
            info = await streams.info(stream_of(queue))
            if not info or not 0 < task <= info.state.last_seq:
                raise Problem(404, "no_such_task", "This queue has no such task. Nothing was changed.")
        raise Problem(409, "stale_lease", "The task is no longer held under this lease. Nothing was changed.")

    async def complete(self, queue: str, task: int, token: str) -> None:
        delivery = await self.held(queue, task, token)
        # Nobody else may get the task while its key and its ack are being written.
        delivery.expires = max(delivery.expires, time.monotonic() + 2 * gateway.TIMEOUT_S)
        await queue_streams.complete(delivery.message)
        delivery.expires = 0
        log.info("%s: task %d completed by %s", queue, task, delivery.worker)

    async def ack(self, request: web.Request) -> web.Response:
        await self.complete(queue_of(request), task_id_of(request), (await body_of(request, Held)).lease)
        return web.Response(status=204)

    async def ack_many(self, request: web.Request) -> web.Response:
        queue = queue_of(request)
        done, refused = [], []
        for ack in (await body_of(request, Acks)).tasks:
            try:
                await self.complete(queue, int(ack.id), ack.lease)
                done.append(ack.id)
            except Problem as problem:
                refused.append({"id": ack.id, "reason": problem.reason})
        return respond({"done": done, "refused": refused})

    async def nack(self, request: web.Request) -> web.Response:
        delivery = await self.held(queue_of(request), task_id_of(request), (await body_of(request, Held)).lease)
        delivery.expires = 0
        # If this is lost, NATS redelivers the task when its own timer expires.
        await delivery.message.nak(delay=2 ** (delivery.message.metadata.num_delivered - 1))
        return web.Response(status=204)

    async def extend(self, request: web.Request) -> web.Response:
        queue, task, body = queue_of(request), task_id_of(request), await body_of(request, Extend)
        check_visibility(body.visibility_ms)
        message, expires = (await self.held(queue, task, body.lease)).message, time.monotonic() + LEASE_S
        await queue_streams.extend(message)
        (await self.held(queue, task, body.lease)).expires = expires  # the lease may have ended meanwhile
        return web.Response(status=204)


async def enqueue(request: web.Request) -> web.Response:
    queue, task = queue_of(request), await task_of(request)
    number = await queue_streams.enqueue(stream_of(queue), bytes(task.payload), task.idempotency_key)
    log.info("%s: task %d stored", queue, number)
    return respond({"ids": [str(number)]}, 201)


async def inspect(request: web.Request) -> web.Response:
    queue = queue_of(request)
    if not (info := await streams.info(stream_of(queue))):
        raise Problem(404, "no_such_queue", "There is no such queue. Enqueue a task to create it.")
    counts = {"stored": info.state.messages, "completed": info.state.last_seq - info.state.messages}
    return respond({"queue": queue, "leader": info.cluster and info.cluster.leader, **counts})


def main() -> None:
    leases = Leases()
    routes = [
        web.get("/queues/{queue}", inspect),
        web.post("/queues/{queue}/tasks", enqueue, name="enqueue"),
        web.post("/queues/{queue}/leases", leases.lease),
        web.post("/queues/{queue}/acks", leases.ack_many),
        web.post("/queues/{queue}/tasks/{task}/ack", leases.ack),
        web.post("/queues/{queue}/tasks/{task}/nack", leases.nack),
        web.post("/queues/{queue}/tasks/{task}/extend", leases.extend),
        unsupported_route("GET", "/{page:(state|metrics|queues|openapi.yaml)?}", "the dashboard, metrics or listings"),
        unsupported_route("PUT", "/queues/{queue}", "settings per queue"),
        unsupported_route("GET", "/queues/{queue}/tasks/{task}", "looking up a task"),
        unsupported_route("*", "/queues/{queue}/dead{rest:.*}", "listing, retrying or deleting dead letters"),
    ]
    gateway.serve(__doc__, routes)


if __name__ == "__main__":
    main()
