/**
 * Heads as rows of SQL, in both engines.
 *
 * @module
 */

import { decodeUtf8 } from "../../../core/utf8.ts";
import type { Head, StoredContext } from "../../ledger/store-port.ts";

export const headColumns = "log, latest, lamport, appended_at_ns, bytes, created_at_ns";

/** Reads a row of the id and `headColumns`. */
export function toContext(row: readonly unknown[]): StoredContext {
  return { contextId: decodeUtf8(row[0] as Uint8Array), head: toHead(row, 1) };
}

/** Reads the columns of `headColumns` from `offset` on. */
export function toHead(row: readonly unknown[], offset: number): Head {
  const columns = row as readonly bigint[];
  return {
    log: Number(columns[offset]),
    latest: Number(columns[offset + 1]),
    lamport: BigInt(columns[offset + 2] ?? 0n),
    appendedAtNs: BigInt(columns[offset + 3] ?? 0n),
    bytes: Number(columns[offset + 4]),
    createdAtNs: BigInt(columns[offset + 5] ?? 0n),
  };
}
