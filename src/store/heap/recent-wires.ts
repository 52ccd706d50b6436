import { type HeapRow, plainWires } from "./heap-rows.ts";

/** Each has at most about 17 KB. */
const blocksMax = 64;

/** Keeps the blocks that were decompressed last, because readers ask for the newest entries of a context again and again. */
export class RecentWires {
  readonly #slots = new Array<{ readonly stored: Uint8Array; readonly plain: Uint8Array } | undefined>(
    blocksMax,
  );

  /** As `plainWires`. The stored bytes are compared, so that damage to the file is not hidden. */
  of(position: number, row: HeapRow): Uint8Array {
    // The wire of a lone entry is handed to the reader without a copy.
    if (row.count === 1 || !(row.wires instanceof Uint8Array)) return plainWires(row);
    const known = this.#slots[position % blocksMax];
    if (known?.plain.length === row.plainBytes && Buffer.compare(known.stored, row.wires) === 0)
      return known.plain;
    const plain = plainWires(row);
    this.#slots[position % blocksMax] = { stored: row.wires, plain };
    return plain;
  }
}
