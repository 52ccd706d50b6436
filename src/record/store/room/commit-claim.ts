/**
 * What a commit asks of the disk.
 *
 * @module
 */

import { erasureIn, erasureKey } from "../../../core/erasure.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { type Block, FrameCursor } from "../entries/frame.ts";
import { isLongBlock } from "../entries/packed-blocks.ts";
import { Compressor } from "../heap/heap-rows.ts";
import type { PackedCommit } from "../packed-commit.ts";

const recordKey = encodeUtf8(erasureKey);
/** About what a block and a head take beside the bytes of their entries. */
const overheadBytes = { block: 64, head: 256 };
/** The erasure of a context of this size frees far more than its record takes. */
const largeContextBytes = 128 * 1024;

/**
 * - `entries`: appended or copied; `staged`: of a load, which must be able to delete them again. Both leave the reserve.
 * - `records`: of erasures, or leaves of the log of logs. They take a part of it.
 * - `urgent`: the erasure of a large context, or a commit without entries. It takes what is there.
 */
export type ClaimKind = "entries" | "staged" | "records" | "urgent";

/** Agrees with `mayUseReserve` of the committer, which keeps such rows apart from others while the disk is full. */
export function claimKind({ blocks, heads }: PackedCommit): ClaimKind {
  if (blocks.length === 0) return "urgent";
  if (heads.length === 0) return "staged";
  const nodeLog = heads.find(({ id }) => id.length === 0)?.to.log;
  if (!blocks.every((block) => block.log === nodeLog || hasOnlyRecords(block))) return "entries";
  return heads.some(({ to }) => to.log !== nodeLog && to.bytes >= largeContextBytes) ? "urgent" : "records";
}

/** The key alone does not tell: clients may use it too. */
function hasOnlyRecords(block: Block): boolean {
  for (const cursor = new FrameCursor(block); cursor.next();)
    if (!cursor.hasKey(recordKey) || erasureIn({ wire: cursor.wire() }) === undefined) return false;
  return true;
}

export interface CommitSize {
  readonly bytes: number;
  /** The most room that the erasure of one block takes. What stays of a long block goes to the write-ahead log and the file, uncompressed. */
  readonly largestBlock: number;
}

/** Returns about how much a commit adds to the file: at most, unless `compresses`, which takes as long as the commit. */
export function commitSize(
  { blocks, heads }: Pick<PackedCommit, "blocks" | "heads">,
  compresses = false,
): CommitSize {
  let bytes = heads.length * overheadBytes.head;
  let largestBlock = 0;
  for (const block of blocks) {
    const { wires, hashes, frame } = block;
    const stored = (compresses ? new Compressor().compress(wires) : undefined) ?? wires;
    bytes += stored.length + hashes.length + frame.length + overheadBytes.block;
    largestBlock = Math.max(largestBlock, isLongBlock(block) ? 2 * wires.length : stored.length);
  }
  return { bytes, largestBlock };
}
