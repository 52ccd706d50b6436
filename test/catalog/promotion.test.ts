import { expect, spyOn, test } from "bun:test";
import { hex } from "../../src/core/hex.ts";
import { type CatalogWorld, catalogWorld } from "./catalog-world.ts";
import { say } from "./chats.ts";
import { rowsIn, viewOf } from "./fresh-reading.ts";

/** Returns a world with a stored row and a stale chat, and the function that promotes its database. */
async function beforePromotion(): Promise<CatalogWorld & { readonly promote: () => void }> {
  const world = catalogWorld();
  const { catalog, catalogStore, ledger, store } = world;
  await say(ledger, "old", "hello", "ann");
  await viewOf(world.call());
  await say(ledger, "running", "hello", "bob");
  const { version } = (await catalog.writer.follow()) ?? expect.unreachable();
  const [order, heir] = [await store.order(), Uint8Array.of(7)];
  const inheritance = { formerOrderId: hex(order.id), heirOrderId: hex(heir) };
  const state = catalogStore.state.bind(catalogStore);
  const promote = (): void => {
    store.order = async () => ({ ...order, id: heir });
    catalogStore.state = async () => {
      const stored = await state();
      return stored.version === version ? { ...stored, inheritance } : stored;
    };
  };
  return { ...world, promote };
}

test("a reading that began before a promotion is not stored, and the rows stay", async () => {
  const { catalog, catalogStore, ledger, call, reads, promote } = await beforePromotion();
  const get = ledger.get.bind(ledger);
  using _ = spyOn(ledger, "get").mockImplementationOnce((request) => {
    promote();
    return get(request);
  });
  await catalog.refresher.refresh(["running"], { signal: new AbortController().signal });
  expect([...catalogStore.tables.rows.keys()]).toEqual(["old"]);

  reads.length = 0;
  const view = await viewOf(call());
  expect((await rowsIn(view)).map(({ id }) => id)).toEqual(["old", "running"]);
  expect((await view.rows({ users: ["ann"], order: "id", limit: 9 })).rows).toHaveLength(1);
  expect(reads).not.toContain("old");
});

test("a promotion between the reads of the manifest and the order empties nothing", async () => {
  const { catalog, catalogStore, store, promote } = await beforePromotion();
  store.order = () => {
    promote();
    return store.order();
  };
  await catalog.writer.follow();
  expect([...catalogStore.tables.rows.keys()]).toEqual(["old"]);
});
