"""The queue on the small host: its configuration, and the routes that producers and workers need."""

import asyncio
import base64
import json
import re
import subprocess
import sys
import time

from .api import BadRequest, Request, Response, Route, json_response, problem
from .host import Host, MakeCore
from .log import Json, stop
from .options import read_options

CONFIG = {"max_queue_length": 100_000, "default_attempts": 5, "backoff_ms": 1000, "max_backoff_ms": 300_000,
          "max_keys": 1_000_000, "key_window_ms": 3_600_000,
          "max_waiting": 512}  # long polls; this host has no more connections than that
MAX_PAYLOAD_BYTES = 64 * 2**10
MAX_BATCH = 100
MAX_DEPTH = 64
POLL_S = 0.1
PROBE_TIMEOUT_S = 60
NUMBERS = {  # the lowest value, the highest value and the default
    "delay_ms": (0, 604_800_000, 0),
    "max_attempts": (1, 100, CONFIG["default_attempts"]),
    "max": (1, MAX_BATCH, 1),
    "visibility_ms": (1, 3_600_000, 30_000),
    "wait_ms": (0, 30_000, 0),
}
REFUSALS = {
    "no_such_task": (404, "This queue has no such task."),
    "stale_lease": (409, "The task is completed, or no longer held under this lease."),
    "key_reused": (422, "This idempotency key was already used with another payload; use a new key for a new task."),
    "queue_full": (429, "The queue is full; retry later."),
    "too_many_keys": (429, "The limit of idempotency keys is reached; retry when old keys have expired."),
}


