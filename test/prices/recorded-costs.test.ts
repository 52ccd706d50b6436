/** Estimates against the costs that frameworks have reported. */

import { expect, test } from "bun:test";
import { pricedStepOf } from "../../src/readers/message-spends.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { checkedPrice, ownTariffOf } from "../../src/readers/prices/own-price.ts";
import { listedTariffs } from "../../src/readers/prices/price-list.ts";
import { type PricedStep, Pricer } from "../../src/readers/prices/pricer.ts";
import { spendOf } from "../../src/readers/prices/spend-sum.ts";
import { portOf } from "../conversations/contexts-port.ts";
import { recordingFiles } from "../recordings/recordings.ts";
import { type Sample, sampleOf } from "../recordings/samples.ts";

const anyModel = new Pricer(() => [ownTariffOf(checkedPrice({ model: "any", input: 1, output: 1 }))]);

async function callsOf(id: string, sample: Sample): Promise<PricedStep[]> {
  const conversation = (await readConversation(portOf(sample), id, {})) ?? expect.unreachable();
  return stepsOf(conversation)
    .filter(({ tokens }) => tokens !== undefined)
    .map(pricedStepOf);
}

test("each estimate is the cost that Pydantic AI has traced", async () => {
  const pricer = new Pricer(listedTariffs);
  const calls = await callsOf(...sampleOf({ scenario: "refunds", name: "pydantic-ai" }));
  expect(calls).toHaveLength(13);
  for (const call of calls)
    expect(pricer.costOf({ ...call, cost: undefined })).toBeCloseTo(call.cost ?? NaN, 12);
});

/** By application: those whose spans name a provider that is kept for the price. */
const providers: Readonly<Record<string, string>> = {
  bedrock: "aws",
  groq: "groq",
  mistral: "mistral_ai",
  ollama: "ollama",
};

test.each(recordingFiles("refunds"))("the tracer of $name is not taken for a provider", async (file) => {
  const calls = await callsOf(...sampleOf(file));
  const provider = providers[file.name.replace(/\+.*/, "")];
  expect(calls.filter(({ tokens }) => tokens?.provider !== provider)).toEqual([]);
});

test.each([
  { scenario: "chat", name: "claude-python" },
  { scenario: "ferry", name: "claude" },
])("no estimate is added to the totals of $name, which include subagents", async (file) => {
  const calls = await callsOf(...sampleOf(file));
  expect(calls.some(({ cost }) => cost === undefined)).toBe(true);
  expect(spendOf(anyModel, calls)).toMatchObject({ estimatedCalls: 0, unpricedCalls: 0 });
});

test("Claude's calls after the last total are estimated", async () => {
  const [id, sample] = sampleOf({ scenario: "ferry", name: "claude" });
  const entries = sample.get(id) ?? [];
  const totals = entries.filter(({ key }) => key === "line:cost-state");
  // The last two totals are equal, and each includes the last call.
  const running = entries.filter((entry) => !totals.slice(-2).includes(entry));
  expect(spendOf(anyModel, await callsOf(id, new Map(sample).set(id, running))).estimatedCalls).toBe(1);
});
