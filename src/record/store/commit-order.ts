/**
 * The table `change`: one order over the entries of all contexts.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { sameBytes } from "../../core/same-bytes.ts";
import { decodeUtf8, encodeUtf8 } from "../../core/utf8.ts";
import type { ChangePage, ChangeRange, CommitOrder, OrderedChange } from "../ledger/store-port.ts";
import { endOfPrefix } from "./end-of-prefix.ts";
import type { FileReaders } from "./file-readers.ts";
import { chainedPage, pageBeforeDamage, startOf } from "./order-damage.ts";
import { unlessDamaged } from "./sqlite-failure.ts";
import { prepareAll, type Statements } from "./statements.ts";

/** Positions that one page looks at, unless a single change has more: a few milliseconds. */
const positionsPerPage = { checked: 8192, unchecked: 32_768 };

/** From the row before too, so that a position that damage has lowered hides no rows. */
const endSql = `SELECT coalesce((
  SELECT max(position, max(1, coalesce(through - after, 1)) + coalesce((SELECT position FROM change ORDER BY position DESC LIMIT 1 OFFSET 1), 0))
  FROM change ORDER BY position DESC LIMIT 1), 0)`;
const lacksContext = "NOT EXISTS (SELECT 1 FROM context WHERE id = change.context)";

type ChangeRow = [position: number, context: Uint8Array, after: number, through: number];

interface WalkedRow extends StoredChange {
  readonly isOfRemoval: number;
  readonly isWanted: number;
}

const readTexts = {
  order: `SELECT order_id, (${endSql}) FROM node`,
  bounds: `SELECT coalesce((SELECT max(position) FROM change WHERE position <= ?), 0),
       (SELECT min(position) FROM change WHERE position >= ?), (${endSql})`,
  page: `SELECT position, context, after, through FROM change
     WHERE position > ? AND position <= ? AND context >= ? AND context < ? ORDER BY position LIMIT CAST(? AS INTEGER)`,
  // Only ids that may have had the prefix are looked up. One flipped bit can also make an id a text, which sorts before all blobs.
  sums: `SELECT total(through - after), total((through - after) * (2 * position - ?1 - through + after)), count(*) FILTER (
       WHERE (context < x'' OR ${sharesSide(4)} AND ${sharesSide(9)}) AND ${lacksContext})
     FROM change WHERE position > ?2 AND position <= ?3`,
  walk: `SELECT position, context, after, through, through < after OR ${lacksContext} AS isOfRemoval,
       context >= ? AND context < ? AS isWanted FROM change WHERE position > ? ORDER BY position`,
};

/** Throws what SQLite throws, and StoreError where the order is damaged. */
export class OrderReader {
  readonly #sql: Statements<typeof readTexts>;
  readonly #file: Pick<FileReaders, "totals">;

  constructor(db: Database, file: Pick<FileReaders, "totals">) {
    this.#file = file;
    this.#sql = prepareAll(db, readTexts, "numbers");
  }

  order(): CommitOrder {
    const [id, end] = this.#sql.order.values()[0] as [Uint8Array, number];
    return { id, end };
  }

