/**
 * Reads the tables of `migrations/0012-shared-values.sql`.
 *
 * @module
 */

import type { Database, Statement } from "bun:sqlite";
import { sameBytes } from "../../../core/same-bytes.ts";
import { decompressed } from "../heap/heap-rows.ts";
import { levelMax } from "./value-tree.ts";

const partsSql = `SELECT child, chunk FROM shared_part LEFT JOIN shared_value ON id = child WHERE parent = +? ORDER BY number`;

interface RecentChunks {
  readonly byId: Map<number, { readonly frame: Uint8Array; readonly chunk: Uint8Array }>;
  bytes: number;
}

const recentBytesMax = 4 * 2 ** 20;

/** Methods throw what SQLite throws. */
export class ValueReader {
  readonly #db: Database;
  /** Prepared late, because an older file lacks the tables. */
  #parts: Statement | undefined;
  /** The spans of a chat have the same chunks again and again. The collector may take them at any time, so an erasure need not. */
  #recent: WeakRef<RecentChunks> | undefined;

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
      at =
        frame === null
          ? this.#write(child, target, at, levelsLeft - 1)
          : this.#writeChunk(child, frame, target, at);
      if (at === undefined) return undefined;
    }
    return at === start ? undefined : at;
  }

  #writeChunk(id: number, frame: unknown, target: Uint8Array, at: number): number | undefined {
    const room = target.length - at;
    const chunk = frame instanceof Uint8Array ? this.#chunkOf(id, frame, room) : undefined;
    if (chunk === undefined || chunk.length === 0 || chunk.length > room) return undefined;
    target.set(chunk, at);
    return at + chunk.length;
  }

  /** The stored frame is compared, so damage, a repair or a reused id is never missed. */
  #chunkOf(id: number, frame: Uint8Array, bytesMax: number): Uint8Array | undefined {
    let recent = this.#recent?.deref();
    const known = recent?.byId.get(id);
    if (known !== undefined && sameBytes(known.frame, frame)) return known.chunk;
    const chunk = decompressed(frame, bytesMax);
    if (chunk === undefined) return undefined;
    if (recent === undefined || recent.bytes >= recentBytesMax)
      this.#recent = new WeakRef((recent = { byId: new Map(), bytes: 0 }));
    recent.byId.set(id, { frame, chunk });
    recent.bytes += frame.length + chunk.length;
    return chunk;
  }
}
