import { hashBytes } from "../../../core/hasher.ts";
import type { NewRow } from "../../ledger/store-port.ts";
import { type Block, FrameCursor, lastOf } from "../entries/frame.ts";
import type { PackedHeadChange } from "../packed-commit.ts";

const tombstoneKey = new Uint8Array(0);

/** Tells if a head moves over exactly these blocks of its log, and none of their entries is a tombstone. */
export function isPlainAppend({ from, to }: PackedHeadChange, run: readonly Block[]): boolean {
  if (from !== undefined && from.log !== to.log) return false;
  let latest = from?.latest ?? 0;
  for (const block of run) {
    if (block.sequence !== latest + 1 || !fitsHeap(block)) return false;
    latest = lastOf(block);
  }
  return latest === to.latest;
}

/** `heap` takes no tombstone, and no entry with a malformed hash. */
export function fitsHeap(block: Block): boolean {
  return block.hashes.length === hashBytes * block.count && !hasTombstone(block);
}

/** As `fitsHeap`, for one entry. */
export function rowFitsHeap({ key, contentHash }: NewRow): boolean {
  return key.length > 0 && contentHash.length === hashBytes;
}

function hasTombstone(block: Block): boolean {
  if (block.key !== null) return block.key.length === 0;
  for (const cursor = new FrameCursor(block); cursor.next();) if (cursor.hasKey(tombstoneKey)) return true;
  return false;
}
