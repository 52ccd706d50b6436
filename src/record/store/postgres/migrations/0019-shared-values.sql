-- Programs without this step can use the database until it has a shared value. That commit lists the step in `migration`.
WITH moved AS (DELETE FROM ledger.migration WHERE step = 19 RETURNING *) INSERT INTO ledger.compatible_migration SELECT * FROM moved;

-- Chunks that entries have in common, and lists of them. A row lives as long as `shared_part` names it as a child.
CREATE TABLE ledger.shared_value (
  hash  bytea PRIMARY KEY, -- its first byte is the level: 0 for a chunk
  chunk bytea              -- NULL for a list
);
-- The parts of each list, and of each entry: see `entry_parent`.
CREATE TABLE ledger.shared_part (
  parent bytea,
  number smallint,
  child  bytea NOT NULL REFERENCES ledger.shared_value,
  PRIMARY KEY (parent, number)
);
CREATE INDEX shared_part_by_child ON ledger.shared_part (child);
-- Samples would survive an erasure.
ALTER TABLE ledger.shared_value ALTER hash SET STATISTICS 0, ALTER chunk SET STATISTICS 0;
ALTER TABLE ledger.shared_part ALTER parent SET STATISTICS 0, ALTER child SET STATISTICS 0;
DO $$ BEGIN
  ALTER TABLE ledger.shared_value ALTER chunk SET COMPRESSION lz4;
EXCEPTION WHEN feature_not_supported THEN
  -- A server that was built without lz4 uses its default method.
END $$;

-- Shorter than any hash.
CREATE FUNCTION ledger.entry_parent(_log bigint, _sequence bigint) RETURNS bytea LANGUAGE sql IMMUTABLE AS $$
  SELECT int8send(_log) || int8send(_sequence)
$$;

-- Writers hold it together, and whoever deletes values holds it alone. So no value goes while a commit relies on it.
CREATE FUNCTION ledger.lock_values(_is_alone boolean) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  IF _is_alone THEN PERFORM pg_advisory_xact_lock(x'434c6772'::int, 19);
  ELSE PERFORM pg_advisory_xact_lock_shared(x'434c6772'::int, 19);
  END IF;
END $$;

-- Takes the parts from an entry that is overwritten or deleted, and deletes each value that loses its last reference.
CREATE FUNCTION ledger.release_values() RETURNS trigger LANGUAGE plpgsql
SET enable_seqscan = off SET enable_bitmapscan = off SET enable_hashjoin = off SET enable_mergejoin = off
SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
  _gone bytea[] := ARRAY[ledger.entry_parent(OLD.log, OLD.sequence)];
  _loose bytea[];
BEGIN
  PERFORM ledger.lock_values(true);
  WHILE _gone IS NOT NULL LOOP
    WITH unlinked AS (DELETE FROM ledger.shared_part WHERE parent = ANY (_gone) RETURNING child)
    SELECT array_agg(child) INTO _loose FROM unlinked;
    WITH deleted AS (
      DELETE FROM ledger.shared_value v
      WHERE hash = ANY (_loose) AND (SELECT true FROM ledger.shared_part p WHERE p.child = v.hash LIMIT 1) IS NULL RETURNING hash)
    SELECT array_agg(hash) INTO _gone FROM deleted;
  END LOOP;
  IF TG_OP = 'DELETE' THEN RETURN OLD; END IF;
  NEW.shared_bytes := NULL;
  RETURN NEW;
END $$;

-- An older program may have passed its check of the steps just before, or have stood still. With this error it checks them again.
CREATE FUNCTION ledger.refuse_older_process() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF EXISTS (SELECT FROM ledger.process WHERE id = NEW.id AND step < 19) AND EXISTS (SELECT FROM ledger.migration WHERE step = 19) THEN
    RAISE 'it has shared values; use the newer program that wrote it' USING ERRCODE = 'read_only_sql_transaction';
  END IF;
  RETURN NULL;
END $$;

