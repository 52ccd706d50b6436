import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { loadSnapshot, snapshotOf } from "../support/ledger-snapshot.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";
import { sized } from "../support/sized.ts";
import { erase } from "./erasing.ts";

const night = fc.record({
  appends: fc.integer({ min: 1, max: 5 }),
  erasure: fc.constantFrom("none", "first", "newest", "all"),
  waitsForErasure: fc.boolean(),
});

test("a copy has the size of its source after any order of loads and erasures", async () => {
  const property = fc.property(fc.array(night, { minLength: 3, maxLength: 6 }), async (nights) => {
    const [source, copy] = [ledgerWorld(), ledgerWorld()];
    for (const { appends, erasure, waitsForErasure } of nights) {
      for (let count = 0; count < appends; count += 1)
        await append(source.ledger, "c", { payload: "x".repeat(500) });
      const { latest } = (await source.ledger.describe("c")).head;
      if (erasure !== "none")
        await erase(source.ledger, "c", { first: 1, newest: latest, all: undefined }[erasure]);
      await loadSnapshot(copy.ledger, "c", await snapshotOf(source.ledger, "c"));
      if (waitsForErasure) await copy.ledger.erasures.finishPending();
    }
    await copy.ledger.erasures.finishPending();
    const sizesOf = async ({ ledger, store }: typeof source): Promise<number[]> => [
      (await ledger.describe("c")).head.bytes,
      (await store.totals()).bytes,
    ];
    expect(await sizesOf(copy)).toEqual(await sizesOf(source));
  });
  await fc.assert(property, { numRuns: sized(15, 300) });
});
