import { expect, test } from "bun:test";
import { type Frontier, hashBytes } from "../../src/core/hasher.ts";
import { hex } from "../../src/core/hex.ts";
import { entryMissing } from "../../src/record/ledger/data-loss.ts";
import type { Sharing } from "../../src/record/ledger/sharing.ts";
import { nodeLogId, type UnloggedContext } from "../../src/record/ledger/store-port.ts";
import { headLeaves, type HeadLeavesParts } from "../../src/record/proofs/head-leaves.ts";
import { emptyFrontier, frontierRoot } from "../../src/core/merkle/frontier.ts";
import { leafHash } from "../../src/core/tlog/evidence.ts";
import { parseHeadRecord } from "../../src/core/tlog/records.ts";
import { hasher } from "../support/ledger-world.ts";

/** The leaves of log n begin at the nth of these. */
const hashes = hasher.sha256Many(Array.from({ length: 12_000 }, (_, i) => Buffer.from(`${i}`)));

function leavesOf(log: number, after: number, through: number): Uint8Array {
  return hashes.subarray(hashBytes * (log + after), hashBytes * (log + through));
}

function frontierOf(log: number, size: number): Frontier {
  return hasher.extend(emptyFrontier, leavesOf(log, 0, size), "rfc6962");
}

/** With `merged`, the store gives a frontier of that size, the leaves after it, and `generation`. */
function context(log: number, latest: number, merged?: number, generation = 0): UnloggedContext {
  const head = { log, latest, lamport: 0n, appendedAtNs: 0n, bytes: 0, createdAtNs: 0n };
  if (merged === undefined) return { contextId: `c${log}`, head };
  const tree = { frontier: frontierOf(log, merged), leaves: leavesOf(log, merged, latest) };
  return { contextId: `c${log}`, head, tree, generation };
}

function leaf(log: number, size: number, generation = 1): string {
  return `c${log} ${generation} ${size} ${hex(frontierRoot(frontierOf(log, size), "rfc6962", hasher))}`;
}

/** Returns the leaves as text, and all reads and turns that they took. The generation of the log of logs is `least`. */
async function made(
  grown: readonly UnloggedContext[],
  { least = 1, ...parts }: Partial<HeadLeavesParts> & { readonly least?: number } = {},
): Promise<{ leaves: string[]; calls: string[] }> {
  const calls: string[] = [];
  const all: HeadLeavesParts = {
    hasher,
    clock: { yield: async () => void calls.push("turn") },
    contexts: { peek: () => undefined, sharing: undefined },
    store: {
      async signedHead(contextId) {
        calls.push(`signed ${contextId}`);
        return { contextId, generation: contextId === nodeLogId ? least : 3, size: 0, root: hashes };
      },
    },
    trees: {
      async passingFrontier({ log, size }) {
        calls.push(`tree ${log}`);
        if (log === 13) throw entryMissing(1);
        return frontierOf(log, size);
      },
    },
    logged: async () => 0,
    ...parts,
  };
  const leaves = await headLeaves(all, grown);
  const texts = leaves.map(({ record, contentHash }) => {
    expect(contentHash).toEqual(leafHash(record, hasher));
    const { contextId, generation, size, root } = parseHeadRecord(record);
    return `${contextId} ${generation} ${size} ${hex(root)}`;
  });
  return { leaves: texts, calls };
}

test("contexts that come with their trees cost no read", async () => {
  const logs = Array.from({ length: 256 }, (_, i) => i + 1);
  expect(await made(logs.map((log) => context(log, log, log - (log % 4))))).toEqual({
    leaves: logs.map((log) => leaf(log, log)),
    calls: ["signed "],
  });
});

test("a leaf is at least in the generation of the log of logs", async () => {
  const { leaves } = await made([context(1, 5, 2, 0), context(2, 5, 2, 4), context(3, 5)], { least: 2 });
  expect(leaves).toEqual([leaf(1, 5, 2), leaf(2, 5, 4), leaf(3, 5, 3)]);
});

test("contexts without a tree are read, in their place, and a damaged one is left out", async () => {
  const { leaves, calls } = await made([context(1, 300), context(2, 9, 0), context(13, 4), context(4, 1)]);
  expect(leaves).toEqual([leaf(1, 300, 3), leaf(2, 9), leaf(4, 1, 3)]);
  expect(calls.filter((call) => call.startsWith("tree"))).toEqual(["tree 1", "tree 13", "tree 4"]);
});

test("many new leaves are hashed in several turns", async () => {
  expect(await made([context(1, 96, 0), context(2, 4001, 1), context(3, 9000, 7), context(4, 2, 1)])).toEqual(
    {
      leaves: [leaf(1, 96), leaf(2, 4001), leaf(3, 9000), leaf(4, 2)],
      calls: ["signed ", "turn", "turn", "turn"],
    },
  );
});

test("in a cluster a leaf has the size that clients may see, once", async () => {
  const sizes: Record<string, number | undefined> = { c1: 10, c2: 7, c3: 3, c5: 7 };
  const visible: Sharing["visible"] = async (stored) =>
    stored.flatMap(({ contextId, head }) => {
      const latest = sizes[contextId];
      return latest === undefined ? [] : [{ contextId, head: { ...head, latest } }];
    });
  const { leaves, calls } = await made(
    [1, 2, 3, 4, 5].map((log) => context(log, 10, 5)),
    {
      contexts: { peek: () => undefined, sharing: { visible } as Sharing },
      logged: async (contextId) => (contextId === "c5" ? 7 : 2),
    },
  );
  expect(leaves).toEqual([leaf(1, 10), leaf(2, 7), leaf(3, 3)]);
  expect(calls).toEqual(["signed ", "tree 3"]);
});