-- This rewrites no row. The lock of `process` comes first, as in a commit.
SET LOCAL lock_timeout = '2s';
-- Deferred, because `beat` inserts a row before it sets its step.
CREATE CONSTRAINT TRIGGER older_process AFTER INSERT ON ledger.process DEFERRABLE INITIALLY DEFERRED FOR EACH ROW
WHEN (NEW.step < 19) EXECUTE FUNCTION ledger.refuse_older_process();
-- If set, `wire` is only the beginning, and the entry's parts have so many further bytes.
ALTER TABLE ledger.entry ADD COLUMN shared_bytes int;
CREATE TRIGGER shared_entry_removed BEFORE UPDATE OF wire OR DELETE ON ledger.entry FOR EACH ROW
WHEN (OLD.shared_bytes IS NOT NULL) EXECUTE FUNCTION ledger.release_values();
SET LOCAL lock_timeout = DEFAULT;

-- Answers false while an older program has the ledger open. The first true answer keeps such programs out.
CREATE FUNCTION ledger.may_share() RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
  IF EXISTS (SELECT FROM ledger.migration WHERE step = 19) THEN RETURN true; END IF;
  IF EXISTS (SELECT FROM ledger.process WHERE step < 19) THEN RETURN false; END IF;
  -- One that arrives now is either seen below, or sees the step.
  LOCK TABLE ledger.process IN SHARE MODE;
  IF EXISTS (SELECT FROM ledger.process WHERE step < 19) THEN RETURN false; END IF;
  INSERT INTO ledger.migration SELECT * FROM ledger.compatible_migration WHERE step = 19 ON CONFLICT DO NOTHING;
  RETURN true;
END $$;

-- Both name places in the bytes of a commit. The rest of an entry, after the beginning that its `new_row` has:
CREATE TYPE ledger.new_rest AS (log bigint, sequence bigint, at int, length int);
-- A part of an entry, or with `parent_at` of a list below it. A hash has 21 bytes. Only a chunk has `at` and `length`.
CREATE TYPE ledger.new_part AS (log bigint, sequence bigint, parent_at int, number smallint, hash_at int, at int, length int);

-- Stores what is missing, and overwrites what is damaged, so that a new entry does not inherit damage. Rows are written in the order of
-- their keys, so that no two writers wait for each other. Answers false, having written nothing, if a stored value cannot be read.
CREATE FUNCTION ledger.store_values(_parts ledger.new_part[], _bytes bytea) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
  PERFORM ledger.lock_values(false);
  INSERT INTO ledger.shared_value AS v (hash, chunk)
  SELECT n.hash, substr(_bytes, n.at, n.length)
  FROM (SELECT DISTINCT ON (1) substr(_bytes, p.hash_at, 21), p.at, p.length FROM unnest(_parts) p ORDER BY 1) n (hash, at, length)
  WHERE (SELECT x.chunk IS NOT DISTINCT FROM substr(_bytes, n.at, n.length) FROM ledger.shared_value x WHERE x.hash = n.hash) IS NOT TRUE
  ON CONFLICT (hash) DO UPDATE SET chunk = excluded.chunk WHERE v.chunk IS DISTINCT FROM excluded.chunk;

  INSERT INTO ledger.shared_part AS s (parent, number, child)
  SELECT * FROM (
    SELECT DISTINCT ON (1, 2) coalesce(substr(_bytes, p.parent_at, 21), ledger.entry_parent(p.log, p.sequence)), p.number,
      substr(_bytes, p.hash_at, 21)
    FROM unnest(_parts) p ORDER BY 1, 2) n (parent, number, child)
  WHERE (SELECT x.child = n.child FROM ledger.shared_part x WHERE x.parent = n.parent AND x.number = n.number) IS NOT TRUE
  ON CONFLICT (parent, number) DO UPDATE SET child = excluded.child WHERE s.child <> excluded.child;
  RETURN true;
EXCEPTION WHEN data_corrupted OR index_corrupted THEN
  RETURN false;
END $$;

