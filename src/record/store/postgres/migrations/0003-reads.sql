-- Plans are kept, and must not depend on how small the tables once were: hence the settings, and LIMIT 1 in lateral joins.

CREATE FUNCTION ledger.current_log(_log bigint) RETURNS bigint LANGUAGE plpgsql STABLE AS $$
BEGIN
  RETURN coalesce((SELECT log FROM ledger.context WHERE id = (SELECT context FROM ledger.replaced WHERE log = _log)), _log);
END $$;

CREATE FUNCTION ledger.heads(_ids bytea[])
RETURNS TABLE (n int, log bigint, latest bigint, lamport bigint, appended_at_ns bigint, bytes bigint, created_at_ns bigint)
LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  RETURN QUERY SELECT asked.n::int, c.log, c.latest, c.lamport, c.appended_at_ns, c.bytes, c.created_at_ns
  FROM unnest(_ids) WITH ORDINALITY asked (id, n), LATERAL (SELECT * FROM ledger.context x WHERE x.id = asked.id LIMIT 1) c;
END $$;

CREATE FUNCTION ledger.signed_heads(_ids bytea[]) RETURNS TABLE (n int, generation bigint, size bigint, root bytea)
LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  RETURN QUERY SELECT asked.n::int, s.generation, s.size, s.root
  FROM unnest(_ids) WITH ORDINALITY asked (id, n), LATERAL (SELECT * FROM ledger.signed x WHERE x.context = asked.id LIMIT 1) s;
END $$;

CREATE FUNCTION ledger.contexts(_from bytea, _before bytea, _limit int) RETURNS SETOF ledger.context LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  RETURN QUERY SELECT * FROM ledger.context WHERE id >= _from AND id < _before ORDER BY id LIMIT _limit;
END $$;

CREATE FUNCTION ledger.by_ids(_logs bigint[], _ids bytea[]) RETURNS TABLE (n int, sequence bigint, content_hash bytea, wire bytea)
LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  RETURN QUERY SELECT asked.n::int, e.sequence, e.content_hash, e.wire
  FROM unnest(_logs, _ids) WITH ORDINALITY asked (log, id, n),
    LATERAL (SELECT * FROM ledger.entry x WHERE (~x.log) = (~asked.log) AND x.id = asked.id ORDER BY x.sequence LIMIT 1) e
  WHERE e.sequence <= (SELECT latest FROM ledger.context c WHERE c.log = e.log);
END $$;

-- Ends with the row that reaches `_bytes`. A large wire is not read unless the caller selects it.
CREATE FUNCTION ledger.page(_log bigint, _key bytea, _after bigint, _through bigint, _newest_first boolean, _rows bigint, _bytes bigint)
RETURNS TABLE (sequence bigint, content_hash bytea, wire bytea) LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  _log := ledger.current_log(_log);
  RETURN QUERY
  WITH of_log AS NOT MATERIALIZED (
    SELECT e.sequence, e.content_hash, e.wire FROM ledger.entry e
    WHERE _key IS NULL AND e.log = _log AND e.sequence > _after AND e.sequence <= _through
  ), of_key AS NOT MATERIALIZED (
    SELECT e.sequence + 0, e.content_hash, e.wire FROM ledger.entry e
    WHERE _key IS NOT NULL AND -e.log = -_log AND e.key = _key AND e.sequence + 0 > _after AND e.sequence + 0 <= _through
  ), chosen AS (
    (SELECT * FROM of_log WHERE NOT _newest_first ORDER BY 1 LIMIT _rows) UNION ALL
    (SELECT * FROM of_log WHERE _newest_first ORDER BY 1 DESC LIMIT _rows) UNION ALL
    (SELECT * FROM of_key WHERE NOT _newest_first ORDER BY 1 LIMIT _rows) UNION ALL
    (SELECT * FROM of_key WHERE _newest_first ORDER BY 1 DESC LIMIT _rows)
  ), summed AS (
    SELECT c.*, sum(length(c.wire)) OVER (ROWS UNBOUNDED PRECEDING) - length(c.wire) AS before FROM chosen c
  )
  SELECT s.sequence, s.content_hash, s.wire FROM summed s WHERE s.before < _bytes;
END $$;

CREATE TYPE ledger.run AS (log bigint, level int, first bigint, count int);

-- Joins the content hashes (level 0) or the roots of subtrees of each run, up to the first that is missing or is none.
CREATE FUNCTION ledger.hashes(_runs ledger.run[]) RETURNS TABLE (n int, hashes bytea) LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
  r ledger.run;
BEGIN
  n := 0;
  FOREACH r IN ARRAY _runs LOOP
    n := n + 1;
    r.log := ledger.current_log(r.log);
    SELECT coalesce(string_agg(hash, ''), '') INTO hashes FROM (
      SELECT hash, at - row_number() OVER (ORDER BY at) AS shift FROM (
        SELECT sequence, content_hash FROM ledger.entry
        WHERE r.level = 0 AND log = r.log AND sequence >= r.first AND sequence < r.first + r.count
        UNION ALL
        SELECT position, root FROM ledger.subtree
        WHERE level = r.level AND log = r.log AND position >= r.first AND position < r.first + r.count
      ) stored (at, hash) WHERE length(hash) = 32
    ) numbered WHERE shift = r.first - 1;
    RETURN NEXT;
  END LOOP;
END $$;

CREATE FUNCTION ledger.ids(_log bigint, _from bytea, _limit int) RETURNS SETOF bytea LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  RETURN QUERY SELECT id FROM ledger.entry WHERE (~log) = (~_log) AND id >= _from ORDER BY id LIMIT _limit;
END $$;

-- Many contexts are counted by one process at a time, and at most every 10 seconds.
CREATE FUNCTION ledger.count_all() RETURNS SETOF ledger.totals LANGUAGE plpgsql AS $$
BEGIN
  SET LOCAL synchronous_commit = off;
  PERFORM FROM ledger.totals WHERE contexts < 1000 OR counted_at < now() - interval '10 seconds' FOR UPDATE SKIP LOCKED;
  IF FOUND THEN
    UPDATE ledger.totals SET (contexts, entries, bytes, counted_at) =
      (SELECT count(*), coalesce(sum(latest), 0), coalesce(sum(c.bytes), 0), now() FROM ledger.context c WHERE id > '');
  END IF;
  RETURN QUERY SELECT * FROM ledger.totals;
END $$;
