-- ANCHOR: all
-- Run this on both servers. Put in your own tables, and your application's roles.
CREATE SCHEMA move;
CREATE VIEW move.tables AS SELECT unnest(ARRAY['photos', 'captions']::regclass[]) AS name;
CREATE VIEW move.roles AS SELECT unnest(ARRAY['web']) AS role;
-- The names of functions that your columns' defaults call, and that you know use no sequence.
CREATE VIEW move.safe_functions AS SELECT unnest(ARRAY[]::text[]);

-- Outside the schema, so that dropping the schema doesn't reopen the old server.
CREATE OR REPLACE FUNCTION public.reject_closed() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  RAISE insufficient_privilege USING MESSAGE = TG_TABLE_NAME || ' is closed on this server';
END $$;

CREATE PROCEDURE move.for_each_table(command text) LANGUAGE plpgsql AS $$
DECLARE
  t regclass;
  roles text = (SELECT string_agg(quote_ident(role), ', ') FROM move.roles);
BEGIN
  FOR t IN SELECT name FROM move.tables LOOP EXECUTE format(command, t, roles); END LOOP;
END $$;

-- Opening replaces the trigger, because DROP TRIGGER would wait for readers,
-- and somebody's ENABLE TRIGGER ALL would undo DISABLE TRIGGER.
CREATE PROCEDURE move.set_trigger(condition text) LANGUAGE sql AS $$
  CALL move.for_each_table('CREATE OR REPLACE TRIGGER closed
    BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE ON %s '
    || condition || ' EXECUTE FUNCTION public.reject_closed()');
$$;

CREATE PROCEDURE move.close() LANGUAGE sql AS $$
  CALL move.set_trigger('');
  CALL move.for_each_table('REVOKE SELECT ON %s FROM %s');
$$;

CREATE PROCEDURE move.open() LANGUAGE sql AS $$
  CALL move.set_trigger('WHEN (false)');
  CALL move.for_each_table('GRANT SELECT ON %s TO %s');
$$;

CREATE FUNCTION move.is_closed() RETURNS boolean RETURN (
  SELECT bool_and(EXISTS (SELECT FROM pg_trigger WHERE tgrelid = name AND tgname = 'closed'
                          AND tgenabled <> 'D' AND tgqual IS NULL))
  FROM move.tables);

CREATE PROCEDURE move.uninstall() LANGUAGE plpgsql AS $$
BEGIN
  IF NOT move.is_closed() THEN
    CALL move.for_each_table('DROP TRIGGER IF EXISTS closed ON %s');
  END IF;
  DROP SCHEMA move CASCADE;
  IF NOT EXISTS (SELECT FROM pg_trigger WHERE tgfoid = 'public.reject_closed'::regproc) THEN
    DROP FUNCTION public.reject_closed;
  END IF;
END $$;

CREATE VIEW move.readers AS
SELECT pid, virtualtransaction FROM pg_locks JOIN pg_stat_activity USING (pid)
WHERE relation IN (TABLE move.tables) AND datname = current_database()
  AND backend_type = 'client backend' AND application_name <> 'pg_dump';

CREATE VIEW move.sequences AS
SELECT sequence::regclass FROM move.tables JOIN pg_attribute ON attrelid = name AND NOT attisdropped,
       pg_get_serial_sequence(name::text, attname) AS sequence
WHERE sequence IS NOT NULL;

-- Closing must take away a role's only way to read, and opening must give back exactly that.
CREATE VIEW move.unsupported_grants AS
SELECT format('%s needs SELECT on all of %s, granted directly by its owner, without GRANT OPTION',
              role, name)
FROM move.roles, move.tables JOIN pg_class ON oid = name
WHERE NOT move.is_closed() AND (
  SELECT bool_and(grantor = relowner AND NOT is_grantable)
  FROM aclexplode(coalesce(relacl, acldefault('r', relowner)))
  WHERE pg_get_userbyid(grantee) = role AND privilege_type = 'SELECT') IS NOT TRUE
UNION SELECT format('%s can read %s through %s, so closing would not stop it', role, name, other)
FROM move.roles, move.tables, LATERAL (
  SELECT rolname FROM pg_roles WHERE pg_has_role(role, oid, 'USAGE') UNION SELECT 'public'
) AS inherited (other)
WHERE other NOT IN (TABLE move.roles) AND has_any_column_privilege(other, name, 'SELECT');

