/**
 * Erasure in PostgreSQL; its SQL is in `migrations/0006-erasure.sql`.
 *
 * @module
 */

import { decodeUtf8 } from "../../../core/utf8.ts";
import { type Compacted, DatabaseError, type ErasureStep, type StoreNews } from "../../ledger/store-port.ts";
import { singleFlight } from "../../../system/tasks/serial.ts";
import { type Query, records } from "./connection.ts";
import type { Database } from "./database.ts";
import { failedOver } from "./inheritance.ts";
import { theRow } from "./presence.ts";
import { snapshotHolders } from "./snapshot-holders.ts";

/** If more contexts than this have changed, the news does not name them. */
const namedMax = 1000;

const unhideSql = "UPDATE ledger.erased SET hidden_at = 0 WHERE log = $1 AND hidden_at = $2";

/** PostgreSQL overwrites no old row, and may log the parameters of statements. */
export const remnants: readonly { readonly place: string; readonly remedy: string }[] = [
  {
    place:
      "the files of PostgreSQL's table ledger.entry, of the values that entries share, of the search index in ledger.index_row, and of the catalog in ledger.catalog_row",
    remedy: "run `converge-ledger compact`",
  },
  {
    place: "PostgreSQL's write-ahead log, its archives, base backups and dumps",
    remedy: "wait until they are overwritten or expire",
  },
  {
    place: "PostgreSQL's server log, if it records slow or all statements with their parameters",
    remedy: "delete those log files, and set log_parameter_max_length=0",
  },
];

/** Rejects if `generation` has ended. The steps' records may be lost then, and nothing would take their entries out of derived data. */
export async function erase(query: Query, steps: readonly ErasureStep[], generation?: number): Promise<void> {
  for (const { log, wronglyHiddenAt } of steps)
    if (wronglyHiddenAt !== undefined) await query(unhideSql, log, wronglyHiddenAt);
  const rows = await query(
    "SELECT ledger.erase_keeping_catalog($1, $2) WHERE (ledger.generation() <> $3) IS NOT TRUE",
    records(steps, ({ log, tombstones, done, hiddenAt = 0 }) => [log, tombstones.length, done, hiddenAt]),
    records(
      steps.flatMap(({ tombstones }) => tombstones),
      ({ sequence, contentHash, wire, findableId: id, freedBytes }) => [
        sequence,
        contentHash,
        wire,
        id === undefined ? undefined : shortId(id),
        freedBytes,
      ],
    ),
    generation === undefined ? null : BigInt(generation),
  );
  if (rows.length === 0) throw failedOver();
}

/** Returns the `id` of a tombstone's row. With its length byte it takes 16 bytes, so PostgreSQL adds no padding in the index. */
function shortId(erasedId: string): Uint8Array {
  return Uint8Array.fromHex(erasedId).subarray(0, 15);
}

/** Returns a function that tells of erasures since its last call. The first call only notes where they stand. */
export function erasureNews(query: Query, erased: StoreNews["erased"]): () => Promise<void> {
  let seen: bigint | null = null;
  return singleFlight(async () => {
    const rows = await query<[bigint, Buffer | null]>(
      "SELECT * FROM ledger.erased_since($1, $2)",
      seen,
      namedMax + 1,
    );
    const [changes] = theRow(rows);
    if (rows.length > namedMax || changes < (seen ?? 0n)) erased(undefined);
    else for (const [, id] of rows) if (id !== null) erased(decodeUtf8(id));
    seen = changes;
  });
}

const leftoversSql = `SELECT log FROM ledger.staging s
  WHERE EXISTS (SELECT FROM ledger.replaced r WHERE r.log = s.log) OR process NOT IN (SELECT id FROM ledger.process)`;
const samplesSql =
  "SELECT 1 FROM pg_stats WHERE schemaname = 'ledger' AND tablename = 'entry' AND attname = 'wire'";

/** Removes the copies of erased rows that a statement could still read: in logs that wait to be discarded, and in statistics. */
export async function wipe(database: Database): Promise<void> {
  for (const [log] of await database.read<[bigint]>(leftoversSql))
    while (theRow(await database.read<[boolean]>("SELECT ledger.discard($1, 0)", log))[0]);
  if ((await database.read(samplesSql)).length > 0)
    await database.apart((query) => query("ANALYZE ledger.entry (id, key, wire)"));
}

const fileSql =
  "SELECT pg_total_relation_size($1::text::regclass), pg_relation_filenode($1::text::regclass)::text";

const compactedTables = ["entry", "shared_value", "shared_part", "index_row", "catalog_row", "catalog_mark"];

/** Rewrites the tables of entries, of indexes and of the catalog. All servers wait for that. */
export async function compact(database: Database): Promise<Compacted> {
  await wipe(database);
  return database.apart(async (query) => {
    const heldBy = await snapshotHolders(query);
    const total = { bytesBefore: 0, bytesAfter: 0, heldBy };
    for (const table of compactedTables) {
      const { bytesBefore, bytesAfter } = await rewrite(query, `ledger.${table}`);
      total.bytesBefore += bytesBefore;
      total.bytesAfter += bytesAfter;
    }
    return total;
  });
}

async function rewrite(query: Query, table: string): Promise<Compacted> {
  const [before, oldFile] = theRow(await query<[bigint, string]>(fileSql, table));
  // While it waited for a long reader, such as pg_dump, all servers would wait behind it.
  await query("SET lock_timeout = '2s'");
  try {
    await query(`VACUUM FULL ${table}`);
  } finally {
    await query("RESET lock_timeout");
  }
  const [after, newFile] = theRow(await query<[bigint, string]>(fileSql, table));
  // PostgreSQL only warns of that.
  if (newFile === oldFile)
    throw new DatabaseError("io", `the ledger's role may not rewrite ${table}; let it own that table`);
  return { bytesBefore: Number(before), bytesAfter: Number(after) };
}
