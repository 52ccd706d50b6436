import type { Database } from "bun:sqlite";
import type { Totals } from "../ledger/store-port.ts";
import { EntryReader } from "./entries/entry-reader.ts";
import { hasBlocks } from "./entries/stored-block.ts";
import { HeadReader } from "./heads/head-reader.ts";
import { hasHeap } from "./heap/heap-rows.ts";
import { HeapView } from "./heap/heap-view.ts";
import { busyColumns, uncounted } from "./totals.ts";

/** The readers of heads and entries on one connection, for a file of any step. Throws what SQLite throws. */
export class FileReaders {
  /** Undefined before step 8. Its `catchUp` comes before the reads of each transaction. */
  readonly heap: HeapView | undefined;
  readonly heads: HeadReader;
  readonly entries: EntryReader;
  readonly #totals;

  constructor(db: Database) {
    this.heap = hasHeap(db) ? new HeapView(db) : undefined;
    this.heads = new HeadReader(db, this.heap?.tail);
    this.entries = new EntryReader(db, this.heap);
    this.#totals = db.prepare(
      `SELECT contexts, entries, bytes${hasBlocks(db) ? `, ${busyColumns}` : ""} FROM totals`,
    );
  }

  /** Erased bytes are still counted. */
  totals(): Totals {
    const [contexts, entries, bytes, ...busy] = this.#totals.values()[0] ?? [];
    const more = uncounted(busy, this.heads);
    return {
      contexts: Number(contexts),
      entries: Number(entries) + more.entries,
      bytes: Number(bytes) + more.bytes,
    };
  }
}
