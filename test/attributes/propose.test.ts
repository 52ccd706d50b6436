import { expect, test } from "bun:test";
import { propose } from "../../src/answers/attributes/propose.ts";
import type { AttributeNames } from "../../src/core/attribute-names.ts";
import type { JsonObject } from "../../src/core/json-values.ts";

/** Takes the attributes of each trace's spans, the root first. */
function proposed(traces: readonly (readonly JsonObject[])[], hasSharedIds = false): AttributeNames {
  const records = traces.flatMap((spans, number) =>
    spans.map((attributes, at) => ({
      contextId: `otel/traces/${number}`,
      record: {
        record: { spanId: `${number}-${at}`, parentSpanId: at === 0 ? "" : `${number}-0` },
        attributes,
        resourceAttributes: {},
      },
    })),
  );
  return propose({ records, read: ({ record }) => record, names: {}, hasSharedIds, lacksText: true }).names;
}

const twice = (spansOf: (n: number) => JsonObject[]): JsonObject[][] => [spansOf(1), spansOf(2)];
const knownCall = {
  "gen_ai.operation.name": "chat",
  "gen_ai.request.model": "gpt-4.1",
  "gen_ai.usage.input_tokens": 5,
  "gen_ai.input.messages": '[{"role":"user","content":"A question"}]',
  "gen_ai.output.messages": '[{"role":"assistant","content":"An answer"}]',
};

test("a request, a call and a tool with names of their own", () => {
  const traces = twice((n) => [
    {
      "support.memberId": `m-${n}`,
      "support.threadKey": `5f1c${n}a9e-77`,
      "support.userMessage": `Where is order ${n}?`,
      "support.botReply": `Order ${n} is late.`,
      "http.request.method": "POST",
      "client.address": "10.0.0.1",
    },
    {
      "llm.deployment": "prod-chat",
      "llm.usage.in": 100,
      "llm.usage.out": 9,
      "llm.cached_tokens": 50,
      "llm.system_prompt": "Be brief and kind.",
    },
    { "action.name": "get_order", "action.params": '{"order":1}', "action.result": "It is late." },
  ]);
  expect(proposed(traces)).toEqual({
    user: "support.memberId",
    conversation: "support.threadKey",
    question: "support.userMessage",
    answer: "support.botReply",
    model: "llm.deployment",
    inputTokens: "llm.usage.in",
    outputTokens: "llm.usage.out",
    cachedTokens: "llm.cached_tokens",
    tool: "action.name",
    toolArguments: "action.params",
    toolResult: "action.result",
  });
});

test("in another language: the model and the texts by their values, and never a user", () => {
  const traces = twice((n) => [
    { kunde: `k-${n}`, frage: `Wo ist Paket ${n}?`, antwort: `Paket ${n} kommt morgen.` },
    { modell: "claude-sonnet-4-5" },
  ]);
  expect(proposed(traces)).toEqual({ model: "modell", question: "frage", answer: "antwort" });
});

test("beside a known instrumentation: only the ids, also from JSON", () => {
  const traces = twice((n) => [
    { metadata: JSON.stringify({ customer_id: `c-${n}`, ticket: `t-8f3k2${n}x` }) },
    knownCall,
  ]);
  expect(proposed(traces)).toEqual({ user: "metadata.customer_id", conversation: "metadata.ticket" });
});

test("beside a known instrumentation: the model of other calls, but not one on the span around a known call", () => {
  const ownCall = { "llm.deployment": "support-70b", "llm.tok_in": 100, "llm.tok_out": 9 };
  expect(
    proposed([
      [{}, knownCall],
      [{}, ownCall],
    ]),
  ).toEqual({ model: "llm.deployment", inputTokens: "llm.tok_in", outputTokens: "llm.tok_out" });
  const around = { "llm.deployment": "gpt-4.1" };
  expect(
    proposed([
      [around, knownCall],
      [{}, ownCall],
    ]),
  ).not.toHaveProperty("model");
});

test("an id that unrelated users share is combined with the user, and that of a group chat is not", () => {
  const traces = twice((n) => [{ ...knownCall, "user.id": `u-${n}`, "session.id": "1" }]);
  expect(proposed(traces, true)).toEqual({ conversation: "user.id+session.id" });
  expect(proposed(traces)).toEqual({});
  expect(proposed(twice((n) => [{ ...knownCall, "user.id": `u-${n}`, room: "a8f3-77c1-b" }]))).toEqual({
    conversation: "room",
  });
});

test("a number that two tenants have is combined with the tenant, not with the person", () => {
  const traces = twice((n) => [{ ...knownCall, askedBy: `u-${n}`, customerSlug: `firm-${n}`, chatNo: 17 }]);
  expect(proposed(traces)).toEqual({ user: "askedBy", conversation: "customerSlug+chatNo" });
});

test("an output that other spans than calls have too is no completion", () => {
  const traces = twice((n) => [
    {},
    { "my.model": "gpt-4.1", output: `Answer number ${n}` },
    { output: '{"saved": true}' },
  ]);
  expect(proposed(traces)).toEqual({ model: "my.model" });
});

test("the attributes of other subjects, and names that a shell would read, are not proposed", () => {
  const attributes = {
    "db.user": "postgres",
    "thread.id": 7,
    "device.model.name": "phone",
    "$(x).user": "u",
    "a b.session": "s",
    "user_agent.name": "curl",
  };
  expect(proposed([[attributes]])).toEqual({});
});

test("the text that a model speaks is no question", () => {
  const speech = { "gen_ai.operation.name": "tts", "gen_ai.request.model": "tts-1" };
  const traces = twice((n) => [
    { "conversation.id": `5f1c${n}a9e-77` },
    knownCall,
    { ...speech, text: `Order ${n} is late.` },
  ]);
  expect(proposed(traces)).toEqual({ conversation: "conversation.id" });
});

test("an attribute that is read as the conversation's id is not listed as unknown", () => {
  const attributes = { "gen_ai.conversation.id": "c1", "langfuse.session.id": "c1", "app.plan": "gold" };
  const records = [
    { contextId: "otel/traces/1", record: { record: {}, attributes, resourceAttributes: {} } },
  ];
  const proposal = propose({
    records,
    read: ({ record }) => record,
    names: {},
    hasSharedIds: false,
    lacksText: true,
  });
  expect(proposal.attributes).toEqual(["app.plan"]);
});

test("the usage and the model on a span around a counted call are not proposed", () => {
  const copy = {
    "app.response.usage": '{"input_tokens":5,"output_tokens":2}',
    "app.response.model": "gpt-4.1",
  };
  expect(proposed(twice(() => [copy, knownCall]))).toEqual({});
  expect(proposed(twice(() => [{}, copy, knownCall]))).toMatchObject({ tokens: "app.response.usage" });
});
