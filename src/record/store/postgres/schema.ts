/**
 * The schema, as ordered steps that are never edited once released.
 *
 * @module
 */

import { type Query, sqlState } from "./connection.ts";
import tables from "./migrations/0001-tables.sql" with { type: "text" };
import writes from "./migrations/0002-writes.sql" with { type: "text" };
import reads from "./migrations/0003-reads.sql" with { type: "text" };
import processes from "./migrations/0004-processes.sql" with { type: "text" };
import groups from "./migrations/0005-groups.sql" with { type: "text" };
import erasure from "./migrations/0006-erasure.sql" with { type: "text" };
import order from "./migrations/0007-order.sql" with { type: "text" };
import consumers from "./migrations/0008-consumers.sql" with { type: "text" };
import indexes from "./migrations/0009-indexes.sql" with { type: "text" };
import replicaIdentity from "./migrations/0010-replica-identity.sql" with { type: "text" };
import catalog from "./migrations/0011-catalog.sql" with { type: "text" };
import catalogFlags from "./migrations/0012-catalog-flags.sql" with { type: "text" };
import promotions from "./migrations/0013-promotions.sql" with { type: "text" };
import scrub from "./migrations/0014-scrub.sql" with { type: "text" };
import compression from "./migrations/0015-compression.sql" with { type: "text" };
import tombstones from "./migrations/0016-tombstones.sql" with { type: "text" };
import advancedOrder from "./migrations/0017-advanced-order.sql" with { type: "text" };
import shares from "./migrations/0018-shares.sql" with { type: "text" };
import sharedValues from "./migrations/0019-shared-values.sql" with { type: "text" };

export const steps: readonly string[] = [
  tables,
  writes,
  reads,
  processes,
  groups,
  erasure,
  order,
  consumers,
  indexes,
  replicaIdentity,
  catalog,
  catalogFlags,
  promotions,
  scrub,
  compression,
  tombstones,
  advancedOrder,
  shares,
  sharedValues,
];

/** "CLgr". */
const lockNumber = 0x434c6772;

// CREATE SCHEMA IF NOT EXISTS needs the right to create one even if it exists.
const beginning = `
  DO $$ BEGIN IF to_regnamespace('ledger') IS NULL THEN CREATE SCHEMA ledger; END IF; END $$;
  CREATE TABLE ledger.migration (step int PRIMARY KEY, sha256 text NOT NULL, applied_at timestamptz NOT NULL DEFAULT now());`;

/** Brings the schema to the last of `wanted`, while other processes wait. Throws an Error that says why it cannot. */
export async function migrate(query: Query, mayCreate: boolean, wanted = steps): Promise<void> {
  const checksums = wanted.map((sql) => Bun.SHA256.hash(sql.replaceAll("\r\n", "\n"), "hex"));
  for (let applied = await appliedSteps(query, wanted.length); ;) {
    const { length } = applied;
    if (length > wanted.length)
      throw new Error(
        `its schema is version ${length}, and this program knows versions up to ${wanted.length}; use the newer program that wrote it`,
      );
    const other = applied.findIndex((checksum, index) => checksum !== checksums[index]);
    if (other >= 0)
      throw new Error(
        `step ${other + 1} of its schema is not that of this program; use the program that wrote it`,
      );
    if (length === wanted.length) return;
    if (length === 0 && !mayCreate) throw new Error("it holds no ledger; name the database that does");
    const rest = wanted.map(
      (sql, i) => `INSERT INTO ledger.migration VALUES (${i + 1}, '${checksums[i]}');\n${sql}`,
    );
    try {
      // One message is one transaction, which ends without another word from this process, also if that has stopped waiting.
      await query(
        `SET LOCAL client_connection_check_interval = 0; SELECT pg_advisory_xact_lock(${lockNumber});${length === 0 ? beginning : ""}${rest.slice(length).join("\n")}`,
      );
      return;
    } catch (error) {
      // It fails at once for all but the first to get the lock.
      if (sqlState(error) !== undefined) applied = await appliedSteps(query, wanted.length);
      if (applied.length === length) throw error;
    }
  }
}

/** Leaves out the steps after the `known` ones that a program can ignore. */
async function appliedSteps(query: Query, known: number): Promise<string[]> {
  const found = await query<[string]>(
    "SELECT relname::text FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE nspname = 'ledger'",
  );
  const names = found.flat();
  if (names.length === 0) return [];
  if (!names.includes("migration") || !names.includes("gate"))
    throw new Error("its schema ledger has tables of another program; give the ledger a database of its own");
  // Steps that older programs can do without, see `migrations/0006-erasure.sql`.
  const optional = names.includes("optional_migration")
    ? "UNION SELECT step, sha256 FROM ledger.optional_migration"
    : "";
  const compatible = names.includes("compatible_migration")
    ? `UNION SELECT step, sha256 FROM ledger.compatible_migration WHERE step <= ${known}`
    : "";
  const rows = await query<[number, string]>(
    `SELECT step, sha256 FROM ledger.migration ${optional} ${compatible} ORDER BY step`,
  );
  return rows.map(([, checksum]) => checksum);
}
