/**
 * How much this process can still write to a file system.
 *
 * @module
 */

import { readFileSync, type StatsFs, statfsSync } from "node:fs";
import { unlessThrown } from "../../../core/unless-thrown.ts";

/** Linux's numbers for ext2 to ext4, and for overlays, which report the figures of the file system below them. */
const typesWithRootBlocks: ReadonlySet<number> = new Set([0xef53, 0x794c7630]);
/** What ext4 counts as free but gives to nobody: `reserved_clusters` in https://docs.kernel.org/admin-guide/ext4.html */
const withheld = { share: 0.02, blocksMax: 4096 };

let isRoot: boolean | undefined;

/** Returns `Number.MAX_SAFE_INTEGER` if the file system does not tell: then only a write shows whether there is room. */
export function freeBytes(path: string): number {
  isRoot ??= isRootOfHost();
  return unlessThrown(() => freeBytesOf(statfsSync(path), isRoot === true)) ?? Number.MAX_SAFE_INTEGER;
}

export function freeBytesOf(
  { type, blocks, bfree, bavail, bsize }: Pick<StatsFs, "type" | "blocks" | "bfree" | "bavail" | "bsize">,
  asRoot: boolean,
): number {
  if (blocks <= 0 || bsize <= 0 || bavail < 0) return Number.MAX_SAFE_INTEGER;
  const forRoot =
    asRoot && typesWithRootBlocks.has(type)
      ? bfree - Math.min(withheld.blocksMax, Math.ceil(withheld.share * blocks))
      : 0;
  return Math.min(Number.MAX_SAFE_INTEGER, Math.max(bavail, forRoot) * bsize);
}

/** The root of a user namespace gets none of the blocks that are kept for root. */
function isRootOfHost(): boolean {
  if (process.platform !== "linux" || process.geteuid?.() !== 0) return false;
  // A kernel without user namespaces has no such file.
  const users = unlessThrown(() => readFileSync("/proc/self/uid_map", "latin1"));
  return users === undefined || /^\s*0\s+0\s/.test(users);
}
