-- PostgreSQL decompresses for every program.
WITH moved AS (DELETE FROM ledger.migration WHERE step = 15 RETURNING *) INSERT INTO ledger.compatible_migration SELECT * FROM moved;

-- This rewrites no row. New entries from about 2 kB on are compressed, each by itself, so an erased one leaves nothing in another.
SET LOCAL lock_timeout = '2s';
ALTER TABLE ledger.entry ALTER wire SET STORAGE EXTENDED;
DO $$ BEGIN
  ALTER TABLE ledger.entry ALTER wire SET COMPRESSION lz4;
EXCEPTION WHEN feature_not_supported THEN
  -- A server that was built without lz4 uses its default method.
END $$;
SET LOCAL lock_timeout = DEFAULT;
