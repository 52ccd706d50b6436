import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { fillStore } from "../../src/record/backup/fill-store.ts";
import type { Entry } from "../../src/core/entry.ts";
import { erasureRecord } from "../../src/core/erasure.ts";
import { OpenErasures } from "../../src/record/snapshots/format/open-erasures.ts";
import { memoryServer, quiet } from "../backup/memory-server.ts";
import { loadSnapshot, snapshotOf } from "../support/ledger-snapshot.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import { appendMany, entriesOf, hasher, type LedgerWorld, ledgerWorld } from "../support/ledger-world.ts";
import { createMemoryStore } from "../support/memory-store.ts";
import { damageOf, erase } from "./erasing.ts";

const facts = { erasedAtNs: 7n, by: "operator", reason: "asked" };
const nothing = new Uint8Array(0);

function plain(sequence: number): Entry {
  const times = { appendedAtNs: BigInt(sequence), lamport: BigInt(sequence) };
  return { id: `id${sequence}`, key: "k", payload: Buffer.from("p"), metadata: [], sequence, ...times };
}

/** All tombstones name the same record, as they can after a fork. */
function erased(sequence: number, reason: string = facts.reason): Entry {
  const mark = { ...facts, reason, recordSequence: 9n, retryHash: nothing, checksum: nothing };
  return { ...plain(sequence), erased: mark };
}

function record(sequence: number, from: number, to: number): Entry {
  return { ...plain(sequence), ...erasureRecord({ ...facts, from, to, lastAtNs: 0n, isWhole: false }) };
}

function firstOpen(entries: readonly Entry[], openMax?: number): number | undefined {
  const open = new OpenErasures(hasher, openMax);
  for (const entry of entries) open.add(entry);
  return open.first;
}

describe("erasures with one time, author and reason", () => {
  /** Erases at another server of the same store, and then at this one. The clock stands still. */
  async function eraseTwice({
    ledger,
    store,
    clock,
  }: Pick<LedgerWorld, "ledger" | "store" | "clock">): Promise<void> {
    const { ledger: other } = ledgerWorld({ store, clock });
    await appendMany(other, "d", 3);
    await erase(other, "d", 3);
    await erase(ledger, "d", 1);
    const times = (await entriesOf(ledger, "d")).flatMap((entry) => entry.erased?.erasedAtNs ?? []);
    expect(times).toEqual([clock.nowNs(), clock.nowNs()]);
  }

  test("are snapshotted and loaded", async () => {
    const world = ledgerWorld();
    const [{ ledger }, { ledger: copy }] = [world, ledgerWorld()];
    await eraseTwice(world);
    await loadSnapshot(copy, "d", await snapshotOf(ledger, "d"));
    expect(await entriesOf(copy, "d")).toEqual(await entriesOf(ledger, "d"));
    expect(await damageOf(copy, "d")).toEqual([]);
  });

  test("are backed up and restored", async () => {
    using server = await memoryServer();
    await eraseTwice(server);
    await server.take();
    const store = createMemoryStore();
    await fillStore({ backup: await server.open(), store, hasher, progress: quiet });
    const { ledger } = ledgerWorld({ store: new FaultyStore(store) });
    expect(await entriesOf(ledger, "d")).toEqual(await entriesOf(server.ledger, "d"));
    expect(await damageOf(ledger, "d")).toEqual([]);
  });

  test("account for exactly the tombstones in their ranges", async () => {
    const sequence = fc.integer({ min: 1, max: 8 });
    const range = fc.tuple(sequence, sequence).map((ends) => [Math.min(...ends), Math.max(...ends)] as const);
    await fc.assert(
      fc.property(fc.subarray([1, 2, 3, 4, 5, 6, 7, 8]), fc.array(range), (tombstones, ranges) => {
        const records = ranges.map(([from, to], index) => record(9 + index, from, to));
        const uncovered = tombstones.find((at) => ranges.every(([from, to]) => at < from || at > to));
        expect(firstOpen([...tombstones.map((at) => erased(at)), ...records])).toBe(uncovered);
      }),
    );
  });
});

describe("the limit on open erasures", () => {
  test("lets one erasure have any number of gaps", () => {
    const tombstones = [1, 3, 5, 7, 9, 11].map((at) => erased(at));
    expect(firstOpen([...tombstones, record(12, 1, 11)], 2)).toBeUndefined();
    expect(firstOpen([...tombstones, record(12, 1, 10)], 2)).toBe(11);
  });

  test("counts erasures, and the pieces that records leave of them", () => {
    expect(() => firstOpen([erased(1, "a"), erased(2, "b"), erased(3, "c")], 2)).toThrow("more than 2");
    const tombstones = [1, 2, 3, 4, 5].map((at) => erased(at));
    expect(() => firstOpen([...tombstones, record(6, 2, 2), record(7, 4, 4)], 1)).toThrow("more than 1");
  });
});
