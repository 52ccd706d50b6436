import { expect, test } from "bun:test";
import { withoutWaitingTraces } from "../../src/indexes/catalog/waiting-traces.ts";
import { contextsOfChat } from "../conversations/long-chat.ts";
import { never } from "../erasure/erasing.ts";
import { catalogWorld } from "./catalog-world.ts";
import { storeEntries } from "./entries-call.ts";

test("a trace that was read as a part waits while its conversation is stale", async () => {
  const { ledger, catalog, catalogStore } = catalogWorld();
  const contexts = contextsOfChat({ name: "long", form: "json", turns: 2 });
  const ids = [...contexts.keys()];
  const [id = "", unread = "", part = ""] = ids;
  await storeEntries(ledger, contexts);
  await catalog.writer.follow();
  await catalog.refresher.refresh([part], { signal: never });
  expect(await withoutWaitingTraces(catalogStore, ids)).toEqual([id, unread]);
  await catalog.writer.edit(async () => ({ unmarked: [id] }));
  expect(await withoutWaitingTraces(catalogStore, ids)).toEqual(ids);
});
