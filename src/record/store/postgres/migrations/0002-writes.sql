-- Each function is called by one statement that is alone in its transaction, so a process that stands still holds no lock.
-- Their plans are kept, and must not depend on how small the tables once were: hence the settings.

CREATE TYPE ledger.head_change AS (
  id bytea, was_log bigint, was_latest bigint, was_ns bigint,
  log bigint, latest bigint, lamport bigint, appended_at_ns bigint, bytes bigint, created_at_ns bigint
);
-- Key, hash, wire and id stand in this order from `at` on in the bytes that come with it.
CREATE TYPE ledger.new_row AS (log bigint, sequence bigint, at int, key int, hash int, wire int, id int);
-- Of a log that is staged or published: the rows that the commit adds, and the last that a head is to cover.
CREATE TYPE ledger.span AS (log bigint, first bigint, last bigint, covered bigint);
CREATE TYPE ledger.new_signed AS (context bytea, generation bigint, size bigint, root bytea, is_contradiction boolean);
CREATE TYPE ledger.new_logged AS (context bytea, size bigint);
CREATE TYPE ledger.damage_mark AS (log bigint, sequence bigint, damaged boolean);

-- The last sequence of a log that is covered or staged.
CREATE FUNCTION ledger.last_of(_log bigint) RETURNS bigint LANGUAGE plpgsql AS $$
BEGIN
  RETURN greatest(0,
    (SELECT last FROM ledger.staging WHERE log = _log AND NOT EXISTS (SELECT FROM ledger.replaced WHERE log = _log)),
    (SELECT latest FROM ledger.context WHERE log = _log));
END $$;

-- Writes commit `_number` of a process, unless it is written. `_heads` are in the order of their ids, so that locks are taken in one
-- order. Answers the new logs of the head changes that came too late, and whether there is a server to tell of the others.
CREATE FUNCTION ledger.commit(
  _me text, _number bigint, _heads ledger.head_change[], _rows ledger.new_row[], _bytes bytea, _spans ledger.span[],
  _subtrees ledger.subtree[], _signed ledger.new_signed[], _logged ledger.new_logged[], _damage ledger.damage_mark[],
  OUT _moved bigint[], OUT _is_flushed boolean, OUT _has_listeners boolean
) LANGUAGE plpgsql SET lock_timeout = '2s'
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
  _head ledger.head_change;
  _span ledger.span;
  _subtree ledger.subtree;
  _sign ledger.new_signed;
  _leaf ledger.new_logged;
  _mark ledger.damage_mark;
  _last bigint;
