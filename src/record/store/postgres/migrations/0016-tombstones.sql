-- Every program looks for ids through the function below, so all of them find a tombstone by either form of its id.
WITH moved AS (DELETE FROM ledger.migration WHERE step = 16 RETURNING *) INSERT INTO ledger.compatible_migration SELECT * FROM moved;

-- As in step 6. An erasure stores the first 15 bytes of the hash. Loads, copies and earlier programs store 16, in hexadecimal.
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
  RETURN QUERY SELECT asked.n::int, e.sequence, e.content_hash, e.wire
  FROM unnest(_logs, _ids) WITH ORDINALITY asked (log, id, n),
    LATERAL (SELECT * FROM ledger.entry x WHERE (~x.log) = (~asked.log) AND x.id = asked.id ORDER BY x.sequence LIMIT 1) e
  WHERE e.sequence <= (SELECT latest FROM ledger.context c WHERE c.log = e.log);
END $$;

-- A head stays for ever, and most stop changing after a few commits. A busy one moves until its page has room for its updates.
-- This rewrites no row.
SET LOCAL lock_timeout = '2s';
ALTER TABLE ledger.context SET (fillfactor = 80);
SET LOCAL lock_timeout = DEFAULT;
