/**
 * Reads the table `entry`, which has a row for each entry that was written before step 7.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { encodeUtf8 } from "../../../core/utf8.ts";
import type { ReadRange, StoredEntry } from "../../ledger/store-port.ts";
import { toLengths } from "../blank-entries.ts";
import { joined, packedHashes } from "../facts.ts";
import { queryOnce, unlessDamaged } from "../sqlite-failure.ts";
import { prepareAll, type Statements } from "../statements.ts";

interface EntryRow {
  readonly sequence: bigint;
  readonly content_hash: Uint8Array;
  readonly wire: Uint8Array;
}

/** Tells if the table may have rows. After step 7 an empty one stays empty. */
export function hasRows(db: Database): boolean {
  return unlessDamaged(() => queryOnce(db, "SELECT 1 FROM entry LIMIT 1").length > 0) ?? true;
}

/** The methods are those of BlockReader and BlockIds. They throw what SQLite throws. */
export class RowReader {
  readonly #rows: Statements<ReturnType<typeof pageTexts>>;
  readonly #lengths: Statements<ReturnType<typeof pageTexts>>;
  readonly #sql: Statements<typeof texts>;

  constructor(db: Database) {
    this.#rows = prepareAll(db, pageTexts(entryColumns));
    // Does not touch the pages of large payloads.
    this.#lengths = prepareAll(db, pageTexts("sequence, length(wire)"));
    this.#sql = prepareAll(db, texts);
  }

  read(range: ReadRange): StoredEntry[] {
    const { log, after, through, key, entriesMax, bytesMax, lengthsOnly, newestFirst = false } = range;
    const of = lengthsOnly === true ? this.#lengths : this.#rows;
    const ofAll = newestFirst ? of.newest : of.oldest;
    const ofKey = newestFirst ? of.newestOfKey : of.oldestOfKey;
    const [statement, ...values] =
      key === undefined
        ? ([ofAll, log, after, through, entriesMax] as const)
        : ([ofKey, log, encodeUtf8(key), after, through, entriesMax] as const);
    if (lengthsOnly === true) return statement.values(...values).map(toLengths);
    const page: StoredEntry[] = [];
    let bytes = 0;
    for (const row of statement.iterate(...values) as Iterable<EntryRow>) {
      page.push(toEntry(row));
      bytes += row.wire.length;
      if (bytes >= bytesMax) break;
    }
    return page;
  }

  contentHashes(log: number, first: number, count: number): Uint8Array {
    return packedHashes(this.#sql.joinedHashes, this.#sql.hashes, first, [log, first, first + count]);
  }

  find(log: number, id: Uint8Array, latest: number, isErased: boolean): StoredEntry | undefined {
    const row = (isErased ? this.#sql.tombstoneById : this.#sql.byId).get(log, id, latest);
    return row === null ? undefined : toEntry(row as EntryRow);
  }

  hasTombstones(log: number): boolean {
    return this.#sql.anyTombstone.get(log) !== null;
  }

  misplaced(log: number, limit: number): number[] {
    return this.#sql.misplaced.values(log, limit).map(([sequence]) => Number(sequence));
  }
}

function toEntry(row: EntryRow): StoredEntry {
  return { sequence: Number(row.sequence), contentHash: row.content_hash, wire: row.wire };
}

function pageTexts(columns: string) {
  const range = "sequence > ? AND sequence <= ? ORDER BY sequence";
  // By itself SQLite takes the index of sequences for a key too, and reads every entry in between.
  const ofKey = `SELECT ${columns} FROM entry INDEXED BY entry_by_key WHERE log = +? AND key = +? AND ${range}`;
  const ofAll = `SELECT ${columns} FROM entry WHERE log = +? AND ${range}`;
  return {
    oldest: `${ofAll} LIMIT CAST(? AS INTEGER)`,
    oldestOfKey: `${ofKey} LIMIT CAST(? AS INTEGER)`,
    newest: `${ofAll} DESC LIMIT CAST(? AS INTEGER)`,
    newestOfKey: `${ofKey} DESC LIMIT CAST(? AS INTEGER)`,
  };
}

const entryColumns = "sequence, content_hash, wire";
const some = "FROM entry INDEXED BY entry_by_sequence WHERE log = +? AND sequence >= ? AND sequence < ?";

const texts = {
  joinedHashes: `SELECT count(*), max(sequence), ${joined("content_hash")} ${some}`,
  hashes: `SELECT sequence, content_hash ${some} ORDER BY sequence`,
  anyTombstone: "SELECT 1 FROM entry INDEXED BY entry_by_key WHERE log = ? AND key = x'' LIMIT 1",
  tombstoneById: `SELECT ${entryColumns} FROM entry INDEXED BY entry_by_id
       WHERE log = +? AND id = +? AND sequence <= ? AND key = x'' ORDER BY sequence LIMIT 1`,
  byId: `SELECT ${entryColumns} FROM entry
       WHERE log = +? AND id = +? AND sequence <= ? ORDER BY sequence LIMIT 1`,
  // An encoded entry begins with its id: a tag, the length as one byte or two, the text.
  misplaced: `SELECT sequence FROM entry WHERE log = ? AND id IS NOT NULL AND key <> x''
       AND substr(wire, iif(length(id) < 128, 3, 4), length(id)) <> id LIMIT +?`,
};
