import { expect, test } from "bun:test";
import { StoreFeed } from "../../src/indexes/catalog/store-feed.ts";
import { type CatalogWorld, catalogWorld } from "../catalog/catalog-world.ts";
import { say } from "../catalog/chats.ts";
import { freshRows, rowsIn, viewOf } from "../catalog/fresh-reading.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import { appendMany, hasher, ledgerWorld } from "../support/ledger-world.ts";
import { describePostgres, openAt, type Opened } from "./with-postgres.ts";

function serverOn({ store, postgres }: Opened): CatalogWorld {
  const world = ledgerWorld({
    store: new FaultyStore({ ...store, query: async () => [] }),
    others: postgres,
  });
  const source = { store, others: postgres, hasRemovals: false, clock: world.clock, hasher };
  const feed = new StoreFeed({ ...source, readableSizeOf: () => undefined });
  return catalogWorld(world, undefined, { store: postgres.catalog, feed });
}

describePostgres("the catalog of two servers", (server) => {
  test("marks no context of inert entries, and finds its first message and what follows", async () => {
    const url = await server().newDatabase();
    await using first = await openAt(url);
    await using second = await openAt(url);
    const [writing, asking] = [serverOn(first), serverOn(second)];
    await appendMany(writing.ledger, "orders", 3);
    await writing.catalog.writer.follow();
    expect(await second.postgres.catalog.countMarks()).toBe(0);
    expect([await rowsIn(await viewOf(asking.call())), asking.reads]).toEqual([[], []]);
    await say(writing.ledger, "orders", "hello");
    expect(await rowsIn(await viewOf(asking.call()))).toHaveLength(1);
    await appendMany(writing.ledger, "orders", 1);
    await writing.catalog.writer.follow();
    expect(await second.postgres.catalog.marksOf(["orders"])).toHaveLength(1);
    expect(await rowsIn(await viewOf(asking.call()))).toEqual(await freshRows(writing.call()));
  });
});
