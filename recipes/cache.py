"""Cache-aside with leases: no read is stale after an acknowledged write, and one miss fills for all.

Needs cache.sql. Explained in cache.md. Test your changes: ./lab recipe cache FILE
"""

# ANCHOR: all
import json
import logging
import random
import secrets
import threading
import time
from contextlib import suppress

import psycopg
import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

LEASE_S = 5  # well above the slowest select
TTL_S = 60  # how long an entry can outlive a write that was never acknowledged
WAIT_S = 10  # how long a read waits for another's fill
REDIS_S = 2  # how long a call waits for Redis
FALLBACKS = threading.Semaphore(4)  # selects at once in this process, while Redis is down

# An entry is a hash, so no caption can be mistaken for a lease. It counts only in the
# epoch that made it, because a restart or a failover can bring deleted entries back.
GET_OR_LEASE = """
local info = redis.call('INFO', 'replication')
if not info:find('role:master', 1, true) then return redis.error_reply('READONLY this is a replica') end
local epoch = info:match('master_replid:(%x+)')
local entry = redis.call('HMGET', KEYS[1], 'epoch', 'value')
if entry[1] == epoch then
  if entry[2] then return {'hit', entry[2]} end
  return {'wait', ''}
end
redis.call('DEL', KEYS[1])
redis.call('HSET', KEYS[1], 'epoch', epoch, 'lease', ARGV[1])
redis.call('EXPIRE', KEYS[1], ARGV[2])
return {'lease', ''}
"""

FILL = """
if redis.call('HGET', KEYS[1], 'lease') == ARGV[1] then
  redis.call('HSET', KEYS[1], 'value', ARGV[2])
  redis.call('HDEL', KEYS[1], 'lease')
  redis.call('EXPIRE', KEYS[1], ARGV[3])
end
"""

RELEASE = "if redis.call('HGET', KEYS[1], 'lease') == ARGV[1] then redis.call('DEL', KEYS[1]) end"

SELECT = "SELECT caption FROM captions WHERE photo = %s"
UPSERT = """INSERT INTO captions VALUES (%s, %s)
            ON CONFLICT (photo) DO UPDATE SET caption = excluded.caption"""


def is_outage(error: redis.RedisError) -> bool:
    """Redis is unreachable, can't save to its disk, has too few replicas, or is stuck in a script."""
    return (isinstance(error, (redis.ConnectionError, redis.TimeoutError))
            or any(code in str(error) for code in ("MISCONF", "NOREPLICAS", "BUSY")))


class Captions:
    """Use one for each thread, and make a new one after a database error."""

    def __init__(self, postgres_url: str, redis_url: str) -> None:
        # With autocommit, each select sees every commit, and each write commits at once.
        self.db = psycopg.connect(postgres_url, autocommit=True, target_session_attrs="primary")
        # Retries must be off: a late duplicate could renew a lease that was revoked.
        self.cache = redis.Redis.from_url(redis_url, retry=Retry(NoBackoff(), 0),
                                          socket_timeout=REDIS_S, socket_connect_timeout=REDIS_S)
        self.get_or_lease = self.cache.register_script(GET_OR_LEASE)
        self.fill = self.cache.register_script(FILL)
        self.release = self.cache.register_script(RELEASE)

    # ANCHOR: read
    def read(self, photo: int) -> str | None:
        key, deadline = f"caption:{photo:d}", time.monotonic() + WAIT_S
        while time.monotonic() < deadline:
            lease = secrets.token_hex(16)
            try:
                state, value = self.get_or_lease([key], [lease, LEASE_S])
            except redis.RedisError as error:
                if not is_outage(error):
                    raise
                return self.read_without_cache(photo, error)
            if state == b"lease":
                return self.select_and_fill(photo, key, lease)
            if state == b"hit":
                caption: str | None = json.loads(value)
                return caption
            time.sleep(0.05)
        raise TimeoutError(f"nobody filled {key} within {WAIT_S} s")
    # ANCHOR_END: read

    def select(self, photo: int) -> str | None:
        row = self.db.execute(SELECT, [photo]).fetchone()
        return row[0] if row else None

    def select_and_fill(self, photo: int, key: str, lease: str) -> str | None:
        try:
            caption = self.select(photo)
            value = json.dumps(caption)  # "no row" is cached too
            with suppress(redis.RedisError):  # full or down, but the caption is still right
                self.fill([key], [lease, value, random.randint(TTL_S // 2, TTL_S)])
            return caption
        finally:
            with suppress(redis.RedisError):  # after a failure, the next miss needn't wait
                self.release([key], [lease])

    def read_without_cache(self, photo: int, error: redis.RedisError) -> str | None:
        logging.warning("Redis is unavailable: %s", error)
        if not FALLBACKS.acquire(timeout=1):
            raise error  # reject this read, or the whole site's load would reach the database
        try:
            return self.select(photo)
        finally:
            FALLBACKS.release()

    def write(self, photo: int, caption: str) -> None:
        """If this raises, the outcome is unknown: don't acknowledge the write."""
        key = f"caption:{photo:d}"
        self.db.execute(UPSERT, [photo, caption])
        self.cache.delete(key)  # removes the value, or revokes the lease
# ANCHOR_END: all
