"""Runs a serializable transaction again when PostgreSQL aborts it because of another one."""

import random
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any

# ANCHOR: retry
RETRYABLE = {"40001", "40P01"}  # a serialization failure, a deadlock
MAX_ATTEMPTS = 5


def run_transaction[Result](db: Any, work: Callable[[Any], Result]) -> Result:
    """db is a connection in autocommit mode, with no transaction open."""
    attempt = 1
    while True:
        try:
            db.execute("BEGIN ISOLATION LEVEL SERIALIZABLE")
            result = work(db)  # all the reads, decisions and writes
            db.execute("COMMIT")  # this can be the statement that fails
            return result
        except BaseException as error:
            with suppress(Exception):  # the connection may be gone
                db.execute("ROLLBACK")
            code = getattr(error, "sqlstate", None)
            if code not in RETRYABLE or attempt == MAX_ATTEMPTS:
                raise
        time.sleep(random.uniform(0, 0.02 * 2**attempt))  # backoff with jitter
        attempt += 1
# ANCHOR_END: retry
