/** Whoever has seen a call, the usage of a gateway's recording is what the stand-in model has logged. */

import { create } from "@bufbuild/protobuf";
import { describe, expect, test } from "bun:test";
import { listConversations } from "../../src/answers/list.ts";
import { ListConversationsRequestSchema } from "../../src/gen/converge/ledger/v1/conversations_pb.ts";
import { requestUserOf } from "../../src/readers/formats/otel/span.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { portOf } from "../conversations/contexts-port.ts";
import { recordedWorld, reportOf } from "../usage/reporting.ts";
import { loadRecording, recordingFiles } from "./recordings.ts";
import type { TrueModelCall, Truth } from "./truth.ts";

type Log = Pick<Truth, "turns" | "modelCalls" | "toolCalls">;

/** In dollars for a million tokens, as OpenAI lists them. */
const prices: Readonly<Record<string, { input: number; cached: number; output: number }>> = {
  "gpt-4.1": { input: 2, cached: 0.5, output: 8 },
  "gpt-4.1-mini": { input: 0.4, cached: 0.1, output: 1.6 },
};

function costOf({ model = "", input, cached = 0, output }: TrueModelCall): number {
  const price = prices[model] ?? expect.unreachable();
  return ((input - cached) * price.input + cached * price.cached + output * price.output) / 1e6;
}

function sumOf<Item>(items: readonly Item[], valueOf: (item: Item) => number): number {
  return items.reduce((sum, item) => sum + valueOf(item), 0);
}

test("`user` in an input of MLflow counts only at its gateway", () => {
  const input = { "mlflow.spanInputs": '{"user": "ann"}' };
  const users = [{ ...input, endpoint_id: "e-1", endpoint_name: "support" }, input].map((attributes) =>
    requestUserOf({ record: {}, attributes, resourceAttributes: {} }),
  );
  expect(users).toEqual(["ann", undefined]);
});

describe.each(recordingFiles("gateways"))("$name", (file) => {
  const { head, contexts } = loadRecording<{ log?: Log }>(file);
  const { turns, modelCalls, toolCalls } = head.truth ?? head.log ?? expect.unreachable();
  const answered = modelCalls.filter(({ failed }) => failed !== true);
  const requestCount = answered.length + turns.filter(({ answer }) => answer === undefined).length;

  test("has the calls, failures, tokens and cost of the log", async () => {
    const call = (await recordedWorld(file)).call();
    const report = await reportOf([call]);
    const { totals = expect.unreachable(), models, tools } = report;
    expect({
      conversations: totals.conversations,
      calls: sumOf(models, ({ calls }) => calls),
      failures: sumOf(models, ({ failures }) => failures),
      toolCalls: sumOf(tools, ({ calls }) => calls),
      tokens: [Number(totals.inputTokens), Number(totals.outputTokens)],
    }).toEqual({
      // If no span names the chat, each request is a conversation.
      conversations: head.truth === undefined ? requestCount : 1,
      calls: modelCalls.length,
      failures: modelCalls.length - answered.length,
      toolCalls: toolCalls.length,
      tokens: [sumOf(answered, ({ input }) => input), sumOf(answered, ({ output }) => output)],
    });
    expect(totals.spend?.total).toBeCloseTo(sumOf(answered, costOf), 10);
    expect(await reportOf([{ ...call, catalog: undefined }])).toEqual(report);
    const request = create(ListConversationsRequestSchema, { joinTwins: true });
    const { conversations: rows } = await listConversations(call, request);
    expect(rows).toHaveLength(totals.conversations);
    expect(rows.map(({ user }) => user)).toEqual(rows.map(() => "user-42"));
    expect(sumOf(rows, ({ failures }) => failures)).toBe(sumOf(report.failures, ({ count }) => count));
    if (head.truth !== undefined) expect(totals.outcomes?.turns).toBe(turns.length);
  });

  if (head.truth !== undefined && head.truth.untold?.modelCalls === undefined)
    test("shows the attempts in the order of the log", async () => {
      const conversation = (await readConversation(portOf(contexts), head.context)) ?? expect.unreachable();
      const calls = stepsOf(conversation).filter(({ kind }) => kind === "model");
      expect(calls.map(({ error, tokens }) => (error === undefined ? tokens?.input : "failed"))).toEqual(
        modelCalls.map(({ failed, input }) => (failed === true ? "failed" : input)),
      );
    });
});
