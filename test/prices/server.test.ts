/** Prices through the command, plain HTTP and the client. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { runCli } from "../../src/cli/cli.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { pricesContextId } from "../../src/core/own-contexts.ts";
import { builtInDate as listDate } from "../../src/readers/prices/list/built-in-version.ts";
import { firstToken } from "../access/guarded-server.ts";
import { clientTools } from "../cli/client-tools.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { memoryIo } from "../support/memory-io.ts";
import { patienceMs } from "../support/until.ts";

setDefaultTimeout(2 * patienceMs);
const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);
const server = await startInProcessServer(workerUrl, { auth: "always" });
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const token = await firstToken(server);
const client = createLedgerClient({ url, token });
const usage = { prompt_tokens: 1_000_000, completion_tokens: 100_000 };

async function run(line: string): Promise<{ stdout: string; stderr: string }> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url, CONVERGE_LEDGER_TOKEN: token } });
  await runCli(line.split(" "), io, clientTools);
  return { stdout: io.written.out(), stderr: io.written.err() };
}

function http(method: string, path: string, bearer = token): Promise<Response> {
  return fetch(url + path, { method, headers: { authorization: `Bearer ${bearer}` } });
}

async function chat(id: string, ...answers: object[]): Promise<void> {
  for (const [at, facts] of answers.entries()) {
    await client.append(id, "message", { role: "user", content: `Question ${at}` });
    await client.append(id, "message", { role: "assistant", content: `Answer ${at}`, usage, ...facts });
  }
}

async function costsIn(id: string): Promise<(number | undefined)[]> {
  const { messages } = await client.conversation(id);
  return messages.filter(({ role }) => role === "assistant").map(({ spend }) => spend?.total);
}

test("an own price wins over the list from its day on, and never over a reported cost", async () => {
  const model = "gpt-4.1-2025-04-14";
  await chat(
    "own/1",
    { model, timestamp: "2026-02-28T23:59:59Z" },
    { model, timestamp: "2026-03-01T00:00:00Z" },
    { model, cost: 0 },
  );
  expect(await costsIn("own/1")).toEqual([2.8, 2.8, 0]);
  await run("prices set GPT-4.1 --input 1 --output 5 --from 2026-03-01");
  expect(await costsIn("own/1")).toEqual([2.8, 1.5, 0]);
  expect((await client.count({ prefix: "own/", sum: "step.spend" })).sums).toEqual({ "step.spend": 4.3 });
  expect((await client.conversations({ prefix: "own/" })).conversations[0]?.spend?.total).toBe(4.3);
  expect((await run("show own/1")).stdout).toContain(
    `cost 4.3 USD (partly estimated with the price list of ${listDate})`,
  );
  expect((await run("prices ls gpt-4.1")).stdout).toEndWith(
    "gpt-4.1\t2026-03-01\t1\t1\t1\t5\town\ngpt-4.1\t-\t2\t0.5\t2\t8\tlist\n",
  );
  await run("prices remove gpt-4.1");
  expect(await costsIn("own/1")).toEqual([2.8, 2.8, 0]);
  expect((await run("prices remove gpt-4.1")).stderr).toContain("has no own price");
});

test("a price for one provider leaves the others alone", async () => {
  const model = "mistral-large";
  await chat("local/1", { model, response_metadata: { model_provider: "ollama" } }, { model });
  const [local, hosted] = await costsIn("local/1");
  expect([local, hosted]).toEqual([undefined, expect.any(Number)]);
  expect((await http("PUT", `/v1/prices?model=ollama/${model}&input=0&output=0`)).status).toBe(200);
  expect(await costsIn("local/1")).toEqual([0, hosted]);
  const removal = await http("DELETE", `/v1/prices?model=ollama/${model}`);
  expect(await removal.json()).toMatchObject({ removed: [{ input: 0 }] });
});

test("a count tells unknown sums from free ones", async () => {
  await chat(
    "sums/1",
    { model: "free", cost: 0 },
    { model: "gpt-4o" },
    { model: "silent", usage: undefined },
  );
  for (const order of ["", " --sort count"]) {
    const { stdout, stderr } = await run(
      `count sums/* --where step.kind=model --group-by step.model --sum step.cost,step.spend${order}`,
    );
    expect(stdout).toEndWith("free\t1\t0\t0\ngpt-4o\t1\t0\t3.5\nsilent\t1\t0\t-\n");
    for (const text of ["report no cost", "have no price", listDate]) expect(stderr).toContain(text);
  }
  const answer = await http("GET", "/v1/count?prefix=sums/&step.model=silent&sum=step.total_tokens");
  expect(await answer.json()).toMatchObject({
    sums: { "step.total_tokens": 0 },
    unknown: ["step.total_tokens"],
  });
  for (const command of ["dump sums/*", "search answer"])
    expect((await run(`${command} --where step.spend=3.5 --json`)).stdout).toContain("Answer 1");
});

test("a tenant gets estimates from own prices, but can neither change nor list them", async () => {
  await chat("tenant/1", { model: "support-7b" });
  await client.prices.set("support-7b", { input: 1, output: 0 });
  const bearer = (await run("token new tenant --allow read:tenant/*")).stdout.trim();
  const tenant = createLedgerClient({ url, token: bearer });
  expect((await tenant.conversation("tenant/1")).spend).toMatchObject({ total: 1, listDate: "" });
  await expect(tenant.prices.set("support-7b", { input: 0, output: 0 })).rejects.toThrow("operate");
  for (const method of ["GET", "PUT", "DELETE"])
    expect((await http(method, "/v1/prices", bearer)).status).toBe(403);
  await expect(client.append(pricesContextId, "price:set", {})).rejects.toThrow("reserved");
});

test.each([
  ["model", "input=1&output=1"],
  ["model", "model=gpt-*&input=1&output=1"],
  ["output", "model=m&input=1"],
  ["input", "model=m&input=-1&output=1"],
  ["cached", "model=m&input=1&output=1&cached=2,5"],
  ["from", "model=m&input=1&output=1&from=2026-02-30"],
])("a wrong %s is refused: %s", async (field, query) => {
  const answer = await http("PUT", `/v1/prices?${query}`);
  expect([answer.status, await answer.json()]).toMatchObject([400, { field }]);
});

async function adviceIn(prefix: string): Promise<string[]> {
  return (await run(`usage ${prefix} --during all`)).stderr.match(/prices set .*/g) ?? [];
}