-- As `commit`, for rows that have only the beginning of their wire. Their rest is shared if it may be, and else added to the row.
CREATE FUNCTION ledger.commit_sharing(
  _me text, _number bigint, _heads ledger.head_change[], _rows ledger.new_row[], _bytes bytea, _spans ledger.span[],
  _subtrees ledger.subtree[], _signed ledger.new_signed[], _logged ledger.new_logged[], _damage ledger.damage_mark[],
  _rests ledger.new_rest[], _parts ledger.new_part[],
  OUT _moved bigint[], OUT _is_flushed boolean, OUT _has_listeners boolean
) LANGUAGE plpgsql SET lock_timeout = '2s'
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
  r ledger.new_rest;
  _is_repeated boolean;
  _is_shared boolean := ledger.may_share();
BEGIN
  -- This locks the gate, so an earlier attempt of the same commit has ended.
  PERFORM ledger.confirm(_me);
  _is_repeated := (SELECT commits >= _number FROM ledger.gate WHERE process = _me);
  SELECT * INTO _moved, _is_flushed, _has_listeners
  FROM ledger.commit(_me, _number, _heads, _rows, _bytes, _spans, _subtrees, _signed, _logged, _damage);
  IF _is_repeated THEN RETURN; END IF;
  IF _is_shared THEN
    _is_shared := ledger.store_values(ARRAY(SELECT p FROM unnest(_parts) p WHERE p.log <> ALL (_moved)), _bytes);
  END IF;
  FOREACH r IN ARRAY _rests LOOP
    CONTINUE WHEN r.log = ANY (_moved);
    IF _is_shared THEN UPDATE ledger.entry SET shared_bytes = r.length WHERE log = r.log AND sequence = r.sequence;
    ELSE UPDATE ledger.entry SET wire = wire || substr(_bytes, r.at, r.length) WHERE log = r.log AND sequence = r.sequence;
    END IF;
  END LOOP;
END $$;

-- Joins the chunks below an entry, in the snapshot that has read its row. What is missing is left out, which the entry's hash shows.
CREATE FUNCTION ledger.shared_rest(_log bigint, _sequence bigint, _bytes int) RETURNS bytea LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
  _hashes bytea[] := ARRAY[ledger.entry_parent(_log, _sequence)];
BEGIN
  -- The bounds are those of `values/value-tree.ts` and `values/chunks.ts`. They matter only after damage.
  FOR i IN 0 .. 16 LOOP
    _hashes := ARRAY(
      SELECT p.child FROM unnest(_hashes) WITH ORDINALITY h (hash, n),
        LATERAL (SELECT number, child FROM ledger.shared_part WHERE parent = h.hash OFFSET 0) p
      ORDER BY h.n, p.number LIMIT _bytes / 256 + 1);
    EXIT WHEN substr(_hashes[1], 1, 1) = decode('00', 'hex');
  END LOOP;
  RETURN substr(coalesce((
    SELECT string_agg((SELECT chunk FROM ledger.shared_value v WHERE v.hash = h.hash), '' ORDER BY h.n)
    FROM unnest(_hashes) WITH ORDINALITY h (hash, n)), ''), 1, _bytes);
END $$;

CREATE FUNCTION ledger.whole_wire(_log bigint, _sequence bigint, _wire bytea, _shared_bytes int) RETURNS bytea LANGUAGE sql STABLE AS $$
  SELECT CASE WHEN _shared_bytes IS NULL THEN _wire ELSE _wire || ledger.shared_rest(_log, _sequence, _shared_bytes) END
$$;

