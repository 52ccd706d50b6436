-- What happens in groups, in one order for all servers. It is soft state: a crash or a failover of the database empties these tables,
-- and servers announce their members again.
CREATE UNLOGGED TABLE ledger.journal (
  one       int    PRIMARY KEY CHECK (one = 1),
  epoch     text   NOT NULL DEFAULT gen_random_uuid(),
  last      bigint NOT NULL DEFAULT 0,
  compacted bigint NOT NULL DEFAULT 0 -- up to here only joins are left whose seats are taken
) WITH (fillfactor = 10);

CREATE UNLOGGED TABLE ledger.event (
  n         bigint      PRIMARY KEY,
  process   text        NOT NULL,
  kind      text        NOT NULL,
  id        bigint      NOT NULL, -- chosen by the process; a leave has that of its join
  context   bytea       NOT NULL,
  body      bytea       NOT NULL,
  is_seated boolean     NOT NULL,
  at        timestamptz NOT NULL DEFAULT now(),
  UNIQUE (process, id, kind)
);
CREATE INDEX event_seated ON ledger.event (context, process) WHERE is_seated;

CREATE TYPE ledger.new_event AS (process text, kind text, id bigint, context bytea, body bytea);

-- An event that is sent twice counts once.
CREATE FUNCTION ledger.post(_events ledger.new_event[]) RETURNS void LANGUAGE plpgsql
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
  e ledger.new_event;
  _n bigint;
BEGIN
  SET LOCAL synchronous_commit = off;
  -- The lock on this row makes events visible in the order of their numbers.
  INSERT INTO ledger.journal AS j (one, last) VALUES (1, cardinality(_events))
  ON CONFLICT (one) DO UPDATE SET last = j.last + excluded.last RETURNING last - cardinality(_events) INTO _n;
  FOREACH e IN ARRAY _events LOOP
    _n := _n + 1;
    INSERT INTO ledger.event VALUES (_n, e.process, e.kind, e.id, e.context, e.body, e.kind = 'join') ON CONFLICT DO NOTHING;
    IF e.kind = 'leave' THEN
      UPDATE ledger.event SET is_seated = false WHERE process = e.process AND id = e.id AND kind = 'join';
    END IF;
  END LOOP;
END $$;

-- The first row says where the journal is. A message comes without its body to a server that has no member in its group.
CREATE FUNCTION ledger.events(_me text, _after bigint, _limit int)
RETURNS TABLE (n bigint, process text, kind text, id bigint, context bytea, body bytea) LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
  RETURN QUERY SELECT j.last, j.epoch, '', j.compacted, ''::bytea, ''::bytea FROM ledger.journal j;
  RETURN QUERY SELECT e.n, e.process, e.kind, e.id, e.context, CASE
    WHEN e.kind <> 'message' OR e.process = _me
      OR (SELECT true FROM ledger.event s WHERE s.is_seated AND s.context = e.context AND s.process = _me LIMIT 1)
    THEN e.body ELSE '' END
  FROM ledger.event e WHERE e.n > _after ORDER BY e.n LIMIT _limit;
END $$;

-- Lets the members of servers leave that are gone, and deletes what is over. Answers whether there are new events.
CREATE FUNCTION ledger.tidy_groups() RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
  _leaves ledger.new_event[];
  _through bigint;
BEGIN
  SET LOCAL synchronous_commit = off;
  _leaves := ARRAY(
    SELECT (process, 'leave', id, context, '')::ledger.new_event FROM ledger.event
    WHERE is_seated AND process NOT IN (SELECT id FROM ledger.server) ORDER BY n);
  IF _leaves <> '{}' THEN PERFORM ledger.post(_leaves); END IF;
  SELECT max(n) INTO _through FROM ledger.event WHERE NOT is_seated AND at < now() - interval '30 seconds';
  IF _through IS NOT NULL THEN
    UPDATE ledger.journal SET compacted = greatest(compacted, _through);
    DELETE FROM ledger.event WHERE NOT is_seated AND n <= _through;
  END IF;
  RETURN _leaves <> '{}';
END $$;
