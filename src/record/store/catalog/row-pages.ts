/**
 * Pages of rows, for both engines. A query is cut into parts that one index can answer, and their pages are merged.
 *
 * @module
 */

import {
  type IdRange,
  rowFlags,
  type RowOrder,
  type RowPage,
  type RowPosition,
  type RowQuery,
  type StoredRow,
} from "../catalog-store.ts";
import { compareCodePoints } from "../../../core/entry.ts";

/** A query with one range, short lists that are not empty, and defaults for the other conditions. */
export interface PartQuery extends Pick<
  RowQuery,
  "ids" | "keys" | "order" | "after" | "limit" | "withLines" | "withTimes"
> {
  readonly range: IdRange;
  readonly flags: number;
  readonly updatedSinceNs: bigint;
  readonly during: NonNullable<RowQuery["during"]>;
}

export interface PartReader {
  /** The most ids or keys of a part. */
  readonly listLengthMax: number;
  read(part: PartQuery): Promise<RowPage>;
}

export const allIds: IdRange = { from: new Uint8Array(0), to: Uint8Array.of(0xff) };
export const allTimes: PartQuery["during"] = { firstMs: 0, lastMs: Number.MAX_SAFE_INTEGER };
export const rankMax: bigint = 2n ** 63n - 1n;
/** A page ends with the row that reaches this size. */
export const pageBytesMax: number = 2 * 1024 * 1024;
const pageRowsMax = 2048;

export const rankColumns: Readonly<Record<Exclude<RowOrder, "id">, string>> = {
  updatedAtNs: "updated_at_ns",
  lastMs: "last_ms",
  durationMs: "duration_ms",
  tokens: "tokens",
};

export async function readPage(query: RowQuery, reader: PartReader): Promise<RowPage> {
  let page: RowPage | undefined;
  for (const part of partsOf(query, reader.listLengthMax)) {
    if (query.order === "id") {
      if (query.after !== undefined && !isBelow(query.after.id, part.range.to)) continue;
      if (page?.next !== undefined && isBelow(page.next.id, part.range.from)) break;
    }
    const found = await reader.read(part);
    page = page === undefined ? found : merged(page, found, part);
  }
  return page ?? { rows: [], next: undefined };
}

function* partsOf(query: RowQuery, listLengthMax: number): Generator<PartQuery, void> {
  const { order, after, withLines, flags = 0, updatedSinceNs = 0n, during = allTimes } = query;
  if (updatedSinceNs > rankMax) return;
  const common = {
    order,
    after: after !== undefined && after.rank > rankMax ? undefined : after,
    withLines,
    withTimes: query.withTimes,
    limit: Math.min(query.limit, pageRowsMax),
    flags: order === "id" ? flags : flags | rowFlags.conversation,
    updatedSinceNs: updatedSinceNs > 0n ? updatedSinceNs : 0n,
    during: { firstMs: storable(Math.ceil(during.firstMs)), lastMs: storable(Math.floor(during.lastMs)) },
  };
  const keyLists = query.keys === undefined ? [undefined] : listsOf(query.keys, listLengthMax);
  for (const range of query.ranges ?? [allIds]) {
    const inRange = query.ids?.filter((id) => !isBelow(id, range.from) && isBelow(id, range.to));
    const idLists = inRange === undefined ? [undefined] : listsOf(inRange, listLengthMax);
    for (const ids of idLists) for (const keys of keyLists) yield { ...common, range, ids, keys };
  }
}

/** The ends of a period may be infinite. */
function storable(timeMs: number): number {
  return Math.max(-1, Math.min(timeMs, allTimes.lastMs));
}

/** Cuts the distinct items into lists. */
export function listsOf<Item>(items: readonly Item[], lengthMax: number): Item[][] {
  const distinct = [...new Set(items)];
  const lists: Item[][] = [];
  for (let at = 0; at < distinct.length; at += lengthMax) lists.push(distinct.slice(at, at + lengthMax));
  return lists;
}

/** The result ends where the first of the two pages ends. */
export function merged(a: RowPage, b: RowPage, { order, limit }: PartQuery): RowPage {
  const compare = (x: RowPosition, y: RowPosition): number =>
    order === "id" ? compareCodePoints(x.id, y.id) : Number(y.rank - x.rank) || compareCodePoints(y.id, x.id);
  const [next] = [a.next, b.next].filter((end) => end !== undefined).toSorted(compare);
  const byId = new Map([...a.rows, ...b.rows].map((row) => [row.id, row]));
  const rows: StoredRow[] = [];
  let bytes = 0;
  for (const row of [...byId.values()].toSorted(compare)) {
    if (next !== undefined && compare(row, next) > 0) break;
    rows.push(row);
    bytes += bytesOf(row);
    if (rows.length === limit || bytes >= pageBytesMax) return { rows, next: positionOf(row) };
  }
  return { rows, next };
}

export function bytesOf({ body, line }: StoredRow): number {
  return body.length + (line?.length ?? 0);
}

function positionOf({ id, rank }: RowPosition): RowPosition {
  return { id, rank };
}

/** Returns the ids of the part's range that lie after its position in the order of ids. */
export function remainingRange({ range, after }: PartQuery): IdRange {
  if (after === undefined || isBelow(after.id, range.from)) return range;
  return { from: Buffer.from(`${after.id}\0`), to: range.to };
}

export function isBelow(id: string, bound: Uint8Array): boolean {
  return Buffer.compare(Buffer.from(id), bound) < 0;
}
