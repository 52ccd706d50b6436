/** A follower with a key is told of erased entries, which have none. */

import { expect, test } from "bun:test";
import * as fc from "fast-check";
import type { FollowEvent } from "../../../src/record/ledger/order/follow-port.ts";
import { callerWith, passOf } from "../../access/token-world.ts";
import { erase, worldOf } from "../../erasure/erasing.ts";
import { append, appendBatch, ledgerWorld } from "../../support/ledger-world.ts";
import { caughtUp } from "../../support/order-reader.ts";

/** Returns a text for each entry that the events bring or name. */
function told(events: readonly FollowEvent[]): string[] {
  return events.flatMap(({ news }) => {
    if (news.kind === "entry") return `${news.contextId}:${news.entry.sequence}`;
    if (news.kind !== "erased") return [];
    return Array.from(
      { length: news.through - news.after },
      (_, at) => `${news.contextId}:${news.after + at + 1} erased`,
    );
  });
}

test("each entry with the key comes or is named as erased, also after any cursor", async () => {
  const entry = fc.record({ key: fc.constantFrom("x", "y"), isErased: fc.boolean() });
  const batch = fc.tuple(fc.constantFrom("a", "b"), fc.array(entry, { minLength: 1, maxLength: 4 }));
  const check = fc.property(fc.array(batch, { maxLength: 5 }), async (batches) => {
    const { ledger } = ledgerWorld();
    const expected: string[] = [];
    const erased: [string, number][] = [];
    for (const [contextId, entries] of batches) {
      const receipts = await appendBatch(
        ledger,
        contextId,
        entries.map(({ key }) => ({ key })),
      );
      for (const [at, { sequence }] of receipts.entries())
        if (entries[at]?.isErased) erased.push([contextId, sequence]);
        else if (entries[at]?.key === "x") expected.push(`${contextId}:${sequence}`);
    }
    for (const [contextId, sequence] of erased) {
      await erase(ledger, contextId, sequence);
      expected.push(`${contextId}:${sequence} erased`);
    }
    const { events } = await caughtUp(ledger, { key: "x" });
    expect(told(events).toSorted()).toEqual(expected.toSorted());
    for (const [at, { cursor }] of events.entries()) {
      const rest = await caughtUp(ledger, { key: "x", after: cursor });
      expect(new Set(told([...events.slice(0, at + 1), ...rest.events]))).toEqual(new Set(expected));
    }
  });
  await fc.assert(check, { seed: 7, numRuns: 12 });
});

test("a range longer than a page takes one event for each page", async () => {
  const { ledger } = await worldOf(600);
  await append(ledger, "c", { key: "x" });
  await erase(ledger, "c", 1, 600);
  expect((await caughtUp(ledger, { key: "x" })).texts).toEqual([
    "erased c:0-512",
    "erased c:512-600",
    "c:601",
  ]);
});

test("only contexts that the caller may read are named", async () => {
  const { ledger } = ledgerWorld();
  for (const contextId of ["a", "b", "c"]) {
    await append(ledger, contextId);
    await erase(ledger, contextId);
  }
  const guarded = passOf(ledger, callerWith(["read:a", "read:c"])).ledger;
  expect((await caughtUp(guarded, { key: "x" })).texts).toEqual(["erased a:0-1", "erased c:0-1"]);
});
