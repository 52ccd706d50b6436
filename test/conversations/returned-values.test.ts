/** What a run or a model returns may say more than its span's status or its message. */

import { expect, test } from "bun:test";
import type { Conversation } from "../../src/readers/conversation.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import {
  bike,
  chatOf,
  dog,
  failed,
  forBike,
  forDog,
  model,
  type Node,
  ofKind,
  read,
  rules,
  run,
} from "./span-trees.ts";
import { linesOf } from "./written-traces.ts";

const first = run(bike, forBike, model(rules, [bike], forBike));
const error = { message: "The store is down." };
const returning = (result: object, ...steps: Node[]): Node => run(dog, JSON.stringify(result), ...steps);
const withLastAnswer = {
  finishReason: "failed",
  error,
  message: { role: "model", content: [{ text: forBike }] },
};
const failedStepsOf = (conversation: Conversation): string[] =>
  stepsOf(conversation).flatMap(({ kind, status }) => (status === "error" ? kind : []));

test("a run that returns its model's error has no answer, and the failure counts once", async () => {
  const call = failed(model(rules, [bike, forBike, dog]), error.message);
  const conversation = await read(first, returning(withLastAnswer, call));
  expect(chatOf(conversation)).toEqual([bike, forBike, dog]);
  expect(failedStepsOf(conversation)).toEqual(["model"]);
});

test.each([[error], [error.message]])(
  "a run that returns the error %j has failed with it",
  async (returned) => {
    const call = model(rules, [bike, forBike, dog], forDog);
    const conversation = await read(first, returning({ ...withLastAnswer, error: returned }, call));
    expect(chatOf(conversation)).toEqual([bike, forBike, dog, forDog]);
    expect(failedStepsOf(conversation)).toEqual(["run"]);
    expect(conversation.messages.at(-1)?.parts).toMatchObject([{ isError: true, text: error.message }]);
  },
);

test.each([[{ error }], [{ error, finishReason: "stop" }]])(
  "%j beside an answer is no failure",
  async (more) => {
    const call = model(rules, [bike, forBike, dog], forDog);
    const conversation = await read(first, returning({ ...more, answer: forDog }, call));
    expect(chatOf(conversation)).toEqual([bike, forBike, dog, forDog]);
    expect(failedStepsOf(conversation)).toEqual([]);
  },
);

test("words that only the provider's response has are shown once, although the next request lacks them", async () => {
  const question = { role: "user", content: [{ text: bike }] };
  const asking = { role: "model", content: [{ toolRequest: { name: "price", ref: "c1", input: {} } }] };
  const result = { role: "tool", content: [{ toolResponse: { name: "price", ref: "c1", output: 3 } }] };
  const call = (messages: object[], message: object, content: string): Node =>
    ofKind("LLM", {
      "input.value": JSON.stringify({ messages }),
      "output.value": JSON.stringify({
        message,
        raw: { choices: [{ message: { role: "assistant", content } }] },
      }),
    });
  const { messages } = await read(
    run(
      bike,
      forBike,
      call([question], asking, "One moment."),
      call([question, asking, result], { role: "model", content: [{ text: forBike }] }, forBike),
    ),
  );
  expect(linesOf(messages)).toEqual([
    `user: ${bike}`,
    "assistant: One moment.",
    "call price {}",
    "result 3",
    `assistant: ${forBike}`,
  ]);
});
