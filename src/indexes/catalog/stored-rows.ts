/**
 * Rows and marks on their way to and from the store.
 *
 * @module
 */

import { tracePrefixOf } from "../../core/trace-contexts.ts";
import {
  type CatalogStore,
  type IdRange,
  type RowQuery,
  type StaleMark,
  type StoredRow,
  type WrittenRow,
} from "../../record/store/catalog-store.ts";
import type { GivenRow } from "./catalog-parts.ts";
import { isIntact, withChecksum, withoutChecksum } from "./checksum.ts";
import { successorOf } from "./id-ranges.ts";
import type { Keys } from "./keys.ts";
import { isStoreContext } from "./labels.ts";
import { columnsOf, decodeLine, encodeLine } from "./line.ts";
import { pagesOf } from "./pages.ts";
import { emptyRow, type RowReading } from "./read-row.ts";
import { copyOf, decodeBody, encodeBody } from "./row-body.ts";
import { type ListedRow, noRelatives, type Row } from "../../readers/rows/row.ts";
import { standInOf } from "./stand-in.ts";

export type RowFilter = Pick<RowQuery, "ids" | "keys" | "ranges" | "flags">;

export const pageRows = 256;
const pageMarks = 256;

export function writtenRow(row: ListedRow, twins: readonly ListedRow[], keys: Keys): WrittenRow {
  const { id, kind, line } = row;
  const standIn = standInOf(row, twins);
  return {
    id,
    ...columnsOf([row, ...twins]),
    ...(kind === "part" && { flags: 0 }),
    keys: keys.of(row, twins).concat(standIn === undefined ? [] : keys.standIn(standIn.id)),
    body: withChecksum(id, encodeBody(row, standIn)),
    line: withChecksum(id, encodeLine(line)),
  };
}

/** A damaged row reads as an emptied one. */
export function rowOf({ id, body }: StoredRow): Row {
  return isIntact(id, body) ? decodeBody(id, body) : emptyRow("emptied", id);
}

export function listedRowOf(stored: StoredRow): ListedRow {
  const { id, line } = stored;
  if (line === undefined || !isIntact(id, line)) return emptyRow("emptied", id);
  return Object.assign(rowOf(stored), { line: decodeLine(id, withoutChecksum(line)) });
}

/** Returns the reading from which another catalog has made a row; undefined if the row is damaged. */
export function readingOf(given: GivenRow): RowReading | undefined {
  const stored = listedRowOf({ ...given, rank: 0n });
  if (stored.kind === "emptied") return undefined;
  // Relatives and overlaps depend on the other rows of a catalog.
  const row = { ...copyOf(stored), ...noRelatives, overlaps: undefined };
  return { row, ownsMembers: row.ownsMembers === true, isStore: isStoreContext(row.id) };
}

/** Returns the first rows in the order of their ids. */
export async function findStored(
  store: CatalogStore,
  filter: RowFilter & Pick<RowQuery, "withLines">,
  limit: number = Infinity,
): Promise<StoredRow[]> {
  const found: StoredRow[] = [];
  if (selectsNothing(filter)) return found;
  const pages = pagesOf((after) =>
    store.rows({ ...filter, order: "id", after, limit: Math.min(pageRows, limit - found.length) }),
  );
  for await (const { rows } of pages) {
    found.push(...rows);
    if (found.length >= limit) break;
  }
  return found;
}

/** Returns the ids of the rows; undefined if their bodies have more than `bytesMax` together. */
export async function findIds(
  store: CatalogStore,
  filter: RowFilter,
  bytesMax: number,
): Promise<string[] | undefined> {
  const ids: string[] = [];
  if (selectsNothing(filter)) return ids;
  let bytes = 0;
  const query = { ...filter, withLines: false, order: "id", limit: pageRows } as const;
  for await (const { rows } of pagesOf((after) => store.rows({ ...query, after })))
    for (const { id, body } of rows) {
      if ((bytes += body.length) > bytesMax) return undefined;
      ids.push(id);
    }
  return ids;
}

function selectsNothing({ ids, keys, ranges }: RowFilter): boolean {
  return [ids, keys, ranges].some((list) => list?.length === 0);
}

export async function findRows(store: CatalogStore, filter: RowFilter, limit?: number): Promise<ListedRow[]> {
  return (await findStored(store, { ...filter, withLines: true }, limit)).map(listedRowOf);
}

/**
 * Yields the marks of ranges in pages, which may be empty. Traces come last: the reading of a conversation takes the marks of its
 * traces away.
 */
export async function* marksIn(
  store: CatalogStore,
  ranges: readonly IdRange[],
): AsyncGenerator<StaleMark[], void> {
  const isTrace = ({ id }: StaleMark): boolean => tracePrefixOf(id) !== undefined;
  let hasTraces = false;
  for await (const page of markPages(store, ranges)) {
    hasTraces ||= page.some(isTrace);
    yield page.filter((mark) => !isTrace(mark));
  }
  if (hasTraces) for await (const page of markPages(store, ranges)) yield page.filter(isTrace);
}

export async function* markPages(
  store: CatalogStore,
  ranges: readonly IdRange[],
): AsyncGenerator<StaleMark[], void> {
  for (const range of ranges)
    for (let from: Uint8Array | undefined = range.from; from !== undefined;) {
      const page = await store.marks({ ...range, from }, pageMarks);
      if (page.length > 0) yield page;
      const last = page[pageMarks - 1];
      from = last && successorOf(last.id);
    }
}
