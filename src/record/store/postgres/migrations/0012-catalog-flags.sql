-- Programs without this step get the same answers.
WITH moved AS (DELETE FROM ledger.migration WHERE step = 12 RETURNING *) INSERT INTO ledger.compatible_migration SELECT * FROM moved;

-- As in step 0011, but for rows with eight flags instead of four.
CREATE OR REPLACE FUNCTION ledger.catalog_candidates(q ledger.catalog_query, _few int) RETURNS tid[] LANGUAGE plpgsql STABLE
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
      WHERE flags > 1 AND flags = ANY (ARRAY(SELECT f FROM generate_series(2, 255) f WHERE f & q.flags = q.flags)) LIMIT _few + 1);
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
