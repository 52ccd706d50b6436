-- Programs without this step never touch its tables.
WITH moved AS (DELETE FROM ledger.migration WHERE step = 9 RETURNING *) INSERT INTO ledger.compatible_migration SELECT * FROM moved;

-- Indexes that are derived from entries. Both tables can be emptied together while no server runs.
-- `publication` names the call that wrote the manifest.
CREATE TABLE ledger.index_state (name text COLLATE "C" PRIMARY KEY, version bigint NOT NULL, manifest bytea NOT NULL, publication text NOT NULL)
WITH (fillfactor = 50);
CREATE TABLE ledger.index_row (name text COLLATE "C", segment bigint, number int, bytes bytea NOT NULL, PRIMARY KEY (name, segment, number))
WITH (toast_tuple_target = 8160, autovacuum_vacuum_scale_factor = 0.05, toast.autovacuum_vacuum_scale_factor = 0.05);

-- Rows are dense already, so they are not compressed. Statistics would keep samples of them after an erasure.
ALTER TABLE ledger.index_row ALTER bytes SET STORAGE EXTERNAL, ALTER bytes SET STATISTICS 0;
ALTER TABLE ledger.index_state ALTER manifest SET STATISTICS 0;

-- May be repeated. Row i has the bytes after `_ends[i - 1]` up to `_ends[i]`. The shared lock makes `publish_index` wait.
CREATE FUNCTION ledger.stage_index_rows(_name text, _version bigint, _segment bigint, _numbers int[], _ends int[], _bytes bytea)
RETURNS boolean LANGUAGE plpgsql SET lock_timeout = '2s' SET jit = off AS $$
BEGIN
  SET LOCAL synchronous_commit = off;
  IF _version = 0 THEN INSERT INTO ledger.index_state VALUES (_name, 0, '', '') ON CONFLICT DO NOTHING; END IF;
  PERFORM FROM ledger.index_state WHERE name = _name AND version = _version FOR SHARE;
  IF NOT FOUND THEN RETURN false; END IF;
  INSERT INTO ledger.index_row
  SELECT _name, _segment, r.number, substr(_bytes, r.start + 1, r.stop - r.start)
  FROM unnest(_numbers, 0 || _ends, _ends) r (number, start, stop) WHERE r.number IS NOT NULL
  ON CONFLICT (name, segment, number) DO UPDATE SET bytes = excluded.bytes;
  RETURN true;
END $$;

-- May be repeated: a call that has written the manifest gets true again.
CREATE FUNCTION ledger.publish_index(_name text, _version bigint, _manifest bytea, _publication text)
RETURNS boolean LANGUAGE plpgsql SET lock_timeout = '2s' SET jit = off AS $$
BEGIN
  SET LOCAL synchronous_commit = off;
  IF _version = 0 THEN INSERT INTO ledger.index_state VALUES (_name, 0, '', '') ON CONFLICT DO NOTHING; END IF;
  UPDATE ledger.index_state SET version = version + 1, manifest = _manifest, publication = _publication
  WHERE name = _name AND version = _version;
  RETURN EXISTS (SELECT FROM ledger.index_state WHERE name = _name AND publication = _publication);
END $$;

-- Deletes at most `_limit` rows of a segment, and answers whether more may be left.
CREATE FUNCTION ledger.drop_index_rows(_name text, _segment bigint, _limit int) RETURNS boolean
LANGUAGE plpgsql SET lock_timeout = '2s'
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
  _numbers int[] := ARRAY(SELECT number FROM ledger.index_row WHERE name = _name AND segment = _segment ORDER BY number LIMIT _limit);
BEGIN
  SET LOCAL synchronous_commit = off;
  DELETE FROM ledger.index_row WHERE name = _name AND segment = _segment AND number BETWEEN _numbers[1] AND _numbers[cardinality(_numbers)];
  RETURN cardinality(_numbers) = _limit;
END $$;

CREATE FUNCTION ledger.index_rows(_name text, _segments bigint[], _numbers int[]) RETURNS TABLE (n int, bytes bytea)
LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  RETURN QUERY SELECT asked.n::int, r.bytes FROM unnest(_segments, _numbers) WITH ORDINALITY asked (segment, number, n),
    LATERAL (SELECT x.bytes FROM ledger.index_row x WHERE x.name = _name AND x.segment = asked.segment AND x.number = asked.number LIMIT 1) r;
END $$;

-- One lookup for each segment, however many rows it has.
CREATE FUNCTION ledger.index_segments(_name text) RETURNS SETOF bigint LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  RETURN QUERY WITH RECURSIVE walk (segment) AS (
    SELECT min(x.segment) FROM ledger.index_row x WHERE x.name = _name
    UNION ALL
    SELECT (SELECT min(x.segment) FROM ledger.index_row x WHERE x.name = _name AND x.segment > w.segment) FROM walk w WHERE w.segment IS NOT NULL
  ) SELECT segment FROM walk WHERE segment IS NOT NULL;
END $$;
