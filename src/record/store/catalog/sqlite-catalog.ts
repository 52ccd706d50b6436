/**
 * The CatalogStore in the ledger file: this thread reads, and hands the writer one transaction at a time.
 *
 * @module
 */

import { setImmediate as nextTurn } from "node:timers/promises";
import type {
  CatalogState,
  CatalogStore,
  CatalogWrite,
  EndingQuery,
  EndingRow,
  IdRange,
  RowGroup,
  RowPage,
  RowQuery,
  StaleMark,
  TallyQuery,
  TimeRange,
} from "../catalog-store.ts";
import { isBadPage, StoreError } from "../../ledger/store-port.ts";
import { SerialQueue } from "../../../system/tasks/serial.ts";
import { damagedCatalogError } from "../indexes/index-damage.ts";
import { DamageError, sqliteCode } from "../sqlite-failure.ts";
import type { CatalogFile } from "../sqlite-store.ts";
import type { CatalogChange, CatalogOutcome } from "./catalog-writer.ts";
import { countEnding, rowsEnding } from "./row-endings.ts";
import { listsOf, readPage } from "./row-pages.ts";
import { CatalogRowReader } from "./row-reader.ts";
import { tallyRows } from "./row-tally.ts";
import { idSql, listLengthMax, listSql, type Sql, sql } from "./sql-text.ts";
import { zeroReachableTexts } from "./zero-texts.ts";

/** Reads let the event loop turn after so much work. An append needs several turns. */
const turnMs = 0.5;
const byTime = { table: "catalog_row INDEXED BY catalog_row_by_time", isConversation: "flags & 1" };

export class SqliteCatalog implements CatalogStore {
  /** Called for each damaged page that is met, and with undefined when the tables have been emptied. */
  onDamage: (damage: StoreError | undefined) => void = () => {};
  readonly #file: CatalogFile;
  readonly #rows: CatalogRowReader;
  readonly #windowRows: number;
  readonly #writes = new SerialQueue();
  #busyMs = 0;
  #isDamaged = false;
  /** Nothing is written while leftovers remain, so their texts are zeroed only once. */
  #areLeftoversZeroed = false;

  /** `windowRows` is the most rows that one statement looks at. */
  constructor(file: CatalogFile, windowRows = 1024) {
    this.#file = file;
    this.#windowRows = windowRows;
    this.#rows = new CatalogRowReader((statement) => this.#read(statement), windowRows);
  }

  get isDamaged(): boolean {
    return this.#isDamaged;
  }

  async state(): Promise<CatalogState> {
    const [row] = await this.#read(sql`SELECT version, manifest FROM catalog_state WHERE one = 1`);
    if (row === undefined) return { version: 0, manifest: new Uint8Array(0), isUsable: false };
    return { version: Number(row[0]), manifest: row[1] as Uint8Array, isUsable: true };
  }

