/** A coding agent's log records in one conversation with a span of the application. */

import { create } from "@bufbuild/protobuf";
import { expect, test } from "bun:test";
import { EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { doubtfulCopies } from "../../src/readers/formats/otel/coding-agents/caveats.ts";
import { conversationIn, linesOf, storedSpans } from "./written-traces.ts";

const chat = "otel/shop/chat-7";
const model = "claude-opus-4-8";

/** The agent logs a prompt at 10 ms, and three calls after it. The span begins at 1 ms. */
async function readBeside(attributes: Record<string, unknown>, end = 1): Promise<unknown> {
  const session = { "session.id": "chat-7" };
  const usage = { "gen_ai.usage.input_tokens": 7, "gen_ai.usage.output_tokens": 5 };
  const call = { "gen_ai.operation.name": "chat", "gen_ai.request.model": model, ...usage };
  const contexts = await storedSpans([{ id: 1, end, attributes: { ...session, ...call, ...attributes } }]);
  const request = { model, input_tokens: 100, output_tokens: 5 };
  const events = [
    ["user_prompt", { prompt: "fix the bug" }] as const,
    ...[1, 2, 3].map((at) => ["api_request", { ...request, request_id: `req_${at}` }] as const),
  ];
  const entries = contexts.get(chat) ?? [];
  for (const [at, [name, own]] of events.entries()) {
    const record = {
      timeUnixNano: `${10 + at}000000`,
      body: `claude_code.${name}`,
      attributes: { ...session, ...own },
      resource: { attributes: { "service.name": "shop" } },
      scope: { name: "agent" },
    };
    const payload = new TextEncoder().encode(JSON.stringify(record));
    entries.push(create(EntrySchema, { key: "log", payload, sequence: BigInt(entries.length + 1) }));
  }
  const { messages, caveats } = await conversationIn(contexts, chat);
  return {
    inputs: messages.flatMap(({ tokens }) => tokens?.input ?? []).toSorted((one, other) => one - other),
    hasPrompt: linesOf(messages).includes("user: fix the bug"),
    isDoubtful: caveats.some(({ text, affectsSums }) => text === doubtfulCopies.text && affectsSums),
  };
}

test.each([
  ["another model's span at the same time", { "gen_ai.request.model": "gpt-4o" }, 20],
  ["an earlier span of the model", {}, 1],
])("the prompt and the calls count beside %s", async (_, attributes, end) => {
  const all = { inputs: [7, 100, 100, 100], hasPrompt: true, isDoubtful: false };
  expect(await readBeside(attributes, end)).toEqual(all);
});

test.each([
  ["request id", { "gen_ai.response.id": "req_1" }, 7],
  [
    "model and tokens",
    { "gen_ai.request.model": `anthropic/${model}`, "gen_ai.usage.input_tokens": 100 },
    100,
  ],
])("a span takes the place of one call with its %s", async (_, attributes, input) => {
  expect(await readBeside(attributes)).toMatchObject({ inputs: [input, 100, 100], isDoubtful: false });
});

test("a span that may have the sum of the calls counts alone, with a caveat", async () => {
  expect(await readBeside({}, 20)).toMatchObject({ inputs: [7], isDoubtful: true });
});
