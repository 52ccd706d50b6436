/** The calls that were stopped, and their allowance. */

import { expect, test } from "bun:test";
import type { StopAllowance, UsageReport } from "../../src/gen/converge/ledger/v1/usage_pb.ts";
import type { PlacedMessage } from "../../src/readers/conversation.ts";
import { stopped } from "../../src/readers/formats/ai-sdk/facts.ts";
import { interruptedTurn, stopNoticeOf } from "../../src/readers/formats/response/failure-texts.ts";
import { type Message, noticeOf } from "../../src/readers/message.ts";
import { pricerOf } from "../../src/readers/prices/pricer-of.ts";
import type { StepRow } from "../../src/readers/rows/step-rows.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { callWith, noonMs, step } from "./made-rows.ts";
import { reportOf } from "./reporting.ts";

const words = { kind: "text", text: "Well" } as const;
const question = { role: "user", parts: [words] };
const answer = { role: "assistant", parts: [words], messageId: "a" };
const stoppedAnswer = { ...answer, parts: [words, stopped] };
const bareStop = { ...answer, parts: [stopped] };
const tokens = { input: 100, output: 10 };

test.each<[string, Message[], string[]]>([
  ["an answer with the notice", [stoppedAnswer], ["model"]],
  ["an answer that has its tokens", [{ ...stoppedAnswer, tokens }], []],
  ["zeros in place of tokens", [{ ...stoppedAnswer, tokens: { input: 0, output: 0 } }], ["model"]],
  [
    "the steps of one answer",
    [
      { ...answer, responseId: "1" },
      { ...stoppedAnswer, responseId: "2" },
    ],
    ["model", "model"],
  ],
  [
    "a cancellation",
    [{ ...answer, parts: noticeOf(stopNoticeOf("CancelledError")).parts, model: "m" }],
    ["model"],
  ],
  ["an interrupted turn", [answer, noticeOf(interruptedTurn)], ["model"]],
  ["an interruption after a whole answer", [{ ...answer, finish: "stop" }, noticeOf(interruptedTurn)], []],
  ["a stop before the first word", [bareStop], ["user"]],
  ["the same after another answer", [{ ...answer, messageId: "b" }, bareStop], ["user"]],
  ["an answer without a stop", [answer], []],
])("the stopped steps of %s", (_, answers, kinds) => {
  const messages = [question, ...answers].map((message, at): PlacedMessage => ({
    ...message,
    contextId: "chat",
    sequence: BigInt(at),
  }));
  const steps = stepsOf({ source: "plain", messages });
  expect<string[]>(steps.filter(({ isStopped }) => isStopped).map(({ kind }) => kind)).toEqual(kinds);
});

const pricer = await pricerOf({ version: 0, byModel: new Map(), list: undefined });
const hourMs = 3_600_000;

/** The period begins at noon. */
function reportOn(...chats: StepRow[][]): Promise<UsageReport> {
  const call = callWith(...chats.map((steps) => ({ steps: [step("user", 0), ...steps] })));
  const during = `${new Date(noonMs).toISOString()}..`;
  return reportOf([{ ...call, prices: { load: () => Promise.resolve(pricer) } }], { during });
}

const stop = (model?: string): StepRow => step("model", 1, { isStopped: true, model });
const earlier = (model: string, values: Partial<StepRow> = {}): StepRow =>
  step("model", -hourMs, { model, tokens, ...values });
const answered = (model: string): StepRow => step("model", 1, { model, tokens });

// For a million tokens in and out, gpt-4o costs $2.50 and $10, and gpt-4o-mini $0.15 and $0.60.
test.each<[string, StepRow[][], Partial<Omit<StopAllowance, "$typeName">>]>([
  ["its own model", [[earlier("gpt-4o-mini"), stop("gpt-4o")]], { cost: 0.13, tokens: 28_000n }],
  ["its chat's model", [[earlier("gpt-4o-mini"), stop()], [answered("gpt-4o")]], { cost: 0.0078 }],
  ["the period's dearest model", [[stop()], [answered("gpt-4o")], [answered("gpt-4o-mini")]], { cost: 0.13 }],
  ["no model", [[stop()], [stop()]], { cost: 1.8, stops: 2, callsWithoutTokens: 2 }],
  [
    "a long history",
    [[earlier("gpt-4o", { tokens: { input: 45_000, output: 5000 } }), stop()]],
    { cost: 0.35, tokens: 110_000n },
  ],
  ["a model with reported costs", [[earlier("support-7b", { cost: 0.01 }), stop()]], { cost: 0.9 }],
  ["a model without a price", [[stop("support-7b")]], { cost: 0, unpricedModels: ["support-7b"] }],
  ["such a model in its chat", [[earlier("support-7b"), stop()]], { unpricedModels: ["support-7b"] }],
  [
    "no recorded call",
    [[earlier("gpt-4o"), step("user", 1, { isStopped: true })]],
    { cost: 0.13, stops: 1, callsWithoutTokens: 0 },
  ],
])("the allowance of a stop with %s", async (_, chats, allowance) => {
  const { totals } = await reportOn(...chats);
  expect(totals?.stopAllowance).toMatchObject({ unpricedModels: [], ...allowance });
});

test("a stop adds to no sum, and still counts as a call without a price or tokens", async () => {
  const { totals, previous } = await reportOn([answered("gpt-4o"), stop("gpt-4o")]);
  expect(totals).toMatchObject({
    spend: { total: 0.00035, calls: 2, unpricedCalls: 1, stoppedCalls: 1 },
    inputTokens: 100n,
    callsWithoutTokens: 1,
  });
  expect(previous?.stopAllowance).toBeUndefined();
});
