import { afterAll, describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { checkWindow, isIntact, type LogSource, type WindowParts } from "../../console/proof/check-window.ts";
import { pageHasher } from "../../console/proof/hasher.ts";
import { keysFor } from "../../src/core/tlog/node-key.ts";
import { keysIn, widened } from "../../console/proof/keys.ts";
import { openTree } from "../../console/proof/signed-tree.ts";
import { Mismatch } from "../../console/proof/state.ts";
import { verdictOf } from "../../console/verify/verdict.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { erasureKey } from "../../src/core/erasure.ts";
import { packHashes } from "../../src/core/hasher.ts";
import { hex } from "../../src/core/hex.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { type HashTilePath, parseTilePath } from "../../src/core/tlog/tile-path.ts";
import { formatVerifierKey } from "../../src/core/tlog/verifier-key.ts";
import { expectedRoot } from "../support/expected-tree.ts";
import { golden } from "../support/golden-evidence.ts";
import { savedText } from "../support/saved-text.ts";
import { startServerProcess } from "../support/server-process.ts";
import { patienceMs } from "../support/until.ts";

const hasher = await pageHasher();
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });
for (const contextId of ["a", "b"])
  await client.appendBatch(
    contextId,
    Array.from({ length: 6 }, () => ({ key: "facts", payload: "hello" })),
  );
await client.erase("a", 2);
await client.erase("a", 4);
const stored: Entry[] = await Array.fromAsync(client.get("a"));

describe("a tree that is read from tiles", () => {
  const leaves = Array.from({ length: 65_900 }, (_, index) => hasher.sha256(Buffer.from(String(index))));
  const above = Array.from({ length: 257 }, (_, index) =>
    expectedRoot(leaves.slice(256 * index, 256 * (index + 1))),
  );
  const levels = [leaves, above, [expectedRoot(above.slice(0, 256))]];
  const headAt = (size: number): { size: number; root: Uint8Array } => ({
    size,
    root: expectedRoot(leaves.slice(0, size)),
  });
  const read = async (path: string): Promise<Uint8Array> => {
    const { level, index, width } = parseTilePath(path) as HashTilePath;
    return packHashes(levels[level]?.slice(256 * index, 256 * index + width) ?? []);
  };

  test(
    "has every leaf and earlier root, and notices a changed byte in any tile",
    async () => {
      const property = fc.property(
        fc.integer({ min: 1, max: 1100 }),
        fc.nat(),
        fc.nat(),
        async (size, place, byte) => {
          const [head, sequence] = [headAt(size), 1 + (place % size)];
          const paths: string[] = [];
          const tree = await openTree(head, (path) => (paths.push(path), read(path)), hasher);
          expect(hex(await tree.leaf(sequence))).toBe(hex(leaves[sequence - 1] as Uint8Array));
          for (const changed of paths) {
            const lying = async (path: string): Promise<Uint8Array> =>
              (await read(path)).map((value, at, { length }) =>
                path === changed && at === byte % length ? value ^ 1 : value,
              );
            await expect(
              openTree(head, lying, hasher).then((other) => other.leaf(sequence)),
            ).rejects.toBeInstanceOf(Mismatch);
          }
          expect(hex(await tree.rootAt(sequence))).toBe(hex(headAt(sequence).root));
        },
      );
      const sizes = [1, 255, 256, 257, 512, 65_535, 65_536, 65_537, 65_900];
      await fc.assert(property, {
        numRuns: 50,
        examples: sizes.map((size): [number, number, number] => [size, 255, 40]),
      });
    },
    4 * patienceMs,
  );
});

test("a node's key stands for its contexts in the same generation, and for no other log", () => {
  const text = (name: string): string => formatVerifierKey(name, new Uint8Array(32), hasher);
  const origins = ["log/n/a", "log/n/b%2Fc", "log/n/a@2", "log/m/a", "log/n/a/b"];
  const covered = (name: string): string[] =>
    origins.filter((origin) => keysFor(origin, keysIn(text(name), hasher), hasher)[0]?.name === origin);
  expect(covered("log/n")).toEqual(["log/n/a", "log/n/b%2Fc"]);
  expect(covered("log/n@2")).toEqual(["log/n/a@2"]);
  const keys = keysIn(`# ${text("old")}\r\n${["log/n", "log/n/b", "log/m"].map(text).join("\r\n")}`, hasher);
  expect(keys.map((key) => widened(key, "log/n/a", hasher))).toEqual(["log/n", "log/n", "log/m"].map(text));
});

