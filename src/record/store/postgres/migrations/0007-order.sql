-- Steps that programs without them can ignore for good. Programs with step 6 refuse a further row in `optional_migration` too.
CREATE TABLE ledger.compatible_migration (LIKE ledger.migration INCLUDING ALL);
WITH moved AS (DELETE FROM ledger.migration WHERE step = 7 RETURNING *) INSERT INTO ledger.compatible_migration SELECT * FROM moved;

-- A head as it was when it was noted, and the transaction that wrote it. `advance_order` takes the rows out.
CREATE TABLE ledger.pending_head (
  xid xid8 NOT NULL, id bytea NOT NULL, log bigint NOT NULL, latest bigint NOT NULL, lamport bigint NOT NULL,
  appended_at_ns bigint NOT NULL, bytes bigint NOT NULL, created_at_ns bigint NOT NULL
) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 10000, vacuum_truncate = false);
CREATE INDEX pending_head_by_xid ON ledger.pending_head (xid);

-- The head of each context as far as its entries have positions. An index of times on `context` would cost every commit.
CREATE TABLE ledger.ordered_head (
  id bytea PRIMARY KEY, log bigint NOT NULL, latest bigint NOT NULL, lamport bigint NOT NULL,
  appended_at_ns bigint NOT NULL, bytes bigint NOT NULL, created_at_ns bigint NOT NULL
) WITH (autovacuum_vacuum_scale_factor = 0.1);
-- `id || ''`, so that a range of ids alone never fits this index.
CREATE INDEX ordered_head_by_time ON ledger.ordered_head (appended_at_ns, (id || ''));

-- Up to 128 changes in a row, under the position of the last. The arrays have one element for each change.
CREATE TABLE ledger.change (
  position bigint PRIMARY KEY, positions bigint[] NOT NULL, contexts bytea[] NOT NULL, afters bigint[] NOT NULL, throughs bigint[] NOT NULL
);
ALTER TABLE ledger.change ALTER positions SET STATISTICS 0, ALTER contexts SET STATISTICS 0,
  ALTER afters SET STATISTICS 0, ALTER throughs SET STATISTICS 0;

-- One row, whose lock `advance_order` holds. Commits never touch it.
CREATE TABLE ledger.order_state (
  one            int    PRIMARY KEY DEFAULT 1 CHECK (one = 1),
  seed           bytea  NOT NULL DEFAULT uuid_send(gen_random_uuid()),
  last_position  bigint NOT NULL DEFAULT 0,
  -- Contexts from before this step that have a greater id may still lack positions. NULL when none does.
  backfill_after bytea,
  -- Rows of `pending_head` have an xid from `next_xid` on, or one of `open_xids`. So no pass walks over the deleted rows, which
  -- vacuum must keep during a long transaction.
  next_xid       xid8   NOT NULL DEFAULT '0',
  open_xids      xid8[] NOT NULL DEFAULT '{}',
  -- Of the PostgreSQL server that these xids are from. In a restored dump they mean nothing.
  started_at     timestamptz
) WITH (fillfactor = 10);

-- A trigger, so that commits of older servers are noted too, also those that wait for this step.
CREATE FUNCTION ledger.note_head() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO ledger.pending_head
  VALUES (pg_current_xact_id(), NEW.id, NEW.log, NEW.latest, NEW.lamport, NEW.appended_at_ns, NEW.bytes, NEW.created_at_ns);
  RETURN NULL;
END $$;
CREATE TRIGGER head_written AFTER INSERT OR UPDATE OF latest ON ledger.context FOR EACH ROW
WHEN (NEW.id <> '') EXECUTE FUNCTION ledger.note_head();

-- After the trigger, whose lock has waited for the commits under way.
INSERT INTO ledger.order_state (backfill_after) SELECT CASE WHEN EXISTS (SELECT FROM ledger.context) THEN ''::bytea END;

-- A new signing generation begins whenever commits may be lost, and with them positions. So the id depends on it.
CREATE VIEW ledger.commit_order AS
  SELECT substr(sha256(seed || int8send(ledger.generation())), 1, 8) AS id, last_position FROM ledger.order_state;

