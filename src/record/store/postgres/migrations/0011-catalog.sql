-- Programs without this step never touch its tables. The triggers at its end empty them before such a program erases.
WITH moved AS (DELETE FROM ledger.migration WHERE step = 11 RETURNING *) INSERT INTO ledger.compatible_migration SELECT * FROM moved;

-- The catalog of conversations, which is derived from entries. Each change locks this row before the other tables.
CREATE TABLE ledger.catalog_state (
  one int PRIMARY KEY CHECK (one = 1), version bigint NOT NULL, manifest bytea NOT NULL, older_erasure_at timestamptz NOT NULL
) WITH (fillfactor = 20);
INSERT INTO ledger.catalog_state VALUES (1, 0, '', '-infinity');

CREATE TABLE ledger.catalog_row (
  updated_at_ns bigint   NOT NULL,
  first_ms      bigint   NOT NULL,
  last_ms       bigint   NOT NULL,
  duration_ms   bigint   NOT NULL,
  tokens        bigint   NOT NULL,
  flags         int      NOT NULL,
  id            bytea    PRIMARY KEY,
  keys          bigint[] NOT NULL,
  body          bytea    NOT NULL,
  line          bytea    NOT NULL
) WITH (toast_tuple_target = 8160, autovacuum_vacuum_scale_factor = 0.05, toast.autovacuum_vacuum_scale_factor = 0.05);
-- Each lookup would read the whole list of pending keys.
CREATE INDEX catalog_row_by_key ON ledger.catalog_row USING gin (keys) WITH (fastupdate = off);
CREATE INDEX catalog_row_by_update ON ledger.catalog_row (updated_at_ns, id) WHERE flags & 1 = 1;
CREATE INDEX catalog_row_by_time ON ledger.catalog_row (last_ms, id, first_ms) WHERE flags & 1 = 1;
CREATE INDEX catalog_row_by_duration ON ledger.catalog_row (duration_ms, id) WHERE flags & 1 = 1;
CREATE INDEX catalog_row_by_tokens ON ledger.catalog_row (tokens, id) WHERE flags & 1 = 1;
CREATE INDEX catalog_row_by_flags ON ledger.catalog_row (flags) WHERE flags > 1;

-- `key` is NULL if the mark began by a key of its row.
CREATE TABLE ledger.catalog_mark (first bigint NOT NULL, last bigint NOT NULL, key bigint, id bytea PRIMARY KEY);
CREATE INDEX catalog_mark_by_key ON ledger.catalog_mark (key) WHERE key IS NOT NULL;

-- Statistics would keep samples after an erasure, so the functions below fix their plans.
ALTER TABLE ledger.catalog_state ALTER manifest SET STATISTICS 0;
ALTER TABLE ledger.catalog_row
  ALTER updated_at_ns SET STATISTICS 0, ALTER first_ms SET STATISTICS 0, ALTER last_ms SET STATISTICS 0,
  ALTER duration_ms SET STATISTICS 0, ALTER tokens SET STATISTICS 0, ALTER flags SET STATISTICS 0, ALTER id SET STATISTICS 0,
  ALTER keys SET STATISTICS 0, ALTER body SET STATISTICS 0, ALTER line SET STATISTICS 0;
ALTER TABLE ledger.catalog_mark
  ALTER first SET STATISTICS 0, ALTER last SET STATISTICS 0, ALTER key SET STATISTICS 0, ALTER id SET STATISTICS 0;

-- An older program that has just erased counts as a server, even without a row in `process`. Meanwhile the others drop their caches.
CREATE FUNCTION ledger.catalog_is_usable() RETURNS boolean LANGUAGE plpgsql STABLE SET jit = off AS $$
BEGIN
  RETURN NOT EXISTS (SELECT FROM ledger.server JOIN ledger.process p USING (id) WHERE p.step < 11)
    AND (SELECT older_erasure_at < now() - interval '5 seconds' FROM ledger.catalog_state);
END $$;

-- The keys, bodies and lines of all rows come in one array and one string of bytes. The starts count from 0.
CREATE TYPE ledger.written_catalog_row AS (
  id bytea, flags int, updated_at_ns bigint, first_ms bigint, last_ms bigint, duration_ms bigint, tokens bigint,
  keys_start int, key_count int, bytes_start int, body_length int, line_length int);

