/**
 * The column `wires` of `heap`. It has the wires as they are, a zstd frame of them, or their shared form: a zero byte, the `u32` CRC-32 of
 * all the wires, and a zstd frame of their beginning. `shared_part` then has the rest. With the last two, `plain_bytes` is set.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { limits } from "../../../core/limits.ts";
import { sameBytes } from "../../../core/same-bytes.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { type Block, damagedBlock } from "../entries/frame.ts";
import { unlessDamaged } from "../sqlite-failure.ts";
import { sharingKeys, SharingRule } from "../values/sharing-rule.ts";
import { ValueReader } from "../values/value-reader.ts";
import type { ValueWriter } from "../values/value-writer.ts";
import { compressed, Compressor, decompressed, type HeapRow, plainWires } from "./heap-rows.ts";

/** No zstd frame begins with it. */
const sharedMark = 0;
const beginningAt = 5;
const keys = sharingKeys.map((key) => encodeUtf8(key));

/** As {@link isShared}, for a row of `heap`. */
export const isSharedSql = "(plain_bytes IS NOT NULL AND substr(wires, 1, 1) = x'00')";
/** As damage may hide one sign of a shared block, either is enough. */
export const mayHavePartsSql = `(CAST(key AS TEXT) IN ('${sharingKeys.join("', '")}') OR ${isSharedSql})`;

/** Returns the parent in `shared_part` of the block at a position. */
export function parentOf(position: number): number {
  return -position;
}

export function isShared({ plainBytes, wires }: HeapRow): boolean {
  return plainBytes !== null && wires instanceof Uint8Array && wires[0] === sharedMark;
}

/** Methods throw what SQLite throws. */
export class WiresReader {
  readonly #values: ValueReader;

  constructor(db: Database) {
    this.#values = new ValueReader(db);
  }

  /** Throws DamageError. */
  plain(row: HeapRow, position: number): Uint8Array {
    if (!isShared(row)) return plainWires(row);
    const wires = blankWires(row);
    const beginning = decompressed(row.wires.subarray(beginningAt), wires.length);
    if (beginning !== undefined) wires.set(beginning);
    // Without the checksum, a damaged reference could show the bytes of another entry.
    const isSound =
      beginning !== undefined &&
      this.#values.fill(parentOf(position), wires.subarray(beginning.length)) &&
      sameBytes(headerOf(wires), row.wires.subarray(0, beginningAt));
    if (!isSound) throw damagedBlock(row.last, row.count);
    return wires;
  }

  /** As `plain`, but zeros stand in for wires that damage has made unreadable, so that their entries can be erased. */
  plainOrZeros(row: HeapRow, position: number): Uint8Array {
    return unlessDamaged(() => this.plain(row, position)) ?? blankWires(row);
  }
}

/** Works within the caller's transaction. Throws what SQLite throws. */
export class WiresWriter {
  readonly #values: ValueWriter;
  readonly #compressor = new Compressor();
  readonly #rule = new SharingRule();

  constructor(values: ValueWriter) {
    this.#values = values;
  }

  /** Returns the column of a new block, whose shared values it stores; undefined if the wires are better stored as they are. */
  pack({ key, wires }: Block, position: number, mayShare: boolean): Uint8Array | undefined {
    const frame = this.#compressor.compress(wires);
    if (!mayShare || key === null || !keys.some((own) => sameBytes(own, key))) return frame;
    const form = this.#rule.formOf(wires, (frame ?? wires).length);
    if (form === undefined) return frame;
    this.#values.add(parentOf(position), form.parts);
    return Buffer.concat([headerOf(wires), compressed(form.beginning)]);
  }
}

function headerOf(wires: Uint8Array): Uint8Array {
  const header = Buffer.alloc(beginningAt, sharedMark);
  header.writeUInt32LE(Bun.hash.crc32(wires), 1);
  return header;
}

function blankWires({ plainBytes }: HeapRow): Uint8Array {
  return new Uint8Array(Math.max(0, Math.min(plainBytes ?? 0, limits.entryWireBytesMax)));
}
