/**
 * Reads heads: from `context`, `head` and the tail, or in a file from before step 8 from `context` alone.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { encodeUtf8 } from "../../../core/utf8.ts";
import type { Head, ListRange, StoredContext } from "../../ledger/store-port.ts";
import { endOfPrefix } from "../end-of-prefix.ts";
import type { Tail } from "../heap/tail.ts";
import { prepareAll, type Statements } from "../statements.ts";
import { headColumns, toContext, toHead } from "./head-columns.ts";

/** Methods throw what SQLite throws. */
export class HeadReader {
  readonly #tail: Tail | undefined;
  readonly #sql: Statements<ReturnType<typeof textsFor>>;

  /** A file from before step 8 has no tail. */
  constructor(db: Database, tail: Tail | undefined) {
    this.#tail = tail;
    this.#sql = prepareAll(db, textsFor(tail !== undefined), "bigints");
  }

  head(contextId: string): Head | undefined {
    const row = this.#sql.byId.values(encodeUtf8(contextId))[0];
    return row && this.withTail(toHead(row, 0), Number(row[6]));
  }

  ofLog(log: number): StoredContext | undefined {
    const row = this.#sql.byLog.values(log)[0];
    return row && this.#toContext(row);
  }

  list({ prefix, startAfter, limit }: ListRange): StoredContext[] {
    const low = encodeUtf8(prefix);
    const after = encodeUtf8(startAfter);
    // One lower bound, the tighter one, so that SQLite seeks to it.
    // Without a prefix it is exclusive: the empty id is that of the log of logs.
    const rows =
      Buffer.compare(after, low) >= 0
        ? this.#sql.listAfter.values(after, endOfPrefix(low), limit)
        : this.#sql.listFrom.values(low, endOfPrefix(low), limit);
    return rows.map((row) => this.#toContext(row));
  }

  /** Takes the head in a row that is merged up to a position. */
  withTail(stored: Head, merged: number): Head {
    const tail = this.#tail;
    const record = tail?.newestOf(stored.log, merged);
    if (tail === undefined || record === undefined) return stored;
    const { bytes, lamport, appendedAtNs } = tail.headOf(record);
    return {
      log: stored.log,
      latest: tail.lastOf(record),
      lamport,
      appendedAtNs,
      bytes,
      createdAtNs: stored.createdAtNs,
    };
  }

  #toContext(row: readonly unknown[]): StoredContext {
    const { contextId, head } = toContext(row);
    return { contextId, head: this.withTail(head, Number(row[7])) };
  }
}

function textsFor(hasHeap: boolean) {
  const columns = `${headColumns}, ${hasHeap ? "merged" : "0"}`;
  const named = hasHeap ? "context CROSS JOIN head USING (log)" : "context";
  const list = `SELECT context.id, ${columns} FROM ${named}`;
  return {
    byId: `SELECT ${columns} FROM ${named} WHERE context.id = +?`,
    byLog: `SELECT id, ${columns} FROM ${hasHeap ? "head" : "context"} WHERE log = ?`,
    listFrom: `${list} WHERE context.id >= ? AND context.id < ? ORDER BY context.id LIMIT CAST(? AS INTEGER)`,
    listAfter: `${list} WHERE context.id > ? AND context.id < ? ORDER BY context.id LIMIT CAST(? AS INTEGER)`,
  };
}
