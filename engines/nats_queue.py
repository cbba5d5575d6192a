"""The queue's HTTP API on NATS JetStream. A queue is a replicated stream, and its workers share one consumer."""

import itertools
import time
from dataclasses import dataclass

import gateway
import msgspec
from aiohttp import web
from gateway import Problem, connection, jetstream, log, unsupported, unsupported_route
from nats.aio.msg import Msg
from nats.errors import Error as NatsError
from nats.js.api import AckPolicy, DiscardPolicy, RetentionPolicy
from nats.js.errors import APIError, NotFoundError
from queue_requests import Acks, Extend, Held, Lease, body_of, queue_of, task_of

CONSUMER = "workers"
LEASE_S = 5
MAX_ATTEMPTS = 5
MAX_LENGTH = 100_000
MAX_QUEUES = 100
MAX_LEASES = 1000  # per queue
# A pull is lost when the leader changes, so a long wait consists of short ones. Their length divides no lease or
# backoff, because NATS 2.9 has miscounted attempts when a pull expired together with one.
PULL_S = 0.77


def stream_of(queue: str) -> str:
    return "queue-" + queue.replace(".", "~")  # NATS reserves the dot


def respond(body: object, status: int = 200) -> web.Response:
    return web.Response(status=status, body=msgspec.json.encode(body) + b"\n", content_type="application/json")


async def create(stream: str) -> None:
    # ANCHOR: settings
    await jetstream.add_stream(
        name=stream,
        num_replicas=gateway.REPLICAS,
        retention=RetentionPolicy.WORK_QUEUE,  # keep until acked
        duplicate_window=gateway.DUPLICATE_WINDOW_S,
        max_msgs=MAX_LENGTH,
        discard=DiscardPolicy.NEW,  # when full, reject new tasks
    )
    await jetstream.add_consumer(
        stream,
        durable_name=CONSUMER,
        ack_policy=AckPolicy.EXPLICIT,
        ack_wait=LEASE_S,
        max_deliver=MAX_ATTEMPTS,
        max_ack_pending=MAX_LEASES,
    )
    # ANCHOR_END: settings


def check_visibility(visibility_ms: int | None) -> None:
    if visibility_ms not in (None, LEASE_S * 1000):
        raise unsupported("leases of different lengths", f"Set visibility_ms to {LEASE_S * 1000}.")


async def pull(stream: str, wait_s: float) -> Msg | None:
    """Unlike the library's fetch(), this distinguishes an empty queue from a cluster that does not respond."""
    options = {"expires": int(wait_s * 1e9)} if wait_s > 0.01 else {"no_wait": True}
    message = await connection.request(
        f"$JS.API.CONSUMER.MSG.NEXT.{stream}.{CONSUMER}",
        msgspec.json.encode({"batch": 1, **options}),
        timeout=PULL_S + gateway.TIMEOUT_S,
        old_style=True,
    )
    if message.reply:
        return message
    status = message.headers or {}
    if status.get("Status") not in ("404", "408"):
        raise NatsError(status.get("Description"))
    return None


@dataclass
class Delivery:
    queue: str
    task: str
    worker: str
    message: Msg
    expires: float  # by time.monotonic()


