/**
 * Rows, heads and marks of a commit as one array of bytes, so that they change threads without being copied.
 * Everything is little-endian: `u32 offset of the heads, u32 heads, u32 marks`, then blocks (`entries/packed-blocks.ts`), then heads
 * `u16 id, u8 has from, f64 log, f64 latest, f64 bytes` of the old head, then of the new one
 * `f64 log, f64 latest, f64 bytes, i64 lamport, i64 appendedAtNs, i64 createdAtNs`, and the id; then marks `f64 log, f64 size`.
 *
 * @module
 */

import { assert } from "../../core/assert.ts";
import { writeUtf8 } from "../../core/utf8.ts";
import type { Commit, Head, HeadChange, NewRow } from "../ledger/store-port.ts";
import type { Block } from "./entries/frame.ts";
import { blocksBytesMax, packBlocks, unpackBlocks } from "./entries/packed-blocks.ts";

export interface PackedHeadChange {
  readonly id: Uint8Array;
  readonly from: Pick<Head, "log" | "latest" | "bytes"> | undefined;
  readonly to: Head;
}

/** The log of logs has a leaf of this size of a log. */
export interface Mark {
  readonly log: number;
  readonly size: number;
}

export interface PackedCommit {
  readonly blocks: readonly Block[];
  readonly heads: readonly PackedHeadChange[];
  readonly marks: readonly Mark[];
}

const countsBytes = 12;
const headHeadBytes = 75;
const markBytes = 16;

/** Packs `commit` into `room` if it fits, else into a new buffer. */
export function packCommit(
  { rows, heads, marks = [] }: Pick<Commit, "rows" | "heads"> & { readonly marks?: readonly Mark[] },
  room?: ArrayBufferLike,
): ArrayBufferLike {
  const size = packedBytesMax(rows, heads) + markBytes * marks.length;
  const buffer = room !== undefined && room.byteLength >= size ? room : new ArrayBuffer(size);
  const bytes = new Uint8Array(buffer);
  const view = new DataView(buffer);
  let at = packBlocks(bytes, view, countsBytes, rows, "heap");
  view.setUint32(0, at, true);
  view.setUint32(4, heads.length, true);
  for (const change of heads) at = packHead(bytes, view, at, change);
  view.setUint32(8, marks.length, true);
  for (const mark of marks) {
    view.setFloat64(at, mark.log, true);
    view.setFloat64(at + 8, mark.size, true);
    at += markBytes;
  }
  assert(at <= size, "a packed commit fits the size worked out for it");
  return buffer;
}

export function unpackCommit(buffer: ArrayBufferLike): PackedCommit {
  const bytes = new Uint8Array(buffer);
  const view = new DataView(buffer);
  const heads: PackedHeadChange[] = [];
  let at = view.getUint32(0, true);
  const blocks = unpackBlocks(bytes, view, countsBytes, at);
  for (let left = view.getUint32(4, true); left > 0; left -= 1) at = unpackHead(bytes, view, at, heads);
  const marks: Mark[] = [];
  for (let left = view.getUint32(8, true); left > 0; left -= 1, at += markBytes)
    marks.push({ log: view.getFloat64(at, true), size: view.getFloat64(at + 8, true) });
  return { blocks, heads, marks };
}

/** UTF-8 takes at most 3 bytes for each unit of a string; counting exactly would cost a second walk. */
function packedBytesMax(rows: readonly NewRow[], heads: readonly HeadChange[]): number {
  let bytes = countsBytes + blocksBytesMax(rows);
  for (const { contextId } of heads) bytes += headHeadBytes + 3 * contextId.length;
  return bytes;
}

function packHead(bytes: Uint8Array, view: DataView, start: number, change: HeadChange): number {
  const { from, to } = change;
  const end = writeUtf8(bytes, start + headHeadBytes, change.contextId);
  view.setUint16(start, end - start - headHeadBytes, true);
  view.setUint8(start + 2, from === undefined ? 0 : 1);
  view.setFloat64(start + 3, from?.log ?? 0, true);
  view.setFloat64(start + 11, from?.latest ?? 0, true);
  view.setFloat64(start + 19, from?.bytes ?? 0, true);
  view.setFloat64(start + 27, to.log, true);
  view.setFloat64(start + 35, to.latest, true);
  view.setFloat64(start + 43, to.bytes, true);
  view.setBigInt64(start + 51, to.lamport, true);
  view.setBigInt64(start + 59, to.appendedAtNs, true);
  view.setBigInt64(start + 67, to.createdAtNs, true);
  return end;
}

function unpackHead(bytes: Uint8Array, view: DataView, start: number, heads: PackedHeadChange[]): number {
  const end = start + headHeadBytes + view.getUint16(start, true);
  heads.push({
    id: bytes.subarray(start + headHeadBytes, end),
    from:
      view.getUint8(start + 2) === 0
        ? undefined
        : {
            log: view.getFloat64(start + 3, true),
            latest: view.getFloat64(start + 11, true),
            bytes: view.getFloat64(start + 19, true),
          },
    to: {
      log: view.getFloat64(start + 27, true),
      latest: view.getFloat64(start + 35, true),
      bytes: view.getFloat64(start + 43, true),
      lamport: view.getBigInt64(start + 51, true),
      appendedAtNs: view.getBigInt64(start + 59, true),
      createdAtNs: view.getBigInt64(start + 67, true),
    },
  });
  return end;
}
