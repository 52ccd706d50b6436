/** Whole servers in this process with an embedding endpoint. */

import { Database } from "bun:sqlite";
import { expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient } from "../../../src/client/index.ts";
import { dataPaths } from "../../../src/record/store/data-directory.ts";
import { describePostgres } from "../../postgres/with-postgres.ts";
import { workerUrl } from "../../store/sample-rows.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { callTool } from "../../support/mcp-call.ts";
import { scrape } from "../../support/scrape.ts";
import { patienceMs, until } from "../../support/until.ts";
import { expectCurrentVersions } from "../search-checks.ts";
import {
  completeHits,
  embedSettings,
  expectFoundByLaterPiece,
  expectFoundByMeaning,
} from "./meaning-checks.ts";
import { mockEmbedding, startMockEndpoint } from "./mock-endpoint.ts";
import { MockReranker } from "./mock-reranker.ts";

setDefaultTimeout(4 * patienceMs);

test("only the chosen contexts leave the machine, and words answer while the endpoint fails", async () => {
  using mock = startMockEndpoint();
  using folder = temporaryDirectory();
  const embedKeyFile = `${folder.path}/key`;
  await Bun.write(embedKeyFile, "sk-secret\n");
  await using server = await startInProcessServer(workerUrl, {
    ...embedSettings(mock.url, ["m/*"]),
    embedKeyFile,
  });
  const client = createLedgerClient({ url: server.url });
  await expectFoundByMeaning({ writeUrl: server.url, searchUrl: server.url });
  await until("recall finds by meaning", async () =>
    (await callTool(server, "recall", { query: "weather" })).includes("a storm is coming"),
  );
  expect(await completeHits(client, { prefix: "other/", text: "private dog" })).toEqual(["other/a@1"]);
  expect(await completeHits(client, { text: "private pet", meaning: false })).toEqual([]);
  expect(await completeHits(client, { text: "pet", key: "other" })).toEqual([]);
  expect(await completeHits(client, { context: "m/a", text: 'pet "storm"' })).toEqual(["m/a@2"]);
  expect(mock.inputs.filter((text) => /private|another/.test(text))).toEqual([]);
  expect([...mock.authorizations]).toEqual(["Bearer sk-secret"]);

  mock.intercept = (inputs) =>
    inputs.includes("the bill is due") ? new Response("", { status: 503 }) : undefined;
  await client.append("m/a", "note", "the bill is due");
  await until("the search names the lag", async () => {
    const { hits, gaps } = await client.search("bill", { context: "m/a" });
    return hits[0]?.entry.sequence === 3n && gaps[0]?.includes("no embedding yet") === true;
  });
  expect(await completeHits(client, { context: "m/c", text: "pet" })).toEqual(["m/c@1"]);
  await until("the failure is counted", async () =>
    /embedding_requests_total\{outcome="failed"\} [1-9]/.test(
      await (await fetch(`${server.url}/metrics`)).text(),
    ),
  );
  mock.intercept = () => undefined;
  expect(await completeHits(client, { context: "m/a", text: "payment" })).toEqual(["m/a@3"]);
  expect((await scrape(server.url)).value("converge_ledger_embedding_index_entries")).toBe(8);
});

test("another model embeds again, an erasure reaches the embeddings of an earlier run, and only none deletes them", async () => {
  using mock = startMockEndpoint();
  using folder = temporaryDirectory();
  const data = folder.path;
  const segments = (): unknown[] => {
    using db = new Database(dataPaths(data).ledger, { readonly: true });
    return db.query("SELECT DISTINCT segment FROM index_row WHERE name = 'embedding'").values().flat();
  };
  for (const embedModel of ["first", "second"]) {
    await using server = await startInProcessServer(workerUrl, {
      ...embedSettings(mock.url),
      embedModel,
      data,
    });
    const client = createLedgerClient({ url: server.url });
    await client.appendBatch(
      "c",
      ["puppy", "storm"].map((payload) => ({ key: "k", payload, idempotencyKey: payload })),
    );
    expect(await completeHits(client, { text: "pet" })).toEqual(["c@1"]);
  }
  expect(mock.inputs.filter((text) => text === "puppy")).toHaveLength(2);
  const before = segments();
  expect(before).toHaveLength(1);
  {
    await using untold = await startInProcessServer(workerUrl, { data });
    const client = createLedgerClient({ url: untold.url });
    await client.append("c", "k", "the bill");
    await until(
      "the indexes have had their turn",
      async () => (await scrape(untold.url)).value("converge_ledger_search_index_entries") === 3,
    );
    expect(segments()).toEqual(before);
    await client.erase("c", 1);
    expect(segments()).toHaveLength(1);
    expect(segments()).not.toContain(before[0]);
  }
  {
    mock.inputs.length = 0;
    await using told = await startInProcessServer(workerUrl, {
      ...embedSettings(mock.url),
      embedModel: "second",
      data,
    });
    const client = createLedgerClient({ url: told.url });
    expect(await completeHits(client, { text: "weather payment", near: false })).toEqual(["c@3", "c@2"]);
    expect(new Set(mock.inputs)).toEqual(new Set(["the bill", "weather payment"]));
  }
  await using _ = await startInProcessServer(workerUrl, { data, embed: ["none"] });
  await until("the embeddings are deleted", () => segments().length === 0);
});

