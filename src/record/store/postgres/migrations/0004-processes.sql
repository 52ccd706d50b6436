-- What processes say of themselves waits for no disk and no standby: reads go on while commits cannot. Whatever depends on it is
-- a later commit, which takes it along.

CREATE FUNCTION ledger.generation() RETURNS bigint LANGUAGE sql AS $$
  SELECT coalesce((SELECT generation FROM ledger.signed WHERE context = ''), 1)
$$;

-- Its number is the time, so that of two ledgers that are restored from one backup each has its own.
CREATE FUNCTION ledger.begin_generation() RETURNS void LANGUAGE sql AS $$
  INSERT INTO ledger.signed VALUES ('', greatest(extract(epoch FROM now()) * 1000, ledger.generation() + 1000), 0, sha256(''))
  ON CONFLICT (context) DO UPDATE SET generation = excluded.generation, size = 0, root = excluded.root
$$;

-- Answers the first of `_count` log numbers. They keep up with the time, so that a database that has lost this gives out others.
CREATE FUNCTION ledger.take_logs(_count int) RETURNS bigint LANGUAGE sql AS $$
  SET LOCAL synchronous_commit = off;
  UPDATE ledger.ledger SET next_log = greatest(next_log, extract(epoch FROM now()) * 1000000) + _count RETURNING next_log - _count
$$;

-- The first thing that a process does on a primary. If commits are lost, or may be, nothing more is signed under the old names.
-- `_commits` is its last commit that was acknowledged, in `_generation`. `_doubts` if it knows that the former primary waited for no
-- standby, which that standby may never have learnt.
CREATE FUNCTION ledger.arrive(_me text, _commits bigint, _generation bigint, _timeline bigint, _doubts boolean, OUT _has_lost boolean)
LANGUAGE plpgsql AS $$
DECLARE
  l ledger.ledger;
BEGIN
  SET LOCAL synchronous_commit = off;
  SELECT * INTO l FROM ledger.ledger FOR UPDATE;
  _has_lost := coalesce((SELECT commits FROM ledger.gate WHERE process = _me), 0) < _commits OR ledger.generation() < _generation;
  IF ((_has_lost OR _doubts) AND ledger.generation() <= _generation)
    OR (l.timeline > 0 AND _timeline > l.timeline AND NOT l.was_synchronous) THEN
    PERFORM ledger.begin_generation();
  END IF;
  UPDATE ledger.ledger SET timeline = _timeline WHERE timeline <> _timeline;
END $$;

-- Called every second. The server that has been there longest without a pause does what one does for all.
CREATE FUNCTION ledger.beat(
  _me text, _description text, _is_synchronous boolean,
  OUT _generation bigint, OUT _does_upkeep boolean, OUT _servers int, OUT _damage text, OUT _waits_for_standby boolean
) LANGUAGE plpgsql AS $$
BEGIN
  SET LOCAL synchronous_commit = off;
  -- A server that stood still for long was taken for gone.
  IF _description IS NOT NULL AND (SELECT is_copying FROM ledger.ledger) THEN
    RAISE 'a ledger is being copied into it' USING ERRCODE = 'read_only_sql_transaction';
  END IF;
  UPDATE ledger.ledger SET was_synchronous = _is_synchronous WHERE was_synchronous <> _is_synchronous;
  INSERT INTO ledger.process AS p (id, description) VALUES (_me, _description) ON CONFLICT (id) DO UPDATE
  SET seen_at = now(), description = coalesce(_description, p.description),
    since = CASE WHEN p.seen_at > now() - interval '5 seconds' THEN p.since ELSE now() END;
  _generation := ledger.generation();
  SELECT coalesce((array_agg(id ORDER BY since, id))[1] = _me, false), count(*) INTO _does_upkeep, _servers FROM ledger.server;
  SELECT coalesce(sum(hashint8extended(sequence, log))::text, '') INTO _damage FROM ledger.damaged;
  _waits_for_standby := EXISTS (
    SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query_start < now() - interval '2 seconds');
END $$;

-- Makes a process one of the servers, which all sign under one name and with one key. Answers why not, or NULL.
CREATE FUNCTION ledger.serve(_me text, _description text, _name text, _keys text[], _retired text[], OUT _refusal text, OUT _has text)
LANGUAGE plpgsql AS $$
DECLARE
  l ledger.ledger;
BEGIN
  SET LOCAL synchronous_commit = off;
  SELECT * INTO l FROM ledger.ledger FOR UPDATE;
  _has := l.name;
  _refusal := CASE
    WHEN l.is_copying THEN 'copying'
    WHEN (l.keys <> '{}' AND NOT l.keys && _keys) OR _keys <@ l.retired THEN 'key'
    WHEN l.name <> _name AND EXISTS (SELECT FROM ledger.server WHERE id <> _me) THEN 'name' END;
  IF _refusal IS NOT NULL THEN RETURN; END IF;
  UPDATE ledger.ledger SET name = _name, keys = ARRAY(SELECT DISTINCT unnest(keys || _keys)),
    retired = ARRAY(SELECT DISTINCT unnest(retired || _retired));
  UPDATE ledger.process SET description = _description, seen_at = now() WHERE id = _me;
END $$;

-- Keeps servers out while another ledger is copied into this one. Answers false if one is there.
CREATE FUNCTION ledger.begin_copy(_id bytea, _keys text[]) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
  PERFORM FROM ledger.ledger FOR UPDATE;
  UPDATE ledger.ledger SET is_copying = true, id = _id, keys = _keys WHERE NOT EXISTS (SELECT FROM ledger.server);
  RETURN FOUND;
END $$;

-- Forgets a process that says good-bye, and those that were not seen for a minute. Answers logs that such processes have left staged.
CREATE FUNCTION ledger.forget(_leaving text) RETURNS SETOF bigint LANGUAGE sql AS $$
  SET LOCAL synchronous_commit = off;
  DELETE FROM ledger.process WHERE id = _leaving OR (_leaving IS NULL AND seen_at < now() - interval '1 minute');
  -- One that only stood still must find its gate again.
  UPDATE ledger.gate SET left_at = now() WHERE process IN (
    SELECT process FROM ledger.gate WHERE left_at IS NULL AND process NOT IN (SELECT id FROM ledger.process) FOR UPDATE SKIP LOCKED);
  DELETE FROM ledger.gate WHERE left_at < now() - interval '7 days' AND process NOT IN (SELECT id FROM ledger.process);
  SELECT log FROM ledger.staging WHERE process NOT IN (SELECT id FROM ledger.process) LIMIT 100
$$;
