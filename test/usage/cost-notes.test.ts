/** The causes that reports and counts give for a cost that is missing, or lower than elsewhere. */

import { afterAll, expect, test } from "bun:test";
import { runCli } from "../../src/cli/cli.ts";
import { clientTools } from "../cli/client-tools.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { memoryIo } from "../support/memory-io.ts";
import { callWith, step } from "./made-rows.ts";
import { reportOf } from "./reporting.ts";

const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url), {
  index: "none",
  drainMs: "0",
});
afterAll(() => server[Symbol.asyncDispose]());

const call = { "gen_ai.operation.name": "chat", "gen_ai.response.model": "gpt-4o-mini" };
const counted = { ...call, "gen_ai.usage.input_tokens": "100", "gen_ai.usage.output_tokens": "20" };
let spanCount = 0;

async function trace(service: string, values: Record<string, string>, status?: object): Promise<void> {
  const attributesOf = (all: Record<string, string>): object[] =>
    Object.entries(all).map(([key, stringValue]) => ({ key, value: { stringValue } }));
  const id = String((spanCount += 1));
  const span = {
    traceId: id.padStart(32, "0"),
    spanId: id.padStart(16, "0"),
    name: "chat",
    startTimeUnixNano: `${Date.now()}000000`,
    attributes: attributesOf({ ...values, "gen_ai.conversation.id": id, "user.id": service }),
    status,
  };
  const resource = { attributes: attributesOf({ "service.name": service }) };
  const response = await fetch(`${server.url}/v1/traces`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ resourceSpans: [{ resource, scopeSpans: [{ spans: [span] }] }] }),
  });
  expect(response.status).toBe(200);
}

async function notesOf(command: string): Promise<string> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: server.url } });
  expect(await runCli(command.split(" "), io, clientTools)).toBe(0);
  return io.written.err();
}

test("a provider without a price is named, with a command that gives it one", async () => {
  await trace("hosted", counted);
  await trace("hosted", { ...counted, "gen_ai.provider.name": "acme" });
  const command = "prices set acme/gpt-4o-mini --input N --output N";
  expect(await notesOf("usage --user hosted")).toBe(
    `note: gpt-4o-mini has no price at the provider acme; set one, in dollars per million tokens: converge-ledger ${command}\n`,
  );
  await notesOf(command.replaceAll("N", "1"));
  expect(await notesOf("usage --user hosted")).toBe("");
});

test("a failed call is not taken for a model without a price", async () => {
  await trace("failing", counted);
  await trace("failing", call, { code: 2, message: "overloaded" });
  expect(await notesOf("usage --user failing")).toBe(
    "a failed call usually reports no tokens, and then has no price\n",
  );
  const notes = await notesOf("count --where step.user=failing --sum step.spend");
  expect(notes).toContain("have failed without tokens");
  expect(notes).not.toContain("prices set");
});

test("a report says when forks share a call", async () => {
  const steps = [step("model", 0, { cost: 3, origin: 1.5 })];
  expect((await reportOf([callWith({ steps })])).notices).toEqual([]);
  const { totals, notices } = await reportOf([callWith({ steps }, { steps })]);
  expect(totals?.spend?.total).toBe(3);
  expect(notices).toEqual([expect.stringContaining("forks or copies share counts once")]);
});
