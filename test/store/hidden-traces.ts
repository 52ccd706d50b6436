/**
 * Finds traces of erased entries that no text search does: pieces of their compressed blocks, and the hashes of their keys and ids.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import type { NewRow } from "../../src/record/ledger/store-port.ts";
import { idHash } from "../../src/record/store/entries/frame.ts";
import { idSeedOf } from "../../src/record/store/entries/stored-block.ts";
import { keyHash, stretchNumber } from "../../src/record/store/heap/pointers.ts";
import { queryOnce } from "../../src/record/store/sqlite-failure.ts";
import { patternsIn, readFiles } from "../support/file-contents.ts";
import type { MarkedLedger } from "./marked-ledger.ts";

const pieceBytes = 24;

export const noHiddenTraces = { blockPieces: 0, pointers: 0, indexRows: 0 };

export class HiddenTraces {
  readonly #db: Database;
  readonly #ledger: MarkedLedger;
  readonly #seed: number;
  /** Compressed wires by their position in `heap`. */
  readonly #blocks = new Map<number, Buffer>();

  constructor(db: Database, ledger: MarkedLedger) {
    this.#db = db;
    this.#ledger = ledger;
    this.#seed = idSeedOf(db);
  }

  /** Call it before an erasure. */
  noteBlocks(): void {
    const sql = "SELECT position, wires FROM heap WHERE plain_bytes IS NOT NULL";
    for (const [position, wires] of queryOnce(this.#db, sql))
      this.#blocks.set(Number(position), Buffer.from(wires as Uint8Array));
  }

  /** Counts the traces in all files. Pointers are in `digest`, `head` and `stretch`; index rows in `finder` and `block_id`. */
  count(directory: string): typeof noHiddenTraces {
    const { erased, live } = this.#ledger;
    const kinds = [
      this.#piecesOfDeletedBlocks(),
      erased.flatMap((row) => this.#pointerHashes(row)),
      erased.flatMap((row) => this.#indexRows(row)),
    ];
    const found = patternsIn(readFiles(directory).values(), kinds.flat());
    // Entries that remain may have the same bytes.
    const remaining = (): Buffer[] => [
      ...queryOnce(this.#db, "SELECT wires FROM heap UNION ALL SELECT wires FROM block").map(([wires]) =>
        Buffer.from(wires as Uint8Array),
      ),
      ...[...live.values()].flatMap((row) => this.#indexRows(row)),
    ];
    const traces = new Set(found).difference(
      new Set(found.length === 0 ? [] : patternsIn(remaining(), found)),
    );
    const [blockPieces = 0, pointers = 0, indexRows = 0] = kinds.map(
      (patterns) => patterns.filter((pattern) => traces.has(pattern)).length,
    );
    return { blockPieces, pointers, indexRows };
  }

  #piecesOfDeletedBlocks(): Buffer[] {
    const kept = new Set(queryOnce(this.#db, "SELECT position FROM heap").flat().map(Number));
    const pieces = [...this.#blocks].flatMap(([position, wires]) =>
      Array.from({ length: kept.has(position) ? 0 : wires.length / pieceBytes }, (_, index) =>
        wires.subarray(pieceBytes * index, pieceBytes * (index + 1)),
      ),
    );
    // A short block may keep its spaces as they are, and the schema's text has such runs too.
    return pieces.filter((piece) => piece.some((byte) => byte !== 0x20));
  }

  /** One hash alone would be found by chance, so entries without an id are left to `#indexRows`. */
  #pointerHashes(row: NewRow): Buffer[] {
    const hashes = this.#hashesOf(row);
    return hashes.length === 2 ? [Buffer.from(Int32Array.from(hashes).buffer)] : [];
  }

  #indexRows(row: NewRow): Buffer[] {
    const hashes = this.#hashesOf(row).map((hash, index) =>
      [stretchNumber(row.sequence), row.sequence]
        .slice(0, index + 1)
        .map((last) => recordEnd(row.log, hash, last)),
    );
    return hashes.flat().filter((record) => record !== undefined);
  }

  #hashesOf({ key, findableId }: NewRow): number[] {
    const ofKey = keyHash(this.#seed, encodeUtf8(key));
    return findableId === undefined ? [ofKey] : [ofKey, idHash(this.#seed, encodeUtf8(findableId))];
  }
}

/**
 * Returns a [record](https://www.sqlite.org/fileformat2.html#record_format) of small integers from the type of its hash on; undefined if
 * the hash is stored in fewer than 4 bytes.
 */
function recordEnd(log: number, hash: number, last: number): Buffer | undefined {
  if (Math.abs(hash) <= 2 ** 23) return undefined;
  const body = (value: number): number[] =>
    value < 2 ? [] : value < 128 ? [value] : [value >> 8, value & 255];
  const hashBytes = [24, 16, 8, 0].map((shift) => (hash >> shift) & 255);
  return Buffer.of(4, last < 2 ? 8 + last : body(last).length, ...body(log), ...hashBytes, ...body(last));
}