-- See `CatalogWrite` in `catalog/catalog-store.ts`. A repetition answers false.
CREATE FUNCTION ledger.write_catalog(
  _version bigint, _manifest bytea, _deleted bytea[], _rows ledger.written_catalog_row[], _keys bigint[], _bytes bytea,
  _unmarked bytea[], _marks ledger.catalog_mark[], _stale_keys bigint[]
) RETURNS boolean LANGUAGE plpgsql SET lock_timeout = '2s'
SET enable_seqscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  SET LOCAL synchronous_commit = off;
  IF NOT ledger.catalog_is_usable() THEN RETURN false; END IF;
  UPDATE ledger.catalog_state SET version = version + 1, manifest = _manifest WHERE version = _version;
  IF NOT FOUND THEN RETURN false; END IF;
  DELETE FROM ledger.catalog_row WHERE id = ANY (_deleted || ARRAY(SELECT r.id FROM unnest(_rows) r));
  INSERT INTO ledger.catalog_row
  SELECT updated_at_ns, first_ms, last_ms, duration_ms, tokens, flags, id, _keys[keys_start + 1 : keys_start + key_count],
    substr(_bytes, bytes_start + 1, body_length), substr(_bytes, bytes_start + body_length + 1, line_length)
  FROM unnest(_rows);
  DELETE FROM ledger.catalog_mark WHERE id = ANY (_unmarked);
  INSERT INTO ledger.catalog_mark AS m
  SELECT min(first), max(last), max(key), id FROM (
    SELECT * FROM unnest(_marks)
    UNION ALL
    SELECT _version + 1, _version + 1, NULL, r.id
    FROM unnest(_stale_keys) k, LATERAL (SELECT id FROM ledger.catalog_row WHERE keys && ARRAY[k] OFFSET 0) r
  ) marked GROUP BY id
  ON CONFLICT (id) DO UPDATE SET first = least(m.first, excluded.first), last = greatest(m.last, excluded.last);
  RETURN true;
END $$;

-- Dead rows count too.
CREATE FUNCTION ledger.catalog_has_bytes() RETURNS boolean LANGUAGE sql AS $$
  SELECT manifest <> '' OR pg_relation_size('ledger.catalog_row') + pg_relation_size('ledger.catalog_mark') > 0 FROM ledger.catalog_state
$$;

-- Leaves no dead rows. It waits for a write under way, and the new version refuses those that were prepared before.
CREATE FUNCTION ledger.truncate_catalog() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  PERFORM FROM ledger.catalog_state FOR UPDATE;
  IF ledger.catalog_has_bytes() THEN TRUNCATE ledger.catalog_row, ledger.catalog_mark; END IF;
  UPDATE ledger.catalog_state SET version = version + 1, manifest = '';
END $$;

-- Answers false instead of waiting for a long reader, such as pg_dump: all questions would wait behind it.
CREATE FUNCTION ledger.try_truncate_catalog() RETURNS boolean LANGUAGE plpgsql SET lock_timeout = '100ms' AS $$
BEGIN
  PERFORM ledger.truncate_catalog();
  RETURN true;
EXCEPTION WHEN lock_not_available OR deadlock_detected OR disk_full THEN
  RETURN false;
END $$;

CREATE FUNCTION ledger.clear_catalog(_version bigint) RETURNS boolean LANGUAGE plpgsql SET lock_timeout = '2s' AS $$
BEGIN
  PERFORM FROM ledger.catalog_state WHERE version = _version FOR UPDATE;
  IF NOT FOUND THEN RETURN false; END IF;
  SET LOCAL synchronous_commit = off;
  IF NOT ledger.try_truncate_catalog() THEN
    UPDATE ledger.catalog_state SET version = version + 1, manifest = '';
    DELETE FROM ledger.catalog_row;
    DELETE FROM ledger.catalog_mark;
  END IF;
  RETURN true;
END $$;

