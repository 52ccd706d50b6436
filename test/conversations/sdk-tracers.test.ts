/** The tracers of models' SDKs in the variants that no recording has: without a span around the turn, at the same time, or failed. */

import { create } from "@bufbuild/protobuf";
import { describe, expect, test } from "bun:test";
import { listConversations } from "../../src/answers/list.ts";
import { lacksOf } from "../../src/answers/senders/lacks.ts";
import { ListConversationsRequestSchema } from "../../src/gen/converge/ledger/v1/conversations_pb.ts";
import type { Conversation } from "../../src/readers/conversation.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { type Step, stepsOf } from "../../src/readers/steps.ts";
import { catalogWorld } from "../catalog/catalog-world.ts";
import { appendEntries } from "../catalog/fresh-reading.ts";
import { comparedFacts } from "../recordings/truth.ts";
import { contextsOf, type RecordedSpan, recordedSpans, withAttributes } from "./altered-recordings.ts";
import { portOf } from "./contexts-port.ts";
import { conversationIn, linesOf, storedSpans, traceContext } from "./written-traces.ts";

const chat = "otel/shop/chat-7";

function read(spans: readonly RecordedSpan[], id = chat): Promise<Conversation> {
  return conversationIn(contextsOf(spans), id);
}

function readTraceOf(spans: readonly RecordedSpan[]): Promise<Conversation> {
  return read(spans, `otel/traces/${spans[0]?.traceId}`);
}

function modelCallsOf(conversation: Conversation | undefined): Step[] {
  return conversation === undefined ? [] : stepsOf(conversation).filter(({ kind }) => kind === "model");
}

function millisecondsBetween(first: RecordedSpan, last: RecordedSpan): number {
  return Number((BigInt(last.endTimeUnixNano) - BigInt(first.startTimeUnixNano)) / 1000n) / 1000;
}

function firstTrace(name: string): RecordedSpan[] {
  const { spans } = recordedSpans(name);
  return spans.filter(({ traceId }) => traceId === spans[0]?.traceId);
}

describe("Logfire's streams", () => {
  const none = (): never => expect.unreachable();
  const [turn = none(), request = none(), outcome = none(), , , judge = none(), verdict = none()] =
    firstTrace("openai-sdk+logfire+stream");

  test.each([
    "openai-sdk+logfire+stream",
    "openai-sdk+logfire+responses+stream",
    "anthropic-sdk+logfire+stream",
  ])("%s has no notice of tokens, and no abandoned answer", async (name) => {
    const { caveats, messages } = await read(recordedSpans(name).spans);
    expect(caveats.filter(({ affectsSums }) => affectsSums)).toEqual([]);
    expect(messages.filter(({ dropped }) => dropped !== undefined)).toEqual([]);
  });

  test("a call lasts from its request to the end of its stream, also without tokens", async () => {
    const attributes = Object.entries(outcome.attributes).filter(([name]) => !name.includes("usage"));
    for (const last of [outcome, { ...outcome, attributes: Object.fromEntries(attributes) }]) {
      const calls = modelCallsOf(await read([turn, request, last]));
      expect(calls.map(({ durationMs }) => durationMs)).toEqual([millisecondsBetween(request, outcome)]);
    }
  });

  test("streams that run at the same time keep their own requests", async () => {
    const early = { ...judge, startTimeUnixNano: `${BigInt(request.startTimeUnixNano) + 1n}` };
    const calls = modelCallsOf(await read([turn, request, early, outcome, verdict]));
    expect(calls.map(({ tokens, durationMs }) => [tokens?.input, durationMs])).toEqual([
      [1101, millisecondsBetween(request, outcome)],
      [1309, millisecondsBetween(early, verdict)],
    ]);
  });

  test("a stream that has not ended is a call with its question", async () => {
    const conversation = await read([turn, request]);
    expect(linesOf(conversation.messages)).toContain("user: Where are orders 7 and 8?");
    expect(modelCallsOf(conversation)).toHaveLength(1);
  });

  test("a stream that breaks is one failed call", async () => {
    const broken = {
      ...outcome,
      attributes: request.attributes,
      status: { code: 2, message: "connection lost" },
    };
    const calls = modelCallsOf(await read([turn, request, broken]));
    expect(calls.map(({ status }) => status)).toEqual(["error"]);
  });

  test("without a span around them, the two traces have one call, which lasts as long as the stream", async () => {
    const contexts = contextsOf(
      [request, outcome].map((span) => ({
        ...span,
        traceId: span.spanId.repeat(2),
        parentSpanId: undefined,
      })),
    );
    const ids = [request, outcome].map(({ spanId }) => `otel/traces/${spanId.repeat(2)}`);
    const conversations = await Array.fromAsync(ids, (id) => readConversation(portOf(contexts), id));
    const [call, ...others] = conversations.flatMap(modelCallsOf);
    expect(others).toEqual([]);
    expect(call?.tokens?.input).toBe(1101);
    expect(call?.durationMs).toBeCloseTo(1000 * Number(outcome.attributes["duration"]), 2);
  });
});

