import { type Hash, hashBytes, type Hasher } from "../../src/core/hasher.ts";
import { sameBytes } from "../../src/core/same-bytes.ts";
import { emptyRoot, rfc6962 } from "../../src/core/merkle/tree-profile.ts";
import type { Checkpoint } from "../../src/core/tlog/checkpoint.ts";
import { formatTilePath, tileWidth } from "../../src/core/tlog/tile-path.ts";
import { Mismatch } from "./state.ts";

/** Everything that it returns is proven by the root. Rejects with Mismatch if a tile is not. */
export interface SignedTree {
  readonly size: number;
  /** `sequence` is from 1 to the size. */
  leaf(sequence: number): Promise<Hash>;
  /** Returns the root that the tree had at a size up to its own. */
  rootAt(size: number): Promise<Hash>;
}

/**
 * Reads the tree of a checkpoint from [tiles](https://c2sp.org/tlog-tiles), so one call proves 256 neighbours. The partial tiles
 * at the right edge add up to the root, and each full tile to a hash in the tile above it.
 */
export async function openTree(
  { size, root }: Pick<Checkpoint, "size" | "root">,
  read: (path: string) => Promise<Uint8Array>,
  hasher: Hasher,
): Promise<SignedTree> {
  const tiles = new Map<string, Promise<Uint8Array>>();
  const wrong = (): Error => new Mismatch("The hashes that the server sent do not lead to the signed root.");

  function tile(level: number, index: number): Promise<Uint8Array> {
    const width = Math.min(tileWidth, Math.floor(size / tileWidth ** level) - index * tileWidth);
    const path = formatTilePath({ kind: "hashes", level, index, width });
    const load = async (): Promise<Uint8Array> => {
      const hashes = await read(path);
      if (hashes.length !== width * hashBytes)
        throw new Error("/tlog/ is not answered with hashes; a proxy must pass it on to the ledger");
      if (width === tileWidth && !sameBytes(fold(hashes), await hashAt(level + 1, index))) throw wrong();
      return hashes;
    };
    const loading = tiles.get(path) ?? load();
    tiles.set(path, loading);
    return loading;
  }

  async function hashAt(level: number, index: number): Promise<Hash> {
    const at = (index % tileWidth) * hashBytes;
    return (await tile(level, Math.floor(index / tileWidth))).subarray(at, at + hashBytes);
  }

  /** Returns the root above one or more packed hashes. */
  function fold(hashes: Uint8Array): Hash {
    if (hashes.length === hashBytes) return hashes;
    const left = 2 ** (31 - Math.clz32(hashes.length - 1));
    return rfc6962.node(fold(hashes.subarray(0, left)), fold(hashes.subarray(left)), hasher);
  }

  async function rootAt(leaves: number): Promise<Hash> {
    let edge: Hash | undefined;
    for (let level = 0, nodes = leaves; nodes > 0; level += 1) {
      const width = nodes % tileWidth;
      nodes = Math.floor(nodes / tileWidth);
      if (width === 0) continue;
      const hashes = (await tile(level, nodes)).subarray(0, width * hashBytes);
      edge = fold(new Uint8Array([...hashes, ...(edge ?? [])]));
    }
    return edge ?? emptyRoot(hasher);
  }

  if (!sameBytes(await rootAt(size), root)) throw wrong();
  return { size, rootAt, leaf: (sequence) => hashAt(0, sequence - 1) };
}
