/** Prices through the command, plain HTTP and the client. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { runCli } from "../../src/cli/cli.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { pricesContextId } from "../../src/core/own-contexts.ts";
import { listDate } from "../../src/readers/prices/pricer.ts";
import { clientTools } from "../cli/client-tools.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { memoryIo } from "../support/memory-io.ts";
import { patienceMs } from "../support/until.ts";

setDefaultTimeout(2 * patienceMs);
const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);
const server = await startInProcessServer(workerUrl, { auth: "always" });
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const token = (await Bun.file(`${server.data}/admin.token`).text()).trim();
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