test.each([
  ["tool calls", 1],
  ["a text", 4],
])(
  "of the two traces of Logfire's stream beside Anthropic's span, the one with %s is listed",
  async (_, from) => {
    const none = (): never => expect.unreachable();
    const [request = none(), own = none(), outcome = none()] = firstTrace(
      "anthropic-sdk+logfire+stream",
    ).slice(from);
    const traceId = outcome.spanId.repeat(2);
    const world = catalogWorld();
    const spans = [
      { ...request, parentSpanId: undefined },
      own,
      { ...outcome, traceId, parentSpanId: undefined },
    ];
    for (const [id, entries] of contextsOf(spans)) await appendEntries(world.ledger, id, entries);
    const list = create(ListConversationsRequestSchema, { joinTwins: true, limit: 10 });
    const { conversations } = await listConversations(world.call(), list);
    expect(conversations.map(({ id }) => id)).toEqual([`otel/traces/${traceId}`]);
  },
);

describe("Anthropic's own spans", () => {
  const [turn = expect.unreachable(), call = expect.unreachable()] = firstTrace("anthropic-sdk");

  test("a request that only counts tokens is no call of a model", async () => {
    const kept = /^(?:server|url|http)\.|^gen_ai\.(?:provider\.name|request\.model)$/;
    const attributes = Object.fromEntries(
      Object.entries(call.attributes).filter(([name]) => kept.test(name)),
    );
    const count = { ...call, name: "anthropic.messages.count_tokens", spanId: "c".repeat(16), attributes };
    expect(modelCallsOf(await read([turn, count, call]))).toHaveLength(1);
  });

  test("the tier and the tokens that are cached for an hour are read", async () => {
    const billed = withAttributes(call, {
      "anthropic.response.service_tier": "priority",
      "anthropic.usage.cache_creation.ephemeral_1h_input_tokens": 150,
    });
    const [step] = modelCallsOf(await read([turn, billed]));
    expect(step?.tokens).toMatchObject({ tier: "priority", extras: { writtenForAnHour: 150 } });
  });
});

describe("OpenLLMetry's Responses", () => {
  test.each(["openai-sdk+openllmetry+responses", "openai-sdk+openllmetry+responses+chained+stream"])(
    "%s gives each result to its call if tools have no spans",
    async (name) => {
      const { spans, truth } = recordedSpans(name);
      const conversation = await read(spans.filter((span) => !span.name.endsWith(".tool")));
      const untold = { ...truth.untold, toolFailures: "" };
      const { read: facts, expected } = comparedFacts(conversation, { ...truth, untold });
      expect(facts).toEqual(expected);
      expect(linesOf(conversation.messages).filter((line) => line.startsWith("result"))).toEqual([
        'result "lost on Monday"',
        'result "delivered on Friday"',
        'result "Error: the gateway is down"',
      ]);
      expect(stepsOf(conversation).filter(({ status }) => status === "pending")).toEqual([]);
    },
  );
});

