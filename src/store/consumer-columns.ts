/**
 * The columns of a consumer, which are the same in the file and in PostgreSQL.
 *
 * @module
 */

import type { ConsumerRow } from "../core/consumer.ts";
import { decodeUtf8, encodeUtf8 } from "../core/utf8.ts";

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
