/**
 * What holds for searches on every store. Each check takes the server that is written to and the one that is asked.
 *
 * @module
 */

import { expect } from "bun:test";
import { createLedgerClient, type LedgerClient, type SearchOptions } from "../../src/client/index.ts";
import { sendChat } from "../conversations/erasing.ts";

export interface SearchedServers {
  readonly writeUrl: string;
  readonly searchUrl: string;
}

/** Returns the hits of a complete search as `CONTEXT@SEQUENCE`. */
export async function found(client: LedgerClient, options: SearchOptions): Promise<string[]> {
  const { hits, gaps } = await client.search(options);
  expect(gaps).toEqual([]);
  return hits.map(({ context, entry }) => `${context}@${entry.sequence}`);
}

function clientsOf({ writeUrl, searchUrl }: SearchedServers): readonly [LedgerClient, LedgerClient] {
  return [createLedgerClient({ url: writeUrl }), createLedgerClient({ url: searchUrl })];
}

export async function expectWordsAndFilters(servers: SearchedServers): Promise<void> {
  const [writer, asker] = clientsOf(servers);
  await writer.append("f/a", "message", '{"role":"user","text":"Invoice 4711 is from M\\u00fcller"}');
  await writer.append("f/a", "tool", { name: "pay", failed: true }, { metadata: { run: "7" } });
  await writer.append("f/b", "message", { role: "assistant", text: "4711 invoices were paid" });
  await writer.append("g/a", "message", "invoice 4711 of another prefix");
  const inF = (options: SearchOptions): Promise<string[]> => found(asker, { prefix: "f/", ...options });

  expect((await inF({ text: "who mentioned invoice 4711?" })).toSorted()).toEqual(["f/a@1", "f/b@1"]);
  expect(await inF({ text: '"invoice 4711"' })).toEqual(["f/a@1"]);
  expect(await inF({ text: "MULLER" })).toEqual(["f/a@1"]);
  expect(await inF({ text: "invoice", where: { "json.role": "assistant" } })).toEqual(["f/b@1"]);
  expect(await inF({ where: { "json.failed": true, "meta.run": [6, 7] } })).toEqual(["f/a@2"]);
  expect(await inF({ key: "message" })).toEqual(["f/b@1", "f/a@1"]);
  expect(await found(asker, { context: "f/b", text: "invoice" })).toEqual(["f/b@1"]);
  expect(await found(asker, { context: "f/", text: "invoice" })).toEqual([]);
  const [, middle] = await asker.last("f/a");
  expect(await inF({ since: middle?.appendedAtNs })).toEqual(["f/b@1", "f/a@2"]);
  expect(await inF({ until: middle?.appendedAtNs })).toEqual(["f/a@1"]);
  for (const text of ['"', "a AND (b OR", "col:* -x ^", "\0", "???"]) await inF({ text });
}

export async function expectErasedEntriesGone(servers: SearchedServers): Promise<void> {
  const [writer, asker] = clientsOf(servers);
  for (const text of ["first marmalade", "secret marmalade", "last"]) await writer.append("e/a", "k", text);
  expect(await found(asker, { prefix: "e/", text: "secret" })).toEqual(["e/a@2"]);
  await writer.erase("e/a", 2, { reason: "marmalade" });
  expect(await found(asker, { prefix: "e/", text: "secret" })).toEqual([]);
  expect(await found(asker, { prefix: "e/" })).toEqual(["e/a@3", "e/a@1"]);
  const { hits } = await asker.search("marmalade", { prefix: "e/", around: 3 });
  expect(hits.map(({ excerpt, after }) => [excerpt, after.map((each) => each.excerpt)])).toEqual([
    ["first marmalade", ["last"]],
  ]);
}

export async function expectCurrentVersions(servers: SearchedServers): Promise<void> {
  const [writer, asker] = clientsOf(servers);
  await writer.append("v/a", "host", "The database runs on alder.");
  await writer.append("v/a", "host", "It has moved to birch.", { causes: ["v/a@1"] });
  await writer.append("v/b", "note", "Now cedar.", {
    causes: ["v/a@2"],
    metadata: { correction: "replaces" },
  });
  const question = { text: "database", context: "v/a", meaning: false };
  const { hits } = await asker.search({ ...question, current: true });
  expect(hits.map(({ excerpt, replacedBy }) => [excerpt, replacedBy])).toEqual([
    ["Now cedar.", undefined],
    ["The database runs on alder.", "v/b@1"],
  ]);
  await writer.erase("v/b", 1);
  expect(await found(asker, { ...question, current: true })).toEqual(["v/a@2", "v/a@1"]);
  expect(await found(asker, question)).toEqual(["v/a@1"]);
}

export async function expectSearchByConversation(servers: SearchedServers): Promise<void> {
  const [, asker] = clientsOf(servers);
  for (const n of [1, 2]) await sendChat(servers.writeUrl, `kettle-${n}`, "kettle", `customer-${n}`);
  const named = async (options: SearchOptions): Promise<unknown[]> => {
    const { hits, gaps } = await asker.search("kettle", { groupBy: "conversation", ...options });
    return [...hits.map(({ conversation, user }) => `${conversation} ${user}`).toSorted(), ...gaps];
  };
  const [first, second] = ["otel/shop/kettle-1 customer-1", "otel/shop/kettle-2 customer-2"];
  expect(await named({ prefix: "otel/traces/" })).toEqual([first, second]);
  expect(await named({ conversation: "kettle-1" })).toEqual([first]);
  expect(await named({ user: "customer-2" })).toEqual([second]);
}

export async function expectTenantsApart(servers: SearchedServers): Promise<void> {
  const [writer, asker] = clientsOf(servers);
  const scopes = ["read:t/mine/*", "read:t/shared"];
  const { token } = await asker.access.issue("tenant", scopes);
  const tenant = createLedgerClient({ url: servers.searchUrl, token });
  for (const [at, id] of ["t/mine/1", "t/mine/2", "t/shared"].entries())
    await writer.append(id, "k", `walrus ${"tusk ".repeat(at)}`);
  const before = await tenant.search("walrus tusk");
  expect(before.hits.map(({ context }) => context).toSorted()).toEqual(["t/mine/1", "t/mine/2", "t/shared"]);
  const others = Array.from({ length: 200 }, () => ({ key: "k", payload: "walrus walrus" }));
  for (const id of ["t/other", "t/shared2"]) await writer.appendBatch(id, others);
  expect(await tenant.search("walrus tusk")).toEqual(before);
  expect(await found(tenant, { prefix: "t/other" })).toEqual([]);
  await expect(tenant.search({ context: "t/other" })).rejects.toThrow("lacks the scope");
}
