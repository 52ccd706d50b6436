import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { hashBytes } from "../../../src/core/hasher.ts";
import { hex } from "../../../src/core/hex.ts";
import { loadMerkleCoreSync } from "../../../src/hash/merkle-core.ts";
import { emptyFrontier, frontierRoot, oneBits } from "../../../src/core/merkle/frontier.ts";
import { frontierRoots } from "../../../src/core/merkle/frontier-roots.ts";
import { growTrees, type TreeGrowth } from "../../../src/core/merkle/grow-trees.ts";
import { referenceHasher } from "../../hash/reference-hasher.ts";

const core = loadMerkleCoreSync();

function hashes(count: number, seed: number): Uint8Array {
  return core.sha256Many(Array.from({ length: count }, (_, i) => Buffer.from(`${seed}/${i}`)));
}

function growth(size: number, leaves: number, seed: number): TreeGrowth {
  return { frontier: { size, subtrees: hashes(oneBits(size), -seed - 1) }, leaves: hashes(leaves, seed) };
}

/** Sizes are often just below a power of two, where one leaf completes many levels. */
const sizes = fc.oneof(
  fc.nat(600),
  fc.tuple(fc.integer({ min: 4, max: 52 }), fc.nat(15)).map(([bits, less]) => 2 ** bits - less),
);
const forests = fc.array(
  fc.tuple(sizes, fc.oneof(fc.nat(3), fc.nat(70)), fc.nat()).map((parts) => growth(...parts)),
  { maxLength: 9 },
);

test("growTrees() gives each tree the frontier that extend() gives it", async () => {
  await fc.assert(
    fc.property(forests, (trees) => {
      const expected = trees.map(({ frontier, leaves }) =>
        referenceHasher.extend(frontier, leaves, "rfc6962"),
      );
      expect(growTrees(trees, core)).toEqual(expected);
    }),
  );
});

test("growTrees() reports the roots of the full subtrees that the leaves complete", () => {
  const leaves = hashes(3 * 256, 1);
  const tile = (index: number): string =>
    hex(
      core
        .pyramid(leaves.subarray(hashBytes * 256 * index, hashBytes * 256 * (index + 1)), "rfc6962")
        .slice(-hashBytes),
    );
  const frontier = core.extend(emptyFrontier, leaves.subarray(0, hashBytes * 300), "rfc6962");
  const last = growth(65_535, 1, 2);
  const reported: unknown[] = [];
  const [, , grown] = growTrees(
    [growth(5, 9, 3), { frontier, leaves: leaves.subarray(hashBytes * 300) }, last],
    core,
    (tree, level, first, nodes) => reported.push([tree, level, first, hex(nodes)]),
  );
  const lastTile = core.extend(
    { size: 255, subtrees: last.frontier.subtrees.subarray(8 * hashBytes) },
    last.leaves,
    "rfc6962",
  );
  expect(reported).toEqual([
    [1, 8, 1, tile(1) + tile(2)],
    [2, 8, 255, hex(lastTile.subtrees)],
    [2, 16, 0, hex(grown?.subtrees ?? leaves)],
  ]);
});

test("growTrees() and frontierRoots() make one call for a level of all trees", () => {
  const calls: number[] = [];
  const counting: Pick<typeof core, "parents"> = {
    parents(level, profile) {
      calls.push(level.length / (2 * hashBytes));
      return core.parents(level, profile);
    },
  };
  frontierRoots(
    growTrees(
      Array.from({ length: 100 }, (_, i) => growth(27, 1, i)),
      counting,
    ),
    counting,
  );
  // 27 + 1 = 0b11100: two levels are completed, and three subtrees are folded.
  expect(calls).toEqual([100, 100, 100, 100]);
});

test("frontierRoots() gives each tree the root that frontierRoot() gives it", async () => {
  await fc.assert(
    fc.property(forests, (trees) => {
      const frontiers = trees.map(({ frontier }) => frontier).filter(({ size }) => size > 0);
      const expected = frontiers.map((frontier) => hex(frontierRoot(frontier, "rfc6962", referenceHasher)));
      expect(hex(frontierRoots(frontiers, core))).toBe(expected.join(""));
    }),
  );
});