-- A view reads its tables with its owner's rights, unless it has security_invoker.
-- A materialized view keeps its own copy. Any view on top of those returns old rows too.
CREATE VIEW move.unsupported_views AS
WITH RECURSIVE reached (relation, bypasses) AS (
  SELECT name::oid, false FROM move.tables
  UNION SELECT v.oid, bypasses OR relkind = 'm' OR relation IN (TABLE move.tables)
    AND pg_get_userbyid(relowner) NOT IN (TABLE move.roles)
    AND NOT EXISTS (SELECT FROM pg_options_to_table(reloptions)
                    WHERE CASE option_name WHEN 'security_invoker' THEN option_value::boolean END)
  FROM reached JOIN pg_depend ON (refclassid, refobjid) = ('pg_class'::regclass, relation)
  JOIN pg_rewrite AS r ON (classid, objid) = ('pg_rewrite'::regclass, r.oid) AND ev_type = '1'
  JOIN pg_class AS v ON v.oid = ev_class AND v.oid <> 'move.tables'::regclass)
SELECT format('%s could read old rows through the view %s: revoke its SELECT, or set '
              'security_invoker on the view that reads the table', role, relation::regclass)
FROM move.roles, reached WHERE bypasses AND has_any_column_privilege(role, relation, 'SELECT');

CREATE FUNCTION move.obstacles() RETURNS SETOF text LANGUAGE sql AS $$
  TABLE move.unsupported_grants
  UNION TABLE move.unsupported_views
  UNION SELECT name || ' has no primary key, or a deferrable one' FROM move.tables
  WHERE NOT EXISTS (SELECT FROM pg_index WHERE indrelid = name AND indisprimary AND indimmediate)
  UNION SELECT name || ' has no replica identity' FROM move.tables JOIN pg_class ON oid = name
  WHERE relreplident NOT IN ('d', 'f')
    AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = name AND indisreplident)
  UNION SELECT name || ' uses partitions or inheritance' FROM move.tables, pg_inherits
  WHERE name IN (inhrelid, inhparent)
  UNION SELECT conname || ' links a table that moves with one that stays' FROM pg_constraint
  WHERE contype = 'f' AND (conrelid IN (TABLE move.tables)) <> (confrelid IN (TABLE move.tables))
  UNION SELECT name || ' is written by the subscription ' || subname
  FROM move.tables JOIN pg_subscription_rel ON srrelid = name
  JOIN pg_subscription ON oid = srsubid AND subname <> 'move'
  UNION SELECT format('%s.%I may refer to large objects, which are not copied', name, attname)
  FROM move.tables JOIN pg_attribute ON attrelid = name AND attnum > 0 JOIN pg_type ON oid = atttypid
  WHERE 'oid'::regtype IN (oid, typbasetype, typelem) AND EXISTS (TABLE pg_largeobject_metadata)
  UNION SELECT name || ' uses a sequence that it does not own'
  FROM move.tables JOIN pg_attrdef AS d ON adrelid = name
  JOIN pg_depend ON (classid, objid) = ('pg_attrdef'::regclass, d.oid)
  JOIN pg_sequence ON seqrelid = refobjid AND seqrelid NOT IN (TABLE move.sequences)
  UNION SELECT format('%s.%I owns no sequence, but %s() may use one: see move.safe_functions',
                      name, attname, proname)
  FROM move.tables JOIN pg_attrdef AS d ON adrelid = name
  JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum)
  JOIN pg_depend ON (classid, objid) = ('pg_attrdef'::regclass, d.oid)
  JOIN pg_proc AS p ON (refclassid, refobjid) = ('pg_proc'::regclass, p.oid)
  WHERE provolatile <> 'i' AND probin IS NULL  -- neither immutable nor written in C
    AND pg_get_serial_sequence(name::text, attname) IS NULL
    AND proname NOT IN (TABLE move.safe_functions)
$$;

CREATE FUNCTION move.checksums() RETURNS TABLE (relation text, rows bigint, checksum numeric)
LANGUAGE plpgsql SET timezone = 'UTC' SET datestyle = 'ISO' SET intervalstyle = 'postgres'
SET bytea_output = 'hex' SET extra_float_digits = 3 SET lc_monetary = 'C' SET search_path = '' AS $$
DECLARE columns text;
BEGIN
  FOR relation IN SELECT name::text FROM move.tables ORDER BY 1 LOOP
    SELECT string_agg(quote_ident(attname), ', ' ORDER BY attname) INTO columns FROM pg_attribute
    WHERE attrelid = relation::regclass AND attnum > 0 AND NOT attisdropped;
    EXECUTE format($q$SELECT count(*), sum(('x' || md5(ROW(%s)::text))::bit(64)::bigint)
                      FROM %s$q$, columns, relation) INTO rows, checksum;
    RETURN NEXT;
  END LOOP;
END $$;
-- ANCHOR_END: all