function listWith(rates: Record<string, number>): string {
  const models = Object.entries(rates).map(([id, input_mtok]) => ({
    id,
    match: { equals: id },
    prices: { input_mtok },
  }));
  return JSON.stringify({
    units: {},
    providers: [{ id: "openai", model_match: { starts_with: "gpt-" }, models }],
  });
}

test("a deployment follows the prices and tiers of the model that it is like", async () => {
  await chat(
    "like/1",
    { model: "prod-chat" },
    { model: "prod-chat", service_tier: "priority", timestamp: "2026-12-01T00:00:00Z" },
  );
  expect((await run("prices set prod-chat --like gpt-4.1-mini")).stdout).toEndWith(
    "prod-chat\t-\t0.4\t0.1\t0.4\t1.6\town\t--like gpt-4.1-mini\n",
  );
  expect(await costsIn("like/1")).toEqual([0.56, 0.98]);
  await run("prices set gpt-4.1-mini --input 1 --output 0");
  expect(await costsIn("like/1")).toEqual([1, 1]);
  const [returned = expect.unreachable()] = (await client.prices.list({ model: "prod-chat" })).prices;
  expect(await client.prices.set("prod-chat", { ...returned, like: "gpt-4o" })).toMatchObject({ input: 2.5 });
  await run("prices remove gpt-4.1-mini");
});

test.each([
  ["set m --like no-such-model", '"no-such-model" has no rates'],
  ["set m --like gpt-4o --cached 1", "either --like or the rates"],
  ["remove m --like gpt-4o", "go with set only"],
  ["load", "needs a data file"],
  ["load no-such-file.json", "no-such-file.json"],
])("prices %s is refused", async (words, text) => {
  expect((await run(`prices ${words}`)).stderr).toContain(text);
  expect((await client.prices.list({ model: "m" })).prices).toEqual([]);
});

