/** Spans of LangSmith and Langfuse in forms that the recorded chats do not have. */

import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { conversationIdOf } from "../../src/readers/members.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { portOf } from "../conversations/contexts-port.ts";
import { conversationIn, linesOf, storedSpans, traceContext } from "../conversations/written-traces.ts";

const chat = "otel/shop/chat";

function generation(members: Record<string, unknown>): Record<string, unknown> {
  const named = Object.entries({ "metadata.thread_id": "chat", ...members });
  return {
    ...Object.fromEntries(
      named.map(([name, value]) => [`langfuse.observation.${name}`, JSON.stringify(value)]),
    ),
    "langfuse.observation.type": "generation",
  };
}

const run = (input: unknown, output: unknown, kind = "llm") => ({
  "langsmith.span.kind": kind,
  "langsmith.metadata.thread_id": "chat",
  "gen_ai.operation.name": "chat",
  "gen_ai.prompt": JSON.stringify(input),
  "gen_ai.completion": JSON.stringify(output),
});

async function read(...all: Record<string, unknown>[]) {
  return await conversationIn(
    await storedSpans(all.map((attributes, at) => ({ id: at + 1, attributes }))),
    chat,
  );
}

test.each([
  { input: 6, input_cache_read: 4, output: 1, output_reasoning: 2, total: 13 },
  { input_tokens: 6, cache_read_input_tokens: 4, output_tokens: 3 },
  { input_tokens: 10, input_tokens_details: { cached_tokens: 4 }, output_tokens: 3 },
])("Langfuse's usage %j is summed", async (usage_details) => {
  const [step] = stepsOf(
    await read(generation({ usage_details, cost_details: { input: 0.25, output: 0.5 } })),
  );
  expect(step).toMatchObject({ tokens: { input: 10, output: 3, cached: 4 }, cost: 0.75 });
});

const text = (type: string) => [{ type, text: "b" }];
test.each([
  [
    "Anthropic",
    run(
      { system: "s", messages: [{ role: "user", content: "a" }] },
      { role: "assistant", content: text("text") },
    ),
  ],
  [
    "OpenAI's Responses API",
    run(
      { instructions: "s", input: "a" },
      { id: "resp_1", output: [{ role: "assistant", content: text("output_text") }] },
    ),
  ],
  [
    "a graph without a traced model",
    run(
      {
        messages: [
          ["system", "s"],
          ["user", "a"],
        ],
      },
      { messages: [{ type: "ai", content: "b" }] },
      "chain",
    ),
  ],
])("the messages of %s are read", async (_, attributes) => {
  expect(linesOf((await read(attributes)).messages)).toEqual(["system: s", "user: a", "assistant: b"]);
});

test("a prompt template is no call of a model", async () => {
  const steps = stepsOf(await read(run({}, {}, "prompt"), run({ prompts: ["a"] }, "b")));
  expect(steps.map(({ kind }) => kind)).toEqual(["user", "model"]);
});

test.each([
  ["GraphInterrupt((Interrupt(value={'approve': 30}, id='e6dd'),))", ['result "done"']],
  ["ParentCommand(Command(goto='other'))", ['result "done"']],
  ["TimeoutError('late')", ["error \"TimeoutError('late')\"", "call refund {}", 'result "done"']],
])("a tool that ends with %s, and then runs again", async (thrown, lines) => {
  const tool = { ...run({}, "done", "tool"), "gen_ai.tool.name": "refund" };
  const events = [{ name: "exception", attributes: { "exception.message": thrown } }];
  const contexts = await storedSpans([
    { id: 1, error: thrown, events, attributes: { ...tool, "gen_ai.completion": "{}" } },
    { id: 2, trace: 2, attributes: tool },
  ]);
  expect(linesOf((await conversationIn(contexts, chat)).messages)).toEqual(["call refund {}", ...lines]);
});

test("any input, output and usage are read as a call", async () => {
  const names = fc.constantFrom(
    "messages",
    "generations",
    "choices",
    "input",
    "output",
    "message",
    "role",
    "content",
    "args",
  );
  const value = fc.oneof(fc.jsonValue(), fc.anything({ key: names, maxDepth: 4 }));
  await fc.assert(
    fc.property(value, value, value, async (input, output, usage_details) => {
      const steps = stepsOf(
        await read(generation({ input, output, usage_details, "model.name": "small-1" })),
      );
      expect(steps.some(({ kind }) => kind === "model")).toBe(true);
    }),
    { numRuns: 100 },
  );
});

test("a trace that 0.3.0 has stored stays a conversation of its own when its thread continues", async () => {
  const contexts = await storedSpans([1, 2].map((id) => ({ id, trace: id, attributes: run("a", `b${id}`) })));
  contexts.get(chat)?.shift();
  const ids = await Promise.all([1, 2].map((id) => conversationIdOf(portOf(contexts), traceContext(id))));
  expect(ids).toEqual([traceContext(1), chat]);
  expect(linesOf((await conversationIn(contexts, traceContext(1))).messages)).toEqual([
    "user: a",
    "assistant: b1",
  ]);
});

test("a conversation that is named around a graph keeps the graph's spans", async () => {
  const contexts = await storedSpans([
    { id: 1, attributes: { "session.id": "outer" } },
    { id: 2, parent: 1, attributes: run("a", "b") },
  ]);
  expect((await conversationIn(contexts, "otel/shop/outer")).messages).toHaveLength(2);
});
