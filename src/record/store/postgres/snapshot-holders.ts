/**
 * Finds what keeps PostgreSQL from dropping erased rows: `VACUUM FULL` copies each row that an older snapshot could still see.
 *
 * @module
 */

import type { Query } from "./connection.ts";

/** Ordinary statements end within this time. */
const waitMs = 2000;
const pauseMs = 100;

/** Each erasure updates `erasure_state`. A writing transaction holds back the snapshots of all databases, and autovacuum none. */
const holdersSql = `SELECT name FROM ledger.erasure_state e, (
    SELECT 'process ' || pid, backend_xid FROM pg_stat_activity WHERE usesysid IS NOT NULL
    UNION ALL SELECT 'process ' || pid, backend_xmin FROM pg_stat_activity
      WHERE usesysid IS NOT NULL AND pid <> pg_backend_pid() AND (datname IS NULL OR datname = current_database())
    UNION ALL SELECT 'replication slot ' || slot_name, xmin FROM pg_replication_slots
    UNION ALL SELECT 'prepared transaction ' || transaction, transaction FROM pg_prepared_xacts
  ) holder (name, oldest)
  WHERE e.changes > 0 AND age(oldest) >= age(e.xmin) GROUP BY name ORDER BY max(age(oldest)) DESC LIMIT 10`;

/** Returns the sessions and slots that are older than the last erasure, and have not ended after a short wait. */
export async function snapshotHolders(query: Query): Promise<string[]> {
  for (let waitedMs = 0; ; waitedMs += pauseMs) {
    const rows = await query<[string]>(holdersSql);
    if (rows.length === 0 || waitedMs >= waitMs) return rows.map(([name]) => name);
    await Bun.sleep(pauseMs);
  }
}
