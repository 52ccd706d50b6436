-- Programs without this step take no share. The one with the upkeep does all work itself, beside the others.
WITH moved AS (DELETE FROM ledger.migration WHERE step = 18 RETURNING *) INSERT INTO ledger.compatible_migration SELECT * FROM moved;

-- The jobs of which a server does its share: for each the hash of its name, `=` and the server's weight, separated by spaces.
SET LOCAL lock_timeout = '2s';
ALTER TABLE ledger.process ADD COLUMN jobs text NOT NULL DEFAULT '';
SET LOCAL lock_timeout = DEFAULT;

-- `_sharers` has a line for each other server with jobs: its id, and then its jobs.
CREATE FUNCTION ledger.beat(
  _me text, _description text, _is_synchronous boolean, _step int, _jobs text,
  OUT _generation bigint, OUT _does_upkeep boolean, OUT _servers int, OUT _damage text, OUT _waits_for_standby boolean,
  OUT _sharers text
) LANGUAGE plpgsql AS $$
BEGIN
  SELECT b.* INTO _generation, _does_upkeep, _servers, _damage, _waits_for_standby
  FROM ledger.beat(_me, _description, _is_synchronous, _step) b;
  UPDATE ledger.process SET jobs = _jobs WHERE id = _me AND jobs <> _jobs;
  SELECT coalesce(string_agg(id || ' ' || p.jobs, E'\n'), '') INTO _sharers
  FROM ledger.server JOIN ledger.process p USING (id) WHERE id <> _me AND p.jobs <> '';
END $$;
