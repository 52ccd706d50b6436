/**
 * Notices commits in a row that each add one small block with the same log and key, as those of a lone client do. Such blocks are
 * cheap to merge: they lie together at the end of the table, in pages that the writer has in memory.
 *
 * @module
 */

import { sameBytes } from "../../core/same-bytes.ts";
import type { Range } from "./block-writer.ts";
import { type Block, lastOf } from "./frame.ts";

const mergedBlocks = 128;
const smallBytesMax = 2048;

/** Only a hint: a merge reads the file, so a commit that was rolled back does no harm. */
export class SmallBlocks {
  #streak: { log: number; key: Uint8Array; after: number; through: number; blocks: number } | undefined;

  /** Takes the blocks of a commit, and returns entries that are due to be merged. None are returned twice, also if that fails. */
  written(blocks: readonly Block[]): Range | undefined {
    const [block] = blocks;
    if (block === undefined) return undefined;
    const { log, sequence, key, wires } = block;
    let streak = this.#streak;
    this.#streak = undefined;
    if (blocks.length > 1 || key === null || wires.length > smallBytesMax) return undefined;
    if (streak?.log !== log || streak.through !== sequence - 1 || !sameBytes(streak.key, key))
      streak = { log, key: key.slice(), after: sequence - 1, through: 0, blocks: 0 };
    streak.through = lastOf(block);
    streak.blocks += 1;
    if (streak.blocks === mergedBlocks) return streak;
    this.#streak = streak;
    return undefined;
  }
}
