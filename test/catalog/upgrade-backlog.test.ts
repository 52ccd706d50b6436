/** An exact question during a long upgrade does not wait for its end if the entries answer quickly. */

import { expect, test } from "bun:test";
import { type CatalogWorld, catalogWorld } from "./catalog-world.ts";
import { say } from "./chats.ts";
import { makeEarlier } from "./earlier-catalog.ts";
import { viewOf } from "./fresh-reading.ts";

test("the backlog of a long upgrade is large, and counts no other tenant's chats", async () => {
  const old = catalogWorld();
  for (const id of ["one/a", "two/a", "two/b", "two/c", "two/d"]) {
    old.clock.wallNs += 1_000_000_000n;
    await say(old.ledger, id, "hi");
  }
  await viewOf(old.call());
  await makeEarlier(old.catalogStore);
  // The wait ends while the third chat is read.
  const get: CatalogWorld["ledger"]["get"] = async (request) => {
    if (request.contextId === "two/b") await old.clock.advance(200);
    return await old.ledger.get(request);
  };
  const ledger = { get, list: old.ledger.list.bind(old.ledger) };
  const { catalog, call } = catalogWorld(old, old.catalogStore, { ledger });
  await catalog.writer.edit(async ({ manifest }) => ({
    manifest: { ...manifest, upgrade: manifest.upgrade && { ...manifest.upgrade, total: 100_000 } },
  }));
  const tenant = call("one/*");
  const opened = await tenant.catalog.view(tenant, { prefix: "", by: "main", waitMs: 200 });
  expect(opened).toMatchObject({ kind: "backlog", isLarge: true, examined: 1 });
});
