"""Each safeguard of each recipe: how to remove it, the attack that must then fail, and words of that failure."""

DELETE_KEY = "        self.cache.delete(key)  # removes the value, or revokes the lease\n"
UPSERT = "        self.db.execute(UPSERT, [photo, caption])\n"
SAVE = '        if db.execute(COUNT, {"topic": topic, "partition": partition, **vars(batch)}).rowcount:\n'
OFFSET_FIRST = '''        moved = db.execute("UPDATE offsets SET next_offset = %s WHERE next_offset = %s",
                           [batch.end, batch.start]).rowcount
        if moved and db.execute(COUNT, {**vars(batch), "topic": topic, "partition": partition, "start": batch.end}):
'''
APPEND = "        batch.photos.append("
FROM_FIRST_RECORD = "        batch.start = batch.start if batch.photos else offset\n"
OPEN_TARGET = 'target.execute("CALL move.open()")\n'
REOPEN = """        except BaseException:
            reopen(source)  # safe, since the target won't commit
            raise
"""
LOCK_KEY = '    db.execute("SELECT pg_advisory_xact_lock(hashtext(%s), hashtext(%s))", [topic, key])\n'
INSERT = """    db.execute("INSERT INTO outbox (topic, key, event) VALUES (%s, %s, %s)",
               [topic, key, event])
"""
BATCHES = """"batch.size": 8192,  # a larger event travels alone, since Kafka rejects whole batches
        "linger.ms": 1"""
SWALLOW = "        with suppress(redis.ConnectionError):\n    "

CACHE = {
    "the fill needs a lease": ("== ARGV[1] then\n", "or true then\n", "late-fill", "stale"),
    "each lease differs": ("secrets.token_hex(16)", "'lease'", "late-fill", "stale"),
    "the commit comes first": (UPSERT + DELETE_KEY, DELETE_KEY + UPSERT, "slow-commit", "stale"),
    "other misses wait": ("return {'wait', ''}", "", "stampede", "stampede"),
    "a lease expires": ("redis.call('EXPIRE', KEYS[1], ARGV[2])", "", "dead-holder", "nobody filled"),
    "a value expires": ("'EXPIRE', KEYS[1], ARGV[3]", "'PERSIST', KEYS[1]", "dead-writer", "never expires"),
    "the epoch": ("entry[1] == epoch", "entry[1]", "old-snapshot", "stale"),
    "another epoch's value goes": ("redis.call('DEL', KEYS[1])\n", "", "old-snapshot", "stale"),
    "no row is cached": ("self.fill([key]", "caption is None or self.fill([key]", "odd-captions", "not cached"),
    "a full cache is no error": ("suppress(redis.RedisError):  # full", "suppress():  #", "full-cache", "OutOfMemory"),
    "a lease is released": ("self.release([key], [lease])", "pass", "failed-select", "nobody filled"),
    "a failed DEL fails the write": (DELETE_KEY, SWALLOW + DELETE_KEY, "redis-down", "stale"),
    "reads go on without Redis": ("return self.read_without_cache(photo, error)", "raise", "redis-down", "Connection"),
    "or if Redis cannot save": ('"MISCONF", ', "", "failed-save", "MISCONF"),
    "only a few of them": ("Semaphore(4)", "Semaphore(99)", "redis-down", "at once"),
    "no retries": (" retry=Retry(NoBackoff(), 0),", "", "late-duplicate", "stale"),
}

OUTBOX = {
    "the key's lock": ("pg_advisory_xact_lock(", "(", "crossed-commits", "[2]"),
    "the lock comes first": (LOCK_KEY + INSERT, INSERT + LOCK_KEY, "crossed-commits", "[2]"),
    "only a key's oldest entry": ("key > heads.key", "(key, id) > (heads.key, heads.id)", "rejected-event",
                                  "large got"),
    "a bookmark": ("len(heads) == KEYS_PER_ROUND", "False", "stuck-events", "15 of 15 missing"),
    "a claim": (" AND due <= now()", "", "two-relays", "times"),
    "locked entries are skipped": (" SKIP LOCKED", "", "slow-delete", "1 of 1 missing"),
    "IDs are looked up": ("ARRAY(SELECT unnest(%s::bigint[]))", "%s::bigint[]", "outage", "rows to send"),
    "no prepared statements": (", prepare_threshold=None", "", "outage", "event"),
    "a stable message ID": ("message_id::text", "gen_random_uuid()::text", "dead-relay", "[1, 1]"),
    "a random message ID": ("message_id::text", "id::text AS text", "dead-relay", "1 of 3 missing"),
    "the record's key": ("key=key, ", "partition=entry % 3, ", "dead-relay", "two partitions"),
    "Kafka acknowledges": ('"acks": "all"', '"acks": 0', "rejected-event", "missing"),
    "an error is no acknowledgment": ("        if error:", "        if False:", "rejected-event", "large got"),
    "a large event travels alone": (BATCHES, '"linger.ms": 200', "rejected-event", "2 of 2 missing"),
    "an unsendable entry is caught": ("(KafkaException, BufferError)", "()", "rejected-event", "SIZE_TOO_LARGE"),
    "no waiting for a stuck entry": ("producer.poll(0.1)", "producer.flush()", "stuck-events", "of 15 missing"),
    "a limit on events in flight": ("in_flight[topic] < MAX_IN_FLIGHT", "True", "backlog", "took over"),
    "each topic has its own limit": ("in_flight[topic] <", "in_flight.total() <", "outage", "missing"),
    "the claim returns no events": ("RETURNING id", "RETURNING id, event", "frozen-relay", "missing"),
}

