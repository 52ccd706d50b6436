/** The reading of single spans, in forms that no recording has. */

import { describe, expect, test } from "bun:test";
import { parsedRepr } from "../../src/readers/formats/otel/python-repr.ts";
import * as caveats from "../../src/readers/formats/otel/span-caveats.ts";
import { contentsOf } from "../../src/readers/formats/otel/span-contents.ts";
import { fieldsOfSpan } from "../../src/readers/formats/otel/span-fields.ts";
import { factsOf } from "../../src/readers/formats/otel/span.ts";
import type { TelemetryRecord } from "../../src/readers/formats/otel/telemetry-record.ts";
import type { JsonObject } from "../../src/core/json-values.ts";
import { conversationIn, linesOf, storedSpans } from "./written-traces.ts";

/** Lists and objects become strings of JSON. */
function written(values: JsonObject): JsonObject {
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => [
      name,
      typeof value === "object" ? JSON.stringify(value) : value,
    ]),
  );
}

function spanOf(attributes: JsonObject, record: JsonObject = {}): TelemetryRecord {
  return { record, attributes: written(attributes), resourceAttributes: {} };
}

function read(attributes: JsonObject, record?: JsonObject) {
  const span = spanOf(attributes, record);
  const contents = contentsOf(span, []);
  const lines = linesOf([...contents.input.messages, ...contents.output.messages]);
  return { ...factsOf(span, 0n), ...contents, lines };
}

const event = (name: string, attributes: JsonObject) => ({ name, attributes: written(attributes) });
const chat = { "gen_ai.operation.name": "chat" };
const inference = { "openinference.span.kind": "LLM" };
const question = { role: "user", content: "Open?" };
const answer = { role: "assistant", content: "Yes." };
const exchange = ["user: Open?", "assistant: Yes."];
const details = "gen_ai.client.inference.operation.details";

describe("a model's call", () => {
  test.each<[string, JsonObject, JsonObject]>([
    [
      "an unknown operation",
      {
        "gen_ai.operation.name": "ask",
        "gen_ai.request.model": "m",
        "gen_ai.input.messages": [question],
        "gen_ai.output": "Yes.",
      },
      {},
    ],
    [
      "a completion",
      { ...inference, "llm.prompts.0.prompt.text": "Open?", "llm.choices.0.completion.text": "Yes." },
      {},
    ],
    [
      "OpenAI's bodies",
      {
        ...inference,
        "input.value": { messages: [question] },
        "output.value": { choices: [{ message: answer }] },
      },
      {},
    ],
    [
      "Gemini's bodies",
      {
        ...inference,
        "input.value": { contents: "Open?" },
        "output.value": { candidates: [{ content: { parts: [{ text: "Yes." }] } }] },
      },
      {},
    ],
    [
      "Bedrock's bodies",
      { ...inference, "input.value": [question], "output.value": { output: { message: answer } } },
      {},
    ],
    [
      "Genkit",
      {
        "genkit:metadata:subtype": "model",
        "genkit:input": { messages: [question] },
        "genkit:output": { message: answer },
      },
      {},
    ],
    [
      "Logfire",
      {
        ...chat,
        events: [
          { "event.name": "gen_ai.user.message", ...question },
          { "event.name": "gen_ai.choice", message: answer },
        ],
      },
      {},
    ],
    [
      "OpenLIT",
      chat,
      {
        events: [
          event("gen_ai.content.prompt", { "gen_ai.prompt": "user: Open?" }),
          event("gen_ai.content.completion", { "gen_ai.completion": "Yes." }),
        ],
      },
    ],
    [
      "several events",
      chat,
      { events: [question, answer].map((one) => event(details, { "gen_ai.input.messages": [one] })) },
    ],
  ])("is read from %s", (_, attributes, record) => {
    expect(read(attributes, record)).toMatchObject({ kind: "llm", lines: exchange, caveats: [] });
  });

  test("has an answer where its history has only a list of tool calls", () => {
    const call = { id: "c1", type: "function", function: { name: "hours", arguments: "{}" } };
    const { input } = read({ ...chat, "gen_ai.prompt": [question, [call, { id: "", type: "" }]] });
    expect(input.messages[1]).toMatchObject({ role: "assistant", parts: [{ id: "c1", name: "hours" }] });
  });

  test("has a tool call once that is written twice", () => {
    const names = ["tool_calls", "contents"].map(
      (list) => `llm.output_messages.0.message.${list}.0.tool_call`,
    );
    const calls = names.flatMap((name) => [
      [`${name}.id`, "1"] as const,
      [`${name}.function.name`, "hours"] as const,
    ]);
    expect(read({ ...inference, ...Object.fromEntries(calls) }).lines).toEqual(["call hours {}"]);
  });

  test("has the result of the provider's own tool", () => {
    const parts = [
      { type: "server_tool_call", id: "1", name: "run", server_tool_call: { code: "1+1" } },
      { type: "server_tool_call_response", id: "1", server_tool_call_response: { value: 2 } },
    ];
    expect(read({ ...chat, "gen_ai.output.messages": [{ parts }] }).lines).toEqual([
      'call run {"code":"1+1"}',
      'result {"value":2}',
    ]);
  });

  test("keeps its choices apart", () => {
    const choices = ["Yes.", "No."].map((content) => ({ content, finish_reason: "stop" }));
    const { lines, otherChoices } = read({ ...chat, "gen_ai.output.messages": choices });
    expect([lines, linesOf(otherChoices)]).toEqual([["assistant: Yes."], ["assistant: No."]]);
  });

  test("has the message of the conventions' exception", () => {
    const events = [event("gen_ai.client.operation.exception", { "exception.message": "busy" })];
    expect(read(chat, { events }).failures).toMatchObject([{ message: "busy" }]);
  });

  test.each<[unknown, string]>([
    [[{ toolResult: { toolUseId: "1", content: [{ text: "9" }] } }], "tool"],
    ["Here is a summary of the conversation to date: hours", "summary"],
    ["For context: [desk] said: Yes.", "notice"],
    ["For context: I work late.", "user"],
  ])("gives %j the role %s", (content, role) => {
    expect(
      read({ ...chat, "gen_ai.input.messages": [{ role: "user", content }] }).input.messages,
    ).toMatchObject([{ role }]);
  });
});