class Queues:
    def __init__(self) -> None:
        self.created: set[str] = set()
        # NATS accepts an ack after the lease has expired, so the gateway does the fencing.
        self.deliveries: dict[str, Delivery] = {}
        incarnation = time.time_ns()
        self.tokens = (f"{incarnation}-{number}" for number in itertools.count(1))

    async def open(self, queue: str) -> str:
        """Returns the queue's stream, which is created on first use."""
        stream = stream_of(queue)
        if stream not in self.created:
            try:
                await jetstream.consumer_info(stream, CONSUMER)
            except NotFoundError:
                if (await jetstream.account_info()).streams >= MAX_QUEUES:
                    raise Problem(429, "too_many_queues", f"There are already {MAX_QUEUES} queues.") from None
                await create(stream)
            self.created.add(stream)
        return stream

    async def enqueue(self, request: web.Request) -> web.Response:
        queue, task = queue_of(request), await task_of(request)
        headers = {"Nats-Msg-Id": task.idempotency_key} if task.idempotency_key else None
        try:
            stored = await jetstream.publish(await self.open(queue), bytes(task.payload), headers=headers)
        except APIError as error:
            if error.description == "maximum messages exceeded":
                raise Problem(429, "queue_full", "The queue is full. Try again later.") from error
            raise
        log.info("%s: task %d %s", queue, stored.seq, "was already stored" if stored.duplicate else "enqueued")
        return respond({"ids": [str(stored.seq)]}, 201)

    async def lease(self, request: web.Request) -> web.Response:
        queue, body = queue_of(request), await body_of(request, Lease)
        check_visibility(body.visibility_ms)
        deadline = time.monotonic() + body.wait_ms / 1000
        stream = await self.open(queue)
        while not (message := await pull(stream, min(PULL_S, deadline - time.monotonic()))):
            if time.monotonic() >= deadline or request.transport is None:
                return respond({"tasks": []})
        now, token = time.monotonic(), next(self.tokens)
        task, attempt = str(message.metadata.sequence.stream), message.metadata.num_delivered
        self.deliveries = {
            key: old
            for key, old in self.deliveries.items()
            if old.expires > now and (old.queue, old.task) != (queue, task)
        }
        self.deliveries[token] = Delivery(queue, task, body.worker, message, now + LEASE_S)
        log.info("%s: task %s leased to %s attempt %d", queue, task, body.worker, attempt)
        leased = {
            "id": task,
            "lease": token,
            "attempt": attempt,
            "max_attempts": MAX_ATTEMPTS,
            "expires_at_ms": int(time.time() * 1000) + LEASE_S * 1000,
            "payload": msgspec.Raw(message.data),
        }
        return respond({"tasks": [leased]})

    def held(self, queue: str, task: str, token: str) -> Delivery:
        delivery = self.deliveries.get(token)
        if not delivery or (delivery.queue, delivery.task) != (queue, task) or delivery.expires <= time.monotonic():
            raise Problem(409, "stale_lease", "The task is no longer held under this lease. Nothing was changed.")
        return delivery

    async def complete(self, queue: str, task: str, token: str) -> None:
        delivery = self.held(queue, task, token)
        await delivery.message.ack_sync(gateway.TIMEOUT_S)
        self.deliveries.pop(token, None)
        log.info("%s: task %s completed by %s", queue, task, delivery.worker)

    async def ack(self, request: web.Request) -> web.Response:
        await self.complete(queue_of(request), request.match_info["task"], (await body_of(request, Held)).lease)
        return web.Response(status=204)

    async def ack_many(self, request: web.Request) -> web.Response:
        queue = queue_of(request)
        done, refused = [], []
        for ack in (await body_of(request, Acks)).tasks:
            try:
                await self.complete(queue, ack.id, ack.lease)
                done.append(ack.id)
            except Problem as problem:
                refused.append({"id": ack.id, "reason": problem.reason})
        return respond({"done": done, "refused": refused})

    async def nack(self, request: web.Request) -> web.Response:
        body = await body_of(request, Held)
        message = self.held(queue_of(request), request.match_info["task"], body.lease).message
        del self.deliveries[body.lease]
        await message.nak(delay=2 ** (message.metadata.num_delivered - 1))  # if this is lost, the lease expires
        return web.Response(status=204)

    async def extend(self, request: web.Request) -> web.Response:
        body = await body_of(request, Extend)
        check_visibility(body.visibility_ms)
        delivery = self.held(queue_of(request), request.match_info["task"], body.lease)
        expires = time.monotonic() + LEASE_S
        # The library's in_progress() would not wait for a response.
        await connection.request(delivery.message.reply, Msg.Ack.Progress, gateway.TIMEOUT_S)
        delivery.expires = expires
        return web.Response(status=204)


async def inspect(request: web.Request) -> web.Response:
    queue = queue_of(request)
    try:
        info = await gateway.stream_info(stream_of(queue))
    except NotFoundError:
        raise Problem(404, "no_such_queue", "There is no such queue. Enqueue a task to create it.") from None
    counts = {"stored": info.state.messages, "completed": info.state.last_seq - info.state.messages}
    return respond({"queue": queue, "leader": info.cluster and info.cluster.leader, **counts})


def main() -> None:
    queues = Queues()
    routes = [
        web.get("/queues/{queue}", inspect),
        web.post("/queues/{queue}/tasks", queues.enqueue),
        web.post("/queues/{queue}/leases", queues.lease),
        web.post("/queues/{queue}/acks", queues.ack_many),
        web.post("/queues/{queue}/tasks/{task}/ack", queues.ack),
        web.post("/queues/{queue}/tasks/{task}/nack", queues.nack),
        web.post("/queues/{queue}/tasks/{task}/extend", queues.extend),
        unsupported_route("GET", "/{page:(state|metrics|queues)?}", "the dashboard, metrics or listing queues"),
        unsupported_route("PUT", "/queues/{queue}", "settings per queue"),
        unsupported_route("GET", "/queues/{queue}/tasks/{task}", "looking up a task"),
        unsupported_route("*", "/queues/{queue}/dead{rest:.*}", "listing, retrying or deleting dead letters"),
    ]
    gateway.serve(__doc__, routes)


if __name__ == "__main__":
    main()