BEGIN
  _is_flushed := true;
  _has_listeners := EXISTS (SELECT FROM ledger.process WHERE id <> _me);
  INSERT INTO ledger.gate AS g (process, commits) VALUES (_me, _number)
  ON CONFLICT (process) DO UPDATE SET commits = _number, moved = NULL, left_at = NULL WHERE g.commits < _number;
  IF NOT FOUND THEN
    -- By a write, so that this answer waits for the standbys as the first one did.
    UPDATE ledger.gate SET left_at = NULL WHERE process = _me RETURNING coalesce(moved, '{}') INTO _moved;
    RETURN;
  END IF;

  FOREACH _span IN ARRAY _spans LOOP
    PERFORM FROM ledger.staging WHERE log = _span.log FOR UPDATE;
    _last := ledger.last_of(_span.log);
    IF _span.first <> _last + 1 OR _span.covered > coalesce(_span.last, _last) THEN
      RAISE 'log % has rows up to %, and lacks the next ones', _span.log, _last USING ERRCODE = 'CL001';
    END IF;
  END LOOP;

  WITH written AS (
    INSERT INTO ledger.context AS c (id, log, latest, lamport, appended_at_ns, bytes, created_at_ns, based_on)
    SELECT h.id, h.log, h.latest, h.lamport, h.appended_at_ns, h.bytes, h.created_at_ns,
      CASE WHEN h.was_log IS NOT NULL THEN ARRAY[h.was_log, h.was_latest, h.was_ns] END
    FROM unnest(_heads) h
    -- A context that the database has lost is not begun in its middle.
    WHERE h.was_log IS NULL OR (SELECT true FROM ledger.context x WHERE x.id = h.id)
    ON CONFLICT (id) DO UPDATE SET
      log = excluded.log, latest = excluded.latest, lamport = excluded.lamport, appended_at_ns = excluded.appended_at_ns,
      bytes = excluded.bytes, created_at_ns = excluded.created_at_ns,
      logged = c.logged AND c.log = excluded.log AND c.latest = excluded.latest,
      waiting = nullif(array_remove(c.waiting[2:], _me), '{}'),
      turn_until = CASE WHEN c.waiting[2] IS NOT NULL THEN clock_timestamp() + interval '200 ms' END
    WHERE ARRAY[c.log, c.latest, c.appended_at_ns] = excluded.based_on
      AND (c.waiting IS NULL OR c.waiting[1] = _me OR c.turn_until < clock_timestamp())
    RETURNING c.log)
  SELECT ARRAY(SELECT log FROM unnest(_heads) EXCEPT SELECT log FROM written) INTO _moved;

  INSERT INTO ledger.entry (log, sequence, key, content_hash, wire, id)
  SELECT r.log, r.sequence, substr(_bytes, r.at, r.key), substr(_bytes, r.at + r.key, r.hash),
    substr(_bytes, r.at + r.key + r.hash, r.wire), substr(_bytes, r.at + r.key + r.hash + r.wire, r.id)
  FROM unnest(_rows) r WHERE r.log <> ALL (_moved);

  IF _moved <> '{}' THEN
    UPDATE ledger.gate SET moved = _moved WHERE process = _me;
    IF cardinality(_moved) = cardinality(_heads) AND _spans = '{}' AND _signed = '{}' AND _damage = '{}' THEN
      SET LOCAL synchronous_commit = off;
      _is_flushed := false;
      RETURN;
    END IF;
  END IF;

  FOREACH _span IN ARRAY _spans LOOP
    CONTINUE WHEN _span.log = ANY (_moved);
    INSERT INTO ledger.staging SELECT _span.log, _span.last, _me WHERE _span.last IS NOT NULL
    ON CONFLICT (log) DO UPDATE SET last = excluded.last;
    DELETE FROM ledger.staging WHERE log = _span.log AND last <= _span.covered;
  END LOOP;
  FOREACH _head IN ARRAY _heads LOOP
    IF _head.was_log <> _head.log AND _head.log <> ALL (_moved) THEN
      INSERT INTO ledger.replaced VALUES (_head.was_log, _head.id);
      INSERT INTO ledger.staging VALUES (_head.was_log, _head.was_latest, _me) ON CONFLICT DO NOTHING;
    END IF;
  END LOOP;

  FOREACH _subtree IN ARRAY _subtrees LOOP
    CONTINUE WHEN _subtree.log = ANY (_moved)
      OR (_subtree.position + 1) << (8 * _subtree.level) > ledger.last_of(_subtree.log);
    INSERT INTO ledger.subtree VALUES (_subtree.*) ON CONFLICT (log, level, position) DO UPDATE SET root = excluded.root;
  END LOOP;
  FOREACH _sign IN ARRAY _signed LOOP
    INSERT INTO ledger.signed AS s VALUES (_sign.context, _sign.generation, _sign.size, _sign.root)
    ON CONFLICT (context) DO UPDATE SET generation = excluded.generation, size = excluded.size, root = excluded.root
    WHERE (s.generation, s.size) < (excluded.generation, excluded.size)
      OR (_sign.is_contradiction AND s.generation = excluded.generation);
  END LOOP;
  -- The log of logs has the empty id, which comes first.
  IF (_heads[1].id = '' AND _heads[1].log = ANY (_moved)) IS NOT TRUE THEN
    FOREACH _leaf IN ARRAY _logged LOOP
      -- One that is locked is about to grow, and these locks come out of order.
      PERFORM FROM ledger.context WHERE id = _leaf.context AND latest = _leaf.size FOR NO KEY UPDATE SKIP LOCKED;
      IF FOUND THEN UPDATE ledger.context SET logged = true WHERE id = _leaf.context; END IF;
    END LOOP;
  END IF;
  FOREACH _mark IN ARRAY _damage LOOP
    IF NOT _mark.damaged THEN
      DELETE FROM ledger.damaged WHERE log = _mark.log AND sequence = _mark.sequence;
    ELSIF _mark.sequence <= ledger.last_of(_mark.log) THEN
      INSERT INTO ledger.damaged VALUES (_mark.log, _mark.sequence) ON CONFLICT DO NOTHING;
    END IF;
  END LOOP;