-- Gives positions after `_last` to the entries that these heads cover and that have none. Answers the last position.
CREATE FUNCTION ledger.order_heads(_heads ledger.ordered_head[], _last bigint) RETURNS bigint LANGUAGE plpgsql AS $$
BEGIN
  WITH head AS (
    SELECT h.*, lead(h.id) OVER given = h.id AND lead(h.latest) OVER given >= h.latest AS is_continued
    FROM unnest(_heads) WITH ORDINALITY h WINDOW given AS (ORDER BY h.ordinality)
  ), moved AS MATERIALIZED (
    SELECT ordinality, id, latest AS through, greatest(0, (SELECT o.latest FROM ledger.ordered_head o WHERE o.id = head.id),
      max(latest) OVER (PARTITION BY id ORDER BY ordinality ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING)) AS after
    FROM head WHERE is_continued IS NOT TRUE
  ), placed AS (
    SELECT id, after, through, _last + (sum(through - after) OVER given)::bigint AS position, (row_number() OVER given - 1) / 128 AS part
    FROM moved WHERE through > after WINDOW given AS (ORDER BY ordinality)
  ), written AS (
    INSERT INTO ledger.change
    SELECT max(position), array_agg(position), array_agg(id), array_agg(after), array_agg(through) FROM placed GROUP BY part
    RETURNING position
  )
  SELECT coalesce(max(position), _last) INTO _last FROM written;

  INSERT INTO ledger.ordered_head AS o
  SELECT DISTINCT ON (id) id, log, latest, lamport, appended_at_ns, bytes, created_at_ns
  FROM unnest(_heads) WITH ORDINALITY ORDER BY id, latest DESC, ordinality DESC
  ON CONFLICT (id) DO UPDATE SET log = excluded.log, latest = excluded.latest, lamport = excluded.lamport,
    appended_at_ns = excluded.appended_at_ns, bytes = excluded.bytes, created_at_ns = excluded.created_at_ns
  WHERE excluded.latest >= o.latest;
  RETURN _last;
END $$;

-- One pass over at most `_limit` heads. Answers whether it has reached every commit that was visible when it was called. It waits for no
-- disk and no standby, so its positions may be handed out only after `confirm_order`. Without work it writes nothing.
CREATE FUNCTION ledger.advance_order(_limit int) RETURNS boolean LANGUAGE plpgsql SET lock_timeout = '2s'
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
  s ledger.order_state;
  _snapshot pg_snapshot;
  _heads ledger.ordered_head[];
  _last_xid xid8;
  _is_done boolean := false;