-- As `page` of step 3, with the arguments of `whole_wire`. `bytes` is the length of the whole wire.
CREATE FUNCTION ledger.stored_page(
  _log bigint, _key bytea, _after bigint, _through bigint, _newest_first boolean, _rows bigint, _bytes bigint
) RETURNS TABLE (log bigint, sequence bigint, content_hash bytea, wire bytea, shared_bytes int, bytes int) LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  _log := ledger.current_log(_log);
  RETURN QUERY
  WITH of_log AS NOT MATERIALIZED (
    SELECT e.sequence, e.content_hash, e.wire, e.shared_bytes FROM ledger.entry e
    WHERE _key IS NULL AND e.log = _log AND e.sequence > _after AND e.sequence <= _through
  ), of_key AS NOT MATERIALIZED (
    SELECT e.sequence + 0, e.content_hash, e.wire, e.shared_bytes FROM ledger.entry e
    WHERE _key IS NOT NULL AND -e.log = -_log AND e.key = _key AND e.sequence + 0 > _after AND e.sequence + 0 <= _through
  ), chosen AS (
    (SELECT * FROM of_log WHERE NOT _newest_first ORDER BY 1 LIMIT _rows) UNION ALL
    (SELECT * FROM of_log WHERE _newest_first ORDER BY 1 DESC LIMIT _rows) UNION ALL
    (SELECT * FROM of_key WHERE NOT _newest_first ORDER BY 1 LIMIT _rows) UNION ALL
    (SELECT * FROM of_key WHERE _newest_first ORDER BY 1 DESC LIMIT _rows)
  ), sized AS (
    SELECT c.*, length(c.wire) + coalesce(c.shared_bytes, 0) AS bytes FROM chosen c
  ), summed AS (
    SELECT c.*, sum(c.bytes) OVER (ROWS UNBOUNDED PRECEDING) - c.bytes AS before FROM sized c
  )
  SELECT _log, s.sequence, s.content_hash, s.wire, s.shared_bytes, s.bytes FROM summed s WHERE s.before < _bytes;
END $$;

-- For older programs, so that one that stood still never takes the beginning of an entry for all of it.
CREATE OR REPLACE FUNCTION ledger.page(
  _log bigint, _key bytea, _after bigint, _through bigint, _newest_first boolean, _rows bigint, _bytes bigint
) RETURNS TABLE (sequence bigint, content_hash bytea, wire bytea) LANGUAGE sql STABLE AS $$
  SELECT p.sequence, p.content_hash, ledger.whole_wire(p.log, p.sequence, p.wire, p.shared_bytes)
  FROM ledger.stored_page(_log, _key, _after, _through, _newest_first, _rows, _bytes) p
$$;

-- As in step 16, with whole wires. A tombstone shares nothing.
CREATE OR REPLACE FUNCTION ledger.by_ids_or_erased(_logs bigint[], _ids bytea[])
RETURNS TABLE (n int, sequence bigint, content_hash bytea, wire bytea) LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
  _with_tombstones bigint[];
BEGIN
  IF EXISTS (SELECT FROM ledger.migration WHERE step = 6) THEN
    _with_tombstones := ARRAY(SELECT l.log FROM (SELECT DISTINCT unnest(_logs)) l (log),
      LATERAL (SELECT FROM ledger.entry x WHERE -x.log = -l.log AND x.key = '' LIMIT 1) e);
  END IF;
  IF _with_tombstones <> '{}' THEN
    RETURN QUERY SELECT asked.n::int, e.sequence, e.content_hash, e.wire
    FROM unnest(_logs, _ids) WITH ORDINALITY asked (log, id, n), LATERAL (
      SELECT t.* FROM sha256(E'converge-ledger/erased-id/v1\n'::bytea || asked.id) hash,
        unnest(ARRAY[substr(hash, 1, 15), decode(encode(substr(hash, 1, 16), 'hex'), 'escape')]) form, LATERAL (
          SELECT * FROM ledger.entry x WHERE (~x.log) = (~asked.log) AND x.id = form AND length(x.key) = 0 ORDER BY x.sequence LIMIT 1) t
      ORDER BY t.sequence LIMIT 1) e
    WHERE asked.log = ANY (_with_tombstones) AND e.sequence <= (SELECT latest FROM ledger.context c WHERE c.log = e.log);
  END IF;
  RETURN QUERY SELECT asked.n::int, e.sequence, e.content_hash, ledger.whole_wire(e.log, e.sequence, e.wire, e.shared_bytes)
  FROM unnest(_logs, _ids) WITH ORDINALITY asked (log, id, n),
    LATERAL (SELECT * FROM ledger.entry x WHERE (~x.log) = (~asked.log) AND x.id = asked.id ORDER BY x.sequence LIMIT 1) e
  WHERE e.sequence <= (SELECT latest FROM ledger.context c WHERE c.log = e.log);
END $$;