test("following the advice gives the bill, and every view names a missing rate until then", async () => {
  const counts = {
    input_tokens: 1e6,
    cache_read_input_tokens: 1e6,
    output_tokens: 1e6,
    server_tool_use: { web_search_requests: 1000 },
  };
  const model = "new-model";
  await chat("advice/1", { model, usage: counts }, { model, usage: { ...counts, speed: "fast" } });
  const flags = "--input N --output N --cached N --web-search N";
  expect(await adviceIn("advice/")).toEqual([
    `prices set new-model ${flags}`,
    `prices set new-model@fast ${flags}`,
  ]);

  await run("prices set new-model --input 1 --output 2");
  const note = "no rate for cached input, web searches, the tier fast";
  expect((await run("show advice/1")).stdout).toContain(note);
  expect((await run("usage advice/")).stdout).toContain(note);
  expect((await client.conversations({ prefix: "advice/" })).conversations[0]?.spend?.missingRates).toEqual([
    "cached",
    "web_search",
    "@fast",
  ]);
  expect((await run("count advice/* --sum step.spend")).stderr).toContain("no rate for the tier fast");
  expect(await adviceIn("advice/")).toEqual([
    `prices set new-model ${flags}`,
    `prices set new-model@fast ${flags}`,
  ]);

  await run("prices set new-model --input 1 --output 2 --cached 0.5 --web-search 10");
  await run("prices set new-model@fast --input 2 --output 4 --cached 1 --web-search 10");
  expect(await costsIn("advice/1")).toEqual([13.5, 17]);
  expect((await client.usage({ prefix: "advice/" })).totals.spend).toMatchObject({
    total: 30.5,
    missingRates: [],
  });
  expect(await adviceIn("advice/")).toEqual([]);
});

test("the advice for a provider asks for the rates of all its calls", async () => {
  const facts = { model: "gpt-4o", response_metadata: { model_provider: "acme" } };
  await chat("acme/1", facts, { ...facts, usage: { ...usage, prompt_tokens_details: { cached_tokens: 9 } } });
  expect(await adviceIn("acme/")).toEqual(["prices set acme/gpt-4o --input N --output N --cached N"]);
});

test("a loaded list wins over the built-in one until it is unloaded, and a broken file changes nothing", async () => {
  await chat("load/1", { model: "gpt-4o" }, { model: "gpt-99" }, { model: "gpt-4.1" });
  const file = listWith({ "gpt-4o": 1, "gpt-99": 7 });
  const load = await client.prices.load(file);
  expect(load).toMatchObject({ loaded: { models: 2 }, addedModels: 1 });
  expect(await costsIn("load/1")).toEqual([1, 7, 2.8]);
  expect((await client.usage({ prefix: "load/" })).totals.spend).toMatchObject({
    total: 10.8,
    listDate: load.loaded?.date,
  });

  const changes = async (): Promise<string> => (await run(`count ${pricesContextId}`)).stdout;
  const before = await changes();
  const put = (body: string, bearer = token): Promise<Response> =>
    fetch(`${url}/v1/price-list`, { method: "PUT", body, headers: { authorization: `Bearer ${bearer}` } });
  const reader = (await run("token new reader --allow read:*")).stdout.trim();
  const answers = [
    await put(file),
    await put(file.slice(0, -9)),
    await put(file.padEnd(9e6)),
    await put(listWith({ m: 1 }), reader),
  ];
  expect(answers.map(({ status }) => status)).toEqual([200, 400, 400, 403]);
  expect((await http("DELETE", "/v1/price-list", reader)).status).toBe(403);
  expect([await changes(), await costsIn("load/1")]).toEqual([before, [1, 7, 2.8]]);

  expect((await run("prices unload")).stdout).toContain("is removed");
  expect(await costsIn("load/1")).toEqual([3.5, undefined, 2.8]);
  expect(await client.prices.unload()).toBeUndefined();
});

test("the command loads a file of the built-in list's size", async () => {
  const path = Bun.fileURLToPath(new URL("../../src/readers/prices/list/built-in.txt", import.meta.url));
  expect(await run(`prices load ${path}`)).toEqual({
    stdout: expect.stringContaining("not in the built-in list: 0") as string,
    stderr: "",
  });
  expect((await run("prices")).stderr).toContain("the list that was loaded on");
  await client.prices.unload();
});
