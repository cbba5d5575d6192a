"""What both NATS adapters share: flags, the connection to the cluster, error responses and health checks."""

import argparse
import json
import logging
import os
import re
import sys
from collections.abc import AsyncIterator, Iterable
from http import HTTPStatus
from pathlib import Path

from aiohttp import web
from aiohttp.typedefs import Handler
from nats.aio.client import Client
from nats.errors import Error as NatsError

EXAMPLES = Path(__file__).resolve().parents[1] / "examples"
HOSTS = ("127.0.0.1", "localhost", *os.environ.get("LAB_ALLOW_HOSTS", "").lower().replace(",", " ").split())
TIMEOUT_S = 2  # of one request to NATS
UNAVAILABLE = (NatsError, TimeoutError)
WRITE_CONDITIONS = ("If-Match", "If-None-Match", "If-Unmodified-Since", "If", "Content-Range", "Range")

log = logging.getLogger("gateway")
connection = Client()
jetstream = connection.jetstream(timeout=TIMEOUT_S)


class Problem(Exception):
    """An error response in the format of the course's own servers."""

    def __init__(self, status: int, reason: str, detail: str, outcome: str = "not_done", **more: str) -> None:
        super().__init__(detail)
        self.status = status
        self.reason = reason
        self.outcome = outcome
        self.more = more

    def response(self) -> web.Response:
        body = {"type": "about:blank", "title": HTTPStatus(self.status).phrase, "status": self.status}
        body |= {"detail": str(self), "reason": self.reason, "outcome": self.outcome, **self.more}
        headers = {"Retry-After": "1"} if self.status in (429, 503) else {}
        return web.Response(
            status=self.status, text=json.dumps(body) + "\n", content_type="application/problem+json", headers=headers
        )


def outage(error: Exception) -> str:
    return f"NATS is unavailable ({error}). It needs two nodes to elect a leader, and all three to add a queue or room."


def invalid(detail: str) -> Problem:
    return Problem(400, "bad_request", f"{detail}. Nothing was changed.")


def unsupported(what: str, advice: str = "Run without --engine to use it.") -> Problem:
    return Problem(501, "unsupported", f"The NATS engine does not support {what}. Nothing was changed. {advice}")


def unsupported_route(method: str, path: str, what: str) -> web.RouteDef:
    async def reject(_: web.Request) -> web.Response:
        raise unsupported(what)

    return web.route(method, path, reject)


def file_route(path: str, file: Path) -> web.RouteDef:
    async def send(_: web.Request) -> web.FileResponse:
        return web.FileResponse(file, headers={"Cache-Control": "no-cache"})

    return web.get(path, send)


def check_headers(request: web.Request) -> None:
    """Ignoring one of these would do something other than what the client asked for."""
    if [value.lower() for value in request.headers.getall("Content-Encoding", ["identity"])] != ["identity"]:
        raise Problem(415, "bad_request", "Compressed bodies are not supported: remove the Content-Encoding.")
    if request.method in ("GET", "HEAD", "OPTIONS"):
        return
    for name in (
        WRITE_CONDITIONS if request.match_info.route.name == "enqueue" else (*WRITE_CONDITIONS, "Idempotency-Key")
    ):
        if name in request.headers:
            raise invalid(f"The {name} header is not supported for this request")


def check_origin(request: web.Request) -> None:
    """Keeps other websites from using the gateway through the reader's browser."""
    host = request.headers.get("Host", "localhost" if request.version == (1, 0) else "")
    if re.sub(r":\d+$", "", host).lower() not in HOSTS:
        advice = "To allow it, run ./lab down, then repeat ./lab up with its name in LAB_ALLOW_HOSTS."
        raise Problem(421, "bad_request", f"This gateway does not accept that Host header. {advice}")
    if request.headers.get("Origin") not in (None, f"http://{host}", f"https://{host}"):
        raise Problem(403, "bad_request", "The Origin header does not match the Host header.")


@web.middleware
async def report_errors(request: web.Request, handler: Handler) -> web.StreamResponse:
    try:
        check_origin(request)
        check_headers(request)
        return await handler(request)
    except Problem as problem:
        return problem.response()
    except web.HTTPClientError as error:
        response = Problem(error.status, "bad_request", f"{error.text}. See engines/README.md.").response()
        if "Allow" in error.headers:
            response.headers["Allow"] = error.headers["Allow"]
        return response
    except UNAVAILABLE as error:
        detail = outage(error)
        if request.method == "GET":
            return Problem(503, "no_broker", detail).response()
        return Problem(503, "unknown", f"{detail} The request may still take effect.", "unknown").response()


async def health(_: web.Request) -> web.Response:
    return web.json_response({"status": "ok"})


async def ready(_: web.Request) -> web.Response:
    await jetstream.account_info()  # only the cluster's leader responds
    return web.json_response({"status": "ready"})


def parse_flags(description: str | None) -> argparse.Namespace:
    flags = argparse.ArgumentParser(description=description)
    flags.add_argument("--port", type=int, required=True, help="listen on this port of 127.0.0.1")
    flags.add_argument("--nats", nargs="+", required=True, metavar="HOST:PORT", help="the NATS nodes")
    return flags.parse_args()


def serve(description: str | None, routes: Iterable[web.RouteDef]) -> None:
    """Waits for a NATS node, then serves until SIGINT or SIGTERM."""
    flags = parse_flags(description)

    async def warn(error: Exception) -> None:
        log.warning("warning: connection to NATS: %s", error)

    async def connected(_: web.Application) -> AsyncIterator[None]:
        await connection.connect(
            [f"nats://{node}" for node in flags.nats],
            error_cb=warn,
            max_reconnect_attempts=-1,
            reconnect_time_wait=1,
            ping_interval=2,  # a paused node keeps its connections open
        )
        yield
        await connection.close()

    logging.basicConfig(level=logging.INFO, format="%(asctime)s.%(msecs)03d  %(message)s", datefmt="%H:%M:%S")
    app = web.Application(middlewares=[report_errors])
    app.add_routes([web.get("/health", health), web.get("/ready", ready), *routes])
    app.cleanup_ctx.append(connected)
    try:
        web.run_app(
            app,
            host="127.0.0.1",
            port=flags.port,
            access_log=None,
            auto_decompress=False,
            shutdown_timeout=1,
            print=lambda _: log.info("listening on http://127.0.0.1:%d", flags.port),
        )
    except (OSError, OverflowError, NatsError) as error:
        sys.exit(f"cannot start: {error}. Check --port and --nats.")
