"""What the producer and the worker in Python share: how to ask the broker until it answers."""

import argparse
import contextlib
import http.client
import json
import random
import signal
import sys
import threading
import time
from decimal import Decimal
from email.utils import parsedate_to_datetime
from urllib.parse import quote, urlsplit

ANSWER_LIMIT_S = 5  # then the connection is given up
FIRST_PAUSE_S = 0.2
LONGEST_PAUSE_S = 10
MAX_RETRY_AFTER_S = 60
# Too much, no broker behind a proxy, stopping, disk full: later it may be taken.
NOT_NOW = (408, 429, 500, 502, 503, 504, 507)
NOT_A_BROKER = "the response is not from a queue broker"


def address(text: str) -> str:
    """The type of --server. Retrying would not fix a malformed address."""
    try:
        url = urlsplit(f"//{text}")
        if url.netloc == text and url.hostname and url.port != 0 and not set(text) & set(" @"):
            url.hostname.encode("idna")
            return text
    except ValueError:
        pass
    raise argparse.ArgumentTypeError("expected HOST:PORT, such as 127.0.0.1:4100")


def stop_event() -> threading.Event:
    """Is set by SIGTERM or Ctrl-C. A thread waits for them, for a signal handler may do little."""
    signals = {signal.SIGTERM, signal.SIGINT}
    signal.pthread_sigmask(signal.SIG_BLOCK, signals)
    stopping = threading.Event()

    def wait():
        signal.sigwait(signals)
        stopping.set()

    threading.Thread(target=wait, daemon=True).start()
    return stopping


def seconds_until(retry_after: str | None) -> float:
    """Retry-After is a number of seconds or, from some proxies, a date."""
    if retry_after is None or retry_after.isdecimal():
        return float(retry_after or 0)
    try:
        return max(0.0, parsedate_to_datetime(retry_after).timestamp() - time.time())
    except ValueError:
        return 0.0


def exact(digits: str) -> int:
    """int() alone rejects more than 4,300 digits, and a payload may have more."""
    return int(Decimal(digits))


def answer_in(status: int, text: bytes) -> dict:
    """The response's JSON object, or an explanation if a proxy or another server responded."""
    try:
        answer = json.loads(text, parse_int=exact)
        if isinstance(answer, dict) and (status < 300 or "detail" in answer):
            return answer
    except ValueError:
        pass
    return {"detail": f"status {status}, and {NOT_A_BROKER}"}


class Broker:
    def __init__(self, server: str, queue: str, stopping: threading.Event):
        self.server = server
        self.queue = f"/queues/{quote(queue, safe='', errors='replace')}"
        self.stopping = stopping

    def ask(self, path: str, body: dict):
        """Asks until the broker answers, and gives the status and the answer; None if the program
        is to stop before that. The request may arrive several times: a lost answer looks like a
        lost request. So it must be one that does no harm when it comes again."""
        pause = FIRST_PAUSE_S
        while True:
            status, retry_after, answer = self._ask_once(path, body)
            if status and status not in NOT_NOW:
                return status, answer
            print(f"{self.server}: {answer['detail']}; trying again", file=sys.stderr)
            # Jitter keeps clients that failed together from retrying together.
            backoff = random.uniform(pause / 2, pause)
            if self.stopping.wait(max(min(retry_after, MAX_RETRY_AFTER_S), backoff)):
                return None
            pause = min(2 * pause, LONGEST_PAUSE_S)

    def _ask_once(self, path: str, body: dict):
        """The status (None: no answer came), the seconds of Retry-After, and the answer's JSON."""
        connection = http.client.HTTPConnection(self.server, timeout=ANSWER_LIMIT_S)
        try:
            headers = {"Content-Type": "application/json"}
            connection.connect()
            with contextlib.suppress(ConnectionError):  # a refusal such as 413 may have arrived meanwhile
                connection.request("POST", self.queue + path, json.dumps(body), headers)
            response = connection.getresponse()
            text = response.read()
            retry_after = seconds_until(response.headers.get("Retry-After"))
            return response.status, retry_after, answer_in(response.status, text)
        except (OSError, http.client.HTTPException) as error:
            return None, 0, {"detail": f"no response ({error})"}
        finally:
            connection.close()
