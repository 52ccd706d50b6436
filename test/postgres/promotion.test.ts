/**
 * The search index and the catalog after the promotion of an asynchronous standby, and servers after `pg_upgrade`.
 *
 * @module
 */

import { describe, expect, test } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { erase } from "../../src/record/store/postgres/erasure.ts";
import { caughtUp } from "../derived/stored-words.ts";
import { completeHits } from "../search/meaning/meaning-checks.ts";
import { startMockEndpoint } from "../search/meaning/mock-endpoint.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { lacksPostgres } from "../support/postgres-server.ts";
import { startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import { startPair, untilReplicated } from "./standby-pair.ts";
import { openAt } from "./with-postgres.ts";

const keptRowsSql = `SELECT 'catalog', xmin::text FROM ledger.catalog_row WHERE id = 'chats/quiet'::bytea
  UNION ALL SELECT 'index', min(xmin::text::bigint)::text FROM ledger.index_row`;

async function say(client: LedgerClient, name: string, content: string): Promise<void> {
  await client.append(`chats/${name}`, "message", JSON.stringify({ role: "user", content }));
}

async function answersOf(client: LedgerClient): Promise<{ listed: string[]; found: string[] }> {
  const { conversations } = await client.conversations({ byId: true });
  const { hits } = await client.search("wombat");
  return {
    listed: conversations.map(({ id, turns }) => `${id} ${turns}`),
    found: hits.map(({ context }) => context).toSorted(),
  };
}

describe.skipIf(lacksPostgres)("a promotion (needs postgresql)", () => {
  test.each([
    { loses: false, options: "" },
    { loses: true, options: "?prepare=false" },
  ])("keeps the index and the catalog, which agree with the entries: %j", async ({ loses, options }) => {
    using folder = temporaryDirectory();
    await using pair = await startPair();
    const { primary, standby, url } = pair;
    await using server = await startServerProcess({
      flags: ["--store", url + options, "--key-file", `${folder.path}/key`],
    });
    const client = createLedgerClient({ url: server.url });
    for (const name of ["quiet", "running"]) await say(client, name, "a wombat");
    await caughtUp(server.url, 2);
    await answersOf(client);
    const rowsBefore = await primary.sql(keptRowsSql, url);
    await untilReplicated(pair);
    if (loses) {
      await standby.stop();
      for (const name of ["running", "lost"]) await say(client, name, "a lost wombat");
      await caughtUp(server.url, 4);
      expect((await answersOf(client)).found).toHaveLength(4);
    }

    await primary.stop(loses ? "immediate" : "fast");
    if (loses) await standby.start();
    await standby.promote();
    await until("a generation begins", () => server.stderr().includes("a new signing generation"));
    expect(await answersOf(client)).toEqual({
      listed: ["chats/quiet 1", "chats/running 1"],
      found: ["chats/quiet", "chats/running"],
    });
    await say(client, "running", "no such animal");
    await say(client, "new", "a wombat");
    await caughtUp(server.url, 4);
    expect(await answersOf(client)).toEqual({
      listed: ["chats/new 1", "chats/quiet 1", "chats/running 2"],
      found: ["chats/new", "chats/quiet", "chats/running"],
    });
    expect(await standby.sql(keptRowsSql, url)).toEqual(rowsBefore);
    expect(server.stderr()).not.toContain("built again");
  });

  test("keeps the embeddings, so that no entry is paid for again", async () => {
    using folder = temporaryDirectory();
    using mock = startMockEndpoint();
    await using pair = await startPair();
    const embed = ["--embed", "notes/*", "--embed-url", mock.url, "--embed-model", "mock"];
    await using server = await startServerProcess({
      flags: ["--store", pair.url, "--key-file", `${folder.path}/key`, ...embed],
    });
    const client = createLedgerClient({ url: server.url });
    await client.append("notes/a", "note", "the puppy sleeps");
    expect(await completeHits(client, { text: "dog" })).toEqual(["notes/a@1"]);
    await untilReplicated(pair);
    await pair.primary.stop("fast");
    await pair.standby.promote();
    await until("a generation begins", () => server.stderr().includes("a new signing generation"));
    mock.inputs.length = 0;
    await client.append("notes/b", "note", "a pet barks");
    expect((await completeHits(client, { text: "dog" })).toSorted()).toEqual(["notes/a@1", "notes/b@1"]);
    expect(mock.inputs.filter((text) => text.includes("puppy"))).toEqual([]);
  });

  test("refuses writes that were planned before it, and hands on nothing that was written after it", async () => {
    await using pair = await startPair();
    const { primary, standby, url } = pair;
    const manifest = Uint8Array.of(1);
    {
      await using before = await openAt(url);
      await before.postgres.catalog.write({ version: 0, manifest });
      for (const index of ["search", "pooled"]) await before.postgres.indexes.publish(index, 0, manifest);
    }
    await untilReplicated(pair);
    await primary.stop("fast");
    await standby.promote();
    await standby.sql("SELECT ledger.publish_index('pooled', 1, 'late', 'late')", url);

    await using after = await openAt(url);
    const { catalog, indexes } = after.postgres;
    const heirOrderId = (await after.store.order()).id.toHex();
    const writes = [catalog.write({ version: 1, manifest }), indexes.publish("search", 1, manifest)];
    expect(await Promise.all(writes)).toEqual([false, false]);
    const removals = [indexes.drop("search", 1, 2), erase(after.postgres.execute, [], 1)];
    for (const refusal of await Promise.all(removals.map((removal) => removal.catch(String))))
      expect(refusal).toContain("the database has failed over");
    const states = [await catalog.state(), await indexes.state("search"), await indexes.state("pooled")];
    expect(states.map(({ inheritance }) => inheritance?.heirOrderId)).toEqual([
      heirOrderId,
      heirOrderId,
      undefined,
    ]);
    expect(await indexes.publish("search", states[1]?.version ?? 0, manifest)).toBe(true);
    expect(await indexes.state("search")).not.toHaveProperty("inheritance");
  });

  test("hands on nothing while a program without its step may be running", async () => {
    await using pair = await startPair();
    const { primary, standby, url } = pair;
    {
      await using before = await openAt(url);
      await before.postgres.indexes.publish("search", 0, Uint8Array.of(1));
      await before.postgres.execute("SELECT ledger.beat('released', '{}', false, 12)");
    }
    await untilReplicated(pair);
    await primary.stop("fast");
    await standby.promote();
    await using after = await openAt(url);
    expect(await after.postgres.indexes.state("search")).not.toHaveProperty("inheritance");
  });

  test("keeps no server from a database that pg_upgrade has put back on timeline 1", async () => {
    using folder = temporaryDirectory();
    await using pair = await startPair();
    const { primary, standby, url } = pair;
    await using server = await startServerProcess({
      flags: ["--store", url, "--key-file", `${folder.path}/key`],
    });
    const client = createLedgerClient({ url: server.url });
    await untilReplicated(pair);
    await primary.stop("fast");
    await standby.promote();
    await client.append("notes", "note", "before");
    await standby.upgrade();
    expect((await client.append("notes", "note", "after")).entry.sequence).toBe(2n);
    expect(server.stderr()).not.toContain("has lost commits");
  });
});
