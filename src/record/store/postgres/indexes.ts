/**
 * The IndexStore in PostgreSQL; its SQL is in `migrations/0009-indexes.sql`.
 *
 * @module
 */

import { randomUUID } from "node:crypto";
import type { IndexStore } from "../index-store.ts";
import { restMs, rowBatches } from "../indexes/row-batches.ts";
import { array, type Parameter, type Query } from "./connection.ts";
import { failedOver, inheritanceColumns, inheritanceOf, type InheritanceRow } from "./inheritance.ts";
import { theRow } from "./presence.ts";

/** Reads of entries share the connections, and the next commit flushes what a statement has written. */
const perStatement = { stagedBytes: 256 * 1024, droppedRows: 64, readRows: 128 };

const stageSql = "SELECT ledger.stage_index_rows($1, $2, $3, $4, $5, $6)";
const publishSql = "SELECT ledger.publish_index($1, $2, $3, $4)";
const dropSql = `SELECT ledger.drop_index_rows($1, $2, $3)
  WHERE NOT EXISTS (SELECT FROM ledger.index_state WHERE name = $1 AND version > $4)`;
/** Far more than other servers publish during a drop, and far less than a promotion adds. */
const laterVersionsMax = 1_000_000;
const stateSql = `SELECT version, manifest, ${inheritanceColumns} FROM ledger.index_state WHERE name = $1`;
const rowsSql = "SELECT * FROM ledger.index_rows($1, $2, $3)";
/** The first shared value lists this step, which keeps older servers out. */
const allowsDeltasSql = "SELECT EXISTS (SELECT FROM ledger.migration WHERE step = 19)";

/** Its statements wait for no disk and no standby. */
export function postgresIndexes(query: Query): IndexStore {
  const ask = async (sql: string, ...values: Parameter[]): Promise<boolean> =>
    theRow(await query<[boolean]>(sql, ...values))[0];
  return {
    async state(index) {
      const [row] = await query<[bigint, Buffer, ...InheritanceRow]>(stateSql, index);
      if (row === undefined) return { version: 0, manifest: new Uint8Array(0) };
      const [version, manifest, ...orders] = row;
      return { version: Number(version), manifest: new Uint8Array(manifest), ...inheritanceOf(orders) };
    },
    async stage(index, version, segment, rows, purpose) {
      const bytesMax = purpose === "patched" ? Infinity : perStatement.stagedBytes;
      for await (const { numbers, ends, bytes } of rowBatches(rows, bytesMax)) {
        if (!(await ask(stageSql, index, version, BigInt(segment), array(numbers), array(ends), bytes)))
          return false;
      }
      return true;
    },
    publish: (index, version, manifest) => ask(publishSql, index, version, manifest, randomUUID()),
    segments: async (index) =>
      (await query<[bigint]>("SELECT ledger.index_segments($1)", index)).map(([segment]) => Number(segment)),
    async drop(index, segment, version) {
      const versionMax = version === undefined ? null : BigInt(version + laterVersionsMax);
      for (; ; await Bun.sleep(restMs)) {
        const [row] = await query<[boolean]>(
          dropSql,
          index,
          BigInt(segment),
          perStatement.droppedRows,
          versionMax,
        );
        if (row === undefined) throw failedOver();
        if (!row[0]) return;
      }
    },
    async read(index, rows) {
      const found = rows.map((): Uint8Array | undefined => undefined);
      for (let first = 0; first < rows.length; first += perStatement.readRows) {
        const asked = rows.slice(first, first + perStatement.readRows);
        const segments = array(asked.map(({ segment }) => segment));
        const numbers = array(asked.map(({ number }) => number));
        for (const [place, bytes] of await query<[number, Buffer]>(rowsSql, index, segments, numbers))
          found[first + place - 1] = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
      }
      return found;
    },
    allowsDeltas: () => ask(allowsDeltasSql),
  };
}
