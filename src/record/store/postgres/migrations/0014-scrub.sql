-- Programs without this step scrub without a rest.
WITH moved AS (DELETE FROM ledger.migration WHERE step = 14 RETURNING *) INSERT INTO ledger.compatible_migration SELECT * FROM moved;

-- The last pass of the scrub. While it is unfinished, the contexts up to the id `verified_through` are done.
CREATE TABLE ledger.scrub_state (
  one int PRIMARY KEY CHECK (one = 1), began_at timestamptz, verified_through bytea, ended_at timestamptz
) WITH (fillfactor = 20);
INSERT INTO ledger.scrub_state VALUES (1);
