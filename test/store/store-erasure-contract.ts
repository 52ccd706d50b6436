/**
 * What every Store does for erasure.
 *
 * @module
 */

import { describe, expect, test } from "bun:test";
import { erasureKey, tombstoneKey } from "../../src/core/erasure.ts";
import type { Store } from "../../src/record/ledger/store-port.ts";
import {
  append,
  pendingOf,
  sampleHead,
  sampleRow,
  sampleRows,
  sampleTombstone,
  sequencesOf,
  wholeLog,
} from "./sample-rows.ts";

const record = { key: erasureKey };

export function testStoreErasure(withStore: (use: (store: Store) => Promise<void>) => Promise<void>): void {
  describe("erase()", () => {
    test("overwrites a row once, if it has that content hash, and counts its bytes", () =>
      withStore(async (store) => {
        const head = await append(store, "c", 4);
        const other = await append(store, "d", 2);
        const { log } = head;
        const good = sampleTombstone(log, 2);
        const tombstones = [
          good,
          { ...good, sequence: 3, contentHash: new Uint8Array(32).fill(255) },
          sampleTombstone(log, 9),
        ];
        await store.erase([
          { log, tombstones },
          { log: other.log, tombstones: [sampleTombstone(other.log, 1)] },
        ]);
        await store.erase([{ log, tombstones: [{ ...good, wire: new Uint8Array(1) }] }]);
        await store.erase([]);
        const { sequence, contentHash, wire } = good;
        expect(await store.read({ ...wholeLog, log, key: tombstoneKey })).toEqual([
          { sequence, contentHash, wire },
        ]);
        expect((await store.read({ ...wholeLog, log, key: "facts" })).map((row) => row.sequence)).toEqual([
          1, 3, 4,
        ]);
        expect(await sequencesOf(store, log)).toEqual([1, 2, 3, 4]);
        expect(await store.head("c")).toEqual(head);
        const erased = { bytes: 16, hiddenAt: 0 };
        expect(await store.erased([store.newLog(), other.log, 0, log])).toEqual(
          new Map([
            [log, erased],
            [other.log, erased],
          ]),
        );
        expect(await store.erased([0])).toEqual(new Map());
        expect(await store.totals()).toMatchObject({ entries: 6, bytes: 4 * 16 });
      }));

    test("only raises hiddenAt", () =>
      withStore(async (store) => {
        const { log } = await append(store, "c", 4);
        for (const hiddenAt of [2, 4, 3]) await store.erase([{ log, tombstones: [], hiddenAt }]);
        await store.erase([{ log, tombstones: [sampleTombstone(log, 1)] }]);
        expect((await store.erased([log])).get(log)).toEqual({ bytes: 16, hiddenAt: 4 });
      }));

    test("removes hiddenAt only if the step names its value", () =>
      withStore(async (store) => {
        const { log } = await append(store, "c", 4);
        await store.erase([{ log, tombstones: [sampleTombstone(log, 1)], hiddenAt: 4 }]);
        await store.erase([{ log, tombstones: [], wronglyHiddenAt: 3 }]);
        expect((await store.erased([log])).get(log)).toEqual({ bytes: 16, hiddenAt: 4 });
        await store.erase([{ log, tombstones: [], wronglyHiddenAt: 4 }]);
        expect((await store.erased([log])).get(log)).toEqual({ bytes: 16, hiddenAt: 0 });
      }));

    test("leaves an entry findable by its id at every moment, beside commits", () =>
      withStore(async (store) => {
        for (let i = 0; i < 10; i += 1) {
          const { log } = await append(store, `c${i}`, 1, { id: "é" });
          const tombstone = sampleTombstone(log, 1, "é");
          const both = Promise.all([
            append(store, `c${i}`, 1),
            store.erase([{ log, tombstones: [tombstone] }]),
          ]);
          for (let found; found?.wire.length !== tombstone.wire.length;) {
            found = (await store.findByIds(log, ["other", "é"])).get("é");
            expect(found?.sequence).toBe(1);
          }
          await both;
        }
      }));
  });

  test("findByIds() finds a tombstone that came as a row, and no other row under an erased id", () =>
    withStore(async (store) => {
      const log = store.newLog();
      const rows = [
        { ...sampleTombstone(log, 1, "a"), log, key: tombstoneKey },
        { ...sampleTombstone(log, 2, "b"), log, key: "k" },
      ];
      await store.commit({ rows, heads: [{ contextId: "c", from: undefined, to: sampleHead(log, 2) }] });
      expect([...(await store.findByIds(log, ["a", "b"])).keys()]).toEqual(["a"]);
    }));

  describe("pendingErasures()", () => {
    test("pages through the records until they are done", () =>
      withStore(async (store) => {
        await append(store, "z", 1, { key: erasureKey.toUpperCase() });
        const { log } = await append(store, "z", 2, record);
        await append(store, "a", 1, record);
        expect(await pendingOf(store)).toEqual(["z@2", "z@3", "a@1"]);
        expect(await store.pendingErasures({ log, sequence: 2 }, 1)).toEqual([
          { contextId: "z", log, sequence: 3 },
        ]);
        await store.erase([{ log, tombstones: [], done: 3 }]);
        expect(await pendingOf(store)).toEqual(["z@2", "a@1"]);
        expect(await store.erased([log])).toEqual(new Map());
      }));

    test("has staged records once a head covers them, and none that were discarded", () =>
      withStore(async (store) => {
        const from = await append(store, "c", 1);
        const { log } = from;
        await store.commit({ rows: sampleRows(log, 2, 3, record), heads: [] });
        expect(await pendingOf(store)).toEqual([]);
        await store.discard(log, 2);
        await store.commit({
          rows: [sampleRow(log, 3)],
          heads: [{ contextId: "c", from, to: sampleHead(log, 3) }],
        });
        expect(await pendingOf(store)).toEqual(["c@2"]);
      }));
  });

  test("a log that replaces another has its own records and erased bytes", () =>
    withStore(async (store) => {
      const from = await append(store, "c", 3, record);
      await store.erase([{ log: from.log, tombstones: [sampleTombstone(from.log, 1)], done: 2 }]);
      const log = store.newLog();
      await store.commit({
        rows: sampleRows(log, 1, 3, record),
        heads: [{ contextId: "c", from, to: sampleHead(log, 3) }],
      });
      await store.erase([{ log: from.log, tombstones: [sampleTombstone(from.log, 2)], done: 3 }]);
      expect(await pendingOf(store)).toEqual(["c@1", "c@2", "c@3"]);
      expect((await store.totals()).bytes).toBe(48);
    }));

  test("wipe() and compact() keep entries and staged rows, and give the space of erased ones back", () =>
    withStore(async (store) => {
      const { log } = await append(store, "c", 2, { wireBytes: 500_000 });
      await store.commit({ rows: [sampleRow(log, 3)], heads: [] });
      await store.erase([{ log, tombstones: [sampleTombstone(log, 1)] }]);
      const rows = await store.read({ ...wholeLog, log });
      await Promise.all([store.wipe(), store.wipe(), append(store, "d", 1)]);
      const [{ bytesBefore, bytesAfter }] = await Promise.all([
        store.compact(),
        store.wipe(),
        append(store, "d", 1),
      ]);
      expect(bytesBefore - bytesAfter).toBeGreaterThan(400_000);
      expect(await store.read({ ...wholeLog, log })).toEqual(rows);
    }));
}
