/** Every server of a ledger keeps out the late turns of an erased chat. */

import { expect, setDefaultTimeout, test } from "bun:test";
import { join } from "node:path";
import { createLedgerClient } from "../../../src/client/index.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { filesWith } from "../../support/file-contents.ts";
import { lacksPostgres, startPostgres } from "../../support/postgres-server.ts";
import { runExecutable, startServerProcess } from "../../support/server-process.ts";
import { patienceMs, until } from "../../support/until.ts";
import { Shop, spanOf } from "../late-turns.ts";

setDefaultTimeout(6 * patienceMs);

/** Erases at `url` while two turns are on their way. `then` returns the servers that get their rest. */
async function eraseDuringTurns(url: string, then: () => Promise<readonly [string, string]>): Promise<void> {
  const shop = new Shop(url);
  await shop.store("7", "firstword", "u1");
  const [early, late] = [spanOf("earlyroot", { chat: "7" }), spanOf("lateroot", { chat: "7" })];
  const lateChild = spanOf("latechild", {}, late);
  await shop.export(spanOf("earlychild", {}, early));
  expect(await shop.forget("u1")).toMatchObject({ complete: true });
  const urls = await then();
  const [one, other] = [new Shop(urls[0], undefined, shop.name), new Shop(urls[1], undefined, shop.name)];
  await other.export(early, late);
  await one.export(lateChild, spanOf("laterword", { chat: "7" }));
  const words = ["firstword", "earlyroot", "earlychild", "lateroot", "latechild", "laterword"];
  expect(await other.having(...words)).toEqual(["laterword"]);
}

test("after kill -9, and no file has their words", async () => {
  using folder = temporaryDirectory();
  await using held = new AsyncDisposableStack();
  const first = held.use(await startServerProcess({ data: folder.path }));
  await eraseDuringTurns(first.url, async () => {
    await first.kill();
    const { url } = held.use(await startServerProcess({ data: folder.path }));
    return [url, url];
  });
  expect(["earlychild", "lateroot"].flatMap((word) => filesWith(folder.path, word))).toEqual([]);
});

test("in a restored backup", async () => {
  using folder = temporaryDirectory();
  await using held = new AsyncDisposableStack();
  const first = held.use(await startServerProcess());
  await eraseDuringTurns(first.url, async () => {
    const [place, data] = [join(folder.path, "backup"), join(folder.path, "data")];
    expect(await runExecutable(["backup", place, "--url", first.url])).toMatchObject({ code: 0 });
    expect(await runExecutable(["restore", place, "--data", data])).toMatchObject({ code: 0 });
    const { url } = held.use(await startServerProcess({ data }));
    return [url, url];
  });
});

test.skipIf(lacksPostgres)("at another server of the database (needs postgres)", async () => {
  using folder = temporaryDirectory();
  await using postgres = await startPostgres();
  const flags = ["--store", await postgres.newDatabase(), "--key-file", join(folder.path, "key")];
  await using one = await startServerProcess({ flags });
  await using other = await startServerProcess({ flags });
  await new Shop(other.url).export(spanOf("before"));
  await eraseDuringTurns(one.url, () => Promise.resolve([one.url, other.url]));
});

test("at another node of a cluster", async () => {
  const gossip = ["--gossip", "127.0.0.1:0", "--gossip-timing", "local"];
  await using one = await startServerProcess({ flags: ["--node-name", "a", ...gossip] });
  const seed = /gossip +(\S+) /.exec(one.stdout())?.[1] ?? "";
  await using other = await startServerProcess({ flags: ["--node-name", "b", ...gossip, "--join", seed] });
  for (const { url } of [one, other])
    await until("both have it", () =>
      createLedgerClient({ url }).append("ready", "k", "v", { minCopies: 2 }),
    );
  await new Shop(other.url).export(spanOf("before"));
  await eraseDuringTurns(one.url, () => Promise.resolve([one.url, other.url]));
});

test("retention keeps nothing out", async () => {
  await using server = await startServerProcess({ flags: ["--retain-conversations", "*=1s"] });
  const shop = new Shop(server.url);
  const late = spanOf("lateword", { chat: "7" });
  await shop.export(spanOf("firstword", { chat: "7" }));
  await until("it has expired", async () => (await shop.traced()).length === 0);
  await shop.export(late);
  expect(await Array.fromAsync(shop.client.get(`otel/traces/${late.traceId}`))).not.toEqual([]);
});