END $$;

-- A write that changes nothing. When it is answered, all that could be seen before it is on the synchronous standbys.
CREATE FUNCTION ledger.confirm(_me text) RETURNS void LANGUAGE sql SET lock_timeout = '2s' AS $$
  INSERT INTO ledger.gate (process, commits) VALUES (_me, 0) ON CONFLICT (process) DO UPDATE SET left_at = NULL
$$;

CREATE TYPE ledger.turn AS (id bytea, ms int);

-- Puts a process in line for contexts, in the order of their ids, and answers the heads of those where it is the first; 0 ms take it
-- out of the line. Without this a process that writes without pause would always come before one that has to read the head first.
CREATE FUNCTION ledger.take_turns(_me text, _turns ledger.turn[])
RETURNS TABLE (n int, log bigint, latest bigint, lamport bigint, appended_at_ns bigint, bytes bigint, created_at_ns bigint)
LANGUAGE plpgsql SET lock_timeout = '2s'
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
  c ledger.context;
  _line text[];
BEGIN
  SET LOCAL synchronous_commit = off;
  FOR i IN 1 .. cardinality(_turns) LOOP
    SELECT * INTO c FROM ledger.context x WHERE x.id = _turns[i].id FOR NO KEY UPDATE;
    _line := coalesce(c.waiting, '{}');
    IF _line[1] <> _me AND c.turn_until < clock_timestamp() THEN _line := _line[2:]; END IF;
    IF _turns[i].ms = 0 THEN _line := array_remove(_line, _me);
    ELSIF _me <> ALL (_line) THEN _line := _line || _me;
    END IF;
    IF _line[1] = _me OR _line IS DISTINCT FROM c.waiting THEN
      UPDATE ledger.context x SET waiting = nullif(_line, '{}'), turn_until = CASE
        WHEN _line[1] = _me THEN clock_timestamp() + _turns[i].ms * interval '1 ms'
        WHEN _line[1] = c.waiting[1] THEN c.turn_until
        ELSE clock_timestamp() + interval '200 ms' END
      WHERE x.id = c.id;
    END IF;
    CONTINUE WHEN _line[1] IS DISTINCT FROM _me;
    n := i; log := c.log; latest := c.latest; lamport := c.lamport;
    appended_at_ns := c.appended_at_ns; bytes := c.bytes; created_at_ns := c.created_at_ns;
    RETURN NEXT;
  END LOOP;
END $$;

-- Deletes the last 256 rows of a log that come after `_after` and that no head covers. Answers whether more are left.
CREATE FUNCTION ledger.discard(_log bigint, _after bigint) RETURNS boolean LANGUAGE plpgsql SET lock_timeout = '2s'
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
  _last bigint;
  _covered bigint;
  _keep bigint;
  _left bigint;
BEGIN
  SET LOCAL synchronous_commit = off;
  SELECT last INTO _last FROM ledger.staging WHERE log = _log FOR UPDATE;
  _covered := coalesce((SELECT latest FROM ledger.context WHERE log = _log), 0);
  _keep := greatest(_after, _covered);
  IF _last IS NULL OR _last < _keep THEN RETURN false; END IF;
  _left := greatest(_keep, _last - 256);
  DELETE FROM ledger.entry WHERE log = _log AND sequence > _left AND sequence <= _last;
  DELETE FROM ledger.subtree WHERE log = _log AND (position + 1) << (8 * level) > _keep;
  DELETE FROM ledger.damaged WHERE log = _log AND sequence > _keep;
  IF _left = _covered THEN DELETE FROM ledger.staging WHERE log = _log;
  ELSE UPDATE ledger.staging SET last = _left WHERE log = _log;
  END IF;
  RETURN _left > _keep;
END $$;
