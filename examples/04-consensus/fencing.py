#!/usr/bin/env python3
"""A lock with fencing tokens, built on the cluster's compare-and-set.

Pat takes the lock and stalls, Ann takes it over, and then both write to the club's gallery.
The lock is a key in a running cluster (./lab up consensus -d); the gallery lives in this process.
"""

import argparse
import json
import time
from contextlib import closing
from dataclasses import dataclass
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException, HTTPResponse

LEASE_S = 1
TIMEOUT_S = 10


def detail_of(response: HTTPResponse) -> str:
    try:
        return str(json.load(response)["detail"]).rstrip(".")
    except (ValueError, KeyError, TypeError):
        return response.reason


def request(server: str, method: str, body: str, headers: dict[str, str]) -> str | None:
    """Returns the lock's ETag, or None if the key is missing or the condition failed."""
    with closing(HTTPConnection(server, timeout=TIMEOUT_S)) as connection:
        connection.request(method, "/kv/gallery-lock", body, headers)
        response = connection.getresponse()
        if response.status in (HTTPStatus.NOT_FOUND, HTTPStatus.PRECONDITION_FAILED):
            return None
        if response.status not in (HTTPStatus.OK, HTTPStatus.NO_CONTENT):
            raise HTTPException(f"{response.status} {detail_of(response)}")
        return response.getheader("ETag")


# ANCHOR: acquire
def acquire(server: str, owner: str) -> int | None:
    """Returns a fencing token, or None if another client took or renewed the lock first."""
    version = request(server, "GET", "", {})
    if version is None:
        condition = {"If-None-Match": "*"}
    else:
        time.sleep(LEASE_S)  # a holder that is still working rewrites the key within this time
        condition = {"If-Match": version}
    version = request(server, "PUT", owner, condition)
    return None if version is None else int(version.strip('"'))
# ANCHOR_END: acquire


# ANCHOR: gallery
@dataclass
class Gallery:
    checks_tokens: bool
    highest_token: int = 0
    cover: str = ""

    def set_cover(self, photo: str, token: int) -> bool:
        if self.checks_tokens and token < self.highest_token:
            return False
        self.highest_token = token
        self.cover = photo
        return True
# ANCHOR_END: gallery


def demonstrate(server: str, gallery: Gallery) -> None:
    tokens = {}
    for owner, event in (("Pat", "takes the lock and stalls"), ("Ann", "waits out the lease and takes over")):
        token = acquire(server, owner)
        if token is None:
            raise SystemExit(f"fencing: {owner} did not get the lock. Stop other users of gallery-lock and try again.")
        tokens[owner] = token
        print(f"{owner} {event} (token {token})", flush=True)
    for owner, photo in (("Ann", "lake.jpg"), ("Pat", "blurred.jpg")):
        accepted = gallery.set_cover(photo, tokens[owner])
        print(f"{owner} writes {photo} with token {tokens[owner]}: {'accepted' if accepted else 'rejected'}")
    print(f"The cover is {gallery.cover}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--server", default="127.0.0.1:4401", help="host:port of any node (default: %(default)s)")
    parser.add_argument("--no-fencing", action="store_true", help="make the gallery ignore tokens")
    flags = parser.parse_args()
    try:
        demonstrate(flags.server, Gallery(checks_tokens=not flags.no_fencing))
    except (OSError, HTTPException, ValueError) as error:
        raise SystemExit(
            f"fencing: the request to {flags.server} failed: {error}. The key gallery-lock may have changed, "
            "but it is safe to run this again. Check the cluster with ./lab status."
        ) from error


if __name__ == "__main__":
    main()
