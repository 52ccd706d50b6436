/**
 * Reads pages of entries. Those that are wanted in one turn of the event loop share a statement.
 *
 * @module
 */

import { encodeUtf8 } from "../../../core/utf8.ts";
import { inSameTurn } from "../../../system/tasks/same-turn.ts";
import { type ReadRange, type Store, type StoredEntry, StoreError } from "../../ledger/store-port.ts";
import { toLengths } from "../blank-entries.ts";
import { array, type Query } from "./connection.ts";

export type EntryRow = [sequence: bigint, contentHash: Buffer, wire: Buffer];
type SharedRow = [number: number, sequence: bigint, contentHash: Buffer, wire: Buffer | null];

const pagesMax = 128;
/** A shared statement gives no further wire after so many bytes. The pages that lack one are read alone. */
export const sharedBytesMax: number = 2 * 1024 * 1024;
const most = Number.MAX_SAFE_INTEGER;

const wholeWire = "ledger.whole_wire(p.log, p.sequence, p.wire, p.shared_bytes)";
const sharedSql = `
  SELECT a.n::int, p.sequence, p.content_hash,
    CASE WHEN sum(p.bytes) OVER (ROWS UNBOUNDED PRECEDING) <= ${sharedBytesMax} THEN ${wholeWire} END
  FROM unnest($1::bigint[], $2::boolean[], $3::bytea[], $4::bigint[], $5::bigint[], $6::boolean[], $7::bigint[], $8::bigint[])
    WITH ORDINALITY a (log, has_key, key, after, through, newest_first, rows, bytes, n),
    LATERAL ledger.stored_page(a.log, CASE WHEN a.has_key THEN a.key END, a.after, a.through, a.newest_first, a.rows, a.bytes) p`;

/**
 * Asks once for all who want the same page at the same time, as the watchers of a context do. `erasures` returns a number that grows
 * when rows are overwritten.
 */
export function postgresPages(query: Query, erasures: () => number): Store["read"] {
  const reading = new Map<string, Promise<StoredEntry[]>>();
  const readSoon = inSameTurn(pagesMax, (asked: readonly (readonly [string, ReadRange])[]) => {
    // A Get joins no query that was sent already: another server may have erased its rows since.
    for (const [name, { mayWait }] of asked) if (mayWait === true) reading.delete(name);
    return readPages(
      query,
      asked.map(([, range]) => range),
    );
  });
  return async (range) => {
    const name = JSON.stringify([range, erasures()]);
    const read = (): Promise<StoredEntry[]> => {
      const page = range.lengthsOnly === true ? readAlone(query, range) : readSoon([name, range]);
      return range.mayWait === true && range.lengthsOnly !== true
        ? page
        : page.finally(() => reading.delete(name));
    };
    return [...(await reading.getOrInsertComputed(name, read))];
  };
}

function readPages(query: Query, ranges: readonly ReadRange[]): Promise<StoredEntry[]>[] {
  if (ranges.length === 1) return ranges.map((range) => readAlone(query, range));
  const shared = readShared(query, ranges);
  return ranges.map(async (range, at) => (await shared)[at] ?? (await readAlone(query, range)));
}

/** Returns undefined for a page that found no room, and for all if one is damaged. */
async function readShared(
  query: Query,
  ranges: readonly ReadRange[],
): Promise<(StoredEntry[] | undefined)[]> {
  const column = (of: (range: ReadRange) => number | boolean | Uint8Array): string => array(ranges.map(of));
  try {
    const rows = await query<SharedRow>(
      sharedSql,
      column(({ log }) => log),
      column(({ key }) => key !== undefined),
      column(({ key = "" }) => encodeUtf8(key)),
      column(({ after }) => after),
      column(({ through }) => through),
      column(({ newestFirst = false }) => newestFirst),
      column(rowsMaxOf),
      column(bytesMaxOf),
    );
    const pages = ranges.map((): StoredEntry[] | undefined => []);
    for (const [number, sequence, contentHash, wire] of rows)
      if (wire === null) pages[number - 1] = undefined;
      else pages[number - 1]?.push(toEntry([sequence, contentHash, wire]));
    return pages;
  } catch (error) {
    if (error instanceof StoreError && error.failure === "io") return [];
    throw error;
  }
}

async function readAlone(query: Query, range: ReadRange): Promise<StoredEntry[]> {
  const { log, key, after, through, newestFirst = false, lengthsOnly = false } = range;
  const rows = await query<EntryRow>(
    `SELECT sequence, ${lengthsOnly ? "bytes" : `content_hash, ${wholeWire}`} FROM ledger.stored_page($1, $2, $3, $4, $5, $6, $7) p`,
    ...[log, key === undefined ? null : encodeUtf8(key), after, through, newestFirst],
    ...[rowsMaxOf(range), lengthsOnly ? most : bytesMaxOf(range)],
  );
  return rows.map(lengthsOnly ? toLengths : toEntry);
}

function rowsMaxOf({ entriesMax }: ReadRange): number {
  return Math.min(entriesMax, most);
}

function bytesMaxOf({ bytesMax }: ReadRange): number {
  return Math.max(1, Math.min(bytesMax, most));
}

export function toEntry([sequence, contentHash, wire]: EntryRow): StoredEntry {
  return { sequence: Number(sequence), contentHash: plain(contentHash), wire: plain(wire) };
}

/** `slice` of a Buffer does not copy. */
export function plain(bytes: Buffer): Uint8Array {
  return new Uint8Array(bytes);
}
