/**
 * The part of the contract about the order over all contexts, and about contexts by their last change.
 *
 * @module
 */

import { describe, expect, test } from "bun:test";
import { orderFault } from "../../src/record/damage/order-audit.ts";
import {
  type Commit,
  type LastChangedRange,
  nodeLogId,
  type Store,
  StoreError,
} from "../../src/record/ledger/store-port.ts";
import { entriesInOrder } from "./entries-in-order.ts";
import { append, sampleAppend, sampleHead, sampleRows } from "./sample-rows.ts";
import type { WithStore } from "./store-contract.ts";

export function testStoreOrder(withStore: WithStore): void {
  describe("order() and changes()", () => {
    test("begin empty, with an id that appends do not change", () =>
      withStore(async (store) => {
        const { id, end } = await store.order();
        expect([id.length, end]).toEqual([8, 0]);
        const page = await store.changes({ after: 0, prefix: "", limit: 9 });
        expect(page).toEqual({ changes: [], searched: 0, end: 0 });
        await append(store, "c", 3);
        expect(await store.order()).toEqual({ id, end: 3 });
      }));

    test("give each entry one position, in the order of the commits", () =>
      withStore(async (store) => {
        await append(store, "b", 2);
        await append(store, "a", 1);
        await append(store, "b", 3);
        expect(await store.changes({ after: 0, prefix: "", limit: 9 })).toEqual({
          changes: [
            { position: 2, contextId: "b", after: 0, through: 2 },
            { position: 3, contextId: "a", after: 0, through: 1 },
            { position: 6, contextId: "b", after: 2, through: 5 },
          ],
          searched: 6,
          end: 6,
        });
      }));

    test("keep positions when changes of one context are joined, and return the first change whole", () =>
      withStore(async (store) => {
        await append(store, "a", 1);
        await append(store, "c", 2);
        const before = await entriesInOrder(store);
        await append(store, "c", 2);
        await append(store, "c", 1);
        expect(await entriesInOrder(store)).toEqual([...before, "c@3", "c@4", "c@5"]);
        expect(await entriesInOrder(store, { after: 3 })).toEqual(["c@3", "c@4", "c@5"]);
        const { changes } = await store.changes({ after: 2, prefix: "", limit: 1 });
        expect(changes).toMatchObject([{ contextId: "c", after: 0 }]);
        const last = await store.changes({ after: 6, prefix: "", limit: 1 });
        expect(last).toEqual({ changes: [], searched: 6, end: 6 });
      }));

    test("have the new entries of a load once its head names them, and no others", () =>
      withStore(async (store) => {
        const from = await append(store, "c", 2);
        const log = store.newLog();
        await store.commit({ rows: sampleRows(log, 1, 4), heads: [] });
        await append(store, "d", 1);
        expect(await entriesInOrder(store)).toEqual(["c@1", "c@2", "d@1"]);
        await store.commit({ rows: [], heads: [{ contextId: "c", from, to: sampleHead(log, 4) }] });
        await append(store, "c", 1);
        expect(await entriesInOrder(store)).toEqual(["c@1", "c@2", "d@1", "c@3", "c@4", "c@5"]);
      }));

    test("have no position for the log of logs, a head without new entries, or a commit that failed", () =>
      withStore(async (store) => {
        const from = await append(store, "c", 1);
        await append(store, nodeLogId, 2);
        await store.commit({ rows: [], heads: [{ contextId: "c", from, to: { ...from, lamport: 99n } }] });
        await store.commit(sampleAppend("c", undefined, store.newLog(), 5));
        const log = store.newLog();
        const withGap: Commit = { ...sampleAppend("d", undefined, log, 3), rows: sampleRows(log, 2, 3) };
        expect(await store.commit(withGap).catch((error: unknown) => error)).toBeInstanceOf(StoreError);
        await append(store, "e", 1);
        expect(await entriesInOrder(store)).toEqual(["c@1", "e@1"]);
        expect((await store.order()).end).toBe(2);
      }));

    test("choose by the bytes of a prefix, and say how far they have searched", () =>
      withStore(async (store) => {
        for (const id of ["é/1", "é", "ê/1", "é/\0", "é0", "é/🔑", "%"]) await append(store, id, 1);
        expect(await entriesInOrder(store, { prefix: "é/" })).toEqual(["é/1@1", "é/\0@1", "é/🔑@1"]);
        expect(await entriesInOrder(store, { prefix: "%" })).toEqual(["%@1"]);
        expect(await store.changes({ after: 0, prefix: "é/", limit: 2 })).toMatchObject({
          searched: 4,
          end: 7,
        });
        const none = await store.changes({ after: 0, prefix: "x", limit: 2 });
        expect(none).toEqual({ changes: [], searched: 7, end: 7 });
      }));

    test("give the same entries in pages of any size", () =>
      withStore(async (store) => {
        const ids = Array.from({ length: 300 }, (_, index) => `c${index}`);
        await createAll(store, ids, () => 1n);
        await append(store, "c7", 2);
        expect(await orderFault(store)).toBeUndefined();
        const all = await entriesInOrder(store);
        expect(all.toSorted()).toEqual([...ids.map((id) => `${id}@1`), "c7@2", "c7@3"].toSorted());
        for (const limit of [50, 128, 301]) expect(await entriesInOrder(store, { limit })).toEqual(all);
      }));
  });

  describe("lastChanged()", () => {
    test("returns the newest heads, the last changed first, without the log of logs", () =>
      withStore(async (store) => {
        await append(store, "a", 1);
        const b = { contextId: "b", head: await append(store, "b", 2) };
        await append(store, nodeLogId, 9);
        expect(await idsByLastChange(store, "", 9)).toEqual(["b", "a"]);
        const from = await append(store, "a", 2);
        const to = { ...from, lamport: 99n };
        await store.commit({ rows: [], heads: [{ contextId: "a", from, to }] });
        const found = await store.lastChanged({ prefix: "", before: undefined, limit: 9 });
        expect(found).toEqual([{ contextId: "a", head: to }, b]);
      }));

    test.each([1, 2, 9])("orders equal times by the bytes of the ids, in pages of %d", (limit) =>
      withStore(async (store) => {
        const times: Record<string, bigint> = { "p/old": 1n, "p/new": 2n ** 63n - 1n };
        const ids = ["p/a", "p/old", "p/🔑", "p", "p/new", "p/\uffff", "p0", "p/a\0"];
        await createAll(store, ids, (id) => times[id] ?? 5n);
        const tied = ["p/🔑", "p/\uffff", "p/a\0", "p/a"];
        expect(await idsByLastChange(store, "p/", limit)).toEqual(["p/new", ...tied, "p/old"]);
        expect(await idsByLastChange(store, "", limit)).toEqual(["p/new", "p0", ...tied, "p", "p/old"]);
        expect(await idsByLastChange(store, "q", limit)).toEqual([]);
      }),
    );

    test("finds a large prefix and a small one among each other", () =>
      withStore(async (store) => {
        const ids = Array.from(
          { length: 2400 },
          (_, index) => `${index % 10 === 0 ? "few" : "many"}/${index}`,
        );
        await createAll(store, ids, (id) => BigInt(id.split("/")[1] ?? "") + 1n);
        for (const prefix of ["few/", "many/"])
          expect(await idsByLastChange(store, prefix, 200)).toEqual(
            ids.filter((id) => id.startsWith(prefix)).toReversed(),
          );
      }));
  });
}

/** Makes contexts of one entry in one commit. */
async function createAll(
  store: Store,
  ids: readonly string[],
  timeOf: (id: string) => bigint,
): Promise<void> {
  const heads = ids.map((contextId) => ({
    contextId,
    from: undefined,
    to: { ...sampleHead(store.newLog(), 1), appendedAtNs: timeOf(contextId) },
  }));
  await store.commit({ rows: heads.flatMap(({ to }) => sampleRows(to.log, 1, 1)), heads });
}

async function idsByLastChange(store: Store, prefix: string, limit: number): Promise<string[]> {
  const ids: string[] = [];
  for (let before: LastChangedRange["before"]; ;) {
    const page = await store.lastChanged({ prefix, before, limit });
    expect(page.length).toBeLessThanOrEqual(limit);
    ids.push(...page.map(({ contextId }) => contextId));
    const last = page[limit - 1];
    if (last === undefined) return ids;
    before = { appendedAtNs: last.head.appendedAtNs, contextId: last.contextId };
  }
}
