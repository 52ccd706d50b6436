import { SQL } from "bun";
import { randomBytes } from "node:crypto";
import type { Database } from "../../peers/postgres.ts";
import type { Bench } from "../../run/bench.ts";

/** Half of the entries in flight: the others are being answered meanwhile. */
export const rowsPerCommit = 64;

const insertSql = `INSERT INTO bare (log, sequence, key, content_hash, wire)
  SELECT 1, $1::bigint + i, 'facts', substr($2::bytea, i * $3::int + 1, 32), substr($2, i * $3 + 33, $3 - 32)
  FROM generate_series(0, ${rowsPerCommit - 1}) i`;

/** Rows a second that one connection inserts into a table like `ledger.entry`, which must have a row: no server, gate or head. */
export async function bareRowRate({ seconds }: Bench, { url }: Database): Promise<number> {
  await using sql = new SQL(url, { max: 1 });
  await sql.unsafe(
    "CREATE TABLE bare (LIKE ledger.entry INCLUDING ALL); SET plan_cache_mode = force_generic_plan",
  );
  const [{ size }] = await sql<
    [{ size: number }]
  >`SELECT 32 + length(wire) AS size FROM ledger.entry LIMIT 1`;
  const bytes = randomBytes(rowsPerCommit * size);
  const startMs = performance.now();
  let rows = 0;
  for (; performance.now() - startMs < 1000 * seconds; rows += rowsPerCommit)
    await sql.unsafe(insertSql, [rows, bytes, size]);
  const rate = (1000 * rows) / (performance.now() - startMs);
  await sql.unsafe("DROP TABLE bare");
  return rate;
}
