-- Programs without this step never touch its table.
WITH moved AS (DELETE FROM ledger.migration WHERE step = 8 RETURNING *) INSERT INTO ledger.compatible_migration SELECT * FROM moved;

-- One row for each consumer, overwritten by every save. The spare room lets a save stay in its page and reuse that of earlier ones.
CREATE TABLE ledger.consumer (
  name bytea PRIMARY KEY, prefix bytea NOT NULL, key bytea NOT NULL, cursor bytea NOT NULL,
  saved_at_ns bigint NOT NULL, is_deleted boolean NOT NULL
) WITH (fillfactor = 50);
