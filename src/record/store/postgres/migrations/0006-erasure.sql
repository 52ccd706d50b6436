-- Programs that lack this step refuse a database that lists it in `migration`. They can use the database until it has a tombstone,
-- which they would take for damage. So until then the step is listed only here.
CREATE TABLE ledger.optional_migration (LIKE ledger.migration INCLUDING ALL);
WITH moved AS (DELETE FROM ledger.migration WHERE step = 6 RETURNING *) INSERT INTO ledger.optional_migration SELECT * FROM moved;

CREATE FUNCTION ledger.require_step(_step int) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO ledger.migration SELECT * FROM ledger.optional_migration WHERE step = _step ON CONFLICT DO NOTHING;
END $$;

-- The last step that the program of a process has. This lock comes before that of `entry`, as in a commit.
ALTER TABLE ledger.process ADD COLUMN step int NOT NULL DEFAULT 5;

CREATE FUNCTION ledger.beat(
  _me text, _description text, _is_synchronous boolean, _step int,
  OUT _generation bigint, OUT _does_upkeep boolean, OUT _servers int, OUT _damage text, OUT _waits_for_standby boolean
) LANGUAGE plpgsql AS $$
BEGIN
  SELECT b.* INTO _generation, _does_upkeep, _servers, _damage, _waits_for_standby
  FROM ledger.beat(_me, _description, _is_synchronous) b;
  UPDATE ledger.process SET step = _step WHERE id = _me AND step <> _step;
END $$;

-- Rows with the key of erasure records that have not been carried out yet.
CREATE TABLE ledger.pending_erasure (log bigint, sequence bigint, PRIMARY KEY (log, sequence));

-- How many bytes of a log are erased, the sequence at which its context is left out of lists (0: at none), and the number of the
-- last call of `erase` that changed the log.
CREATE TABLE ledger.erased (log bigint PRIMARY KEY, bytes bigint NOT NULL, hidden_at bigint NOT NULL, change bigint NOT NULL);
CREATE INDEX erased_by_change ON ledger.erased (change);

-- Its lock puts erasures in one order. `bytes` is the sum of `erased.bytes`.
CREATE TABLE ledger.erasure_state (one int PRIMARY KEY CHECK (one = 1), changes bigint NOT NULL, bytes bigint NOT NULL);
INSERT INTO ledger.erasure_state VALUES (1, 0, 0);

-- Triggers, so that `commit` and `discard` stay as they are. Other rows cost one comparison.
CREATE FUNCTION ledger.note_erasure_row() RETURNS trigger LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
BEGIN
  IF TG_OP = 'DELETE' THEN DELETE FROM ledger.pending_erasure WHERE log = OLD.log AND sequence = OLD.sequence;
  ELSIF NEW.key = '' THEN PERFORM ledger.require_step(6) WHERE substr(NEW.wire, 1, 1) <> decode('0a', 'hex');
  ELSE INSERT INTO ledger.pending_erasure VALUES (NEW.log, NEW.sequence) ON CONFLICT DO NOTHING;
  END IF;
  RETURN NULL;
END $$;
CREATE TRIGGER erasure_row_written AFTER INSERT ON ledger.entry FOR EACH ROW
WHEN (NEW.key = ANY ('{"",converge-ledger/erasure}'::bytea[])) EXECUTE FUNCTION ledger.note_erasure_row();
CREATE TRIGGER erasure_row_deleted AFTER DELETE ON ledger.entry FOR EACH ROW
WHEN (OLD.key = 'converge-ledger/erasure') EXECUTE FUNCTION ledger.note_erasure_row();

CREATE FUNCTION ledger.forget_erased() RETURNS trigger LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
BEGIN
  PERFORM FROM ledger.erasure_state FOR UPDATE;
  WITH gone AS (DELETE FROM ledger.erased WHERE log = NEW.log RETURNING bytes)
  UPDATE ledger.erasure_state s SET bytes = s.bytes - gone.bytes FROM gone;
  RETURN NULL;
END $$;
CREATE TRIGGER log_replaced AFTER INSERT ON ledger.replaced FOR EACH ROW EXECUTE FUNCTION ledger.forget_erased();

SET LOCAL enable_seqscan = off;
SET LOCAL jit = off;
INSERT INTO ledger.pending_erasure
SELECT l.log, e.sequence FROM (SELECT log FROM ledger.context UNION SELECT log FROM ledger.staging) l,
  LATERAL (SELECT sequence FROM ledger.entry x WHERE -x.log = -l.log AND x.key = 'converge-ledger/erasure' OFFSET 0) e;

-- Statistics hold samples of values, and no plan needs these. Samples that exist would stay for ever, so there a wipe renews them.
DO $$ BEGIN
  IF NOT EXISTS (SELECT FROM pg_stats WHERE schemaname = 'ledger' AND tablename = 'entry') THEN
    ALTER TABLE ledger.entry ALTER id SET STATISTICS 0, ALTER key SET STATISTICS 0, ALTER wire SET STATISTICS 0;
  END IF;
END $$;

CREATE TYPE ledger.tombstone AS (sequence bigint, content_hash bytea, wire bytea, id bytea, freed_bytes bigint);
-- It has the next `tombstones` of those that come with it.
CREATE TYPE ledger.erasure_step AS (log bigint, tombstones int, done bigint, hidden_at bigint);

