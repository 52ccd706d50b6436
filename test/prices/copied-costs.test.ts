/** A chat that is stored and traced, in which only the stored half reports costs. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { type CostedStep, withCopiedUsage } from "../../src/readers/twins/counted-usage.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs } from "../support/until.ts";

setDefaultTimeout(2 * patienceMs);
const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });
const [question, answer] = [
  "How often do I water a fern in winter?",
  "Water it once in ten days, in the morning.",
];

async function storeAndTrace(prefix: string, sessionId: string): Promise<void> {
  const usage = { prompt_tokens: 1000, completion_tokens: 200, cost: 0.25 };
  await client.append(prefix + sessionId, "message", { role: "user", content: question });
  await client.append(prefix + sessionId, "message", { role: "assistant", content: answer, usage });
  const attributes = Object.entries({
    "openinference.span.kind": "LLM",
    "session.id": sessionId,
    "llm.model_name": "gpt-4o",
    "llm.finish_reason": "length",
    "llm.token_count.prompt": 1000,
    "llm.token_count.completion": 200,
    "llm.input_messages.0.message.role": "user",
    "llm.input_messages.0.message.content": question,
    "llm.output_messages.0.message.role": "assistant",
    "llm.output_messages.0.message.content": answer,
  }).map(([key, value]) => ({
    key,
    value: typeof value === "number" ? { intValue: value } : { stringValue: value },
  }));
  const endMs = Date.now();
  const span = {
    traceId: sessionId.replaceAll("-", ""),
    spanId: "00f067aa0ba902b7",
    name: "response",
    startTimeUnixNano: `${endMs - 80}000000`,
    endTimeUnixNano: `${endMs}000000`,
    attributes,
  };
  await fetch(`${server.url}/v1/traces`, {
    method: "POST",
    headers: { "content-type": "application/json", "ledger-prefix": `${prefix}otel/` },
    body: JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans: [span] }] }] }),
  });
}

test.each(["wholly", "partly"])(
  "a %s traced chat has the stored cost and the traced duration",
  async (extent) => {
    const [prefix, sessionId] = [`${extent}/`, crypto.randomUUID()];
    await storeAndTrace(prefix, sessionId);
    if (extent === "partly")
      await client.append(prefix + sessionId, "message", { role: "user", content: "Thanks" });

    const spend = { total: 0.25, calls: 1, estimatedCalls: 0 };
    expect((await client.usage({ prefix })).models).toMatchObject([{ spend, durations: { medianMs: 80 } }]);
    expect((await client.conversations({ prefix })).conversations).toMatchObject([{ spend }]);
    expect(await client.conversation(prefix + sessionId)).toMatchObject({ spend });
    expect((await client.conversation(prefix + sessionId)).messages[1]?.finish).toBe("length");
    const selection = { prefix, where: { "step.cost": "0.25" } };
    expect((await client.count({ ...selection, sum: "step.cost" })).sums).toEqual({ "step.cost": 0.25 });
    expect((await client.search("water", selection)).hits).toHaveLength(1);
  },
);

test("the total of a run is taken only if no traced call has its own cost", () => {
  const [included, total]: [CostedStep, CostedStep] = [{ isCostInTotal: true }, { cost: 3 }];
  const copiedBeside = (first: CostedStep): CostedStep[] => [
    ...withCopiedUsage(new Map<CostedStep, CostedStep>().set(included, first).set(total, {})).values(),
  ];
  expect(copiedBeside({})).toEqual([included, total]);
  expect(copiedBeside({ cost: 1 })).toEqual([]);
});

test("a traced call takes the reasoning tokens that only its stored copy has", () => {
  const traced: CostedStep = { tokens: { input: 100, output: 20 } };
  const stored: CostedStep = { tokens: { input: 100, output: 20, reasoning: 15 } };
  expect(withCopiedUsage(new Map([[stored, traced]])).get(traced)).toEqual(stored);
});
