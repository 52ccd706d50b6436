/**
 * Reads the tables of `migrations/0012-shared-values.sql`.
 *
 * @module
 */

import type { Database, Statement } from "bun:sqlite";
import { decompressed } from "../heap/heap-rows.ts";
import { levelMax } from "./value-tree.ts";

const partsSql = `SELECT child, chunk FROM shared_part LEFT JOIN shared_value ON id = child WHERE parent = +? ORDER BY number`;

/** Methods throw what SQLite throws. */
export class ValueReader {
  readonly #db: Database;
  /** Prepared late, because an older file lacks the tables. */
  #parts: Statement | undefined;

  constructor(db: Database) {
    this.#db = db;
  }

  /** Writes what the parts of `parent` stand for. Returns false unless that fills `target` exactly. */
  fill(parent: number, target: Uint8Array): boolean {
    return this.#write(parent, target, 0, levelMax) === target.length;
  }

  /** Returns the offset after the parts. Each must add bytes, so damage cannot make this work without end. */
  #write(parent: number, target: Uint8Array, start: number, levelsLeft: number): number | undefined {
    if (levelsLeft < 0) return undefined;
    this.#parts ??= this.#db.prepare(partsSql).safeIntegers(false);
    let at: number | undefined = start;
    for (const [child, frame] of this.#parts.values(parent) as [number, unknown][]) {
      at = frame === null ? this.#write(child, target, at, levelsLeft - 1) : writeChunk(frame, target, at);
      if (at === undefined) return undefined;
    }
    return at === start ? undefined : at;
  }
}

function writeChunk(frame: unknown, target: Uint8Array, at: number): number | undefined {
  const chunk = decompressed(frame, target.length - at);
  if (chunk === undefined || chunk.length === 0) return undefined;
  target.set(chunk, at);
  return at + chunk.length;
}