test("a cluster finds by meaning on every node", async () => {
  using mock = startMockEndpoint();
  await using reranker = new MockReranker();
  const settings = {
    ...embedSettings(mock.url),
    ...reranker.settings,
    gossip: "127.0.0.1:0",
    gossipTiming: "local",
    replicas: "1",
  };
  await using a = await startInProcessServer(workerUrl, { ...settings, nodeName: "a" });
  const join = [a.server.places[0]?.[1].split(" ")[0] ?? ""];
  await using b = await startInProcessServer(workerUrl, { ...settings, nodeName: "b", join });
  for (const { url } of [a, b])
    await until(
      "both nodes have contexts",
      async () => (await scrape(url)).value("converge_ledger_members_placed") === 2,
    );
  await expectFoundByMeaning({ writeUrl: a.url, searchUrl: b.url });
  await expectFoundByLaterPiece({ writeUrl: a.url, searchUrl: b.url });
  await expectCurrentVersions({ writeUrl: a.url, searchUrl: b.url });
  await reranker.expectReranked({ writeUrl: a.url, searchUrl: b.url });
  mock.embedding = (text) => [0, ...mockEmbedding(text)];
  const hits = await completeHits(createLedgerClient({ url: b.url }), { prefix: "m/", text: "pet" });
  expect(hits.toSorted(), "each node notices another model").toEqual(["m/a@1", "m/c@1", "m/d@1"]);
});

describePostgres("servers on one database", (database) => {
  test("find by meaning what another has embedded", async () => {
    using mock = startMockEndpoint();
    using folder = temporaryDirectory();
    const store = { store: await database().newDatabase(), keyFile: `${folder.path}/key` };
    await using first = await startInProcessServer(workerUrl, { ...store, ...embedSettings(mock.url) });
    await using reranker = new MockReranker();
    const settings = { ...store, ...embedSettings(mock.url), ...reranker.settings };
    await using second = await startInProcessServer(workerUrl, settings);
    await expectFoundByMeaning({ writeUrl: first.url, searchUrl: second.url });
    await reranker.expectReranked({ writeUrl: first.url, searchUrl: second.url });
  });

  test("keep the embeddings if they have no --embed", async () => {
    using mock = startMockEndpoint();
    using folder = temporaryDirectory();
    const store = { store: await database().newDatabase(), keyFile: `${folder.path}/key` };
    {
      await using first = await startInProcessServer(workerUrl, { ...store, ...embedSettings(mock.url) });
      await expectFoundByMeaning({ writeUrl: first.url, searchUrl: first.url });
    }
    await using untold = await startInProcessServer(workerUrl, store);
    const client = createLedgerClient({ url: untold.url });
    await client.erase("m/a", 1);
    await client.append("other/b", "note", "news");
    await until(
      "it has indexed",
      async () => (await scrape(untold.url)).value("converge_ledger_search_index_lag_entries") === 0,
    );
    await using told = await startInProcessServer(workerUrl, { ...store, ...embedSettings(mock.url) });
    expect((await scrape(told.url)).value("converge_ledger_embedding_index_entries")).toBe(7);
    expect(
      await completeHits(createLedgerClient({ url: told.url }), { context: "m/c", text: "pet" }),
    ).toEqual(["m/c@1"]);
  });
});
