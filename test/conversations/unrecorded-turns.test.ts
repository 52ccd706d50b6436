/** A chat in which only some calls have recorded their messages. */

import { expect, test } from "bun:test";
import { textOf } from "../../src/readers/formats/otel/turns/wording.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { summaryOf } from "../../src/readers/summary.ts";
import {
  bike,
  cat,
  chatOf,
  dog,
  failed,
  forBike,
  forCat,
  forDog,
  model,
  type Node,
  read,
  request,
  rules,
} from "./span-trees.ts";
import { traceContext } from "./written-traces.ts";

const call: Node = {
  attributes: {
    "gen_ai.operation.name": "chat",
    "gen_ai.request.model": "small-1",
    "gen_ai.usage.input_tokens": 9,
    "gen_ai.usage.output_tokens": 4,
  },
};
const unrecorded = request(call);
const recorded = (history: string[], answer: string): Node => request(model(rules, history, answer));
const first = recorded([bike], forBike);
const third = recorded([bike, forBike, dog, forDog, cat], forCat);
const unknown = "(not recorded)";

test.each<[string, Node[]]>([
  ["between two others", [first, unrecorded, third]],
  ["at the beginning", [unrecorded, unrecorded, third]],
])(
  "turns without messages %s get their words from the next history, and keep their calls",
  async (_, traces) => {
    const conversation = await read(...traces);
    expect(chatOf(conversation)).toEqual([bike, forBike, dog, forDog, cat, forCat]);
    const steps = stepsOf(conversation);
    expect(steps.map(({ kind }) => kind).join(" ")).toBe("user model user model user model");
    expect(steps[3]).toMatchObject({
      model: "small-1",
      tokens: { input: 9, output: 4 },
      message: { contextId: traceContext(2) },
    });
    expect(conversation.messages.find((message) => textOf(message) === forDog)).toMatchObject({
      contextId: traceContext(3),
      fromHistory: "turn",
    });
  },
);

test.each<[string, Node[], string[]]>([
  ["the last", [first, unrecorded], [bike, forBike, unknown]],
  [
    "one in a chat without histories",
    [first, unrecorded, recorded([cat], forCat)],
    [bike, forBike, unknown, cat, forCat],
  ],
  [
    "a failed one",
    [first, request(failed(call, "overloaded")), unrecorded, third],
    [bike, forBike, unknown, dog, forDog, cat, forCat],
  ],
])("a turn that no history has is still a turn: %s", async (_, traces, chat) => {
  const conversation = await read(...traces);
  expect(chatOf(conversation)).toEqual(chat);
  expect(summaryOf(conversation).turns).toBe(traces.length);
});

test.each<[string, Node[]]>([
  ["more calls than turns in the history", [first, unrecorded, unrecorded, third]],
  ["fewer calls than turns in the history", [unrecorded, third]],
  ["a call outside a request", [first, call, third]],
  ["a call within a recorded turn", [request(model(rules, [bike], forBike), call), third]],
])("no words are given to %s", async (_, traces) => {
  const conversation = await read(...traces);
  expect(chatOf(conversation)).toEqual([bike, forBike, dog, forDog, cat, forCat]);
  const question = conversation.messages.find((message) => textOf(message) === dog);
  expect(question?.fromHistory).toBe("turn");
});

test("the examples of a prompt are not the words of a turn", async () => {
  const conversation = await read(
    unrecorded,
    recorded([bike, forBike, dog], forDog),
    recorded([bike, forBike, cat], forCat),
  );
  expect(chatOf(conversation)[0]).toBe(unknown);
});
