/**
 * Joins the blocks of a stretch of `heap`. Those of the log of logs are too short to compress on a quiet server, and on a busy one they
 * fill their pages badly.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { hashBytes } from "../../../core/hasher.ts";
import type { NewRow } from "../../ledger/store-port.ts";
import { seal } from "../checksum.ts";
import { lastOf, stretchEntries } from "../entries/frame.ts";
import { blockBytesMax, toOneBlock } from "../entries/packed-blocks.ts";
import { rowsOf, toBlock } from "../entries/stored-block.ts";
import { unlessDamaged } from "../sqlite-failure.ts";
import { prepareAll, type Statements } from "../statements.ts";
import { Compressor, heapColumns, type HeapRow, plainWires } from "./heap-rows.ts";
import type { HeapView } from "./heap-view.ts";
import { idHashAt, keyHashAt, pointerBytes, putPointer, type Run, runsOf } from "./pointers.ts";
import type { StretchWriter } from "./stretch-writer.ts";

/** Adjacent blocks. The last one may reach into the next stretch. */
interface Group {
  readonly positions: number[];
  readonly rows: NewRow[];
}

/** Works within the caller's transaction. Throws what SQLite throws. */
export class HeapJoiner {
  readonly #heap: HeapView;
  readonly #stretches: StretchWriter;
  readonly #compressor = new Compressor();
  readonly #sql: Statements<typeof texts>;

  constructor(db: Database, heap: HeapView, stretches: StretchWriter) {
    this.#heap = heap;
    this.#stretches = stretches;
    this.#sql = prepareAll(db, texts, "numbers");
  }

  /** Damaged and shared blocks stay as they are, and so does one that begins in the stretch before. Throws PointerDamage. */
  join(log: number, number: number): void {
    const pointers = this.#heap.pointers.stretch(log, number);
    if (pointers === undefined) return;
    const runs = runsOf(new Map([[number, pointers]]));
    if (runs.length < 2) return;
    for (const { positions, rows } of this.#groupsOf(log, runs)) {
      // What reaches beyond the stretch keeps its position, and so its pointers.
      const beyond = rows.splice(stretchEntries * (number + 1) + 1 - (rows[0] as NewRow).sequence);
      if (beyond.length > 0) this.#replace(positions.pop() as number, beyond);
      const position = positions.pop() as number;
      for (const older of positions) this.#sql.deleteBlock.run(older);
      this.#replace(position, rows);
      for (const { sequence } of rows) {
        const at = pointerBytes * ((sequence - 1) % stretchEntries);
        putPointer(pointers, at, position, keyHashAt(pointers, at), idHashAt(pointers, at));
      }
    }
    this.#stretches.put(log, number, pointers);
  }

  #groupsOf(log: number, runs: readonly Run[]): Group[] {
    const groups: Group[] = [];
    for (const run of runs) {
      const rows = this.#soundRows(log, run);
      if (rows === undefined) continue;
      const before = groups.at(-1)?.rows ?? [];
      if (before.at(-1)?.sequence !== run.first - 1 || bytesOf(before) + bytesOf(rows) > blockBytesMax)
        groups.push({ positions: [], rows: [] });
      groups.at(-1)?.positions.push(run.position);
      groups.at(-1)?.rows.push(...rows);
    }
    return groups.filter(({ positions }) => positions.length > 1);
  }

  #soundRows(log: number, { position, first, idHashes }: Run): NewRow[] | undefined {
    // A lost digest is rebuilt from the blocks after `dropped`.
    if (position > this.#heap.tail.dropped) return undefined;
    const row = this.#sql.block.get(position) as HeapRow | null;
    if (row?.log !== log || row.last - row.count + 1 !== first) return undefined;
    if (idHashes.length !== Math.min(row.count, stretchEntries - ((first - 1) % stretchEntries)))
      return undefined;
    const rows = unlessDamaged(() => rowsOf(toBlock(log, { ...row, wires: plainWires(row) })));
    return rows?.every(({ contentHash }) => contentHash.length === hashBytes) === true ? rows : undefined;
  }

  #replace(position: number, rows: readonly NewRow[]): void {
    const block = toOneBlock(rows);
    const { count, key, frame, hashes, wires } = block;
    const compressed = this.#compressor.compress(wires);
    const plainBytes = compressed === undefined ? null : wires.length;
    seal(frame, lastOf(block));
    this.#sql.replace.run(
      lastOf(block),
      count,
      plainBytes,
      key,
      frame,
      hashes,
      compressed ?? wires,
      position,
    );
  }
}

function bytesOf(rows: readonly NewRow[]): number {
  return rows.reduce((bytes, { wire }) => bytes + wire.length, 0);
}

const texts = {
  block: `SELECT ${heapColumns} FROM heap WHERE position = ?`,
  deleteBlock: "DELETE FROM heap WHERE position = ?",
  replace:
    "UPDATE heap SET last = ?, count = ?, plain_bytes = ?, key = ?, frame = ?, hashes = ?, wires = ? WHERE position = ?",
};