describe("a window of entries", () => {
  const checkpointOf = async (contextId: string): Promise<string> =>
    (await client.integrity.checkpoint({ contextId })).checkpoint;
  const source: LogSource = {
    checkpoint: () => checkpointOf("a"),
    tile: async (path) => await (await fetch(`${server.url}/tlog/contexts/${path}`)).bytes(),
    erasures: (after, limit) => client.get("a", { key: erasureKey, after, limit }),
  };
  const [first, gone] = stored as [Entry, Entry];
  const mark = gone.erased as NonNullable<Entry["erased"]>;

  async function kindsOf(entries: readonly Entry[], other: Partial<WindowParts> = {}): Promise<string[]> {
    const kinds = new Map<Entry, string>();
    const [keys, memory] = [keysIn(server.stdout(), hasher), { all: () => [], keep() {} }];
    await checkWindow(entries, {
      contextId: "a",
      keys,
      memory,
      source,
      hasher,
      settle: (entry, { kind }) => kinds.set(entry, kind),
      ...other,
    });
    return entries.map((entry) => kinds.get(entry) ?? "open");
  }

  test("is signed as far as the checkpoint goes", async () => {
    expect(stored.every((entry) => isIntact("a", entry, hasher))).toBe(true);
    expect(isIntact("b", first, hasher)).toBe(false);
    expect(await kindsOf([{ ...first, sequence: 9n }, ...stored.slice(0, 4)])).toEqual([
      "open",
      "signed",
      "erased",
      "signed",
      "erased",
    ]);
  });

  test("has an erased entry only with the signed record of its erasure", async () => {
    expect(isIntact("a", { ...gone, key: "facts" }, hasher)).toBe(false);
    const withheld = { ...gone, sequence: 1n, contentHash: first.contentHash };
    const elsewhere = { ...gone, erased: { ...mark, recordSequence: 8n } };
    const blamed = { ...gone, erased: { ...mark, by: "retention" } };
    expect(await kindsOf([withheld, blamed])).toEqual(["does not match", "does not match"]);
    expect(await kindsOf([elsewhere])).toEqual(["erased"]);
    async function* erasures(): AsyncGenerator<Entry> {
      const record = stored[6] as Entry;
      yield {
        ...record,
        payload: Buffer.from(Buffer.from(record.payload).toString().replace('"from":2', '"from":1')),
      };
    }
    expect(await kindsOf([withheld], { source: { ...source, erasures } })).toEqual(["does not match"]);
  });

  test("is not accused if a proxy answers with a page of its own in place of a tile", async () => {
    const tile = async (): Promise<Uint8Array> => Buffer.from("<!doctype html><h1>Welcome</h1>");
    await expect(kindsOf([first], { source: { ...source, tile } })).rejects.not.toBeInstanceOf(Mismatch);
  });

  test("is refused with a checkpoint of another context, or one that contradicts an earlier one", async () => {
    await expect(
      kindsOf([first], { source: { ...source, checkpoint: () => checkpointOf("b") } }),
    ).rejects.toThrow("another context");
    const { origin } = await client.integrity.checkpoint({ contextId: "a" });
    const after = (size: number): Promise<string[]> =>
      kindsOf([first], {
        memory: { all: () => [{ origin, size, root: hex(first.contentHash) }], keep() {} },
      });
    expect(await after(1)).toEqual(["signed"]);
    for (const size of [2, 8, 9]) await expect(after(size)).rejects.toThrow("contradicts");
  });
});

describe("evidence", () => {
  const { evidence, key } = golden;

  test.each(Object.entries(savedText))("is read with %s", async (_, saved) => {
    const given = {
      evidence: new Blob([saved(evidence).slice()]),
      key: new Blob([saved(`${key}\n`).slice()]),
    };
    expect((await verdictOf(given))?.kind).toBe("match");
  });

  test(
    "proves nothing once any character is changed",
    async () => {
      for (let at = 0; at < evidence.length; at += 1) {
        const changed = evidence.slice(0, at) + (evidence[at] === "A" ? "B" : "A") + evidence.slice(at + 1);
        expect((await verdictOf({ evidence: changed, key }).catch(() => undefined))?.kind).not.toBe("match");
      }
    },
    patienceMs,
  );

  test.each([
    ["Give the whole .tlog-proof file", { evidence: key }],
    ["Give the whole .tlog-proof file", { evidence: new Blob([]) }],
    ["This is not a key", { key: evidence }],
    ["is not text", { evidence: new Blob([Uint8Array.of(137, 80, 78, 71)]) }],
    ["larger than 1 MiB", { key: new Blob([new Uint8Array(2 ** 21)]) }],
    ["larger than 4 MiB", { payload: new Blob([new Uint8Array(2 ** 22 + 1)]) }],
    ["the key that signed it", { evidence, key: server.stdout() }],
  ])("that cannot be checked says: %s", async (message, given) => {
    await expect(verdictOf(given)).rejects.toThrow(message);
  });
});
