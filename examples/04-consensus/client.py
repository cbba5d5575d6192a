"""A client for the Raft cluster. It can use any node, because followers forward requests to the leader.

    python3 client.py put greeting hello
    python3 client.py append greeting ', world'
    python3 client.py get greeting

Exit status: 0 done, 1 not done or no such key, 2 bad arguments, 3 outcome unknown.
"""

import argparse
import contextlib
import http.client
import json
import random
import re
import sys
import time
from dataclasses import dataclass, field
from email.message import Message
from email.utils import parsedate_to_datetime
from typing import Any
from urllib.parse import quote

SERVERS = [f"127.0.0.1:{port}" for port in range(4401, 4406)]
ATTEMPT_TIMEOUT_S = 10  # longer than a node's own request timeout
FIRST_BACKOFF_S = 0.1
MAX_BACKOFF_S = 2


class NotDone(Exception):
    """Nothing was changed, and nothing will be."""


class SessionExpired(NotDone):
    """The session was evicted, or the cluster was reset."""


class NoSessions(NotDone):
    """The cluster does not implement sessions, so it cannot make a write happen exactly once."""


class Unknown(Exception):
    """The write may or may not take effect."""


@dataclass
class Response:
    outcome: str  # "done", "not_done" or "unknown"
    detail: str
    status: int = 0  # 0: no response arrived
    headers: Message = field(default_factory=Message)
    body: bytes = b""


def seconds_until(retry_after: str | None) -> float:
    """Retry-After is a number of seconds or, from some proxies, a date."""
    if retry_after is None or retry_after.isdecimal():
        return float(retry_after or 0)
    try:
        return max(0.0, parsedate_to_datetime(retry_after).timestamp() - time.time())
    except ValueError:
        return 0.0


def json_object(body: bytes) -> dict[str, Any]:
    """Empty if the body is something else, such as a proxy's error page."""
    try:
        parsed = json.loads(body)
    except ValueError:
        return {}
    return parsed if isinstance(parsed, dict) else {}


def path_of(key: str) -> str:
    if key in ("", ".", ".."):
        raise NotDone('a key cannot be empty, "." or ".."')
    return f"/kv/{quote(key, safe='', errors='surrogateescape')}"


