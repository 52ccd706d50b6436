/**
 * The table of `migrations/0008-consumers.sql`.
 *
 * @module
 */

import type { ConsumerTable } from "../../consumers/consumer-table.ts";
import type { ConsumerRow } from "../../core/consumer.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import { consumerColumns, consumerOfValues, consumerValues } from "../consumer-columns.ts";
import { endOfPrefix } from "../end-of-prefix.ts";
import type { Parameter, Query } from "./connection.ts";

const putSql = `INSERT INTO ledger.consumer AS c (${consumerColumns}) VALUES ($1, $2, $3, $4, $5, $6)
  ON CONFLICT (name) DO UPDATE SET prefix = excluded.prefix, key = excluded.key, cursor = excluded.cursor,
    saved_at_ns = excluded.saved_at_ns, is_deleted = excluded.is_deleted
  WHERE excluded.saved_at_ns > c.saved_at_ns`;
const dropSql = "DELETE FROM ledger.consumer WHERE name = $1 AND saved_at_ns <= $2";

/** Statements of `write` are on disk when they resolve. */
export function postgresConsumers(read: Query, write: Query): ConsumerTable {
  const select = async (condition: string, ...values: Parameter[]): Promise<ConsumerRow[]> => {
    const sql = `SELECT ${consumerColumns} FROM ledger.consumer WHERE ${condition}`;
    return (await read(sql, ...values)).map(consumerOfValues);
  };
  return {
    find: async (name) => (await select("name = $1", encodeUtf8(name)))[0],
    list: ({ startAfter, limit }) =>
      select("name > $1 ORDER BY name LIMIT $2", encodeUtf8(startAfter), limit),
    async count(namePrefix) {
      const first = encodeUtf8(namePrefix);
      const sql = "SELECT count(*) FROM ledger.consumer WHERE name >= $1 AND name < $2";
      return Number((await read(sql, first, endOfPrefix(first)))[0]?.[0]);
    },
    async change({ kind, row }) {
      if (kind === "put") await write(putSql, ...consumerValues(row));
      else await write(dropSql, encodeUtf8(row.name), row.savedAtNs);
    },
  };
}
