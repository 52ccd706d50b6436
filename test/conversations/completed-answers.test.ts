/** What only the request after a tool call says about that call. */

import { expect, test } from "bun:test";
import type { Conversation } from "../../src/readers/conversation.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { bike, dog, forBike, type Node, read, request, said } from "./span-trees.ts";

const text = { type: "text", content: "One moment." };
const call = { type: "tool_call", id: "a", name: "find_fare", arguments: { item: "bike" } };
const result = { role: "tool", parts: [{ type: "tool_call_response", id: "a", response: "no fare" }] };
const answerOf = (...parts: object[]): object => ({ role: "assistant", parts });

function model(input: readonly object[], output: object): Node {
  const attributes = {
    "gen_ai.operation.name": "chat",
    "gen_ai.input.messages": JSON.stringify(input),
    "gen_ai.output.messages": JSON.stringify([output]),
  };
  return { attributes };
}

function turn(recorded: object, history: readonly object[], question = bike): Node {
  return request(
    model([said("user", bike)], recorded),
    model([said("user", question), ...history], said("assistant", forBike)),
  );
}

function firstAnswerOf({ messages }: Conversation): string[] | undefined {
  return messages
    .find(({ role }) => role === "assistant")
    ?.parts.map((part) => (part.kind === "text" ? part.text : part.kind));
}

test.each([
  ["text", text],
  ["tool call", call],
])("an answer of which its span has only the %s gets the rest from the next request", async (_, half) => {
  const conversation = await read(turn(answerOf(half), [answerOf(text, call), result]));
  expect(firstAnswerOf(conversation)).toEqual([text.content, "call"]);
  expect(stepsOf(conversation).map(({ kind, status }) => `${kind} ${status}`)).toEqual([
    "user ok",
    "model ok",
    "tool ok",
    "model ok",
  ]);
});

test("an answer gets no tool call from a message with other words, or to another question", async () => {
  const otherWords = turn(said("assistant", "Let me see."), [answerOf(text, call), result]);
  expect(firstAnswerOf(await read(otherWords))).toEqual(["Let me see."]);
  const otherQuestion = turn(answerOf(text), [answerOf(text, call), result], dog);
  expect(firstAnswerOf(await read(otherQuestion))).toEqual([text.content]);
});

test.each([
  ["error", "error"],
  ["success", "ok"],
])("a result that a request repeats with the status %s counts once, as %s", async (status, expected) => {
  const toolResult = { toolUseId: "a", content: [{ text: "no fare" }], status };
  const repeated = { role: "user", content: [{ toolResult }] };
  const conversation = await read(turn(answerOf(call), [answerOf(call), result, repeated]));
  expect(stepsOf(conversation).filter(({ kind }) => kind === "tool")).toMatchObject([{ status: expected }]);
});