test.each([
  ["is less than the cache", 25, 35, "app", 125],
  ["and the cache make the total", 200, 310, "app", 300],
  ["comes from Bedrock", 200, 210, "opentelemetry.instrumentation.bedrock", 300],
  ["includes the cache", 200, 210, "app", 200],
])("an input that %s counts the cache once", (_, input, total, name, expected) => {
  const counts = {
    input_tokens: input,
    output_tokens: 10,
    total_tokens: total,
    "cache_read.input_tokens": 60,
    "cache_creation.input_tokens": 40,
  };
  const usage = Object.fromEntries(
    Object.entries(counts).map(([part, count]) => [`gen_ai.usage.${part}`, count]),
  );
  const span = spanOf({ ...chat, ...usage }, { scope: { name } });
  expect(factsOf(span, 0n).tokens).toEqual({ input: expected, output: 10, cached: 60, cacheWritten: 40 });
  expect(fieldsOfSpan(span)).toContainEqual(["span.total_tokens", `${expected + 10}`]);
});

describe("a caveat", () => {
  test("comes with JSON that is cut anywhere, which is never the user's words", () => {
    const whole = JSON.stringify([question, answer]);
    for (let length = 3; length < whole.length; length += 1) {
      const cut = read({ ...chat, "gen_ai.input.messages": whole.slice(0, length) });
      const complete = whole.slice(0, length).split("}").length - 1;
      expect(cut).toMatchObject({
        lines: [...exchange.slice(0, complete), "data: "],
        caveats: [caveats.cutValue],
      });
    }
  });

  test("comes with dropped attributes, and the request stands in for them", () => {
    const attributes = {
      ...inference,
      "input.value": { messages: [question, answer] },
      "llm.input_messages.0.message.role": "user",
    };
    expect(read(attributes, { droppedAttributesCount: 9 })).toMatchObject({
      lines: exchange,
      caveats: [caveats.droppedAttributes],
    });
  });

  test("comes with a message that has lost its role, which is not given to the user", () => {
    const attributes = { ...inference, "llm.input_messages.3.message.content": "Yes." };
    expect(read(attributes, { droppedAttributesCount: 9 })).toMatchObject({
      lines: [],
      caveats: [caveats.droppedAttributes],
    });
  });

  test("comes with a span that is only the start of a call", () => {
    expect(read(inference, { name: "backend.chat.start-3" }).caveats).toEqual([caveats.spansOfPhases]);
  });

  test.each<[JsonObject, string[], keyof typeof caveats]>([
    [{ ...inference, "input.value": "__REDACTED__" }, [], "redactedValue"],
    [{ ...inference, "input.value": { messages: ["Message(role='user')"] } }, ["data: "], "unknownRequest"],
    [{ ...chat, "gen_ai.input.messages": [question, answer, "[…3 more items]"] }, exchange, "shortenedValue"],
    [{ "desk.sent": [question], "desk.got": answer }, exchange, "unknownDialect"],
    [{ "desk.prompt": "Open?", "desk.reply": "Yes." }, exchange, "unknownDialect"],
    [{ ...chat, "desk.prompt": "Open?", "desk.reply": "Yes." }, exchange, "unknownDialect"],
  ])("comes with %j", (attributes, lines, name) => {
    expect(read(attributes)).toMatchObject({ kind: "llm", lines, caveats: [{ ...caveats }[name]] });
  });

  test("names the setting that has redacted an image, and none for an image that is recorded", () => {
    const withImage = (url: string): JsonObject => ({
      ...inference,
      "llm.input_messages.0.message.role": "user",
      "llm.input_messages.0.message.contents.0.message_content.type": "image",
      "llm.input_messages.0.message.contents.0.message_content.image.image.url": url,
    });
    expect(read(withImage("__REDACTED__")).caveats).toEqual([caveats.redactedFile]);
    expect(read(withImage("https://example.com/a.png")).caveats).toEqual([]);
  });

  test.each<JsonObject>([
    { "http.request.body": { name: "desk", role: "user" }, "http.response.body": "ok" },
    { "device.model": "phone", "form.input": "3 chairs" },
    { "db.query.text": "SELECT 1" },
  ])("does not come with other work: %j", (attributes) => {
    expect(read(attributes)).toMatchObject({ kind: "other", lines: [], caveats: [] });
  });
});