-- May be repeated. It always writes, so that a second answer waits for the standbys as the first one did.
CREATE FUNCTION ledger.erase(_steps ledger.erasure_step[], _tombstones ledger.tombstone[]) RETURNS void
LANGUAGE plpgsql SET lock_timeout = '2s'
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
  _step ledger.erasure_step;
  t ledger.tombstone;
  _change bigint;
  _log bigint;
  _freed bigint; -- NULL while the step has overwritten no row
  _total bigint := 0;
  _taken int := 0;
BEGIN
  UPDATE ledger.erasure_state SET changes = changes + 1 RETURNING changes INTO _change;
  FOREACH _step IN ARRAY _steps LOOP
    _log := ledger.current_log(_step.log);
    _freed := NULL;
    FOREACH t IN ARRAY _tombstones[_taken + 1 : _taken + _step.tombstones] LOOP
      UPDATE ledger.entry SET key = '', id = t.id, wire = t.wire
      WHERE log = _log AND sequence = t.sequence AND content_hash = t.content_hash
        AND (key <> '' OR substr(wire, 1, 1) = decode('0a', 'hex')); -- A loaded entry may have no key either, but it begins with its id.
      IF FOUND THEN _freed := coalesce(_freed, 0) + t.freed_bytes; END IF;
    END LOOP;
    _taken := _taken + _step.tombstones;
    -- Not in the log that has replaced it, which earlier steps may have missed.
    DELETE FROM ledger.pending_erasure WHERE log = _step.log AND sequence = _step.done;
    IF _freed IS NOT NULL THEN PERFORM ledger.require_step(6); END IF;
    CONTINUE WHEN (_freed IS NULL AND _step.hidden_at = 0) OR NOT EXISTS (SELECT FROM ledger.context WHERE log = _log);
    INSERT INTO ledger.erased AS e VALUES (_log, coalesce(_freed, 0), _step.hidden_at, _change) ON CONFLICT (log) DO UPDATE
    SET bytes = e.bytes + excluded.bytes, hidden_at = greatest(e.hidden_at, excluded.hidden_at), change = _change;
    _total := _total + coalesce(_freed, 0);
  END LOOP;
  UPDATE ledger.erasure_state SET bytes = bytes + _total;
END $$;

CREATE FUNCTION ledger.pending_erasures(_log bigint, _sequence bigint, _limit int) RETURNS TABLE (id bytea, log bigint, sequence bigint)
LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  RETURN QUERY SELECT c.id, p.log, p.sequence
  FROM ledger.pending_erasure p, LATERAL (SELECT * FROM ledger.context x WHERE x.log = p.log LIMIT 1) c
  WHERE (p.log, p.sequence) > (_log, _sequence) AND p.sequence <= c.latest ORDER BY p.log, p.sequence LIMIT _limit;
END $$;

CREATE FUNCTION ledger.erased_of(_logs bigint[]) RETURNS SETOF ledger.erased LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  RETURN QUERY SELECT * FROM ledger.erased WHERE log = ANY (_logs) AND (bytes > 0 OR hidden_at > 0);
END $$;

-- Answers the number of the last change, and contexts that changed after `_seen`.
CREATE FUNCTION ledger.erased_since(_seen bigint, _limit int) RETURNS TABLE (changes bigint, id bytea) LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  RETURN QUERY SELECT s.changes, (SELECT c.id FROM ledger.context c WHERE c.log = e.log)
  FROM ledger.erasure_state s LEFT JOIN (SELECT log FROM ledger.erased WHERE change > _seen LIMIT _limit) e ON true;
END $$;

-- As `by_ids`, and in the same snapshot the tombstones of those ids. The hash is `erasedId` of `core/erasure.ts`.
CREATE FUNCTION ledger.by_ids_or_erased(_logs bigint[], _ids bytea[])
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
      SELECT * FROM ledger.entry x WHERE (~x.log) = (~asked.log) AND length(x.key) = 0
        AND x.id = decode(encode(substr(sha256(E'converge-ledger/erased-id/v1\n'::bytea || asked.id), 1, 16), 'hex'), 'escape')
      ORDER BY x.sequence LIMIT 1) e
    WHERE asked.log = ANY (_with_tombstones) AND e.sequence <= (SELECT latest FROM ledger.context c WHERE c.log = e.log);
  END IF;
  RETURN QUERY SELECT asked.n::int, e.sequence, e.content_hash, e.wire
  FROM unnest(_logs, _ids) WITH ORDINALITY asked (log, id, n),
    LATERAL (SELECT * FROM ledger.entry x WHERE (~x.log) = (~asked.log) AND x.id = asked.id ORDER BY x.sequence LIMIT 1) e
  WHERE e.sequence <= (SELECT latest FROM ledger.context c WHERE c.log = e.log);
END $$;

-- Until this step clients could write the context that holds the tokens: entries up to here grant nothing.
CREATE TABLE ledger.inherited_access (latest bigint PRIMARY KEY);
INSERT INTO ledger.inherited_access SELECT latest FROM ledger.context WHERE id = 'converge-ledger/access'::bytea;