class QueueHost(Host):
    def start_core(self, recovered: Json, incarnation: int) -> None:
        if recovered["log"] and lacks_log():
            stop(f"{self.options.data_dir} holds tasks, but this core has no log and would ignore them. "
                 "No tasks were changed. Choose another --data-dir.")
        # Lease tokens contain the incarnation. A new or restored folder repeats the count, but not the time.
        super().start_core(recovered, max(incarnation, time.time_ns() // 1000))

    def routes(self) -> list[Route]:
        return [
            ("POST", "/queues/{queue}/tasks", self.enqueue),
            ("POST", "/queues/{queue}/leases", self.lease),
            ("POST", "/queues/{queue}/tasks/{id}/{verb}", self.update_lease),
        ]

    async def enqueue(self, request: Request, queue: str) -> Response:
        body = json_in(request, "Idempotency-Key")
        tasks = fields(body, "tasks")["tasks"] if isinstance(body, dict) and "tasks" in body else [body]
        if not isinstance(tasks, list) or not 1 <= len(tasks) <= MAX_BATCH:
            raise BadRequest(f'"tasks" must be an array of 1 to {MAX_BATCH} tasks.')
        new = list(map(new_task, tasks))
        if (header := request.headers.get("idempotency-key")) is not None:
            key = checked_idempotency_key(re.sub(r'^"(.*)"$', r"\1", header))
            if len(new) != 1 or new[0]["key"] not in ("", key):
                raise BadRequest("Idempotency-Key needs exactly one task, with no other idempotency_key.")
            new[0]["key"] = key
        return response_to(await self.ask({"type": "enqueue", "queue": checked_name("queue", queue), "tasks": new}))

    async def lease(self, request: Request, queue: str) -> Response:
        body = fields(json_in(request), "worker", "max", "visibility_ms", "wait_ms")
        checked_name("worker", body["worker"])
        command = {"type": "lease", "queue": checked_name("queue", queue), **body}
        deadline = time.monotonic() + body["wait_ms"] / 1000
        result = await self.ask(command)
        # The stages ignore wait_ms and answer at once. Without this loop, an idle worker would spin.
        while result.get("tasks") == [] and time.monotonic() < deadline:
            await asyncio.sleep(POLL_S)
            result = await self.ask(command | {"wait_ms": 0})
        return response_to(result)

    async def update_lease(self, request: Request, queue: str, task: str, verb: str) -> Response:
        if verb not in ("ack", "nack", "extend") or not re.fullmatch(r"[0-9]{1,20}", task):
            raise BadRequest("The path must end with a task's ID and /ack, /nack or /extend.", 404)
        body = fields(json_in(request), "lease", *(["visibility_ms"] if verb == "extend" else []))
        token = re.fullmatch(r"([0-9]{1,20})-([0-9]{1,20})", str(body.pop("lease")))
        if not token:
            raise BadRequest('"lease" must be the token that came with the task, such as "3-17".')
        held = {"task": task, "lease": {"incarnation": token[1], "number": token[2]}}
        return response_to(await self.ask({"type": verb, "queue": checked_name("queue", queue), "held": held, **body}))


def lacks_log() -> bool:
    """Whether this program's core, on an empty disk, acknowledges a task without a write.

    It runs in another process, so that the task cannot stay behind in a global variable."""
    empty = {"snapshot": [], "covered": "0", "log": [], "last_control": "0", "last_bulk": "0"}
    command = {"type": "enqueue", "queue": "probe", "tasks": [new_task({"payload": 0})]}
    now = {"mono": "0", "wall": "0"}
    lines = [{"now": now, "config": CONFIG, "seed": "1",
              "input": {"type": "start", "recovered": empty, "incarnation": "1"}},
             {"now": now, "input": {"type": "request", "session": "1", "request": "1", "command": command}},
             {"now": now | {"mono": str(60 * 10**6)}, "input": {"type": "timeout"}}]
    output = subprocess.run([sys.executable, "-B", sys.argv[0]], input="\n".join(map(json.dumps, lines)),
                            capture_output=True, text=True, timeout=PROBE_TIMEOUT_S, check=False).stdout
    readies = [json.loads(line)["ready"] for line in output.splitlines() if line.startswith('{"ready"')]
    results = [reply["result"]["type"] for ready in readies for reply in ready["replies"]]
    return "enqueued" in results and not any(ready["writes"] for ready in readies)


def json_in(request: Request, *accepted_headers: str) -> object:
    request.check_write_headers(*accepted_headers)
    request.parameters({})
    try:
        value = json.loads(request.body.decode("utf-8-sig"))
        json.dumps(value, allow_nan=False)  # Python's parser accepts NaN, but a worker's parser may not
    except (ValueError, RecursionError) as error:
        raise BadRequest(f"The body must be JSON in UTF-8: {error}.") from None
    return value


def fields(value: object, required: str, *optional: str) -> Json:
    """Checks an object's members, and fills in the defaults of its numbers."""
    if not isinstance(value, dict) or required not in value:
        raise BadRequest(f'Expected an object with the member "{required}".')
    if unknown := value.keys() - {required, *optional}:
        raise BadRequest(f'The member "{min(unknown)}" is unknown.')
    for name in NUMBERS.keys() & optional:
        low, high, default = NUMBERS[name]
        number = value.setdefault(name, default)
        if type(number) is not int or not low <= number <= high:
            raise BadRequest(f'"{name}" must be an integer from {low} to {high}.')
    return value


def checked_name(kind: str, name: object) -> str:
    if not isinstance(name, str) or not re.fullmatch(r"[\w-][\w.-]{0,99}", name, re.ASCII):
        raise BadRequest(f"A {kind}'s name has 1 to 100 letters, digits, '-', '_' and '.', and no '.' first.")
    return name


def checked_idempotency_key(key: object) -> str:
    if not isinstance(key, str) or not re.fullmatch(r"[!-~]{1,200}", key):
        raise BadRequest("An idempotency key has 1 to 200 visible ASCII characters.")
    return key


def check_depth(value: object, depth: int = 0) -> None:
    """A payload that is too deeply nested to encode would fail every lease request that includes it."""
    if depth > MAX_DEPTH:
        raise BadRequest(f"A payload is nested more than {MAX_DEPTH} levels deep.")
    if isinstance(value, dict | list):
        for item in value.values() if isinstance(value, dict) else value:
            check_depth(item, depth + 1)


def new_task(value: object) -> Json:
    task = fields(value, "payload", "delay_ms", "max_attempts", "idempotency_key")
    key = checked_idempotency_key(task.pop("idempotency_key")) if "idempotency_key" in task else ""
    check_depth(task["payload"])
    payload = json.dumps(task["payload"], ensure_ascii=False, separators=(",", ":")).encode(errors="backslashreplace")
    if len(payload) > MAX_PAYLOAD_BYTES:
        raise BadRequest(f"A payload exceeds {MAX_PAYLOAD_BYTES} bytes.", 413)
    return task | {"payload": base64.b64encode(payload).decode(), "key": key}


def leased_task(task: Json) -> Json:
    return {"id": task["task"], "lease": "{incarnation}-{number}".format(**task["lease"]),
            "attempt": task["attempt"], "max_attempts": task["max_attempts"],
            "expires_at_ms": int(task["expires_at"]) // 1000, "payload": json.loads(base64.b64decode(task["payload"]))}


def response_to(result: Json) -> Response:
    match result["type"]:
        case "enqueued":
            return json_response(201, {"ids": result["tasks"]})
        case "leased":
            return json_response(200, {"tasks": list(map(leased_task, result["tasks"]))})
        case "done":
            return Response(204)
    status, detail = REFUSALS.get(result["reason"], (400, "This core does not support the request."))
    reused = {name: result[field] for name, field in (("idempotency_key", "key"), ("id", "task")) if field in result}
    return problem(status, result["reason"], f"{detail} Nothing was changed.", **reused)


def main(make_core: MakeCore) -> None:
    QueueHost(read_options("queue", 4100, has_peers=False), make_core, CONFIG).run()
