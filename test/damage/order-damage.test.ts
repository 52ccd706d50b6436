import type { Database } from "bun:sqlite";
import { describe, expect, test } from "bun:test";
import { ConsumerPositions } from "../../src/record/copy/consumer-positions.ts";
import { type AuditedStore, orderFault } from "../../src/record/damage/order-audit.ts";
import { Scrubber } from "../../src/record/damage/scrubber.ts";
import { changedIds } from "../../src/record/ledger/changed-contexts.ts";
import { OrderCursors } from "../../src/record/ledger/order/order-cursor.ts";
import type { Store } from "../../src/record/ledger/store-port.ts";
import { queryOnce } from "../../src/record/store/sqlite-failure.ts";
import { SqliteReader } from "../../src/record/store/sqlite-reader.ts";
import { readsOf } from "../../src/record/store/sqlite-store.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { sampleAppend } from "../store/sample-rows.ts";
import { append, appendMany, hasher, ledgerWorld } from "../support/ledger-world.ts";
import { createMemoryStore, emptyLedger, storeOn } from "../support/memory-store.ts";
import { caughtUp, OrderReader } from "../support/order-reader.ts";
import { sized } from "../support/sized.ts";
import { until } from "../support/until.ts";
import { damageWorld } from "./damage-world.ts";
import { findingsIn, flip, openImage, sampleImage, worldOn } from "./flipped-ledger.ts";

const image = await sampleImage();

/** Returns the entries of a prefix in the order, and whether that ends with a failure. */
async function walk(
  store: Pick<Store, "order" | "changes">,
  prefix: string,
): Promise<{ entries: string[]; hasFailed: boolean }> {
  const entries: string[] = [];
  try {
    for (let after = 0; after < (await store.order()).end;) {
      const page = await store.changes({ after, prefix, limit: 256 });
      for (const { contextId, after: from, through } of page.changes)
        entries.push(`${contextId} ${from}-${through}`);
      after = page.searched;
    }
    return { entries, hasFailed: false };
  } catch (error) {
    expect(String(error)).toContain("the commit order");
    return { entries, hasFailed: true };
  }
}

test("any flipped bit in the rows of the order is harmless, or is noticed by a reader and by the audit", async () => {
  using intact = openImage(image);
  const all = await walk(storeOn(intact), "orders/");
  const [[root, pageBytes] = []] = queryOnce(
    intact,
    "SELECT rootpage, page_size FROM sqlite_schema, pragma_page_size WHERE name = 'change'",
  );
  const end = Number(root) * Number(pageBytes);
  const page = end - Number(pageBytes);
  // The header of a page says where its rows begin.
  const start = page + Buffer.from(image).readUInt16BE(page + 5);
  let failures = 0;
  for (let bit = 8 * start; bit < 8 * end; bit += sized(11, 1)) {
    using db = openImage(image.with(bit >> 3, (image[bit >> 3] ?? 0) ^ (1 << (bit & 7))));
    const reader = new SqliteReader(db);
    const store = readsOf(async (work) => work(reader));
    const got = await walk(store, "orders/");
    const name = `bit ${bit - 8 * start}`;
    if (Bun.deepEquals(got, all)) continue;
    // Without a failure, the row names the next entry of another context, which the follower is then told is missing.
    if (!got.hasFailed) expect(got.entries.at(-1), name).toMatch(/^orders\/[12] 3-4$/);
    expect(await orderFault(store).catch(String), name).toContain("commit order");
    failures += Number(got.hasFailed);
  }
  expect(failures).toBeGreaterThan(100);
});

test("a row that a flipped bit has taken out of the prefix is noticed", async () => {
  using db = openImage(emptyLedger());
  const store = storeOn(db);
  await store.commit(sampleAppend("other", undefined, store.newLog(), 1100));
  await store.commit(sampleAppend("orders/1", undefined, store.newLog(), 1));
  expect(await walk(store, "orders/")).toEqual({ entries: ["orders/1 0-1"], hasFailed: false });
  for (let bit = 0; bit < 8 * "orders/".length; bit += 1) {
    const one = { table: "change", column: "context", where: "position = 1101", bit };
    flip(db, one);
    expect(await walk(store, "orders/")).toEqual({ entries: [], hasFailed: true });
    flip(db, one);
  }
});