-- See `PartQuery` in `store/catalog/row-pages.ts`. `ids`, `keys` and `rank_column` may be NULL. In the order of ids the position is
-- part of the range.
CREATE TYPE ledger.catalog_query AS (
  ids bytea[], keys bigint[], from_id bytea, to_id bytea, flags int, updated_since_ns bigint, first_ms bigint, last_ms bigint,
  rank_column text, after_rank bigint, after_id bytea, with_lines boolean);

-- Answers the places of all matching rows, and of others, if an index has at most `_few` of them. Otherwise NULL.
CREATE FUNCTION ledger.catalog_candidates(q ledger.catalog_query, _few int) RETURNS tid[] LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_sort = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
  _found tid[];
BEGIN
  IF q.ids IS NOT NULL THEN RETURN ARRAY(SELECT ctid FROM ledger.catalog_row WHERE id = ANY (q.ids)); END IF;
  IF q.keys IS NOT NULL THEN
    _found := ARRAY(SELECT ctid FROM ledger.catalog_row WHERE keys && q.keys LIMIT _few + 1);
    IF cardinality(_found) <= _few THEN RETURN _found; END IF;
  END IF;
  IF q.flags > 1 THEN
    _found := ARRAY(SELECT ctid FROM ledger.catalog_row
      WHERE flags > 1 AND flags = ANY (ARRAY(SELECT f FROM generate_series(2, 15) f WHERE f & q.flags = q.flags)) LIMIT _few + 1);
    IF cardinality(_found) <= _few THEN RETURN _found; END IF;
  END IF;
  IF q.rank_column IS NOT NULL AND (q.from_id <> '' OR q.to_id < decode('ff', 'hex')) THEN
    _found := ARRAY(SELECT ctid FROM ledger.catalog_row WHERE id >= q.from_id AND id < q.to_id ORDER BY id LIMIT _few + 1);
    IF cardinality(_found) <= _few THEN RETURN _found; END IF;
  END IF;
  IF q.flags & 1 = 1 AND q.updated_since_ns > 0 AND q.rank_column IS DISTINCT FROM 'updated_at_ns' THEN
    _found := ARRAY(SELECT ctid FROM ledger.catalog_row
      WHERE flags & 1 = 1 AND updated_at_ns >= q.updated_since_ns ORDER BY updated_at_ns LIMIT _few + 1);
    IF cardinality(_found) <= _few THEN RETURN _found; END IF;
  END IF;
  IF q.flags & 1 = 1 AND (q.first_ms > 0 OR q.last_ms < 2 ^ 53 - 1) THEN
    _found := ARRAY(SELECT ctid FROM ledger.catalog_row
      WHERE flags & 1 = 1 AND last_ms >= q.first_ms AND first_ms <= q.last_ms ORDER BY last_ms LIMIT _few + 1);
    IF cardinality(_found) <= _few THEN RETURN _found; END IF;
  END IF;
  RETURN NULL;
END $$;

-- Sorts few candidates, or walks at most `_window` rows of the order. Unless the order has ended, a last row without a body is the
-- position of the next page.
CREATE FUNCTION ledger.catalog_rows(q ledger.catalog_query, _limit int, _bytes bigint, _few int, _window int)
RETURNS TABLE (id bytea, rank bigint, body bytea, line bytea) LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_sort = off SET jit = off AS $$
DECLARE
  _candidates tid[] := ledger.catalog_candidates(q, _few);
  _source text := CASE WHEN _candidates IS NULL THEN 'ledger.catalog_row'
    ELSE '(SELECT * FROM ledger.catalog_row WHERE ctid = ANY ($2) OFFSET 0)' END;
  _lowest_rank bigint := CASE q.rank_column WHEN 'updated_at_ns' THEN q.updated_since_ns WHEN 'last_ms' THEN q.first_ms ELSE 0 END;
  _order text := 'id >= $1.from_id AND id < $1.to_id ORDER BY id';
  _matches boolean;
  _ends_window boolean;