class Cluster:
    def __init__(self, servers: list[str], patience_s: float):
        self.servers = random.sample(servers, len(servers))  # requests go to the first
        self.patience_s = patience_s
        self.session: dict[str, str] = {}  # the headers that identify it
        self.sequence = 0

    def get(self, key: str) -> bytes | None:
        """The value, or None if there is no such key."""
        response = self._request("GET", path_of(key), b"", {})
        return None if response.status == 404 else response.body

    def put(self, key: str, value: bytes, once: bool = True) -> str:
        return self._write("PUT", path_of(key), value, once)

    def append(self, key: str, value: bytes, once: bool = True) -> str:
        return self._write("POST", f"{path_of(key)}/append", value, once)

    def _write(self, method: str, path: str, value: bytes, once: bool) -> str:
        """Returns the key's new version. Only a session makes it safe to retry after a lost response."""
        try:
            response = self._request(method, path, value, self._next_in_session() if once else {})
        except SessionExpired:
            self.session = {}
            response = self._request(method, path, value, self._next_in_session() if once else {})
        if "ETag" not in response.headers:
            raise Unknown(f"{self.servers[0]} returned no version. Is it a Raft node?")
        return str(response.headers["ETag"])

    def _next_in_session(self) -> dict[str, str]:
        if not self.session:
            response = self._request("POST", "/sessions", b"", {})
            number = json_object(response.body).get("session")
            if not isinstance(number, int):
                raise NotDone(f"{self.servers[0]} returned no session. Is it a Raft node?")
            self.session = {"Raft-Session": str(number)}
            if cluster := response.headers.get("Raft-Cluster"):
                self.session["Raft-Cluster"] = cluster
        self.sequence += 1
        return {**self.session, "Raft-Sequence": str(self.sequence)}

    def _request(self, method: str, path: str, body: bytes, headers: dict[str, str]) -> Response:
        """Retries on the next server until the request succeeds, fails permanently or times out."""
        deadline = time.monotonic() + self.patience_s
        backoff = FIRST_BACKOFF_S
        writes = method != "GET" and path != "/sessions"
        in_doubt = False  # whether an attempt may have taken effect
        reported = set()
        while True:
            timeout = min(ATTEMPT_TIMEOUT_S, max(1, deadline - time.monotonic()))
            response = self._attempt(method, path, body, headers, timeout)
            if response.outcome == "done":
                return response
            in_doubt = in_doubt or (writes and response.outcome == "unknown")
            temporary = response.status in (0, 429) or response.status >= 500
            remaining = deadline - time.monotonic()
            if not temporary or (in_doubt and "Raft-Session" not in headers) or remaining <= 0:
                if in_doubt:
                    raise Unknown(response.detail)
                if path == "/sessions" and json_object(response.body).get("reason") == "invalid":
                    raise NoSessions(response.detail)
                raise SessionExpired(response.detail) if response.status == 410 else NotDone(response.detail)
            if response.detail not in reported:
                reported.add(response.detail)
                print(f"retrying: {response.detail}", file=sys.stderr)
            self.servers.append(self.servers.pop(0))
            # Jitter keeps clients that failed together from retrying together.
            delay = max(seconds_until(response.headers.get("Retry-After")), backoff * random.uniform(0.5, 1))
            time.sleep(min(delay, remaining))
            backoff = min(2 * backoff, MAX_BACKOFF_S)

    def _attempt(self, method: str, path: str, body: bytes, headers: dict[str, str], timeout: float) -> Response:
        connection = http.client.HTTPConnection(self.servers[0], timeout=timeout)
        try:
            connection.connect()
        except (OSError, UnicodeError) as error:
            return Response("not_done", f"cannot connect to {self.servers[0]} ({error})")
        try:
            with contextlib.suppress(ConnectionError):  # a refusal such as 413 may have arrived meanwhile
                connection.request(method, path, body, headers)
            reply = connection.getresponse()
            content = reply.read()
        except (OSError, http.client.HTTPException) as error:
            return Response("unknown", f"no response from {self.servers[0]} ({error})")
        finally:
            connection.close()
        problem = json_object(content) if reply.status >= 300 else {}
        # An error without an outcome never reached the cluster if its status is below 500.
        outcome = problem.get("outcome", "not_done" if reply.status < 500 else "unknown")
        if reply.status < 300 or (method == "GET" and reply.status == 404 and "outcome" in problem):
            outcome = "done"
        detail = str(problem.get("detail", f"status {reply.status}"))
        return Response(outcome, detail, reply.status, reply.headers, content)


def address(text: str) -> str:
    match = re.fullmatch(r"(?:[\w.-]+|\[[0-9a-fA-F:.]+\])(?::([0-9]+))?", text)
    if not match or not 0 < int(match[1] or 80) < 65536:
        raise argparse.ArgumentTypeError(f"expected HOST:PORT, such as {SERVERS[0]}, but got {text!r}")
    return text


def main() -> int:
    parser = argparse.ArgumentParser(description="Read or write a key in the Raft cluster.")
    parser.add_argument("--server", action="append", type=address, help="HOST:PORT of a node; may be repeated")
    parser.add_argument("--timeout-s", "--patience-s", type=float, default=60, help="how long to retry (default: 60)")
    parser.add_argument("--no-session", action="store_true", help="do not retry a write whose outcome is unknown")
    parser.add_argument("command", choices=("get", "put", "append"))
    parser.add_argument("key")
    parser.add_argument("value", nargs="?", help="for put and append")
    flags = parser.parse_args()
    if (flags.value is None) != (flags.command == "get"):
        parser.error("put and append take a value, get takes none")
    if not flags.timeout_s >= 0:  # also catches NaN
        parser.error("--timeout-s must be a number of seconds, 0 or more")
    cluster = Cluster(flags.server or SERVERS, flags.timeout_s)
    try:
        if flags.command == "get":
            value = cluster.get(flags.key)
            sys.stdout.buffer.write(value or b"")
            return 0 if value is not None else 1
        write = cluster.put if flags.command == "put" else cluster.append
        value = flags.value.encode(errors="surrogateescape")
        try:
            version = write(flags.key, value, not flags.no_session)
        except NoSessions:
            print("note: this cluster has no sessions; continuing as with --no-session", file=sys.stderr)
            version = write(flags.key, value, False)
        print("version", version.strip('"'))
        return 0
    except NotDone as error:
        print(f"not done: {error}", file=sys.stderr)
        return 1
    except Unknown as error:
        print(f"outcome unknown: {error}", file=sys.stderr)
        return 3
    except KeyboardInterrupt:
        return 130


if __name__ == "__main__":
    sys.exit(main())