describe("a row that names another context, which has such entries too,", () => {
  function damaged(): Database {
    const db = openImage(image);
    // `orders/3` becomes `orders/2`.
    flip(db, { table: "change", column: "context", where: "context = CAST('orders/3' AS BLOB)", bit: 56 });
    return db;
  }

  test("ends a follower with DATA_LOSS after the entries before it", async () => {
    using reader = new OrderReader(worldOn(damaged()).ledger, { prefix: "orders/" });
    await expect(reader.until()).rejects.toMatchObject({
      code: "DATA_LOSS",
      facts: { reason: "ORDER_DAMAGED" },
    });
    expect(reader.events.filter(({ news }) => news.kind === "entry").length).toBeGreaterThan(0);
  });

  test("is found by the audit, also where each page has one row", async () => {
    const store = storeOn(damaged());
    const changes: Store["changes"] = (range) => store.changes({ ...range, limit: 1 });
    expect(await orderFault({ ...store, changes })).toContain("does not fit the heads");
  });

  test("is reported by verify --data and by the scrub", async () => {
    expect(await findingsIn(damaged())).toEqual([expect.stringContaining("converge-ledger copy")]);
    const world = damageWorld(storeOn(damaged()));
    const scrubber = new Scrubber({
      ...world,
      random: new SeededRandom(1),
      queued: () => ({ entries: 0 }),
      entriesPerSecond: 1e7,
    });
    scrubber.start();
    await until("the scrub has made a pass", async () => {
      await world.clock.advance(10);
      return scrubber.reading.passes > 0;
    });
    await scrubber.stop();
    expect(scrubber.reading.damaged).toBe(1);
    expect(world.reports).toEqual([expect.stringContaining("commit order")]);
  });

  test("makes the consumers of a copy begin again", async () => {
    const { cursor } = await caughtUp(worldOn(openImage(image)).ledger);
    const consumers = [{ name: "c", prefix: "", key: "", cursor, savedAtNs: 1n, isDeleted: false }];
    const positions = await ConsumerPositions.read(storeOn(openImage(image)), consumers, () =>
      Promise.resolve("a fault"),
    );
    expect(positions.replaying).toEqual(["c"]);
  });
});

test("background work examines all contexts where the order is damaged", async () => {
  using db = openImage(image);
  const { ledger, store, clock } = worldOn(db);
  const range = { prefix: "", since: "", limit: 100 };
  const { mark } = await changedIds({ store, clock, hasher }, range);
  for (const contextId of ["a", "b"]) await append(ledger, contextId);
  flip(db, { table: "change", column: "through", where: "context = CAST('a' AS BLOB)", bit: 1 });
  expect((await changedIds({ store, clock, hasher }, { ...range, since: mark })).contextIds).toBeUndefined();
});

test("a cursor of the beginning with a damaged position skips nothing", async () => {
  const { ledger } = ledgerWorld();
  const cursors = new OrderCursors("");
  const { cursor } = await caughtUp(ledger);
  await appendMany(ledger, "a", 2);
  expect((await caughtUp(ledger, { after: cursor })).texts).toEqual(["a:1", "a:2"]);
  const after = cursors.format(cursors.parse(cursor, "").map((mark) => ({ ...mark, position: 1 })));
  expect((await caughtUp(ledger, { after })).texts).toEqual(["order-replaced", "a:1", "a:2"]);
});

test("the audit finds nothing while contexts are created, grow and are removed between its reads", async () => {
  const store = createMemoryStore();
  const random = new SeededRandom(5);
  const first = Array.from({ length: 2100 }, (_, index) =>
    sampleAppend(`c${index}`, undefined, store.newLog(), 1),
  );
  await store.commit({ rows: first.flatMap(({ rows }) => rows), heads: first.flatMap(({ heads }) => heads) });
  const write = async (): Promise<void> => {
    for (let count = 0; count < 20; count += 1) {
      const contextId = count % 19 === 0 ? "c5" : `c${random.below(2600)}`;
      const from = await store.head(contextId);
      if (from !== undefined && count % 5 === 1)
        await store.commit({
          rows: [],
          heads: [],
          removals: [{ contextId, from, to: undefined, archive: undefined }],
        });
      else await store.commit(sampleAppend(contextId, from, from?.log ?? store.newLog(), 2));
    }
  };
  const busy: AuditedStore = {
    order: () => store.order(),
    changes: (range) => write().then(() => store.changes(range)),
    list: (range) => write().then(() => store.list(range)),
  };
  expect(await orderFault(busy)).toBeUndefined();
});
