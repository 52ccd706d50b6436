/**
 * The stored form of a row, without its line.
 *
 * @module
 */

import { deserialize, serialize } from "node:v8";
import type { Row } from "./row.ts";

export function encodeBody(row: Row): Uint8Array {
  return new Uint8Array(serialize({ ...row, line: undefined }));
}

/** The bytes have passed their checksum. Further bytes may follow the body. */
export function decodeBody(id: string, bytes: Uint8Array): Row {
  return { ...(deserialize(bytes) as Row), id };
}
