"""What an adapter builds its routes from: requests, responses, errors and routing."""

import json
import re
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from http import HTTPStatus
from urllib.parse import parse_qsl, unquote

MAX_KEY_BYTES = 512
# These headers change the meaning of a write, so ignoring one would do something that the client did not ask for.
WRITE_MODIFIERS = ("If", "If-Match", "If-None-Match", "If-Unmodified-Since", "Range", "Content-Range",
                   "Idempotency-Key")


@dataclass
class Response:
    status: int
    body: bytes = b""
    headers: dict[str, str] = field(default_factory=dict)


def json_response(status: int, value: object, content_type: str = "application/json") -> Response:
    return Response(status, json.dumps(value).encode() + b"\n", {"Content-Type": content_type})


def problem(status: int, reason: str, detail: str, outcome: str = "not_done", **more: str) -> Response:
    """An error. The outcome "not_done" tells the client that nothing was changed, so a retry is safe."""
    body = {"type": "about:blank", "title": HTTPStatus(status).phrase, "status": status,
            "detail": detail, "reason": reason, "outcome": outcome, **more}
    return json_response(status, body, "application/problem+json")


def unknown_outcome() -> Response:
    return problem(504, "unknown", "The request timed out. A change may or may not take effect.", "unknown")


class BadRequest(Exception):
    """Raise this to reject a request before it reaches the core."""

    def __init__(self, detail: str, status: int = 400) -> None:
        self.response = problem(status, "bad_request", f"{detail} Nothing was changed.")


@dataclass
class Request:
    method: str
    path: str
    query: str
    headers: dict[str, str]  # the names are in lower case
    body: bytes = b""

    def parameters(self, defaults: dict[str, str]) -> dict[str, str]:
        """The query's parameters. Only the names in `defaults` are accepted, so a typo is never ignored."""
        given: dict[str, str] = {}
        for name, value in parse_qsl(self.query, keep_blank_values=True):
            if name not in defaults or name in given:
                raise BadRequest(f"The query parameter '{name}' is unknown or repeated.")
            given[name] = value
        return defaults | given

    def check_write_headers(self, *accepted: str) -> None:
        if self.headers.get("content-encoding", "identity").lower() != "identity":
            raise BadRequest("Compressed bodies are not supported: remove the Content-Encoding.", 415)
        self.reject_headers(*(name for name in WRITE_MODIFIERS if name not in accepted))

    def reject_headers(self, *names: str) -> None:
        for name in names:
            if name.lower() in self.headers:
                raise BadRequest(f"The small host does not support {name} on this request.")


def checked_key(key: str) -> str:
    if not 1 <= len(key.encode()) <= MAX_KEY_BYTES:
        raise BadRequest(f"A key must have 1 to {MAX_KEY_BYTES} bytes.")
    return key


# A method, a path such as "/kv/{key}", and a handler that takes the request and one string for each {name}.
Route = tuple[str, str, Callable[..., Awaitable[Response]]]


async def dispatch(routes: list[Route], request: Request) -> Response:
    allowed = []
    for method, pattern, handler in routes:
        match = re.fullmatch(re.sub(r"{\w+}", "([^/]*)", pattern), request.path)
        if match and method == request.method:
            return await handler(request, *map(percent_decoded, match.groups()))
        if match:
            allowed.append(method)
    if not allowed:
        known = ", ".join(f"{method} {pattern}" for method, pattern, _ in routes)
        return problem(404, "no_such_route", f"The small host has only these routes: {known}.")
    response = problem(405, "bad_method", f"This path supports {', '.join(allowed)}.")
    response.headers["Allow"] = ", ".join(allowed)
    return response


def percent_decoded(text: str) -> str:
    try:
        if not re.search(r"%(?![0-9a-fA-F]{2})", text):
            return unquote(text, errors="strict")
    except UnicodeDecodeError:
        pass
    raise BadRequest("The path must be percent-encoded UTF-8.")
