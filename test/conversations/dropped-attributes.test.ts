/** Spans that have lost attributes at the limit of OpenTelemetry's SDK. */

import { expect, test } from "bun:test";
import { readableTranscript } from "../../src/client/conversations.ts";
import type { Conversation, PlacedMessage } from "../../src/readers/conversation.ts";
import { droppedAttributes } from "../../src/readers/formats/otel/span-caveats.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { responsesOf } from "../../src/readers/transcript.ts";
import { stepsOfHalves } from "../../src/readers/twins/chat.ts";
import { joinedSteps } from "../../src/readers/twins/step-pairs.ts";
import { conversationIn, storedSpans, type WrittenSpan } from "./written-traces.ts";

const call = { "openinference.span.kind": "LLM", "session.id": "chat", "llm.model_name": "gpt-4o-mini" };
const inputCount = { "llm.token_count.prompt": 100 };
const outputCount = { "llm.token_count.completion": 20 };
const [question, answer] = ["My ferret limps.", "Come at nine."];

/** The user has the last word of the history, and takes turns with the model. */
function said(history: readonly string[], content: string): Record<string, string> {
  const messages = history.map((text, at) => ({
    role: (history.length - at) % 2 === 1 ? "user" : "assistant",
    content: text,
  }));
  return {
    "input.value": JSON.stringify({ messages }),
    "output.value": JSON.stringify({ choices: [{ message: { role: "assistant", content } }] }),
  };
}

async function traced(...spans: WrittenSpan[]): Promise<Conversation> {
  return await conversationIn(await storedSpans(spans), "otel/shop/chat");
}

test.each([
  ["with its answer", said([question], answer)],
  ["without its answer", { "input.value": said([question], answer)["input.value"] }],
])("the stored tokens count in place of a span that has only its input, %s", async (_, contents) => {
  const attributes = { ...call, ...contents, ...inputCount };
  const trace = await traced({ id: 1, attributes, droppedAttributesCount: 5 });
  const place = { contextId: "chats/chat", sequence: 1n, timeNs: 1_000_000n };
  const messages: PlacedMessage[] = [
    { ...place, role: "user", parts: [{ kind: "text", text: question }] },
    {
      ...place,
      role: "assistant",
      parts: [{ kind: "text", text: answer }],
      tokens: { input: 100, output: 20 },
    },
  ];
  const stored: Conversation = { ...trace, id: place.contextId, source: "plain", members: [], messages };
  const chat = readableTranscript([...(responsesOf([stored, trace]) ?? [])]);
  expect(chat).toMatchObject({ inputTokens: 100, outputTokens: 20 });
  expect(chat.messages.map(({ outputTokens }) => outputTokens)).toEqual([0, 20]);
  const calls = joinedSteps(stepsOfHalves([stored, trace])).filter(({ kind }) => kind === "model");
  expect(calls).toMatchObject([
    { model: "gpt-4o-mini", durationMs: expect.any(Number), tokens: { output: 20 } },
  ]);
});

test.each([inputCount, outputCount])("a span with only %j makes the sums incomplete", async (count) => {
  const attributes = { ...call, ...said([question], answer), ...count };
  expect((await traced({ id: 1, attributes, droppedAttributesCount: 5 })).caveats).toEqual([
    droppedAttributes,
  ]);
});

test("of two spans of one call, the one with both counts has the tokens", async () => {
  const attributes = { ...call, ...said([question], answer), ...inputCount };
  const chat = await traced(
    { id: 1, end: 4, scope: "framework", attributes: { ...attributes, ...outputCount } },
    { id: 2, parent: 1, attributes, droppedAttributesCount: 5 },
  );
  expect(stepsOf(chat).flatMap(({ tokens }) => tokens?.output ?? [])).toEqual([20]);
});

test.each<[string, WrittenSpan[]]>([
  ["is not traced", []],
  ["may have lost its answer", [{ trace: 4, id: 4, attributes: call, droppedAttributesCount: 99 }]],
])("the call of a summary %s", async (cause, summarising) => {
  const turn = (id: number, history: readonly string[], content: string): WrittenSpan => ({
    trace: id,
    id,
    attributes: { ...call, ...inputCount, ...outputCount, ...said(history, content) },
  });
  const talk = [question, answer, "Is ten fine too?", "Ten is taken.", "And eleven?", "Eleven is free."];
  const { caveats } = await traced(
    ...[1, 2, 3].map((id) => turn(id, talk.slice(0, 2 * id - 1), talk[2 * id - 1] ?? "")),
    ...summarising,
    turn(5, ["Summary: a visit is being arranged.", ...talk.slice(-2), "Book it."], "It is booked."),
  );
  const causes = caveats.map(({ text }) => text).filter((text) => text.includes("summary"));
  expect(causes).toEqual([expect.stringContaining(cause)]);
});
