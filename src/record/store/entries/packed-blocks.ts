/**
 * Cuts rows into blocks, and lays those out in a packed commit: `f64 log, f64 sequence, u16 count, u16 key (65535: several),
 * u32 frame, u32 hashes, u32 wires`, then the bytes of these four. The writer adds the frame's checksum.
 *
 * @module
 */

import { assert } from "../../../core/assert.ts";
import { hashBytes } from "../../../core/hasher.ts";
import { writeUtf8 } from "../../../core/utf8.ts";
import type { NewRow } from "../../ledger/store-port.ts";
import { checksumBytes } from "../checksum.ts";
import { type Block, blockEntriesMax, idPlace, slotBytes } from "./frame.ts";

const headBytes = 32;
const severalKeys = 65_535;

/**
 * SQLite fills whole overflow pages with a long row and keeps the rest in a leaf, where a long rest leaves long gaps. So a block ends
 * where the rest is at most a quarter of a leaf. https://www.sqlite.org/fileformat2.html#cell_payload_overflow_pages
 */
const overflowBytes = 4092;
const restBytesMax = 1010;
export const blockBytesMax = 4 * overflowBytes + restBytesMax;
/** A read by key wants little of a block with more keys than this, so that one ends after one overflow page. */
const keysOfLongBlockMax = 24;
/** About what a row takes beside its entries. */
const rowBytes = 20;

/** The spans of a trace repeat each other's history, which compression finds only within a block. */
const spanKey = "span";
const spanBlockBytesMax = 256 * 1024;
/** A frame has 16 bits for the length of an entry that is not alone. */
const sharingWireBytesMax = 65_535;

/** Only `heap` compresses its blocks. */
export type Table = "heap" | "block";

/** UTF-8 takes at most 3 bytes for each unit of a string; counting exactly would cost a second walk. */
export function blocksBytesMax(rows: readonly NewRow[]): number {
  let bytes = rows.length * (headBytes + checksumBytes + slotBytes + 4);
  for (const { key, findableId, contentHash, wire } of rows)
    bytes += 3 * (key.length + (findableId?.length ?? 0)) + contentHash.length + wire.length;
  return bytes;
}

/** Returns the offset after the blocks. */
export function packBlocks(
  bytes: Uint8Array,
  view: DataView,
  start: number,
  rows: readonly NewRow[],
  table: Table,
): number {
  const ordered = byLog(rows);
  let at = start;
  for (let from = 0; from < ordered.length;) {
    const fittingEnd = endOfBlock(ordered, from);
    const end = table === "heap" ? Math.max(fittingEnd, endOfSpans(ordered, from)) : fittingEnd;
    at = packBlock(bytes, view, at, ordered.slice(from, end));
    from = end;
  }
  return at;
}

/** The arrays are views into `bytes`. */
export function unpackBlocks(bytes: Uint8Array, view: DataView, start: number, end: number): Block[] {
  const blocks: Block[] = [];
  for (let at = start; at < end;) {
    const keyBytes = view.getUint16(at + 18, true);
    const frameAt = at + headBytes + (keyBytes === severalKeys ? 0 : keyBytes);
    const hashesAt = frameAt + view.getUint32(at + 20, true);
    const wiresAt = hashesAt + view.getUint32(at + 24, true);
    const next = wiresAt + view.getUint32(at + 28, true);
    blocks.push({
      log: view.getFloat64(at, true),
      sequence: view.getFloat64(at + 8, true),
      count: view.getUint16(at + 16, true),
      key: keyBytes === severalKeys ? null : bytes.subarray(at + headBytes, frameAt),
      frame: bytes.subarray(frameAt, hashesAt),
      hashes: bytes.subarray(hashesAt, wiresAt),
      wires: bytes.subarray(wiresAt, next),
    });
    at = next;
  }
  return blocks;
}

/** Returns blocks for a table. */
export function toBlocks(rows: readonly NewRow[], table: Table = "block"): Block[] {
  const buffer = new ArrayBuffer(blocksBytesMax(rows));
  const [bytes, view] = [new Uint8Array(buffer), new DataView(buffer)];
  return unpackBlocks(bytes, view, 0, packBlocks(bytes, view, 0, rows, table));
}

/** Tells if a block is larger than any but one of spans can be. */
export function isLongBlock({ count, wires }: Block): boolean {
  return count > 1 && wires.length > blockBytesMax;
}

/** Returns one block of consecutive rows, which must be within the limits of a block. */
export function toOneBlock(rows: readonly NewRow[]): Block {
  const buffer = new ArrayBuffer(blocksBytesMax(rows));
  const [bytes, view] = [new Uint8Array(buffer), new DataView(buffer)];
  return unpackBlocks(bytes, view, 0, packBlock(bytes, view, 0, rows))[0] as Block;
}

/** The rows of each log keep their order. */
function byLog(rows: readonly NewRow[]): readonly NewRow[] {
  let before = 0;
  for (const { log } of rows) {
    if (log < before) return rows.toSorted((a, b) => a.log - b.log);
    before = log;
  }
  return rows;
}

