/** Turns with a tool, as frameworks outside the recordings trace them. */

import { expect, test } from "bun:test";
import { notRecordedTextFor } from "../../src/cli/notices.ts";
import type { Conversation } from "../../src/readers/conversation.ts";
import { unknownDialect } from "../../src/readers/formats/otel/span-caveats.ts";
import { summaryOf } from "../../src/readers/summary.ts";
import { bike, chatOf, dog, forBike, forDog, rules } from "./span-trees.ts";
import { conversationIn, linesOf, storedSpans, type WrittenSpan } from "./written-traces.ts";

const [asked, result] = ['{"item":"bike"}', "three euros"];
const toolLines = [`call price ${asked}`, `result "${result}"`];

async function read(spans: WrittenSpan[], shared: object = { "session.id": "chat" }): Promise<Conversation> {
  const named = spans.map((span) => ({ ...span, attributes: { ...shared, ...span.attributes } }));
  return await conversationIn(await storedSpans(named), "otel/shop/chat");
}

const serialized = {
  lc: 1,
  type: "constructor",
  id: ["langchain_core", "messages", "ToolMessage"],
  kwargs: { status: "success", content: result, tool_call_id: "call_1", name: "price" },
};
const laminarTool = {
  "lmnr.span.type": "TOOL",
  "tool.name": "price",
  "lmnr.span.input": asked,
  "lmnr.span.output": JSON.stringify(result),
};

test.each<[string, Record<string, unknown>]>([
  [
    "LangChain.js",
    {
      "openinference.span.kind": "TOOL",
      "tool.name": "price",
      "input.value": asked,
      "output.value": JSON.stringify({ output: serialized }),
    },
  ],
  ["Laminar", laminarTool],
  [
    "Genkit Go",
    {
      "genkit:type": "action",
      "genkit:metadata:subtype": "tool.v2",
      "genkit:name": "price",
      "genkit:input": asked,
      "genkit:output": JSON.stringify({ output: result }),
    },
  ],
])("a tool of %s shows its arguments and its bare result", async (_, attributes) => {
  expect(linesOf((await read([{ id: 1, attributes }])).messages)).toEqual(toolLines);
});

test("Laminar's properties name the conversation and the user", async () => {
  const chat = await read([{ id: 1, attributes: laminarTool }], {
    "lmnr.association.properties.session_id": "chat",
    "lmnr.association.properties.user_id": "u-1",
  });
  expect(
    JSON.stringify(summaryOf(chat), (_, value: unknown) => (typeof value === "bigint" ? 0 : value)),
  ).toContain('"u-1"');
});

test("a turn of VoltAgent has the usage of its agent once, and its tool", async () => {
  const spans = [
    {
      id: 1,
      end: 9,
      attributes: {
        "ai.model.name": "small-1",
        input: bike,
        output: forBike,
        "usage.prompt_tokens": 719,
        "usage.completion_tokens": 56,
      },
    },
    {
      id: 2,
      end: 8,
      parent: 1,
      attributes: {
        "span.type": "llm",
        "llm.model": "small-1",
        "llm.usage.prompt_tokens": 407,
        "llm.usage.completion_tokens": 26,
      },
    },
    {
      id: 3,
      parent: 1,
      attributes: {
        "span.type": "tool",
        "tool.name": "price",
        "tool.call.id": "call_1",
        input: asked,
        output: result,
      },
    },
  ];
  const { messages } = await read(
    spans.map((span) => ({ ...span, scope: "@voltagent/core" })),
    { "session.id": "chat", "entity.type": "agent" },
  );
  expect(linesOf(messages)).toEqual([`user: ${bike}`, ...toolLines, `assistant: ${forBike}`]);
  expect(messages.flatMap(({ tokens }) => tokens ?? [])).toMatchObject([{ input: 719, output: 56 }]);
});

test("Spring AI's joined prompts give the questions, and a call without text has asked for the tool after it", async () => {
  const call = (prompt: string[], completion: string, finish: string) => ({
    "gen_ai.operation.name": "chat",
    "gen_ai.prompt": [rules, ...prompt].join("\n"),
    "gen_ai.completion": completion,
    "gen_ai.response.finish_reasons": `["${finish}"]`,
  });
  const client = { "spring.ai.kind": "chat_client" };
  const question = `Thanks.\n${bike}`;
  const spans = [
    { id: 1, end: 3, attributes: client },
    { id: 2, parent: 1, attributes: call([dog], forDog, "STOP") },
    { trace: 2, id: 4, end: 9, attributes: client },
    { trace: 2, id: 5, parent: 4, attributes: call([dog, forDog, question], "", "TOOL_CALLS") },
    {
      trace: 2,
      id: 6,
      parent: 4,
      attributes: {
        "spring.ai.kind": "tool_call",
        "spring.ai.tool.definition.name": "price",
        "spring.ai.tool.call.arguments": asked,
        "spring.ai.tool.call.result": result,
      },
    },
    { trace: 2, id: 7, parent: 4, attributes: call([dog, forDog, question, "", ""], forBike, "STOP") },
  ];
  const chat = await read(spans.map((span) => ({ ...span, scope: "org.springframework.boot" })));
  expect(chatOf(chat)).toEqual([dog, forDog, question, forBike]);
  expect(linesOf(chat.messages.filter(({ role }) => role !== "prompt")).slice(-3)).toEqual([
    ...toolLines,
    `assistant: ${forBike}`,
  ]);
  expect(chat.caveats?.map(({ text }) => text)).toEqual([expect.stringContaining("the question is a guess")]);
});

test("no setting is advised for spans of no known instrumentation", () => {
  expect(notRecordedTextFor([unknownDialect.text])).toContain("proposes names");
  expect(notRecordedTextFor([unknownDialect.text, ""])).toContain("CAPTURE_MESSAGE_CONTENT");
});
