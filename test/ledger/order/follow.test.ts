import { describe, expect, spyOn, test } from "bun:test";
import * as fc from "fast-check";
import { assert } from "../../../src/core/assert.ts";
import { limits } from "../../../src/core/limits.ts";
import { refused } from "../../../src/core/reasons.ts";
import type { FollowRequest } from "../../../src/record/ledger/order/follow-port.ts";
import type { Store } from "../../../src/record/ledger/store-port.ts";
import { DamageError, toStoreError } from "../../../src/record/store/sqlite-failure.ts";
import { erase } from "../../erasure/erasing.ts";
import {
  append,
  appendBatch,
  appendMany,
  decoded,
  factsOf,
  ledgerWorld,
} from "../../support/ledger-world.ts";
import { caughtUp, eventText, OrderReader } from "../../support/order-reader.ts";

/** Fails every read whose range has the sequence. */
function damagePageOf(store: Store, sequence: number): void {
  const read = store.read.bind(store);
  spyOn(store, "read").mockImplementation((range) =>
    range.after < sequence && sequence <= range.through
      ? Promise.reject(toStoreError("read", new DamageError("bad")))
      : read(range),
  );
}

describe("following a store", () => {
  test("brings the entries of a prefix and a key in commit order, from the cursor of any event", async () => {
    const batch = fc.tuple(
      fc.constantFrom("a/1", "a/2", "b"),
      fc.array(fc.constantFrom("x", "y"), { minLength: 1, maxLength: 4 }),
    );
    const check = fc.property(
      fc.array(batch, { maxLength: 8 }),
      fc.constantFrom("", "x"),
      async (batches, key) => {
        const { ledger } = ledgerWorld();
        const expected: string[] = [];
        for (const [contextId, keys] of batches) {
          const appended = await appendBatch(
            ledger,
            contextId,
            keys.map((one) => ({ key: one })),
          );
          for (const [index, { sequence }] of appended.entries())
            if (contextId !== "b" && [keys[index], ""].includes(key))
              expected.push(`${contextId}:${sequence}`);
        }
        const { texts, events } = await caughtUp(ledger, { prefix: "a/", key });
        expect(texts).toEqual(expected);
        // The first event is a heartbeat.
        for (const [index, { cursor }] of events.entries())
          expect((await caughtUp(ledger, { prefix: "a/", key, after: cursor })).texts).toEqual(
            expected.slice(index),
          );
      },
    );
    await fc.assert(check, { seed: 32, numRuns: 15 });
  });

  test("reads only what is new after a cursor, however many contexts there are", async () => {
    const { ledger, store } = ledgerWorld();
    await Promise.all(Array.from({ length: 700 }, (_, index) => append(ledger, `c${index}`)));
    await appendBatch(
      ledger,
      "long",
      Array.from({ length: 600 }, () => ({})),
    );
    const { texts, cursor } = await caughtUp(ledger);
    expect([new Set(texts).size, texts.length, cursor.length]).toEqual([1300, 1300, 55]);
    await append(ledger, "c5");
    const before = store.reads.length;
    expect((await caughtUp(ledger, { after: cursor })).texts).toEqual(["c5:2"]);
    expect(store.reads.length - before).toBe(1);
  });

  test("begins now with a cursor, and wakes for new entries with one read for all followers", async () => {
    const { ledger, store } = ledgerWorld();
    await append(ledger, "a");
    using stack = new DisposableStack();
    const readers = Array.from({ length: 20 }, () => stack.use(new OrderReader(ledger, { after: "now" })));
    expect((await Promise.all(readers.map((reader) => reader.until()))).flat()).toEqual([]);
    const coming = Promise.all(readers.map((reader) => reader.until("a:2")));
    const changes = spyOn(store, "changes");
    await append(ledger, "a");
    await coming;
    expect(changes).toHaveBeenCalledTimes(1);
    expect((await caughtUp(ledger, { after: readers[0]?.events[0]?.cursor ?? "" })).texts).toEqual(["a:2"]);
  });

  describe("shares no page between followers that start together and differ in", () => {
    /** Fills two contexts with two entries each. `textsOf` starts its followers in one turn of the event loop. */
    async function twoContexts() {
      const { ledger } = ledgerWorld();
      for (const contextId of ["a/1", "b/1"])
        await appendBatch(ledger, contextId, [{ key: "placed" }, { key: "paid" }]);
      const { events } = await caughtUp(ledger);
      const textsOf = (...requests: Partial<FollowRequest>[]): Promise<string[][]> =>
        Promise.all(requests.map(async (request) => (await caughtUp(ledger, request)).texts));
      return { textsOf, cursors: events.map(({ cursor }) => cursor) };
    }

    test("their keys", async () => {
      const { textsOf } = await twoContexts();
      expect(
        await textsOf({ prefix: "a/", key: "placed" }, { prefix: "a/", key: "paid" }, { prefix: "a/" }),
      ).toEqual([["a/1:1"], ["a/1:2"], ["a/1:1", "a/1:2"]]);
    });

    test("their prefixes", async () => {
      const { textsOf } = await twoContexts();
      expect(await textsOf({ prefix: "a/" }, { prefix: "b/" })).toEqual([
        ["a/1:1", "a/1:2"],
        ["b/1:1", "b/1:2"],
      ]);
    });

    test("their cursors", async () => {
      const { textsOf, cursors } = await twoContexts();
      // The first event is a heartbeat.
      const [, first = "", , third = ""] = cursors;
      expect(await textsOf({ after: third }, { after: first })).toEqual([
        ["b/1:2"],
        ["a/1:2", "b/1:1", "b/1:2"],
      ]);
    });

    test("the entries that they have no use for", async () => {
      const { textsOf } = await twoContexts();
      const wantedFrom = new Map([["a/1", 2]]);
      expect(await textsOf({ prefix: "a/", wantedFrom }, { prefix: "a/" })).toEqual([
        ["a/1:2"],
        ["a/1:1", "a/1:2"],
      ]);
    });
  });

  test("moves the cursor of a heartbeat past other prefixes", async () => {
    const { ledger, clock } = ledgerWorld();
    using reader = new OrderReader(ledger, { prefix: "a", heartbeatMs: 100 });
    await reader.until();
    const before = reader.cursor;
    const beat = reader.next();
    await appendMany(ledger, "b", 3);
    await clock.advance(100);
    expect(eventText(await beat)).toBe("heartbeat");
    expect(reader.cursor).not.toBe(before);
  });

  test("reads one page for a follower that takes nothing more", async () => {
    const { ledger, store } = ledgerWorld();
    const payload = new Uint8Array(limits.watcherBufferBytes);
    for (let index = 0; index < 5; index += 1) await append(ledger, `c${index}`, { payload });
    using reader = new OrderReader(ledger);
    const before = store.reads.length;
    await reader.until("c0:1");
    await append(ledger, "c0");
    expect(store.reads.length - before).toBe(1);
  });

  test.each(["another ledger", "a shorter copy", "a copy that has grown again"])(
    "says that it begins again after a cursor of %s",
    async (kind) => {
      const first = ledgerWorld();
      await appendMany(first.ledger, "a", 2);
      const { cursor } = await caughtUp(first.ledger);
      const { ledger, store } = ledgerWorld();
      const count = kind === "a shorter copy" ? 1 : 3;
      await appendMany(ledger, "a", count);
      if (kind !== "another ledger") {
        spyOn(store, "nodeId").mockResolvedValue(await first.store.nodeId());
        spyOn(store, "order").mockResolvedValue({ id: (await first.store.order()).id, end: count });
      }
      const { texts, events } = await caughtUp(ledger, { after: cursor });
      expect(texts).toEqual(["order-replaced", ...["a:1", "a:2", "a:3"].slice(0, count)]);
      // A follower that stops after the first heartbeat is told the next time.
      expect(events[0]?.cursor).toBe(cursor);
    },
  );

  test("names an entry that cannot be read, and continues behind it", async () => {
    const { ledger, store } = ledgerWorld();
    await appendMany(ledger, "a", 3);
    await append(ledger, "b");
    store.editPage = (page) => page.filter(({ sequence }) => sequence !== 2);
    expect((await caughtUp(ledger)).texts).toEqual(["a:1", "ENTRY_MISSING a:1-2", "a:3", "b:1"]);
  });

  test("leaves out entries of a damaged page, and none when the disk fails", async () => {
    const { ledger, store } = ledgerWorld();
    for (const contextId of ["a", "b"]) await append(ledger, contextId);
    const read = spyOn(store, "read");
    const failOnce = (code: string): void => {
      const cause = Object.assign(new Error("bad"), { code });
      read.mockImplementationOnce(() => Promise.reject(toStoreError("read", cause)));
    };
    failOnce("SQLITE_CORRUPT");
    expect((await caughtUp(ledger)).texts).toEqual(["STORAGE_FAILED a:0-1", "b:1"]);
    failOnce("SQLITE_IOERR_READ");
    expect(await factsOf(caughtUp(ledger))).toMatchObject({ reason: "STORAGE_FAILED" });
  });

  test.each(["", "k"])("leaves out no intact entry before a damaged page, with the key %p", async (key) => {
    const { ledger, store } = ledgerWorld();
    await appendBatch(
      ledger,
      "a",
      Array.from({ length: 6 }, () => ({ key: "k" })),
    );
    damagePageOf(store, 4);
    const { texts } = await caughtUp(ledger, { key });
    expect(texts).toEqual(["a:1", "a:2", "a:3", "STORAGE_FAILED a:3-4", "a:5", "a:6"]);
  });

  test("passes the entries of a copy that a former node of a cluster has given away", async () => {
    const { ledger: former, store } = ledgerWorld();
    await appendMany(former, "a", 2);
    await append(former, "b");
    const from = await store.head("a");
    assert(from !== undefined, "the context has entries");
    await store.commit({
      rows: [],
      heads: [],
      removals: [{ contextId: "a", from, to: undefined, archive: undefined }],
    });
    const { ledger } = ledgerWorld({ store });
    const page = await ledger.order.page({ after: 0, prefix: "", key: "" });
    expect(page.searched).toBe(page.end);
    expect((await caughtUp(ledger)).texts).toEqual(["ENTRY_MISSING a:0-2", "b:1", "reset a:0"]);
  });

  test("counts as a watcher of each context below its prefix that it may read", async () => {
    const { ledger } = ledgerWorld();
    const watchers = (): number[] => ["a/1", "a/2", "b"].map((contextId) => ledger.watchersOf(contextId));
    {
      const readable = { prefix: "a/", includes: (contextId: string) => contextId === "a/1" };
      using whole = new OrderReader(ledger, { prefix: "a/" });
      using partial = new OrderReader(ledger, { prefix: "a/", readable });
      await Promise.all([whole.next(), partial.next()]);
      expect(watchers()).toEqual([2, 1, 0]);
    }
    expect(watchers()).toEqual([0, 0, 0]);
  });

  test("brings erased entries as tombstones, and then the record of the erasure", async () => {
    const { ledger } = ledgerWorld();
    await append(ledger, "a", { payload: "secret" });
    const { events } = await caughtUp(ledger);
    await erase(ledger, "a");
    const after = await caughtUp(ledger, { after: events[0]?.cursor ?? "" });
    const entries = after.events.flatMap(({ news }) => (news.kind === "entry" ? decoded(news.entry) : []));
    expect(entries.map(({ erased }) => erased !== undefined)).toEqual([true, false]);
    expect((await caughtUp(ledger, { after: events[1]?.cursor ?? "" })).texts).toEqual(["a:2"]);
  });

  test("counts as a watcher until it ends, also if nobody reads on", async () => {
    const { ledger } = ledgerWorld();
    {
      using reader = new OrderReader(ledger);
      await reader.next();
      expect(ledger.watchCounts().watchers).toBe(1);
    }
    expect(ledger.watchCounts().watchers).toBe(0);
    using reader = new OrderReader(ledger);
    await reader.until();
    const ended = factsOf(reader.next());
    ledger.endWatches(refused("WATCH_RESTARTED", "restart"));
    expect(await ended).toMatchObject({ reason: "WATCH_RESTARTED" });
    expect(ledger.watchCounts().watchers).toBe(0);
  });
});

test("the lag of a cursor counts the entries of its prefix that follow, and has the time of the first", async () => {
  const { ledger, clock } = ledgerWorld();
  await append(ledger, "a");
  const { cursor } = await caughtUp(ledger, { prefix: "a" });
  expect(await ledger.lag({ prefix: "a", cursor })).toMatchObject({
    entries: 0,
    isLowerBound: false,
    oldestAtNs: undefined,
  });
  await clock.advance(5);
  const { appendedAtNs } = await append(ledger, "a");
  await clock.advance(5);
  for (const contextId of ["b", "a2", "a"]) await append(ledger, contextId);
  expect(await ledger.lag({ prefix: "a", cursor })).toMatchObject({
    first: { contextId: "a", sequence: 2 },
    entries: 3,
    isLowerBound: false,
    oldestAtNs: appendedAtNs,
  });
});

test("a cursor before a damaged entry has a lag", async () => {
  const { ledger, store } = ledgerWorld();
  const { appendedAtNs } = await append(ledger, "a");
  damagePageOf(store, 1);
  expect(await ledger.lag({ prefix: "", cursor: "" })).toMatchObject({
    entries: 1,
    oldestAtNs: appendedAtNs,
  });
});