test.each<[unknown, string[]]>([
  ["Open?", ["user: Open?"]],
  [{ args: ["Open?", 3], kwargs: {} }, ["user: Open?"]],
  [{ args: ["chat-1"], kwargs: { question: "Open?" } }, ["user: Open?"]],
  [{ inputs: { messages: [["user", "Open?"]] }, kwargs: {} }, ["user: Open?"]],
  [{ args: ["chat-1", "Open?"], kwargs: {} }, []],
  [{ order: "A-7" }, []],
  ["StartEvent(text='Open?')", []],
])("the input %j of a function gives %j", (input, lines) => {
  expect(read({ "langfuse.observation.input": input }).lines).toEqual(lines);
});

test.each([
  ["GraphInterrupt(())", "", "waiting", false],
  ["denied", "Tool execution was not approved.", "rejected", false],
  ["timeout", "", undefined, true],
])("a tool that ends with the error %s and the result %j is %s", (message, result, toolState, isError) => {
  const tool = { "gen_ai.tool.name": "refund", "gen_ai.tool.call.result": result };
  expect(read(tool, { status: { code: 2, message } })).toMatchObject({ toolState, isError });
});

test("Spring AI's tools and conversations are read", () => {
  const tool = {
    "spring.ai.kind": "tool_call",
    "spring.ai.tool.definition.name": "hours",
    "spring.ai.tool.call.result": '"late"',
  };
  expect(read(tool)).toMatchObject({ kind: "tool", tool: "hours", output: { value: "late" } });
  expect(fieldsOfSpan(spanOf({ "spring.ai.chat.client.conversation.id": "7" }))).toContainEqual([
    "span.conversation",
    "7",
  ]);
});

test("a guardrail has the kind `other` in searches", () => {
  const span = spanOf({ "openinference.span.kind": "GUARDRAIL" });
  expect([factsOf(span, 0n).kind, new Map(fieldsOfSpan(span)).get("span.kind")]).toEqual([
    "guardrail",
    "other",
  ]);
});

test.each([
  ["desk", 0],
  ["kitchen", 1],
])("a conversation of the projects desk and %s has %d caveats", async (other, count) => {
  const attributes = { ...inference, "session.id": "chat", "input.value": "Open?", "output.value": "Yes." };
  const spans = ["desk", other].map((project, at) => ({
    id: at + 1,
    trace: at + 1,
    attributes,
    resource: { "openinference.project.name": project },
  }));
  expect((await conversationIn(await storedSpans(spans), "otel/shop/chat")).caveats).toHaveLength(count);
});

describe("an object that Python has printed", () => {
  test("gives its fields", () => {
    const text = String.raw`A(_role=<R.U: 'user'>, text='it\'s\n\xe9\\n', no=None, at=date(1, 2), n=(-1.5,), d={'k': {True}})`;
    expect(parsedRepr(text)).toEqual({
      role: "user",
      text: "it's\né\\n",
      at: "date(1, 2)",
      n: [-1.5],
      d: { k: [true] },
    });
  });

  test("stays a text if it is cut, too deep, or the start of a sentence", () => {
    for (const text of ["A(b='c", "A(b=[1,", "A(b=".repeat(9999), "Point(x=1) fails"])
      expect(parsedRepr(text)).toBe(text);
  });

  test("stays the answer if it is no response", () => {
    expect(read({ ...inference, "output.value": "Point(x=1)" }).lines).toEqual(["assistant: Point(x=1)"]);
  });
});
