/**
 * The table of `migrations/0008-consumers.sql`.
 *
 * @module
 */

import type { ConsumerTable } from "../../consumers/consumer-table.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { consumerColumns, consumerReads, consumerValues } from "../consumer-columns.ts";
import type { Query } from "./connection.ts";

const putSql = `INSERT INTO ledger.consumer AS c (${consumerColumns}) VALUES ($1, $2, $3, $4, $5, $6)
  ON CONFLICT (name) DO UPDATE SET prefix = excluded.prefix, key = excluded.key, cursor = excluded.cursor,
    saved_at_ns = excluded.saved_at_ns, is_deleted = excluded.is_deleted
  WHERE excluded.saved_at_ns > c.saved_at_ns`;
/** It always writes, so that a repetition waits for the standbys as the first call did. */
const dropSql = `WITH dropped AS (DELETE FROM ledger.consumer WHERE name = $1 AND saved_at_ns <= $2)
  SELECT ledger.confirm($3)`;

/** Statements of `write` are on disk when they resolve. */
export function postgresConsumers(read: Query, write: Query, processId: string): ConsumerTable {
  return {
    ...consumerReads("ledger.consumer", read),
    async change({ kind, row }) {
      if (kind === "put") await write(putSql, ...consumerValues(row));
      else await write(dropSql, encodeUtf8(row.name), row.savedAtNs, processId);
    },
  };
}
