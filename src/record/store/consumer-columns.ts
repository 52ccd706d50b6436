/**
 * The columns of a consumer, which are the same in the file and in PostgreSQL.
 *
 * @module
 */

import type { ConsumerTable } from "../consumers/consumer-table.ts";
import type { ConsumerRow } from "../../core/consumer.ts";
import { decodeUtf8, encodeUtf8 } from "../../core/utf8.ts";
import { endOfPrefix } from "./end-of-prefix.ts";

export const consumerColumns = "name, prefix, key, cursor, saved_at_ns, is_deleted";

type ConsumerValues = [
  name: Uint8Array,
  prefix: Uint8Array,
  key: Uint8Array,
  cursor: Uint8Array,
  savedAtNs: bigint,
  isDeleted: bigint | boolean,
];

export function consumerValues({
  name,
  prefix,
  key,
  cursor,
  savedAtNs,
  isDeleted,
}: ConsumerRow): ConsumerValues {
  return [encodeUtf8(name), encodeUtf8(prefix), encodeUtf8(key), encodeUtf8(cursor), savedAtNs, isDeleted];
}

export function consumerOfValues(values: readonly unknown[]): ConsumerRow {
  const [name, prefix, key, cursor, savedAtNs, isDeleted] = values as ConsumerValues;
  return {
    name: decodeUtf8(name),
    prefix: decodeUtf8(prefix),
    key: decodeUtf8(key),
    cursor: decodeUtf8(cursor),
    savedAtNs,
    isDeleted: Boolean(isDeleted),
  };
}

/** Returns the reads of a table of consumers. */
export function consumerReads(
  table: string,
  query: (sql: string, ...values: (Uint8Array | number)[]) => Promise<readonly (readonly unknown[])[]>,
): Omit<ConsumerTable, "change"> {
  const select = async (condition: string, ...values: (Uint8Array | number)[]): Promise<ConsumerRow[]> =>
    (await query(`SELECT ${consumerColumns} FROM ${table} WHERE ${condition}`, ...values)).map(
      consumerOfValues,
    );
  return {
    find: async (name) => (await select("name = $1", encodeUtf8(name)))[0],
    list: ({ startAfter, limit }) =>
      select("name > $1 ORDER BY name LIMIT $2", encodeUtf8(startAfter), limit),
    async count(namePrefix) {
      const first = encodeUtf8(namePrefix);
      const sql = `SELECT count(*) FROM ${table} WHERE name >= $1 AND name < $2`;
      return Number((await query(sql, first, endOfPrefix(first)))[0]?.[0]);
    },
  };
}
