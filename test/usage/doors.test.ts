/** The usage report in the client, over plain HTTP, on the command line and in MCP. */

import { afterAll, expect, test } from "bun:test";
import { runCli } from "../../src/cli/cli.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { clientTools } from "../cli/client-tools.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { callTool } from "../support/mcp-call.ts";
import { memoryIo } from "../support/memory-io.ts";

const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url), {
  index: "none",
  drainMs: "0",
});
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

const timestamp = "2025-03-14T23:30:00Z";
const usage = { prompt_tokens: 1000, completion_tokens: 200 };
for (const message of [
  { role: "user", content: "Where is \u001b[31mmy order?", user_id: "user-7" },
  ...["gpt-4o", "house-model", "odd; name"].map((model) => ({
    role: "assistant",
    content: model,
    model,
    usage,
  })),
])
  await client.append("chats/1", "message", JSON.stringify({ ...message, timestamp }));

async function run(...args: string[]): Promise<{ code: number; out: string; err: string }> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: server.url } });
  const code = await runCli(["usage", ...args], io, clientTools);
  return { code, out: io.written.out(), err: io.written.err() };
}

test("the client, HTTP and --json give the same report", async () => {
  const report = await client.usage({ during: "2025-03", timeZone: "Europe/Berlin" });
  expect(report.days[0]).toMatchObject({ day: "2025-03-15", model: "gpt-4o", tokens: 1200 });
  const json = JSON.parse(JSON.stringify(report)) as object;
  const answer = await fetch(`${server.url}/v1/usage?during=2025-03&time_zone=Europe/Berlin`);
  expect(await answer.json()).toEqual(json);
  const { out } = await run(
    "--prefix",
    "chats/*",
    "--during",
    "2025-03",
    "--time-zone",
    "Europe/Berlin",
    "--json",
  );
  expect(JSON.parse(out)).toEqual({ during: "2025-03", ...json });
});

test("the command falls back to all time, and names the models without a price", async () => {
  const { out, err } = await run();
  expect(out).toStartWith("Usage of all time (UTC)");
  expect(out).toMatch(/cost +~\$0\.0045\+\n[^]*median +–\n[^]*2 of 3 calls have no price/);
  expect(out).not.toContain("\u001b");
  expect(err).toContain("nothing was said in the last 7 days");
  expect(err.match(/prices set .*/g)).toEqual([
    "prices set house-model --input N --output N",
    "prices set MODEL --input N --output N",
  ]);
});

test("an empty report says why", async () => {
  expect((await run("--during", "today")).err).toContain("the latest message is of 2025-03-14");
  expect((await run("--user", "nobody")).err).toContain("no conversation of any time matches");
});

test.each([
  ["during", "lately"],
  ["time_zone", "Mars"],
  ["user", ""],
])("a wrong %s is refused", async (name, value) => {
  expect((await fetch(`${server.url}/v1/usage?${name}=${value}`)).status).toBe(400);
  expect((await run(`--${name.replace("_", "-")}`, value)).code).toBe(2);
});

test.each([
  ["usage", {}],
  ["conversations", { failed: false }],
  ["recall", { query: "order" }],
])("the tool %s refuses an empty user", async (name, given) => {
  expect(await callTool(server, name, { ...given, user: "" })).toContain("the argument user is empty");
});

test("an empty user is everybody for a host that fills in every argument", async () => {
  const texts = { during: "all", time_zone: "", prefix: "", user: "", agent: "", compare_by: "" };
  const answer = await callTool(server, "usage", { ...texts, label: [], limit: 0 });
  expect(JSON.parse(answer)).toMatchObject({ totals: { conversations: 1 } });
});

test("the tool gives the first rows, and says that there are more", async () => {
  expect(JSON.parse(await callTool(server, "usage", { during: "", limit: 1 }))).toMatchObject({
    during: "all",
    totals: { conversations: 1, cost: "~$0.0045+", input_tokens: 3000 },
    users: [{ id: "user-7", conversations: 1 }],
    notes: expect.arrayContaining(["models: 1 of 3 rows are shown"]),
  });
});