CONSUMER = {
    "the offset is compared": (" AND next_offset = %(start)s", "", "late-zombie", "but the total"),
    "one transaction": (SAVE, OFFSET_FIRST, "crashes", "not every view"),
    "an owner starts at the saved offset": ("consumer.assign([", "list([", "crashes", "view"),
    "a rejected owner rewinds": ("consumer.seek(saved_position(partition))", "saved_position(partition)",
                                 "early-zombie", "not every view"),
    "offsets have gaps": (APPEND, FROM_FIRST_RECORD + APPEND, "aborted-views", "not every view"),
    "read_committed": ('"read_committed"', '"read_uncommitted"', "aborted-views", "but the total"),
    "no jump over expired records": ('reset": "error"', 'reset": "earliest"', "expired-views", "skipped"),
    "the first offset is a real one": ("partition, oldest]", "partition, -2]", "expired-views", "skipped"),
    "the end of a partition is saved": ('eof": True', 'eof": False', "aborted-views", "commit marker"),
    "a record is checked": ("PHOTO.fullmatch(photo)", "photo", "bad-records", "did not stop"),
    "a bad record ends no process": ("batch.is_stopped = True", "raise ValueError", "stopped-partition", "ended the"),
    "nothing passes a bad record": ("if batch.is_stopped:\n        return", "", "bad-records", "did not stop"),
    "a stopped partition is watched": (" or batch.is_stopped:", ":", "bad-records", "did not stop"),
    "it resumes after a rebalance": ("consumer.resume(assigned)", "pass", "stopped-partition", "did not resume"),
    "offsets for monitoring": ("consumer.commit(", "dict(", "stopped-partition", "offsets at Kafka"),
}

