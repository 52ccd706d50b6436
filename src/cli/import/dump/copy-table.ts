/**
 * The contexts that an import of dumps will load. They wait in a temporary table of SQLite, which moves to a file without a name once
 * it outgrows a few megabytes.
 *
 * @module
 */

import { Database } from "bun:sqlite";
import type { EntryReference } from "../../../core/causes.ts";
import { decodeEntry, encodeEntry, encodeErased } from "../../../core/entry-wire.ts";
import type { Entry } from "../../../core/entry.ts";
import { limits } from "../../../core/limits.ts";

export interface Row {
  readonly sequence: number;
  readonly wire: Uint8Array;
  /** Empty until the entry is final. */
  readonly contentHash: Uint8Array;
}

/** A cause with its context id in the source, and its hash there if the line has that. */
export interface SourceCause extends EntryReference {
  readonly hash?: string | undefined;
}

const noHash = new Uint8Array(0);
const columns = "sequence, wire, hash AS contentHash";

export class CopyTable implements Disposable {
  readonly #database = new Database(":memory:");

  constructor() {
    this.#database.run(`
      PRAGMA temp_store = FILE;
      CREATE TEMP TABLE entries (context TEXT, sequence INT, wire BLOB, hash BLOB, UNIQUE (context, sequence));
      CREATE TEMP TABLE effects (context TEXT, sequence INT, lamport INT, causes TEXT, UNIQUE (context, sequence));
      CREATE TEMP TABLE named (context TEXT, sequence INT, UNIQUE (context, sequence));
      BEGIN`);
  }

  put(contextId: string, entry: Entry, contentHash: Uint8Array = noHash): void {
    const wire = entry.erased === undefined ? encodeEntry(entry) : encodeErased(entry, entry.erased);
    this.putRow(contextId, { sequence: entry.sequence, wire, contentHash });
  }

  putRow(contextId: string, { sequence, wire, contentHash }: Row): void {
    this.#database
      .query("INSERT OR REPLACE INTO entries VALUES (?, ?, ?, ?)")
      .run(contextId, sequence, wire, contentHash);
  }

  /** Returns the number of entries that it has removed. Both ends are inclusive. */
  remove(contextId: string, from: number, to: number): number {
    const removeFrom = (table: string): number =>
      this.#database
        .query(`DELETE FROM ${table} WHERE context = ? AND sequence BETWEEN ? AND ?`)
        .run(contextId, from, to).changes;
    removeFrom("effects");
    return removeFrom("entries");
  }

  row(contextId: string, sequence: number): Row | undefined {
    const sql = `SELECT ${columns} FROM entries WHERE context = ? AND sequence = ?`;
    return this.#database.query<Row, [string, number]>(sql).get(contextId, sequence) ?? undefined;
  }

  entry(contextId: string, sequence: number): Entry | undefined {
    const row = this.row(contextId, sequence);
    return row && decodeEntry(row.wire);
  }

  /** Holds one row at a time. The table may change meanwhile. */
  *rows(contextId: string, after = 0): Generator<Row, void> {
    const next = this.#database.query<Row, [string, number]>(
      `SELECT ${columns} FROM entries WHERE context = ? AND sequence > ? ORDER BY sequence LIMIT 1`,
    );
    for (let row = next.get(contextId, after); row !== null; row = next.get(contextId, row.sequence))
      yield row;
  }

  /** Returns the sequences whose payloads may be too large for one entry, in ascending order. */
  large(contextId: string): number[] {
    const sql = "SELECT sequence FROM entries WHERE context = ? AND length(wire) > ? ORDER BY sequence";
    const query = this.#database.query<{ sequence: number }, [string, number]>(sql);
    return query.all(contextId, limits.payloadBytesMax).map(({ sequence }) => sequence);
  }

  addEffect(contextId: string, { sequence, lamport }: Entry, causes: readonly SourceCause[]): void {
    this.#database
      .query("INSERT OR IGNORE INTO effects VALUES (?, ?, ?, ?)")
      .run(contextId, sequence, lamport, JSON.stringify(causes));
    for (const cause of causes)
      this.#database.query("INSERT OR IGNORE INTO named VALUES (?, ?)").run(cause.contextId, cause.sequence);
  }

  /** Yields the entries with causes. Each comes after its causes, whose Lamport times are lower. */
  *effects(): Generator<EntryReference & { readonly causes: SourceCause[] }, void> {
    using query = this.#database.prepare<EntryReference & { causes: string }, []>(
      "SELECT context AS contextId, sequence, causes FROM effects ORDER BY lamport, rowid",
    );
    for (const effect of query.iterate())
      yield { ...effect, causes: JSON.parse(effect.causes) as SourceCause[] };
  }

  /** Tells if an entry has a cause at this place of the source. */
  isNamed(sourceId: string, sequence: number): boolean {
    const sql = "SELECT 1 FROM named WHERE context = ? AND sequence = ?";
    return this.#database.query(sql).get(sourceId, sequence) !== null;
  }

  /** Returns the highest sequence of a context of the source that is a cause; 0 if none is. */
  lastNamed(sourceId: string): number {
    const sql = "SELECT max(sequence) AS last FROM named WHERE context = ?";
    return this.#database.query<{ last: number | null }, [string]>(sql).get(sourceId)?.last ?? 0;
  }

  [Symbol.dispose](): void {
    this.#database.close();
  }
}
