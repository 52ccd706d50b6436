import { hashBytes, type Hasher, packHashes, unpackHashes } from "../../core/hasher.ts";
import { joinBytes } from "../../core/join-bytes.ts";
import { type NewRow, type NewSubtree, type Store, StoreError } from "../ledger/store-port.ts";

/** Leaves of a subtree on level 1, and children of one on any level above. */
export const subtreeWidth = 256;

type Read = (log: number, first: number, count: number) => Promise<Uint8Array>;

/** Hashes of consecutive children in one log, packed, the first of which has the index `first`. */
interface Run {
  readonly log: number;
  readonly first: number;
  readonly hashes: Uint8Array;
}

/** Returns whether rows complete a full subtree of their log. Called for every commit, so it must cost nothing. */
export function completesSubtrees(rows: readonly NewRow[]): boolean {
  for (const { sequence } of rows) if (sequence % subtreeWidth === 0) return true;
  return false;
}

/**
 * Returns the roots of the full subtrees that the rows of a commit complete; the rows of one log ascend without gaps.
 * What cannot be read of the leaves before is left out: those who need a root that is missing compute it.
 */
export async function completedSubtrees(
  rows: readonly NewRow[],
  store: Pick<Store, "contentHashes" | "subtreeRoots">,
  hasher: Hasher,
): Promise<NewSubtree[]> {
  const completed: NewSubtree[] = [];
  let runs = completingLeaves(rows);
  for (let level = 1; runs.length > 0; level += 1) {
    const read: Read =
      level === 1
        ? (log, first, count) => store.contentHashes(log, first + 1, count)
        : (log, first, count) => store.subtreeRoots(log, level - 1, first, count);
    const groups: Run[] = [];
    for (const run of runs) {
      const full = await fullGroups(run, read);
      if (full !== undefined) groups.push(full);
    }
    runs = rootsAbove(groups, hasher);
    for (const { log, first, hashes } of runs)
      for (const [i, root] of unpackHashes(hashes).entries())
        completed.push({ log, level, index: first + i, root: root.slice() });
  }
  return completed;
}

/** Returns the leaves that a commit adds to each log of which it completes a subtree. */
function completingLeaves(rows: readonly NewRow[]): Run[] {
  const byLog = new Map<number, NewRow[]>();
  for (const { log, sequence } of rows) if (sequence % subtreeWidth === 0) byLog.set(log, []);
  for (const row of rows) byLog.get(row.log)?.push(row);
  return Array.from(byLog, ([log, own]) => ({
    log,
    first: (own[0]?.sequence ?? 1) - 1,
    hashes: packHashes(own.map(({ contentHash }) => contentHash)),
  }));
}

/** Returns the groups of `subtreeWidth` children that end in the run; undefined if there is none. */
async function fullGroups({ log, first, hashes }: Run, read: Read): Promise<Run | undefined> {
  const lead = first % subtreeWidth;
  if (lead + hashes.length / hashBytes < subtreeWidth) return undefined;
  let children = hashes;
  let start = first - lead;
  if (lead > 0) {
    const before = await readAll(read, log, start, lead);
    if (before === undefined) {
      start += subtreeWidth;
      children = hashes.subarray(hashBytes * (subtreeWidth - lead));
    } else children = joinBytes([before, hashes]);
  }
  const bytes = children.length - (children.length % (hashBytes * subtreeWidth));
  return bytes === 0 ? undefined : { log, first: start, hashes: children.subarray(0, bytes) };
}

/** Hashes each level of all groups in one call, so that the lanes of the Merkle core are shared between logs. */
function rootsAbove(groups: readonly Run[], hasher: Hasher): Run[] {
  if (groups.length === 0) return [];
  let nodes = joinBytes(groups.map(({ hashes }) => hashes));
  for (let width = subtreeWidth; width > 1; width /= 2) nodes = hasher.parents(nodes, "rfc6962");
  let end = 0;
  return groups.map(({ log, first, hashes }) => {
    const start = end;
    end += hashes.length / subtreeWidth;
    return { log, first: first / subtreeWidth, hashes: nodes.subarray(start, end) };
  });
}

async function readAll(
  read: Read,
  log: number,
  first: number,
  count: number,
): Promise<Uint8Array | undefined> {
  try {
    const hashes = await read(log, first, count);
    return hashes.length === hashBytes * count ? hashes : undefined;
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    return undefined;
  }
}
