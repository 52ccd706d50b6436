/**
 * A CatalogStore in memory, which can lose its last writes as a crash does.
 *
 * @module
 */

import {
  rowFlags,
  type CatalogState,
  type CatalogStore,
  type CatalogWrite,
  type EndingQuery,
  type EndingRow,
  type IdRange,
  type RowGroup,
  type RowPage,
  type RowPosition,
  type RowQuery,
  type StaleMark,
  type TallyQuery,
  type TimeRange,
  type WrittenRow,
} from "../../src/record/store/catalog-store.ts";
import { compareCodePoints } from "../../src/core/entry.ts";
import { NoRoomError } from "../../src/record/ledger/store-port.ts";

type KeptMark = StaleMark & { readonly key?: number };

interface Tables extends Omit<CatalogState, "isUsable"> {
  readonly rows: Map<string, WrittenRow>;
  readonly marks: Map<string, KeptMark>;
}

export class MemoryCatalog implements CatalogStore {
  /** Each write replaces them, so a test can put earlier ones back. */
  tables: Tables = emptyTables(0);
  isUsable = true;
  isFull = false;

  async state(): Promise<CatalogState> {
    return { version: this.tables.version, manifest: this.tables.manifest, isUsable: this.isUsable };
  }

  async write(write: CatalogWrite): Promise<boolean> {
    if (this.isFull) throw new NoRoomError("write the catalog", "the disk is full");
    if (!this.isUsable || write.version !== this.tables.version) return false;
    const version = write.version + 1;
    const [rows, marks] = [new Map(this.tables.rows), new Map(this.tables.marks)];
    const add = (mark: KeptMark): void => {
      const known = marks.get(mark.id) ?? mark;
      marks.set(mark.id, {
        ...known,
        first: Math.min(known.first, mark.first),
        last: Math.max(known.last, mark.last),
      });
    };
    for (const id of write.deleted ?? []) rows.delete(id);
    for (const row of write.rows ?? []) rows.set(row.id, row);
    for (const id of write.unmarked ?? []) marks.delete(id);
    for (const mark of write.marks ?? []) add(mark);
    const staleKeys = new Set(write.staleKeys);
    for (const { id, keys } of rows.values())
      if (keys.some((key) => staleKeys.has(key))) add({ id, first: version, last: version });
    this.tables = { version, manifest: write.manifest, rows, marks };
    return true;
  }

  async clear(version: number): Promise<boolean> {
    if (version !== this.tables.version) return false;
    this.tables = emptyTables(version + 1);
    return true;
  }

  async rows(query: RowQuery): Promise<RowPage> {
    const { order, after, limit, withLines } = query;
    const compare = (a: RowPosition, b: RowPosition): number =>
      order === "id"
        ? compareCodePoints(a.id, b.id)
        : Number(b.rank - a.rank) || compareCodePoints(b.id, a.id);
    const rows = [...this.tables.rows.values()]
      .filter((row) => matches(row, query) && (order === "id" || row.flags !== 0))
      .map((row) => {
        const rank = order === "id" ? 0n : BigInt(row[order]);
        const times = query.withTimes === true ? { firstMs: row.firstMs, lastMs: row.lastMs } : undefined;
        return { id: row.id, body: row.body, line: withLines ? row.line : undefined, rank, times };
      })
      .filter((row) => after === undefined || compare(after, row) < 0)
      .sort(compare);
    const last = rows.length > limit ? rows[limit - 1] : undefined;
    return { rows: rows.slice(0, limit), next: last && { id: last.id, rank: last.rank } };
  }

  async tally({ flags, during, limit }: TallyQuery): Promise<RowGroup[]> {
    const query = {
      flags: flags | rowFlags.conversation,
      during,
      order: "id",
      limit,
      withLines: false,
    } as const;
    const isInside = (ms: number): boolean => ms >= during.firstMs && ms <= during.lastMs;
    const rows = [...this.tables.rows.values()].filter((row) => matches(row, query));
    return rows.slice(0, limit).map((row) => {
      const isSure = !(row.flags & rowFlags.unsure) && [row.firstMs, row.lastMs].every(isInside);
      return { flags: row.flags, count: 1, unsureId: isSure ? undefined : row.id };
    });
  }

  async countEnding(ranges: readonly TimeRange[]): Promise<number[]> {
    return ranges.map((range) => this.#endingIn(range).length);
  }

  async rowsEnding({ firstMsMax, limit, ...range }: EndingQuery): Promise<EndingRow[]> {
    const rows = this.#endingIn(range).filter(({ firstMs }) => firstMs <= firstMsMax);
    return rows
      .sort((a, b) => a.lastMs - b.lastMs)
      .slice(0, limit)
      .map(({ id, lastMs }) => ({ id, lastMs }));
  }

  #endingIn({ fromMs, toMs }: TimeRange): WrittenRow[] {
    return [...this.tables.rows.values()].filter(
      ({ flags, lastMs }) => flags & rowFlags.conversation && lastMs >= fromMs && lastMs < toMs,
    );
  }

  async usedKeys(keys: readonly number[]): Promise<number[]> {
    const used = new Set(this.tables.rows.values().flatMap((row) => row.keys));
    return [...used.intersection(new Set(keys))];
  }

  async countRows(keys: readonly number[], range: IdRange): Promise<number> {
    const rows = [...this.tables.rows.values()].filter(({ id }) => isIn(range, id));
    return rows.flatMap((row) => row.keys).filter((key) => keys.includes(key)).length;
  }

  async marks(range: IdRange, limit: number): Promise<StaleMark[]> {
    return this.#marks(({ id }) => isIn(range, id)).slice(0, limit);
  }

  async marksOf(ids: readonly string[]): Promise<StaleMark[]> {
    return this.#marks(({ id }) => ids.includes(id));
  }

  async marksWith(key: number, limit: number): Promise<StaleMark[]> {
    return this.#marks((mark) => mark.key === key).slice(0, limit);
  }

  async countMarks(): Promise<number> {
    return this.tables.marks.size;
  }

  #marks(isWanted: (mark: KeptMark) => boolean): StaleMark[] {
    const marks = [...this.tables.marks.values()].filter(isWanted);
    return marks
      .map(({ id, first, last }) => ({ id, first, last }))
      .sort((a, b) => compareCodePoints(a.id, b.id));
  }
}

function emptyTables(version: number): Tables {
  return { version, manifest: new Uint8Array(0), rows: new Map(), marks: new Map() };
}

function isIn({ from, to }: IdRange, id: string): boolean {
  return Buffer.from(id).compare(from) >= 0 && Buffer.from(id).compare(to) < 0;
}

function matches(
  row: WrittenRow,
  { ranges, ids, keys, flags = 0, updatedSinceNs = 0n, during }: RowQuery,
): boolean {
  return (
    (ranges?.some((range) => isIn(range, row.id)) ?? true) &&
    (ids?.includes(row.id) ?? true) &&
    (keys?.some((key) => row.keys.includes(key)) ?? true) &&
    (row.flags & flags) === flags &&
    row.updatedAtNs >= updatedSinceNs &&
    (during === undefined || (row.firstMs <= during.lastMs && row.lastMs >= during.firstMs))
  );
}
