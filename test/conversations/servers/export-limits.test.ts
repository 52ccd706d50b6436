/** A person's copy says what it lacks, says nothing else, and has no word of a batch's other people. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { LedgerStore } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { reworded } from "../../../src/answers/export/plan.ts";
import { startWithTokens } from "../../console/signed-in.ts";
import { copyOf as recordingFor } from "../../recordings/copies.ts";
import { patienceMs } from "../../support/until.ts";
import { copyOf } from "../copying.ts";
import { type Names, Shop, spanOf } from "../late-turns.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startWithTokens();
afterAll(() => server[Symbol.asyncDispose]());
const { url, admin } = server;
const tokenFor = async (...scopes: string[]): Promise<string> =>
  (await admin.access.issue("backend", scopes)).token;
const readerOf = async (...patterns: string[]): Promise<LedgerClient> =>
  createLedgerClient({ url, token: await tokenFor(...patterns.map((pattern) => `read:${pattern}`)) });

test("a store beside the threads that the token may not read is a gap", async () => {
  const { id, sample } = await recordingFor({ scenario: "chat", name: "langgraph" }, "acme/", "same ids");
  for (const [contextId, entries] of sample) await admin.appendBatch(contextId, entries);
  const { user } = await admin.conversation(id);
  const [threads, options] = [await readerOf("acme/langgraph/*"), { prefix: "acme/langgraph/" }];
  expect((await copyOf(threads, user, options)).report.complete).toBe(true);

  const store = new LedgerStore({ client: admin, prefix: "acme/langgraph-store/" });
  await store.put(["users", user], "diet", { text: "remembered" });
  await expect(copyOf(threads, user, options)).rejects.toThrow("read:acme/langgraph-store/*");
  const { report } = await copyOf(await readerOf("acme/*"), user, options);
  expect(report).toMatchObject({ complete: true, items: 1, notices: [] });
});

test("a token that reads only a part of the prefix is told so", async () => {
  await admin.append("clinic/a/1", "message", { role: "user", content: "Hello", user_id: "u1" });
  const { report } = await copyOf(await readerOf("clinic/a/*"), "u1", { prefix: "clinic/" });
  expect(report.notices).toEqual([expect.stringContaining("were not searched")]);
});

test("an id in a gap keeps its words", () => {
  const gap = "hotel/stay; 7 has spans, which stay; repeat the erasure with the scopes read:a erase:a";
  expect(reworded(gap)).toBe(
    "hotel/stay; 7 has spans, which are left out; the export needs the scopes read:a",
  );
  expect(reworded("hotel/stay may stay")).toBe("hotel/stay may be left out");
});

test.each<[string, Names, (user: string) => Names]>([
  ["one id, also in the root", { chat: "1" }, (user) => ({ chat: "1", user })],
  ["one id in the root only", { chat: "1" }, (user) => ({ user })],
  ["one id below the root", {}, (user) => ({ chat: "1", user })],
  ["an id for each", {}, (user) => ({ chat: user, user })],
  ["no id", {}, (user) => ({ user })],
])("the root of a batch with %s gives away nobody's words", async (_, rootNames, namesOf) => {
  const shop = new Shop(url, await tokenFor("append:*"));
  const words = { finch: "my overdue parcel from Lisbon", wren: "wrenword and other private matters" };
  const root = spanOf(Object.values(words).join(". Please tell me about "), rootNames);
  await shop.export(...Object.entries(words).map(([user, text]) => spanOf(text, namesOf(user), root)), root);
  await shop.log("wrenword was handled", {}, root);
  const { files } = await copyOf(admin, "finch", { prefix: `otel/${shop.name}/` });
  expect(files.text()).toContain(words.finch);
  expect(files.text().match(/.*wren.*/)?.[0]).toBeUndefined();
});