BEGIN
  IF q.rank_column IS NOT NULL THEN
    _order := format('flags & 1 = 1 AND (%1$I, id) < ($1.after_rank, $1.after_id) AND %1$I >= $4 ORDER BY %1$I DESC, id DESC', q.rank_column);
  END IF;
  FOR id, rank, body, line, _matches, _ends_window IN EXECUTE format(
    'SELECT * FROM (
      SELECT *, row_number() OVER (ROWS CURRENT ROW) = $3 AS ends_window FROM (
        SELECT id, %s::bigint, body, CASE WHEN $1.with_lines THEN line END,
          flags & $1.flags = $1.flags AND updated_at_ns >= $1.updated_since_ns AND last_ms >= $1.first_ms AND first_ms <= $1.last_ms
            AND id >= $1.from_id AND id < $1.to_id AND ($1.keys IS NULL OR keys && $1.keys) AS matches
        FROM %s r WHERE %s LIMIT $3
      ) walked
    ) numbered WHERE matches OR ends_window', coalesce(quote_ident(q.rank_column), '0'), _source, _order)
    USING q, _candidates, _window, _lowest_rank
  LOOP
    IF _matches THEN
      RETURN NEXT;
      _limit := _limit - 1;
      _bytes := _bytes - length(body) - coalesce(length(line), 0);
    END IF;
    IF _ends_window OR _limit = 0 OR _bytes <= 0 THEN
      body := NULL;
      line := NULL;
      RETURN NEXT;
      RETURN;
    END IF;
  END LOOP;
END $$;

CREATE FUNCTION ledger.used_catalog_keys(_keys bigint[]) RETURNS SETOF bigint LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  RETURN QUERY SELECT k FROM unnest(_keys) k, LATERAL (SELECT FROM ledger.catalog_row WHERE keys && ARRAY[k] LIMIT 1) r;
END $$;

CREATE FUNCTION ledger.catalog_marks(_from bytea, _to bytea, _limit int) RETURNS SETOF ledger.catalog_mark LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  RETURN QUERY SELECT * FROM ledger.catalog_mark WHERE id >= _from AND id < _to ORDER BY id LIMIT _limit;
END $$;

CREATE FUNCTION ledger.catalog_marks_of(_ids bytea[]) RETURNS SETOF ledger.catalog_mark LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  RETURN QUERY SELECT * FROM ledger.catalog_mark WHERE id = ANY (_ids);
END $$;

CREATE FUNCTION ledger.catalog_marks_with(_key bigint, _limit int) RETURNS SETOF ledger.catalog_mark LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  RETURN QUERY SELECT * FROM ledger.catalog_mark WHERE key = _key LIMIT _limit;
END $$;

-- `erase` for the programs that take erased data out of the catalog themselves.
CREATE FUNCTION ledger.erase_keeping_catalog(_steps ledger.erasure_step[], _tombstones ledger.tombstone[]) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
  PERFORM set_config('ledger.keeps_catalog', 'on', true);
  PERFORM ledger.erase(_steps, _tombstones);
END $$;

-- Without the locks the erasure fails, and its program tries again.
CREATE FUNCTION ledger.note_older_erasure() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  PERFORM ledger.truncate_catalog();
  UPDATE ledger.catalog_state SET older_erasure_at = clock_timestamp();
  RETURN NULL;
END $$;

-- Without the locks the next heartbeat tries again.
CREATE FUNCTION ledger.note_older_server() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = '100ms' AS $$
BEGIN
  IF EXISTS (SELECT FROM ledger.process WHERE id = NEW.id AND step < 11) AND ledger.catalog_has_bytes() THEN
    PERFORM ledger.try_truncate_catalog();
  END IF;
  RETURN NULL;
EXCEPTION WHEN lock_not_available THEN
  RETURN NULL;
END $$;

SET LOCAL lock_timeout = '2s';
CREATE TRIGGER older_erasure BEFORE UPDATE OF changes ON ledger.erasure_state FOR EACH STATEMENT
WHEN (current_setting('ledger.keeps_catalog', true) IS DISTINCT FROM 'on') EXECUTE FUNCTION ledger.note_older_erasure();
-- Deferred, because `beat` inserts a row before it sets its step.
CREATE CONSTRAINT TRIGGER older_server AFTER INSERT OR UPDATE ON ledger.process DEFERRABLE INITIALLY DEFERRED FOR EACH ROW
WHEN (NEW.description IS NOT NULL AND NEW.step < 11) EXECUTE FUNCTION ledger.note_older_server();
SET LOCAL lock_timeout = DEFAULT;
