/** A model's call that no instrumentation has marked takes the error of the span that it has ended. */

import { expect, test } from "bun:test";
import type { Conversation } from "../../src/readers/conversation.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { bike, failed, forBike, model, type Node, ofKind, read, request, rules } from "./span-trees.ts";

const unanswered = model(rules, [bike]);
const having = (attributes: object): Node => ({ attributes: { ...unanswered.attributes, ...attributes } });
const failedStepsOf = (conversation: Conversation): string[] =>
  stepsOf(conversation).flatMap(({ kind, status }) => (status === "error" ? kind : []));

test("a call without any response has the error of its turn, once, and lacks nothing", async () => {
  const conversation = await read(
    failed(request(failed(request(unanswered), "Unauthorized")), "Unauthorized"),
  );
  expect(failedStepsOf(conversation)).toEqual(["model"]);
  expect(conversation.messages.at(-1)?.parts).toMatchObject([{ isError: true, text: "Unauthorized" }]);
  expect(conversation.caveats).toEqual([]);
});

test.each<[string, Node[]]>([
  ["an answer", [model(rules, [bike], forBike)]],
  ["tokens", [having({ "gen_ai.usage.input_tokens": 9 })]],
  ["a response id", [having({ "gen_ai.response.id": "r1" })]],
  ["a finish reason", [having({ "gen_ai.response.finish_reasons": ["stop"] })]],
  ["no recorded request", [having({ "gen_ai.input.messages": undefined })]],
  ["a step after it", [unanswered, ofKind("CHAIN", {})]],
])("a call with %s is not blamed for a crash", async (_, steps) => {
  expect(failedStepsOf(await read(failed(request(...steps), "The disk is full.")))).toEqual(["run"]);
});

test("a call without any response has not failed in a healthy turn", async () => {
  expect(failedStepsOf(await read(request(unanswered)))).toEqual([]);
});
