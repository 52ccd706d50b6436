-- Programs without this step gain from it too.
WITH moved AS (DELETE FROM ledger.migration WHERE step = 10 RETURNING *) INSERT INTO ledger.compatible_migration SELECT * FROM moved;

-- While this waited for a long reader, such as pg_dump, the commits of all servers would wait behind it.
SET LOCAL lock_timeout = '2s';
-- PostgreSQL refuses to delete from a published table that has no replica identity. A primary key would cost every commit.
ALTER TABLE ledger.pending_head REPLICA IDENTITY FULL;
SET LOCAL lock_timeout = DEFAULT;
