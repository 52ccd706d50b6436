/**
 * The IndexStore in the ledger file: this thread reads, and hands the writer one short transaction at a time.
 *
 * @module
 */

import type { SQLQueryBindings } from "bun:sqlite";
import type { IndexState, IndexStore, RowAddress, SegmentRow, StagePurpose } from "../index-store.ts";
import { StoreError } from "../../ledger/store-port.ts";
import { SerialQueue } from "../../../system/tasks/serial.ts";
import { sqliteCode } from "../sqlite-failure.ts";
import type { IndexFile } from "../sqlite-store.ts";
import { damagedIndexError } from "./index-damage.ts";
import { type IndexWrite, transactionBytes } from "./index-writer.ts";
import { restMs, rowBatches, rowOverheadBytes } from "./row-batches.ts";

/** Reads let the event loop turn after so many bytes. */
const turnBytes = 256 * 1024;

const stateSql = "SELECT version, manifest FROM index_state WHERE name = ?";
const rowSql = "SELECT bytes FROM index_row WHERE name = ? AND segment = ? AND number = ?";
const nextSegmentSql =
  "SELECT segment FROM index_row WHERE name = +? AND segment > ? ORDER BY segment LIMIT 1";

export class SqliteIndexes implements IndexStore {
  readonly #file: IndexFile;
  readonly #writes = new SerialQueue();

  constructor(file: IndexFile) {
    this.#file = file;
  }

  async state(index: string): Promise<IndexState> {
    const [version = 0, manifest = new Uint8Array(0)] = await this.#firstRow(stateSql, index);
    return { version: Number(version), manifest: manifest as Uint8Array };
  }

  async stage(
    index: string,
    version: number,
    segment: number,
    rows: readonly SegmentRow[],
    purpose: StagePurpose = "new",
  ): Promise<boolean> {
    for await (const batch of rowBatches(rows, purpose === "patched" ? Infinity : transactionBytes)) {
      if (!(await this.#write({ kind: "stage", index, version, segment, rows: batch, purpose })))
        return false;
    }
    return true;
  }

  publish(index: string, version: number, manifest: Uint8Array): Promise<boolean> {
    return this.#write({ kind: "publish", index, version, manifest: new Uint8Array(manifest) });
  }

  async allowsDeltas(): Promise<boolean> {
    return true;
  }

  async segments(index: string): Promise<readonly number[]> {
    const segments: number[] = [];
    for (;;) {
      const [segment] = await this.#firstRow(nextSegmentSql, index, segments.at(-1) ?? -(2 ** 53));
      if (segment === undefined) return segments;
      segments.push(Number(segment));
    }
  }

  async drop(index: string, segment: number): Promise<void> {
    while (await this.#write({ kind: "drop", index, segment })) await Bun.sleep(restMs);
  }

  async read(index: string, rows: readonly RowAddress[]): Promise<(Uint8Array | undefined)[]> {
    const found: (Uint8Array | undefined)[] = [];
    let bytesInTurn = 0;
    for (const { segment, number } of rows) {
      if (bytesInTurn >= turnBytes) {
        await new Promise((resolve) => setImmediate(resolve));
        bytesInTurn = 0;
      }
      const bytes = (await this.#firstRow(rowSql, index, segment, number))[0] as Uint8Array | undefined;
      found.push(bytes);
      bytesInTurn += (bytes?.length ?? 0) + rowOverheadBytes;
    }
    return found;
  }

  #write(write: IndexWrite): Promise<boolean> {
    return this.#writes.run(() => this.#file.writeIndex(write));
  }

  /** Returns no values if there is no such row. */
  async #firstRow(sql: string, index: string, ...values: SQLQueryBindings[]): Promise<unknown[]> {
    const action = `read the index "${index}"`;
    try {
      return (await this.#file.query(action, sql, index, ...values))[0] ?? [];
    } catch (error) {
      const cause = error instanceof StoreError ? error.cause : undefined;
      if (sqliteCode(cause).startsWith("SQLITE_CORRUPT")) throw damagedIndexError(action, cause);
      // A file on a full or read-only disk is served without its missing steps.
      if (cause instanceof Error && cause.message.startsWith("no such table")) return [];
      throw error;
    }
  }
}