describe("an exception in a span with the status OK", () => {
  test.each(["openai-sdk+langsmith+crash", "anthropic-sdk+langsmith", "langchain+langsmith"])(
    "is a failure in %s",
    async (name) => {
      const { spans, truth } = recordedSpans(name);
      const conversation = await read(spans.map((span) => ({ ...span, status: { code: 1 } })));
      const { read: facts, expected } = comparedFacts(conversation, truth);
      expect(facts).toEqual(expected);
      expect(linesOf(conversation.messages).join()).not.toContain('{"output":null}');
    },
  );

  test.each([
    ["True", "error"],
    ["False", "ok"],
  ])("of another tracer with exception.escaped=%s has the status %s", async (escaped, status) => {
    const attributes = { "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "refund" };
    const events = [
      { name: "exception", attributes: { "exception.message": "down", "exception.escaped": escaped } },
    ];
    const conversation = await conversationIn(
      await storedSpans([{ id: 1, attributes, events }]),
      traceContext(1),
    );
    expect(stepsOf(conversation)).toMatchObject([{ kind: "tool", status }]);
  });
});

describe("OpenLIT", () => {
  const spans = firstTrace("openlit");

  test("its cost of 0 is no cost, unlike that of another instrumentation", async () => {
    const costOf = async (own: RecordedSpan[]): Promise<unknown> => modelCallsOf(await read(own))[0]?.cost;
    expect(await costOf(spans)).toBeUndefined();
    expect(await costOf(spans.map((span) => ({ ...span, scope: { name: "app" } })))).toBe(0);
  });

  test.each(["openlit.instrumentation.bedrock", "opentelemetry.instrumentation.botocore.bedrock-runtime"])(
    "%s leaves the cache out of the input too",
    async (name) => {
      const [call] = modelCallsOf(await read(spans.map((span) => ({ ...span, scope: { name } }))));
      expect(call?.tokens?.input).toBe(1101);
    },
  );
});

test.each([
  [{ error: "the store is down" }, "error"],
  [{ error: null }, "ok"],
  [{ error: "late", order: 7 }, "ok"],
])("a tool with the result %j in a model's input has the status %s", async (response, status) => {
  const asked = {
    role: "assistant",
    parts: [{ type: "tool_call", id: "1", name: "find_order", arguments: {} }],
  };
  const told = { role: "user", parts: [{ type: "tool_call_response", id: "1", response }] };
  const question = { role: "user", content: "Where is order 7?" };
  const call = { "gen_ai.operation.name": "chat", "gen_ai.input.messages": JSON.stringify([question]) };
  const contexts = await storedSpans([
    { id: 1, attributes: { ...call, "gen_ai.output.messages": JSON.stringify([asked]) } },
    { id: 2, attributes: { ...call, "gen_ai.input.messages": JSON.stringify([question, asked, told]) } },
  ]);
  const steps = stepsOf(await conversationIn(contexts, traceContext(1)));
  expect(steps.filter(({ kind }) => kind === "tool")).toMatchObject([{ status }]);
});

describe("MLflow", () => {
  const [tagged = expect.unreachable(), call = expect.unreachable()] = firstTrace("openai-sdk+mlflow");
  const turn = withAttributes(tagged, {
    "mlflow.traceTag.session_id": undefined,
    "mlflow.traceTag.user_id": undefined,
  });

  test("a user that the application sets on a span loses its quotes, and a stored session keeps them", async () => {
    const named = withAttributes(turn, { "user.id": '"user-42"', "session.id": '"chat-7"' });
    expect((await read([named, call], 'otel/shop/"chat-7"')).user).toBe("user-42");
  });

  test("the cost that it has calculated is read", async () => {
    const cost = JSON.stringify({ input_cost: 0.002, output_cost: 0.0005, total_cost: 0.0025 });
    const calls = modelCallsOf(await readTraceOf([turn, withAttributes(call, { "mlflow.llm.cost": cost })]));
    expect(calls).toMatchObject([{ model: "gpt-4.1", cost: 0.0025 }]);
  });

  test("a trace whose only call has failed lacks no tokens, although its history has answers", async () => {
    const failed = recordedSpans("openai-sdk+mlflow").spans.filter(
      (span) => span.name === "Completions" && JSON.stringify(span).includes("has refused"),
    );
    const conversation = await readTraceOf(failed);
    expect(linesOf(conversation.messages)).toContain("assistant: You can. Shall I refund it?");
    expect(lacksOf(conversation, { tokens: "record them" }, false).map(({ kind }) => kind)).not.toContain(
      "tokens",
    );
  });

  test("the thread in the plain metadata of another tracer names no conversation", () => {
    const resource = { attributes: { "service.name": "shop" } };
    const spans = firstTrace("langchain+mlflow");
    expect(contextsOf(spans).has(chat)).toBe(true);
    expect(contextsOf(spans.map((span) => ({ ...span, resource }))).has(chat)).toBe(false);
  });
});

describe("the user in a request of LiteLLM", () => {
  const [call = expect.unreachable()] = firstTrace("litellm").filter(
    ({ name }) => name === "litellm_request",
  );
  const usersOf = async (
    outer: Record<string, unknown>,
    inner: Record<string, unknown>,
  ): Promise<unknown> => {
    const root = { ...call, name: "turn", spanId: "a".repeat(16), attributes: outer };
    return (await read([root, { ...withAttributes(call, inner), parentSpanId: root.spanId }])).users;
  };

  test("gives way to the user of a span around it", async () => {
    expect(await usersOf({}, {})).toEqual(["user-42"]);
    expect(await usersOf({ "user.id": "user-7" }, {})).toEqual(["user-7"]);
  });

  test("is the proxy's end user, and never the owner of its key", async () => {
    const key = { "llm.user": undefined, "metadata.user_api_key_user_id": "operator" };
    expect(await usersOf({}, key)).toEqual([]);
    expect(await usersOf({}, { ...key, "metadata.user_api_key_end_user_id": "user-9" })).toEqual(["user-9"]);
    expect(await usersOf({}, { ...key, "litellm.end_user.id": "user-9" })).toEqual(["user-9"]);
  });
});
