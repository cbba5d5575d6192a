"""A client for the store. Any node will do, because nodes forward writes to the leader.

    python3 client.py put albums/alps lake.jpg
    python3 client.py get albums/alps
    python3 client.py get albums/alps --level one
"""

import argparse
import contextlib
import http.client
import json
import math
import os
import random
import re
import sys
import time
from urllib.parse import quote

SERVERS = ["127.0.0.1:4201", "127.0.0.1:4202", "127.0.0.1:4203"]
ANSWER_LIMIT_S = 10  # longer than a node waits for the others
PAUSE_S = 0.2


class NotDone(Exception):
    """Nothing was changed, and nothing will be."""


class Unknown(Exception):
    """The write may have been made, or may still be made, or not."""


def problem_in(status: int, body: bytes) -> dict[str, str]:
    """The store's problem document, or a substitute if something else responded."""
    try:
        problem = json.loads(body)
    except ValueError:
        problem = None
    if isinstance(problem, dict) and isinstance(problem.get("detail"), str):
        return problem
    if status in (0, 599):
        return {"detail": body.decode()}
    return {"detail": f"unexpected HTTP {status} response; is this a store node?"}


class Store:
    """Remembers the version of each key that it has written or read, and asks for nothing older. So it
    reads its own writes, and never an old value after a newer one, whichever node answers."""

    def __init__(self, servers: list[str], patience_s: float = 30) -> None:
        for server in servers:
            address = re.fullmatch(r"(?:(?:[\w-]{1,63}\.)*[\w-]{1,63}\.?|\[[\da-fA-F:.]+\])(?::(\d+))?", server)
            if not address or not 0 < int(address[1] or 80) < 65536:
                raise ValueError(f"a server must be HOST:PORT, such as {SERVERS[0]}, not {server!r}")
        if not 0 <= patience_s < math.inf:
            raise ValueError("the timeout must be a finite number of seconds, 0 or more")
        self.servers = random.sample(servers, len(servers))  # the first is asked
        self.patience_s = patience_s
        self.versions: dict[str, str] = {}

    def get(self, key: str, level: str = "quorum") -> bytes | None:
        """The value; None if there is no such key."""
        status, value = self._ask("GET", key, level)
        return None if status == 404 else value

    def put(self, key: str, value: bytes, level: str = "quorum") -> str:
        """The new version, such as 8.3."""
        self._ask("PUT", key, level, value)
        return self.versions[key]

    def delete(self, key: str, level: str = "quorum") -> str:
        self._ask("DELETE", key, level)
        return self.versions[key]

    def _ask(self, method: str, key: str, level: str, value: bytes = b"") -> tuple[int, bytes]:
        if key in ("", ".", "..") or re.search("[\ud800-\udfff]", key):
            raise NotDone('a key must be valid UTF-8, and cannot be empty, "." or ".."')
        reported: set[str] = set()
        end = time.monotonic() + self.patience_s
        while True:
            status, version, body = self._ask_once(method, key, level, value)
            if re.fullmatch(r'"\d+\.\d+"', version):
                self.versions[key] = version.strip('"')
                return status, body
            problem = problem_in(status, body)
            words = f"{self.servers[0]}: {problem['detail']}"
            # An error that does not say is the host's: below 500 the store was not asked.
            outcome = problem.get("outcome", "not_done" if status < 500 else "unknown")
            if outcome == "unknown" and method != "GET":
                raise Unknown(words)  # made a second time, it could put its value over a newer one
            is_late = time.monotonic() > end
            reason = problem.get("reason")
            # The cluster may have lost that version, or been reset. Report it once, then start over.
            if key in self.versions and (reason == "too_old" or (is_late and "at-least" in words)):
                del self.versions[key]
                raise NotDone(words)
            if (status < 500 and status not in (0, 429)) or is_late:
                raise NotDone(words)
            if words not in reported:
                reported.add(words)
                print(f"{words} (retrying for up to {self.patience_s:g} s)", file=sys.stderr)
            self.servers.append(self.servers.pop(0))
            time.sleep(PAUSE_S * random.uniform(0.5, 1))

    def _ask_once(self, method: str, key: str, level: str, value: bytes) -> tuple[int, str, bytes]:
        """Status, version and body. Status 0: the node was not reached, 599: it did not answer."""
        path = f"/kv/{quote(key, safe='')}?level={level}"
        if key in self.versions:
            path += f"&at-least={self.versions[key]}"
        connection = http.client.HTTPConnection(self.servers[0], timeout=ANSWER_LIMIT_S)
        try:
            connection.connect()
        except OSError as error:
            return 0, "", f"cannot connect: {error}".encode()
        try:
            with contextlib.suppress(ConnectionError):  # a refusal such as 413 may have arrived meanwhile
                connection.request(method, path, value)
            response = connection.getresponse()
            return response.status, response.headers.get("ETag", ""), response.read()
        except (OSError, http.client.HTTPException) as error:
            return 599, "", f"no response: {error}".encode()
        finally:
            connection.close()


def main() -> int:
    parser = argparse.ArgumentParser(description="Read, write or delete a key in the store.")
    parser.add_argument("--server", action="append", help="HOST:PORT; may be repeated")
    parser.add_argument("--level", choices=("one", "quorum", "all"), default="quorum")
    parser.add_argument("--timeout-s", "--patience-s", type=float, default=30, help="how long to retry (default: 30)")
    parser.add_argument("what", choices=("get", "put", "delete"))
    parser.add_argument("key")
    parser.add_argument("value", nargs="?", help="for put")
    flags = parser.parse_args()
    if (flags.value is None) != (flags.what != "put"):
        parser.error("put takes a value, get and delete take none")
    try:
        store = Store(flags.server or SERVERS, flags.timeout_s)
    except ValueError as why:
        parser.error(str(why))
    try:
        if flags.what == "put":
            print("version", store.put(flags.key, os.fsencode(flags.value), flags.level))
        elif flags.what == "delete":
            print("version", store.delete(flags.key, flags.level))
        else:
            value = store.get(flags.key, flags.level)
            if value is None:
                print("no such key", file=sys.stderr)
            sys.stdout.buffer.write(value or b"")
            return 0 if value is not None else 1
        return 0
    except NotDone as why:
        print(f"not done: {why}", file=sys.stderr)
        return 1
    except Unknown as why:
        print(f"the write may or may not have been applied: {why}", file=sys.stderr)
        return 3


if __name__ == "__main__":
    sys.exit(main())