  /** Call it in a transaction, after the tail has caught up. A page ends before damage, and the next one throws. */
  changes(range: ChangeRange): ChangePage {
    const { after, prefix, limit, isEstimate = false } = range;
    const positions = isEstimate ? positionsPerPage.unchecked : positionsPerPage.checked;
    const [bounds] = this.#sql.bounds.values(after, after + positions);
    const [start, bound, end] = bounds as [number, number | null, number];
    if (after >= end) return { changes: [], searched: end, end };
    const low = encodeUtf8(prefix);
    const rows = this.#sql.page.values(after, bound ?? end, low, endOfPrefix(low), limit) as ChangeRow[];
    const searched = rows[limit - 1]?.[0] ?? bound ?? end;
    const isSound = searched > after && (isEstimate || this.#addsUp(start, { after, searched, end }, low));
    const page = isSound ? { changes: rows.map(toChange), searched, end } : this.#walk(start, range, end);
    return chainedPage(page, after);
  }

  /**
   * Checks all rows of a page in one statement, also those of other prefixes. If each row begins where the one before ends, their
   * spans add up to the page's, and so do the differences of the squares of their bounds. False also for a page with a removal.
   */
  #addsUp(start: number, page: Record<"after" | "searched" | "end", number>, prefix: Uint8Array): boolean {
    const { after, searched, end } = page;
    // The second cut tells apart prefixes that differ only in their last part, such as those of tenants.
    const cuts = [prefix.length >> 1, Math.max(0, prefix.length - 2)].flatMap((at) => sidesOf(prefix, at));
    const [sums] = this.#sql.sums.values(2 * start, after, searched, ...cuts);
    const [spans, squares, withoutContext] = sums as [number, number, number];
    const length = searched - start;
    return spans === length && squares === length ** 2 && (withoutContext === 0 || this.#hasRemovals(end));
  }

  /** Reads a page row by row, up to the first that does not fit. */
  #walk(start: number, { after, prefix, limit }: ChangeRange, end: number): ChangePage {
    const low = encodeUtf8(prefix);
    const hasRemovals = this.#hasRemovals(end);
    const changes: OrderedChange[] = [];
    let searched = start;
    for (const row of this.#sql.walk.iterate(low, endOfPrefix(low), after) as Iterable<WalkedRow>) {
      const isRange =
        Number.isInteger(row.after) && Number.isInteger(row.through) && row.after !== row.through;
      if (!isRange || startOf(row) !== searched || (row.isOfRemoval === 1 && !hasRemovals)) break;
      if (row.isWanted === 1) changes.push(toChange([row.position, row.context, row.after, row.through]));
      searched = row.position;
      if (changes.length === limit || searched >= after + positionsPerPage.checked) break;
    }
    return pageBeforeDamage({ changes, searched, end }, after, searched);
  }

  /** Without a removal, which only nodes of a cluster make, there are as many positions as entries. */
  #hasRemovals(end: number): boolean {
    return unlessDamaged(() => this.#file.totals().entries) !== end;
  }
}

/** One flipped bit leaves one side of any cut through the prefix as it was. The parameters from `first` on are those of `sidesOf`. */
function sharesSide(first: number): string {
  const [low, high, at, length, back] = [0, 1, 2, 3, 4].map((index) => `?${first + index}`);
  return `(context >= ${low} AND context < ${high} OR substr(context, ${at}, ${length}) = ${back})`;
}

function sidesOf(prefix: Uint8Array, at: number): (Uint8Array | number)[] {
  const [front, back] = [prefix.subarray(0, at), prefix.subarray(at)];
  return [front, endOfPrefix(front), at + 1, back.length, back];
}

function toChange([position, context, after, through]: ChangeRow): OrderedChange {
  // A flipped bit in the header of a row can make an empty blob of a 0.
  return { position, contextId: decodeUtf8(context), after: Number(after), through };
}

interface StoredChange {
  readonly position: number;
  readonly context: Uint8Array;
  readonly after: number;
  readonly through: number;
}

const writeTexts = {
  last: "SELECT position, context, after, through FROM change ORDER BY position DESC LIMIT 1",
  insert: "INSERT INTO change (position, context, after, through) VALUES (?, ?, ?, ?)",
  extend: "UPDATE change SET position = ?, through = ? WHERE position = ?",
};

/** Works within the caller's transaction. Throws what SQLite throws. */
export class OrderWriter {
  readonly #sql: Statements<typeof writeTexts>;
  /** The newest row. */
  #last: StoredChange | undefined;

  constructor(db: Database) {
    this.#sql = prepareAll(db, writeTexts, "numbers");
  }

  /** Notes that the head of a context has moved. Appends in a row to one context share a row. */
  add(context: Uint8Array, after: number, through: number): void {
    // The log of logs has the empty id.
    if (context.length === 0 || after === through) return;
    const last = this.#last ?? (this.#sql.last.get() as StoredChange | null);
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
}
