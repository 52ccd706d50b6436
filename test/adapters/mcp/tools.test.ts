import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { randomBytes } from "node:crypto";
import { answerMcp } from "../../../src/api/mcp/http.ts";
import { readingTurn } from "../../../src/api/mcp/reading-turns.ts";
import { bearer, idOf, startGuarded } from "../../access/guarded-server.ts";
import { callTool, mcpTypes, toolMessage } from "../../support/mcp-call.ts";
import { patienceMs } from "../../support/until.ts";
import { type Answer, untilWatchers } from "./hosts.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startGuarded("--limit", "small/* entries=1");
afterAll(() => server[Symbol.asyncDispose]());
const { url, admin, adminToken } = server;
const asAdmin = { url, token: adminToken };
const call = async (name: string, given: object) =>
  JSON.parse(await callTool(asAdmin, name, given)) as Answer;

async function pages(name: string, given: object): Promise<Answer[]> {
  const page = await call(name, given);
  return [page, ...(page.next ? await pages(name, page.next) : [])];
}

async function found(given: object): Promise<number[]> {
  return (await pages("recall", given)).flatMap(({ entries }) => entries.map(({ sequence }) => sequence));
}

test("pages have every entry once, in both directions, however much escaping adds", async () => {
  const all = Array.from({ length: 30 }, (_, at) => at + 1);
  const entry = {
    key: '"'.repeat(1024),
    payload: '\u0001"'.repeat(3000),
    metadata: { m: '"'.repeat(16_000) },
  };
  const context = '"'.repeat(1024);
  await admin.appendBatch(
    context,
    all.map(() => entry),
  );
  expect(await found({ context, limit: 200 })).toEqual(all.toReversed());
  expect(await found({ context, after: 0, limit: "2", key: null })).toEqual(all);
  expect(await found({ context, sequence: 3 })).toEqual([3]);
  expect((await call("prove", { context })).note).toContain("too long");
  expect(await call("prove", { context, sequence: 0 })).toMatchObject({ sequence: 30 });
  expect(await call("prove", { ref: `${context}@3`, context: "", sequence: 0 })).toMatchObject({
    sequence: 3,
  });
  await expect(call("prove", { ref: context })).rejects.toThrow("PARAMETER_INVALID");
});

test("next and read_on need no other arguments", async () => {
  const [context, key] = ["\\".repeat(1024), '"'.repeat(1024)];
  for (const text of ["tea", "tea", "milk", "tea", "tea", "tea"])
    for (const each of [key, "other"]) await admin.append(context, each, text.padEnd(3000));
  expect(await found({ context, key, words: "tea", after: 1, before: 11, limit: 1 })).toEqual([3, 7, 9]);
  expect(await found({ context, key, words: "tea" })).toEqual([11, 9, 7, 3, 1]);
  const { entries, next = {} } = await call("follow", { context, key, after: 0, limit: 1 });
  expect((await call("follow", next)).entries).toMatchObject([{ sequence: 3 }]);
  expect((await call("recall", entries[0]?.read_on ?? {})).entries).toMatchObject([{ sequence: 1 }]);
  for (const name of ["few/1", "few/2", "fez"]) await admin.append(name, "k", "");
  expect(await pages("contexts", { prefix: "few/", limit: 1 })).toMatchObject([
    { contexts: [{ context: "few/1" }] },
    { contexts: [{ context: "few/2" }] },
  ]);
  expect(await pages("contexts", { prefix: "few/", recent: true, limit: 1 })).toMatchObject([
    { contexts: [{ context: "few/2" }] },
    { contexts: [{ context: "few/1" }] },
  ]);
});

test("a search reads a bounded part, and shows the place of its words", async () => {
  const context = "search";
  await admin.append(context, "Drinks", `${"İé ".repeat(5000)}Grüner TEE (hot)`);
  await admin.putBatch(
    context,
    Array.from({ length: 5100 }, () => ({ key: "k", payload: "tee" })),
  );
  const [first, second] = await pages("recall", { context, words: "tee GRÜN drinks (hot" });
  expect(first).toMatchObject({ entries: [], next: { before: 102 } });
  expect(second?.entries[0]?.text).toEndWith("Grüner TEE (hot)");
  expect(await pages("recall", { context, key: "Drinks" })).toMatchObject([{ entries: [{ sequence: 1 }] }]);
});

test("a stem that ends with a sigma is found, and the part list of a split value is not searched", async () => {
  const context = "stems";
  await admin.append(context, "k", "οδόστρωμα");
  const { sequence } = await admin.put(context, "large", "a".repeat(5_000_000));
  expect(await found({ context, words: "ΟΔΌΣ" })).toEqual([1]);
  expect(await found({ context, words: "bytes" })).toEqual([]);
  expect(await found({ context, words: "large" })).toEqual([Number(sequence)]);
});

test.each([
  ["text", Buffer.from('\uFEFF😀"é\n'.repeat(9000)), 0],
  ["bytes", randomBytes(60_000), 0],
  ["a split value", Buffer.from("€".repeat(1_420_000)), 4_170_000],
])("read_on leads through %s", async (context, value, offset) => {
  const sequence = Number((await admin.put(context, "k", value)).sequence);
  expect(await found({ context })).toEqual([sequence]);
  const pieces: Buffer[] = [];
  for (let next: object | undefined = { context, sequence, offset }; next !== undefined;) {
    const {
      entries: [entry],
    }: Answer = await call("recall", next);
    pieces.push(entry?.base64 ? Buffer.from(entry.base64, "base64") : Buffer.from(entry?.text ?? ""));
    next = entry?.read_on;
  }
  expect(Buffer.concat(pieces).equals(value.subarray(offset))).toBe(true);
});

test("the fifth read of a caller waits, and those of others do not", async () => {
  const busy = { callerId: "busy" };
  const turns = await Promise.all([busy, busy, busy, busy].map(readingTurn));
  const fifth = readingTurn(busy);
  using _ = await readingTurn({ callerId: "other" });
  expect(Bun.peek.status(fifth)).toBe("pending");
  for (const turn of turns) turn[Symbol.dispose]();
  (await fifth)[Symbol.dispose]();
});

test("a request whose client has already left runs no tool", async () => {
  const init = { method: "POST", headers: mcpTypes, body: toolMessage("recall", {}) };
  const answer = await answerMcp(new Request(`${url}/mcp`, { ...init, signal: AbortSignal.abort() }), {
    version: "1",
    holder: { id: "gone" },
    stopping: new AbortController().signal,
    callLedger: () => Promise.reject(new Error("called")),
  });
  expect(answer.status).toBe(499);
});

test("a repeated write is stored once, and an erased one is not recalled", async () => {
  const context = "erased";
  const write = { context, text: "secret", idempotency_key: "once" };
  expect(await call("remember", write)).toEqual(await call("remember", write));
  await admin.erase(context, { from: 1n, to: 1n });
  expect(await found({ context })).not.toContain(1);
  expect((await call("recall", { context, sequence: 1 })).entries[0]).toHaveProperty("erased");
});

test("contexts come in pages, without those of the ledger itself", async () => {
  const names = Array.from({ length: 12 }, (_, at) => `list/${at + 10}${"\\".repeat(1000)}`);
  await Promise.all(names.map((name) => admin.append(name, "k", "")));
  const listed = (await pages("contexts", {})).flatMap(({ contexts }) =>
    contexts.map(({ context }) => context),
  );
  expect(listed.filter((name) => /^(list|converge-ledger)\//.test(name))).toEqual(names);
});

test.each([
  ["remember", {}, "text is missing"],
  ["remember", { text: { a: 1 } }, "give a string"],
  ["remember", { text: "a", context: "c".repeat(50_000) }, "1024"],
  ["recall", { question: "a" }, "use query, context, prefix"],
  ["recall", { limit: 201 }, "from 0 to 200"],
  ["recall", { sequence: 9 }, "has 0 entries"],
  ["recall", { words: "a ".repeat(13) }, "at most 12"],
  ["follow", { after: 9 }, "leave it out"],
  ["follow", { wait_seconds: 0 }, "Nothing new yet"],
])("%s says what to do (%#)", async (name, given, expected) => {
  expect(await callTool(asAdmin, name, given)).toContain(expected);
});

test.each([
  [403, { origin: "https://page.example" }, toolMessage("recall", {})],
  [421, { host: "page.example" }, toolMessage("recall", {})],
  [415, { "content-type": "text/plain" }, toolMessage("recall", {})],
  [415, { "content-encoding": "gzip" }, Bun.gzipSync(toolMessage("recall", {}))],
  [413, {}, toolMessage("remember", { text: "a".repeat(10_000_000) })],
  [400, {}, toolMessage("remember", { text: Array.from({ length: 3000 }) })],
  [400, {}, "[]"],
  [400, {}, "{"],
  [
    200,
    {},
    JSON.stringify({ jsonrpc: "2.0", id: 1, method: "resources/read", params: { uri: "a".repeat(99_000) } }),
  ],
])("a bad request gets %d and a short answer (%#)", async (status, more, body) => {
  const answer = await fetch(`${url}/mcp`, {
    method: "POST",
    body,
    headers: { ...mcpTypes, ...bearer(adminToken), ...more },
  });
  expect(answer.status).toBe(status);
  expect((await answer.text()).length).toBeLessThan(1000);
});

test("calls have the scopes, name, quota and lifetime of their token", async () => {
  const agent = { url, token: await server.issue("read:small/*", "append:small/*") };
  const context = "small/a";
  for (const name of ["recall", "follow", "prove"])
    expect(await callTool(agent, name)).toStartWith("SCOPE_MISSING");
  expect(await callTool(agent, "remember", { text: "a" })).toStartWith("SCOPE_MISSING");
  await callTool(agent, "remember", { context, text: "a" });
  expect(await callTool(agent, "remember", { context, text: "b" })).toStartWith("QUOTA_EXCEEDED");
  expect(await callTool(agent, "recall", { context })).toContain(`agent (${idOf(agent.token)})`);
  expect(JSON.parse(await callTool(agent, "contexts"))).toMatchObject({ contexts: [{ context }] });
  const waiting = callTool(agent, "follow", { context, wait_seconds: 50 });
  await untilWatchers(url, 1, bearer(adminToken));
  await admin.access.revoke(idOf(agent.token));
  expect(await waiting).toStartWith("TOKEN_REVOKED");
});

test("a server that stops answers a waiting follow with its cursor", async () => {
  await using own = await startGuarded();
  const waiting = callTool({ url: own.url, token: own.adminToken }, "follow", { wait_seconds: 50 });
  await untilWatchers(own.url, 1, bearer(own.adminToken));
  own.signal("SIGTERM");
  expect(JSON.parse(await waiting)).toMatchObject({ entries: [], next: { after: 0 } });
  expect(await own.exited).toBe(0);
});
