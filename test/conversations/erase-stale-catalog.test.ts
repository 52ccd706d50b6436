/** A user's erasure right after that of a conversation's pointers, before the catalog's job has read the conversation again. */

import { afterAll, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { GuardedCatalog } from "../../src/indexes/catalog/caller-catalog.ts";
import { CatalogJob } from "../../src/indexes/catalog/catalog-job.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { send } from "../console/recorded-traces.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs } from "../support/until.ts";
import { entriesWith, turnOf } from "./erasing.ts";

setDefaultTimeout(2 * patienceMs);
const idleJob = { crashed: new Promise<never>(() => {}), stop: async () => {} };
const job = spyOn(CatalogJob.prototype, "start").mockReturnValue(idleJob);
const server = await startInProcessServer(
  new URL("../../src/server/store-writer.ts", import.meta.url),
).finally(() => job.mockRestore());
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

test("a trace is found as soon as its pointer is erased", async () => {
  await send(
    server.url,
    turnOf({ trace: "stale", conversation: "stale", word: "staleword", user: "user-1" }),
  );
  expect((await client.conversations({ user: "user-1" })).conversations).toHaveLength(1);
  await client.erase("otel/shop/stale", "all");
  // On a busy server, the list reads a small prefix without the catalog, whose rows then stay stale.
  const { view } = GuardedCatalog.prototype;
  using _ = spyOn(GuardedCatalog.prototype, "view").mockImplementation(async function (
    this: GuardedCatalog,
    call,
    request,
  ) {
    if (request.prefix === "otel/shop/")
      return { kind: "backlog", waitToken: "0", examined: 0, isLarge: true };
    return await view.call(this, call, request);
  });
  expect(await client.eraseUser("user-1", { prefix: "otel/shop/" })).toMatchObject({ complete: true });
  expect(await entriesWith(client, "staleword")).toBe(0);
});
