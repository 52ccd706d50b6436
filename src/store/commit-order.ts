/**
 * The table `change`: one order over the entries of all contexts.
 *
 * @module
 */

import type { Database, Statement } from "bun:sqlite";
import { sameBytes } from "../core/same-bytes.ts";
import { decodeUtf8, encodeUtf8 } from "../core/utf8.ts";
import type { ChangePage, ChangeRange, CommitOrder } from "../ledger/store-port.ts";
import { endOfPrefix } from "./end-of-prefix.ts";

/** Positions that one page looks at, unless a single change has more: about 3 ms. */
const positionsPerPage = 32_768;

const endSql = "SELECT coalesce(max(position), 0) FROM change";

/** Throws what SQLite throws. */
export class OrderReader {
  readonly #sql: Record<"order" | "first" | "page", Statement>;

  constructor(db: Database) {
    const prepare = (sql: string): Statement => db.prepare(sql).safeIntegers(false);
    this.#sql = {
      order: prepare(`SELECT order_id, (${endSql}) FROM node`),
      first: prepare(`SELECT (SELECT min(position) FROM change WHERE position >= ?), (${endSql})`),
      page: prepare(
        `SELECT position, context, after, through FROM change
         WHERE position > ? AND position <= ? AND context >= ? AND context < ? ORDER BY position LIMIT CAST(? AS INTEGER)`,
      ),
    };
  }

  order(): CommitOrder {
    const [id, end] = this.#sql.order.values()[0] as [Uint8Array, number];
    return { id, end };
  }

  /** Call it in a transaction. */
  changes({ after, prefix, limit }: ChangeRange): ChangePage {
    const [bound, end] = this.#sql.first.values(after + positionsPerPage)[0] as [number | null, number];
    const low = encodeUtf8(prefix);
    const rows = this.#sql.page.values(after, bound ?? end, low, endOfPrefix(low), limit);
    const changes = (rows as [number, Uint8Array, number, number][]).map(([position, id, from, through]) => ({
      position,
      contextId: decodeUtf8(id),
      after: from,
      through,
    }));
    return { changes, searched: changes[limit - 1]?.position ?? bound ?? end, end };
  }

  finalize(): void {
    for (const statement of Object.values(this.#sql)) statement.finalize();
  }
}

/** The newest row. */
interface LastChange {
  readonly position: number;
  readonly context: Uint8Array;
  readonly after: number;
  readonly through: number;
}

/** Works within the caller's transaction. Throws what SQLite throws. */
export class OrderWriter {
  readonly #sql: Record<"last" | "insert" | "extend", Statement>;
  #last: LastChange | undefined;

  constructor(db: Database) {
    const prepare = (sql: string): Statement => db.prepare(sql).safeIntegers(false);
    this.#sql = {
      last: prepare("SELECT position, context, after, through FROM change ORDER BY position DESC LIMIT 1"),
      insert: prepare("INSERT INTO change (position, context, after, through) VALUES (?, ?, ?, ?)"),
      extend: prepare("UPDATE change SET position = ?, through = ? WHERE position = ?"),
    };
  }

  /** Notes that the head of a context has moved. Appends in a row to one context share a row. */
  add(context: Uint8Array, after: number, through: number): void {
    // The log of logs has the empty id.
    if (context.length === 0 || after === through) return;
    const last = this.#last ?? (this.#sql.last.get() as LastChange | null);
    const position = (last?.position ?? 0) + Math.max(1, through - after);
    if (
      last?.through === after &&
      last.after < after &&
      after < through &&
      sameBytes(last.context, context)
    ) {
      this.#sql.extend.run(position, through, last.position);
      this.#last = { position, context: last.context, after: last.after, through };
    } else {
      this.#sql.insert.run(position, context, after, through);
      this.#last = { position, context: context.slice(), after, through };
    }
  }

  rolledBack(): void {
    this.#last = undefined;
  }

  finalize(): void {
    for (const statement of Object.values(this.#sql)) statement.finalize();
  }
}
