#!/usr/bin/env python3
"""Counts for some seconds how many tasks of a queue are completed: completed.py --seconds 8"""

import argparse
import http.client
import json
import sys
import time
from contextlib import closing

from client import address, answer_in


def completed(server: str, queue: str) -> int:
    with closing(http.client.HTTPConnection(server, timeout=5)) as connection:  # urllib would use http_proxy
        connection.request("GET", f"/queues/{queue}")
        answer = connection.getresponse()
        if answer.status != 200:
            detail = answer_in(answer.status, answer.read()).get("detail", answer.reason)
            sys.exit(f"the queue {queue} at {server} cannot be asked: HTTP Error {answer.status}: {detail}")
        return json.load(answer)["completed"]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--server", default="127.0.0.1:4100", type=address, metavar="HOST:PORT")
    parser.add_argument("--queue", default="demo", metavar="NAME")
    parser.add_argument("--seconds", default=8.0, type=float)
    flags = parser.parse_args()
    if not 0 <= flags.seconds <= 86_400:
        parser.error("--seconds must be between 0 and 86400")
    try:
        before = completed(flags.server, flags.queue)
        time.sleep(flags.seconds)
        done = completed(flags.server, flags.queue) - before
    except (OSError, KeyError, TypeError, ValueError, http.client.HTTPException) as error:
        print(f"the queue {flags.queue} at {flags.server} cannot be asked: {error}\n"
              "./lab up queue -d starts it", file=sys.stderr)
        return 1
    if done < 0:
        print("the count went down: the broker was reset while counting", file=sys.stderr)
        return 1
    print(f"{done} tasks completed in {flags.seconds:g} s")
    return 0


if __name__ == "__main__":
    sys.exit(main())