BEGIN
  SELECT * INTO s FROM ledger.order_state WHERE one = 1;
  IF s.backfill_after IS NULL AND s.started_at = pg_postmaster_start_time()
    AND (SELECT xid FROM ledger.pending_head WHERE xid >= s.next_xid ORDER BY xid LIMIT 1) IS NULL
    AND NOT EXISTS (SELECT FROM ledger.pending_head WHERE xid = ANY (s.open_xids)) THEN
    RETURN true;
  END IF;

  SET LOCAL synchronous_commit = off;
  SELECT * INTO s FROM ledger.order_state WHERE one = 1 FOR UPDATE;
  IF s.started_at IS DISTINCT FROM pg_postmaster_start_time() THEN
    s.next_xid := '0';
    s.open_xids := '{}';
  END IF;

  IF s.backfill_after IS NOT NULL THEN
    _heads := ARRAY(
      SELECT (id, log, latest, lamport, appended_at_ns, bytes, created_at_ns)::ledger.ordered_head
      FROM ledger.context WHERE id > s.backfill_after ORDER BY id LIMIT _limit);
    s.backfill_after := (_heads[_limit]).id;
  ELSE
    -- Taken first: a transaction that has ended for this snapshot has ended for the next statement too.
    _snapshot := pg_current_snapshot();
    -- A commit that was answered before another began has the lower xid.
    WITH taken AS (
      DELETE FROM ledger.pending_head WHERE ctid = ANY (ARRAY(
        (SELECT ctid FROM ledger.pending_head WHERE xid = ANY (s.open_xids) ORDER BY xid LIMIT _limit) UNION ALL
        (SELECT ctid FROM ledger.pending_head WHERE xid >= s.next_xid ORDER BY xid LIMIT _limit) LIMIT _limit))
      RETURNING *)
    SELECT array_agg((id, log, latest, lamport, appended_at_ns, bytes, created_at_ns)::ledger.ordered_head ORDER BY xid, id),
      (array_agg(xid ORDER BY xid DESC))[1], count(*) < _limit
    INTO _heads, _last_xid, _is_done FROM taken;
    s.next_xid := least(pg_snapshot_xmax(_snapshot), CASE WHEN NOT _is_done THEN greatest(s.next_xid, _last_xid) END);
    s.open_xids := ARRAY(
      SELECT xid FROM (SELECT pg_snapshot_xip(_snapshot) UNION SELECT unnest(s.open_xids) WHERE NOT _is_done) running (xid)
      WHERE xid < s.next_xid);
  END IF;

  s.last_position := ledger.order_heads(_heads, s.last_position);
  UPDATE ledger.order_state SET last_position = s.last_position, backfill_after = s.backfill_after,
    next_xid = s.next_xid, open_xids = s.open_xids, started_at = pg_postmaster_start_time() WHERE one = 1;
  RETURN _is_done;
END $$;

-- When it is answered, the order that it answers is on disk and on the synchronous standbys. It has a gate of its own, so that the
-- commits of the process do not wait for it.
CREATE FUNCTION ledger.confirm_order(_me text) RETURNS SETOF ledger.commit_order LANGUAGE plpgsql AS $$
BEGIN
  PERFORM ledger.confirm(_me || '/order');
  RETURN QUERY SELECT * FROM ledger.commit_order;
END $$;

-- The changes among about `_positions` positions after `_after`, up to `_end`. A last row without a context says how far that is.
CREATE FUNCTION ledger.changes(_after bigint, _end bigint, _positions int, _from bytea, _before bytea, _limit int)
RETURNS TABLE (last_position bigint, context bytea, after bigint, through bigint) LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  _end := least(_end, (SELECT min(c.position) FROM ledger.change c WHERE c.position >= _after + _positions));
  RETURN QUERY SELECT u.*
  FROM (SELECT * FROM ledger.change x WHERE x.position > _after AND x.position <= _end ORDER BY x.position) c,
    unnest(c.positions, c.contexts, c.afters, c.throughs) u (position, context, after, through)
  WHERE u.position > _after AND u.context >= _from AND u.context < _before ORDER BY c.position, u.position LIMIT _limit;
  RETURN QUERY SELECT _end, NULL::bytea, NULL::bigint, NULL::bigint;
END $$;

-- The contexts of a small range are sorted. For a large one the index of times is walked, which has the ids too.
CREATE FUNCTION ledger.last_changed(_from bytea, _before bytea, _before_ns bigint, _before_id bytea, _limit int)
RETURNS SETOF ledger.ordered_head LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  IF _from <> '' AND NOT EXISTS (SELECT FROM ledger.ordered_head WHERE id >= _from AND id < _before ORDER BY id OFFSET 2000) THEN
    RETURN QUERY SELECT * FROM (SELECT * FROM ledger.ordered_head WHERE id >= _from AND id < _before OFFSET 0) o
    WHERE (appended_at_ns, id) < (_before_ns, _before_id) ORDER BY appended_at_ns DESC, id DESC LIMIT _limit;
  ELSE
    RETURN QUERY SELECT * FROM ledger.ordered_head
    WHERE (appended_at_ns, id || '') < (_before_ns, _before_id) AND id || '' >= _from AND id || '' < _before
    ORDER BY appended_at_ns DESC, id || '' DESC LIMIT _limit;
  END IF;
END $$;