  write(write: CatalogWrite): Promise<boolean> {
    return this.#writes.run(async () => {
      for (;;) {
        const outcome = await this.#change({ kind: "write", write });
        if (outcome !== "leftovers") return outcome === "done";
        await this.#sweep();
      }
    });
  }

  clear(version: number): Promise<boolean> {
    return this.#writes.run(async () => {
      if ((await this.#change({ kind: "clear", version })) === "other-version") return false;
      await this.#sweep();
      return true;
    });
  }

  rows(query: RowQuery): Promise<RowPage> {
    return readPage(query, this.#rows);
  }

  async tally(query: TallyQuery): Promise<RowGroup[]> {
    const table = `catalog_row INDEXED BY ${query.flags === 0 ? "catalog_row_by_time" : "catalog_row_by_flags"}`;
    return await tallyRows((statement) => this.#read(statement), query, {
      table,
      isConversation: "flags & 1",
    });
  }

  countEnding(ranges: readonly TimeRange[]): Promise<number[]> {
    return countEnding((statement) => this.#read(statement), ranges, byTime);
  }

  rowsEnding(query: EndingQuery): Promise<EndingRow[]> {
    return rowsEnding((statement) => this.#read(statement), query, byTime);
  }

  async usedKeys(keys: readonly number[]): Promise<number[]> {
    const used = new Set<number>();
    for (const list of listsOf(keys, listLengthMax))
      // A key with many rows fills the result, and is then left out.
      for (let open = list; open.length > 0;) {
        const limit = open.length === 1 ? 1 : 2 * open.length;
        const found = await this.#read(
          sql`SELECT key FROM catalog_key WHERE key IN ${listSql(open)} LIMIT ${limit}`,
        );
        for (const [key] of found) used.add(Number(key));
        open = found.length < limit ? [] : open.filter((key) => !used.has(key));
      }
    return keys.filter((key) => used.has(key));
  }

  async countRows(keys: readonly number[], { from, to }: IdRange): Promise<number> {
    let count = 0;
    for (const key of keys)
      for (let after: bigint | null = 0n; after !== null;) {
        const window: Sql = sql`SELECT number FROM catalog_key WHERE key = ${key} AND number > ${after}
          ORDER BY number LIMIT ${this.#windowRows}`;
        const [row] = await this.#read(
          sql`SELECT sum(id >= ${idSql(from)} AND id < ${idSql(to)}), max(number) FROM (${window}) CROSS JOIN catalog_row USING (number)`,
        );
        count += Number(row?.[0] ?? 0);
        after = (row?.[1] ?? null) as bigint | null;
      }
    return count;
  }

  marks({ from, to }: IdRange, limit: number): Promise<StaleMark[]> {
    return this.#marks(sql`id >= ${idSql(from)} AND id < ${idSql(to)} ORDER BY id LIMIT ${limit}`);
  }

  async marksOf(ids: readonly string[]): Promise<StaleMark[]> {
    const marks: StaleMark[] = [];
    for (const list of listsOf(ids, listLengthMax))
      marks.push(...(await this.#marks(sql`id IN ${listSql(list)}`)));
    return marks;
  }

  marksWith(key: number, limit: number): Promise<StaleMark[]> {
    return this.#marks(sql`key = ${key} LIMIT ${limit}`);
  }

  async countMarks(): Promise<number> {
    const [row] = await this.#read(sql`SELECT count(*) FROM catalog_mark`);
    return Number(row?.[0] ?? 0);
  }

  async #marks(condition: Sql): Promise<StaleMark[]> {
    const rows = await this.#read(sql`SELECT id, first, last FROM catalog_mark WHERE ${condition}`);
    return rows.map(([id, first, last]) => ({ id: id as string, first: Number(first), last: Number(last) }));
  }

  async #sweep(): Promise<void> {
    try {
      while ((await this.#change({ kind: "sweep" })) === "leftovers");
    } catch (error) {
      if (isBadPage(error)) await this.#zeroLeftovers();
      throw error;
    }
    this.#areLeftoversZeroed = false;
    this.#isDamaged = false;
    this.onDamage(undefined);
  }

  async #zeroLeftovers(): Promise<void> {
    if (this.#areLeftoversZeroed) return;
    await zeroReachableTexts({
      read: (statement) => this.#read(statement),
      change: (change) => this.#change(change),
    });
    this.#areLeftoversZeroed = true;
  }

  async #change(change: CatalogChange): Promise<CatalogOutcome> {
    const outcome = await this.#file.changeCatalog(change);
    if (outcome !== "damaged") return outcome;
    throw this.#noteDamage("write the catalog", new DamageError("a page of its tables is damaged"));
  }

  #noteDamage(action: string, cause: unknown): StoreError {
    const damage = damagedCatalogError(action, cause);
    this.#isDamaged = true;
    this.onDamage(damage);
    return damage;
  }

  async #read({ text, values }: Sql): Promise<unknown[][]> {
    if (this.#busyMs >= turnMs) {
      await nextTurn();
      this.#busyMs = 0;
    }
    const action = "read the catalog";
    const startMs = performance.now();
    try {
      return await this.#file.query(action, text, ...values);
    } catch (error) {
      const cause = error instanceof StoreError ? error.cause : undefined;
      if (sqliteCode(cause).startsWith("SQLITE_CORRUPT")) throw this.#noteDamage(action, cause);
      // A file on a full or read-only disk is served without its missing steps.
      if (cause instanceof Error && cause.message.startsWith("no such table")) return [];
      throw error;
    } finally {
      this.#busyMs += performance.now() - startMs;
    }
  }
}
