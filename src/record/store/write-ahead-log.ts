/**
 * The write-ahead log (WAL) of the writer's connection: how much of it waits, moving that into the ledger file, and
 * giving back disk space that it took while something kept it from beginning anew.
 *
 * @module
 */

import type { Database, Statement } from "bun:sqlite";
import { limits } from "../../core/limits.ts";
import { fileBytes } from "./data-directory.ts";
import { freeBytes } from "./room/free-bytes.ts";
import { queryOnce } from "./sqlite-failure.ts";
import { isVersionFrom, sqliteVersion } from "./open-ledger.ts";

/**
 * The file keeps its length while commits go on, up to `underLoad`, and `always` this much: writing over what is there syncs
 * faster than making it longer.
 */
const keptBytes = { underLoad: 1.5 * limits.walBytesMax, always: 2 * 1024 * 1024 };

/** `PRAGMA wal_checkpoint(NOOP)`; before, any word that is not known meant a checkpoint. */
const noopVersion = [3, 51] as const;

export class WriteAheadLog {
  /** Is called by `pendingBytes`, which follows each commit, and before each checkpoint. */
  onUse: (() => void) | undefined;
  readonly #db: Database;
  readonly #path: string;
  readonly #checkpoint: Statement;
  /** Undefined if this SQLite cannot say how much waits: then the file is emptied when nothing does, and its length tells. */
  readonly #state: Statement | undefined;
  readonly #pageBytes: number;
  /** How much of the file was in use when it was copied last. */
  #usedBytes = 0;

  /** `version` is that of SQLite. */
  constructor(db: Database, version = sqliteVersion(db)) {
    this.#db = db;
    this.#path = `${db.filename}-wal`;
    this.#pageBytes = Number(queryOnce(db, "PRAGMA page_size")[0]?.[0]);
    queryOnce(db, `PRAGMA journal_size_limit = ${keptBytes.underLoad}`);
    const canAsk = isVersionFrom(version, noopVersion);
    this.#state = canAsk ? db.prepare("PRAGMA wal_checkpoint(NOOP)") : undefined;
    this.#checkpoint = db.prepare("PRAGMA wal_checkpoint(PASSIVE)");
  }

  /** Bytes of commits that are not in the ledger file yet. Takes about 3 µs. */
  pendingBytes(): number {
    this.onUse?.();
    if (this.#state === undefined) return this.#fileBytes;
    const [, frames, copied] = this.#state.values()[0] ?? [];
    return Math.max(0, Number(frames) - Number(copied)) * this.#pageBytes;
  }

  /**
   * Copies the WAL into the ledger file with one or two fsyncs, so that the next commit starts it over.
   * Returns the bytes that a reader kept from being copied. Throws what SQLite throws.
   */
  checkpoint(): number {
    this.onUse?.();
    const [, frames, copied] = this.#checkpoint.values()[0] ?? [];
    this.#usedBytes = Number(frames) * this.#pageBytes;
    const left = Math.max(0, Number(frames) - Number(copied)) * this.#pageBytes;
    if (left === 0 && this.#state === undefined) this.drain("TRUNCATE");
    return left;
  }

  /**
   * Call before rows are deleted. Pages that become free are zeroed through the WAL, which on a disk that is nearly full would take
   * the room that the ledger file needs for a checkpoint. Throws what SQLite throws.
   */
  beforeDeletion(): void {
    if (freeBytes(this.#db.filename) < this.pendingBytes() + 2 * limits.commitBytesMax) this.checkpoint();
  }

  /** True if the file is longer than commits alone make it, or if little of it was in use last. */
  get isLong(): boolean {
    return this.#fileBytes > Math.min(keptBytes.underLoad, Math.max(keptBytes.always, 2 * this.#usedBytes));
  }

  /**
   * Empties the file if it is long and nothing in it waits. Returns false if that is still to be done: a reader is not
   * waited for. Throws what SQLite throws.
   */
  shrink(): boolean {
    if (this.isLong) this.drain("TRUNCATE");
    return !this.isLong;
  }

  /** Copies all of the WAL, and with TRUNCATE empties it. Returns false if a reader is in the way for longer than `waitMs`. */
  drain(mode: "FULL" | "TRUNCATE", waitMs = 0): boolean {
    this.onUse?.();
    const usualMs = Number(queryOnce(this.#db, "PRAGMA busy_timeout")[0]?.[0]);
    queryOnce(this.#db, `PRAGMA busy_timeout = ${waitMs}`);
    try {
      return Number(queryOnce(this.#db, `PRAGMA wal_checkpoint(${mode})`)[0]?.[0]) === 0;
    } finally {
      queryOnce(this.#db, `PRAGMA busy_timeout = ${usualMs}`);
    }
  }

  get #fileBytes(): number {
    return fileBytes(this.#path) ?? 0;
  }
}