/** Returns the index after the longest block from `from` on that fits SQLite's pages well. */
function endOfBlock(rows: readonly NewRow[], from: number): number {
  const first = rows[from] as NewRow;
  const limit = Math.min(rows.length, from + blockEntriesMax);
  let otherKeys: Set<string> | undefined;
  let bytes = rowBytes + first.key.length;
  let end = from + 1;
  let shortEnd = end;
  for (let index = from; index < limit; index += 1) {
    const row = rows[index] as NewRow;
    if (!canJoin(first, row, index - from)) break;
    const { key, findableId, wire } = row;
    bytes += slotBytes + hashBytes + wire.length;
    if (key !== first.key && !(otherKeys ??= new Set()).has(key)) {
      otherKeys.add(key);
      bytes += 2 + key.length;
    }
    if (findableId !== undefined && wire[1] !== findableId.length) bytes += 2 + findableId.length;
    if (bytes > blockBytesMax) break;
    if (bytes % overflowBytes <= restBytesMax) end = index + 1;
    if (bytes <= overflowBytes + restBytesMax) shortEnd = end;
    else if (otherKeys !== undefined && otherKeys.size >= keysOfLongBlockMax) return shortEnd;
  }
  return end;
}

/** Returns the index after the spans from `from` on that can share a block. Their compressed size is unknown, so pages play no part. */
function endOfSpans(rows: readonly NewRow[], from: number): number {
  const first = rows[from] as NewRow;
  const limit = Math.min(rows.length, from + blockEntriesMax);
  let bytes = 0;
  for (let index = from; index < limit; index += 1) {
    const row = rows[index] as NewRow;
    if (row.key !== spanKey || !canJoin(first, row, index - from)) return index;
    bytes += row.wire.length;
    if (row.wire.length > sharingWireBytesMax || bytes > spanBlockBytesMax) return index;
  }
  return limit;
}

/** Tells if a row can have this index in the block that begins with `first`. */
function canJoin(first: NewRow, { log, sequence, contentHash }: NewRow, index: number): boolean {
  return log === first.log && sequence - first.sequence === index && contentHash.length === hashBytes;
}

function packBlock(bytes: Uint8Array, view: DataView, start: number, rows: readonly NewRow[]): number {
  const { log, sequence, key, contentHash } = rows[0] as NewRow;
  const hasOneKey = rows.every((row) => row.key === key);
  const keyAt = start + headBytes;
  const frameAt = hasOneKey ? writeUtf8(bytes, keyAt, key) : keyAt;
  assert(frameAt - keyAt < severalKeys, "keys are far below 64 KiB");
  const hashesAt = packFrame(bytes, frameAt, rows, hasOneKey ? undefined : new Map());
  const wiresAt = hashesAt + contentHash.length * rows.length;
  let hashAt = hashesAt;
  let end = wiresAt;
  for (const row of rows) {
    bytes.set(row.contentHash, hashAt);
    bytes.set(row.wire, end);
    hashAt += hashBytes;
    end += row.wire.length;
  }
  view.setFloat64(start, log, true);
  view.setFloat64(start + 8, sequence, true);
  view.setUint16(start + 16, rows.length, true);
  view.setUint16(start + 18, hasOneKey ? frameAt - keyAt : severalKeys, true);
  view.setUint32(start + 20, hashesAt - frameAt, true);
  view.setUint32(start + 24, wiresAt - hashesAt, true);
  view.setUint32(start + 28, end - wiresAt, true);
  return end;
}

function packFrame(
  bytes: Uint8Array,
  start: number,
  rows: readonly NewRow[],
  keyNumbers: Map<string, number> | undefined,
): number {
  let slot = start + checksumBytes;
  let end = slot + slotBytes * rows.length;
  for (const { key, findableId, wire } of rows) {
    const keyNumber = keyNumbers === undefined ? 0 : (keyNumbers.get(key) ?? keyNumbers.size);
    if (keyNumber === keyNumbers?.size) {
      keyNumbers.set(key, keyNumber);
      end = packText(bytes, end, key);
    }
    let place: number = idPlace.none;
    if (findableId !== undefined) {
      place = beginsWithId(wire, findableId) ? idPlace.wire : idPlace.frame;
      if (place === idPlace.frame) end = packText(bytes, end, findableId);
    }
    putU16(bytes, slot, wire.length);
    bytes[slot + 2] = keyNumber + place;
    slot += slotBytes;
  }
  return end;
}

function beginsWithId(wire: Uint8Array, id: string): boolean {
  if (wire[1] !== id.length) return false;
  for (let i = 0; i < id.length; i += 1) {
    const unit = id.charCodeAt(i);
    if (unit >= 0x80 || wire[2 + i] !== unit) return false;
  }
  return true;
}

function packText(bytes: Uint8Array, start: number, text: string): number {
  const end = writeUtf8(bytes, start + 2, text);
  assert(end - start < 2 ** 16, "keys and ids are far below 64 KiB");
  putU16(bytes, start, end - start - 2);
  return end;
}

function putU16(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value;
  bytes[at + 1] = value >> 8;
}