MOVE = {
    "the initial copy is checked": ("ask(target, COPIED)", "True", "failing-copy", "was closed"),
    "catching up first": ("drain(source)  # catch up first", "pass  #", "lagging-copy", "was closed"),
    "catching up again": ("drain(source)  # catch up,", "pass  #", "slow-comparison", "copy was behind"),
    "writes pause for the snapshots": ("IN SHARE MODE", "IN ACCESS SHARE MODE", "steady-writes", "tables differ"),
    "the drain before the snapshots": ("drain(reader)", "pass", "steady-writes", "tables differ"),
    "the snapshots": ("REPEATABLE READ", "READ COMMITTED", "steady-writes", "tables differ"),
    "the pause ends by itself": ("{DRAIN_S + 2}s", "0", "frozen-lock", "did not return"),
    "no timeouts": ("db.execute(NO_TIMEOUTS)", "pass", "slow-comparison", "timeout"),
    "reopening before the comparison": ("reopen(source)  # an", "pass  #", "slow-comparison", "is closed while"),
    "updates are rejected too": (" OR UPDATE OR DELETE OR TRUNCATE", "", "there-and-back", "accepts UPDATE"),
    "opening disables nothing": ("set_trigger('WHEN (false)')", "for_each_table('ALTER TABLE %s DISABLE TRIGGER ALL')",
                                    "leftovers", "0 servers"),
    "its function is outside the schema": ("public.reject_closed()');\n$$;", "move.reject_closed()');\n$$;"
                                           "ALTER FUNCTION reject_closed SET SCHEMA move;", "leftovers", "2 servers"),
    "run_as_owner": ("WITH (run_as_owner)", "", "owned-tables", "did not"),
    "no triggers as a superuser": ("not trigger,", "True,", "owned-tables", "as a superuser"),
    "no finish during a move": ("not ask(source, SUBSCRIPTION) and not ask(target, SUBSCRIPTION)", "True",
                                "wrong-steps", "move"),
    "synchronous_commit": ("; SET synchronous_commit = on", "", "lagging-copy", "is behind"),
    "lock_timeout": ("SET lock_timeout = '2s'; ", "", "open-transactions", "did not return"),
    "the trigger": ("INSERT OR UPDATE OR DELETE OR TRUNCATE", "TRUNCATE", "there-and-back", "already in use"),
    "reads are rejected": ("CALL move.for_each_table('REVOKE SELECT ON %s FROM %s');", "", "there-and-back", "SELECT"),
    "the drain": ("            drain(source)\n", "", "open-transactions", "rows"),
    "the comparison": ("not differing,", "True,", "damaged-copy", "1000 of 1001"),
    "reopening after a refusal": ("reopen(source)  # safe", "#", "busy-servers", "0 servers"),
    "reopening if the target can't open": (OPEN_TARGET + REOPEN, "pass\n" + REOPEN + " " * 8 + OPEN_TARGET,
                                           "busy-servers", "0 servers"),
    "waiting for readers": ("wait_for_readers(source)", "pass", "busy-servers", "still reads"),
    "no waiting for a backup": (" AND application_name <> 'pg_dump'", "", "open-transactions", "still reading"),
    "one format for bytes": ("SET bytea_output = 'hex'", "", "there-and-back", "tables differ"),
    "one format for dates": ("SET datestyle = 'ISO'", "", "there-and-back", "tables differ"),
    "no switch in the wrong direction": ("not ask(source, SUBSCRIPTION),", "True,", "wrong-steps", "swapped"),
    "the sequences": ("copy_sequences(source, target)", "pass", "there-and-back", "already in use"),
    "an earlier run is disconnected": ("db.execute(TAKE_OVER)", "pass", "frozen-mover", "2 servers"),
    "a closed source is not copied": ("not ask(source, CLOSED)", "True", "frozen-mover", "wrong server"),
    "an open target is not emptied": ("was_closed or", "True or", "wrong-steps", "deleted the rows"),
    "a switch needs a start": ('ask(source, CLOSED), "no move', 'True, "no move', "wrong-steps", "before any start"),
    "no cancel after the switch": ('ask(target, CLOSED), "the target is open', 'True, "', "late-cancel", "2 servers"),
    "no cancel in the wrong direction": ('ask(target, SUBSCRIPTION), "no', 'True, "no', "frozen-mover", "wrong server"),
    "no child tables": ("name IN (inhrelid, inhparent)", "false", "unfit-tables", "child table"),
    "no outside foreign keys": ("contype = 'f'", "false", "unfit-tables", "foreign key"),
    "no shared sequences": ("seqrelid = refobjid", "false", "unfit-tables", "shared sequence"),
    "a primary key": ("indrelid = name AND indisprimary", "true", "unfit-tables", "no primary key"),
    "no deferrable key": (" AND indimmediate", "", "unfit-tables", "deferrable key"),
    "a replica identity": ("relreplident NOT IN ('d', 'f')", "false", "unfit-tables", "no replica identity"),
    "no hidden sequences": ("provolatile <> 'i'", "false", "unfit-tables", "hidden sequence"),
    "the same tables": ("tables == ask(target, TABLES)", "True", "unfit-tables", "different lists"),
    "a direct grant": (") IS NOT TRUE", ") IS FALSE", "unusual-grants", "some columns"),
    "no group's grant": ("pg_has_role(role, oid, 'USAGE')", "false", "unusual-grants", "group"),
    "no view that bypasses the revoke": ("  UNION TABLE move.unsupported_views\n", "", "unusual-grants", "a view that"),
    "no view on top of one": ("bypasses OR relkind", "relkind", "unusual-grants", "a view of a view"),
    "no materialized view": ("relkind = 'm'", "false", "unusual-grants", "materialized"),
    "grants are checked again": ("check_tables(source, target)  #", "#", "unusual-grants", "hidden column"),
    "the pause is retried": ("retry_deadlocks(lambda: verify", "(verify", "crossed-locks", "deadlock"),
    "the gap is retried": ("retry_deadlocks(lambda: cut_over", "(cut_over", "crossed-locks", "deadlock"),
    "one order of columns": ("ORDER BY attname", "ORDER BY attnum", "there-and-back", "tables differ"),
    "a missing slot": ("if ask(target, SUBSCRIPTION) and not", "if False and not", "lost-slot", "slot"),
}

NEEDS_POSTGRESQL_16 = {"run_as_owner"}
SAFEGUARDS = {"cache": CACHE, "outbox": OUTBOX, "consumer": CONSUMER, "move": MOVE}
