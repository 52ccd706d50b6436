/** Tools whose spans have no kind or wrap their values as messages, and histories without tool calls. */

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
  read,
  request,
  rolesOf,
  rules,
  said,
} from "./span-trees.ts";

const asking = {
  role: "assistant",
  parts: [{ type: "tool_call", id: "c1", name: "find_fare", arguments: {} }],
};
const result = { role: "tool", parts: [{ type: "tool_call_response", id: "c1", response: "3" }] };

function call(input: readonly object[], output?: object): Node {
  const attributes = {
    "gen_ai.operation.name": "chat",
    "gen_ai.input.messages": JSON.stringify([said("system", rules), said("user", bike), ...input]),
    "gen_ai.output.messages": output && JSON.stringify([output]),
  };
  return { attributes };
}

function tool(input: unknown, output: unknown): Node {
  const attributes = {
    "gen_ai.tool.name": "find_fare",
    "langfuse.observation.input": JSON.stringify(input),
    "langfuse.observation.output": JSON.stringify(output),
  };
  return { attributes };
}

const [asks, answers] = [call([], asking), call([asking, result], said("assistant", forBike))];
const broken = (name: string): Node => failed({ name }, "The fares are gone.");
const toolsOf = (conversation: Conversation): string[] =>
  stepsOf(conversation).flatMap((step) => (step.kind === "tool" ? `${step.tool} ${step.status}` : []));
const valuesOf = ({ messages }: Conversation): unknown[] =>
  messages
    .flatMap(({ parts }) => parts)
    .flatMap((part) => (part.kind === "call" ? [part.arguments] : part.kind === "result" ? [part.value] : []))
    .map((bytes): unknown => JSON.parse(new TextDecoder().decode(bytes)));

test.each(["find_fare", "Fares.findFare"])("a plain span %s gives the tool its failure", async (name) => {
  expect(toolsOf(await read(request(asks, broken(name), answers)))).toEqual(["find_fare error"]);
});

test("a plain span is the tool if it ends in the millisecond in which the next call begins", async () => {
  const conversation = await read(request(asks, { ...broken("find_fare"), longerMs: 1 }, answers));
  expect([toolsOf(conversation), rolesOf(conversation)]).toEqual([
    ["find_fare error"],
    "system user assistant tool assistant",
  ]);
});

test("the result of a plain span comes after a quick call within it, although it seems to end earlier", async () => {
  const inner = { ...model("", ["What does a bike cost?"], "3"), longerMs: -1, restNs: 100_000 };
  const rolesWith = async (longerMs: number): Promise<string> =>
    rolesOf(await read(request(asks, { name: "find_fare", children: [inner], longerMs }, answers)));
  expect(await rolesWith(-3)).toBe(await rolesWith(0));
});

test.each<[string, Node[]]>([
  ["has another name", [asks, broken("GET"), answers]],
  ["ends a millisecond into the next call", [asks, { ...broken("find_fare"), longerMs: 2 }, answers]],
  ["runs before the request", [broken("find_fare"), asks, answers]],
  ["runs after the result", [asks, answers, broken("find_fare")]],
])("a plain span that %s is not the tool", async (_, steps) => {
  expect(toolsOf(await read(request(...steps)))).toEqual(["find_fare ok"]);
});

test("a tool's values are shown without the message around them", async () => {
  const wrapped = (content: string): object[] => [{ role: "tool", content }];
  const conversation = await read(request(call([]), tool(wrapped('{"item":"bike"}'), wrapped("three"))));
  expect(valuesOf(conversation)).toEqual(['{"item":"bike"}', "three"]);
});

test("a tool that returns the messages of a chat keeps them", async () => {
  const found = [{ role: "user", content: "Hello." }];
  expect(valuesOf(await read(request(asks, tool({}, found), answers)))).toEqual([{}, JSON.stringify(found)]);
});

test("a history without tool calls does not give a turn's answer to its first call", async () => {
  const last = call([{ role: "tool", content: "3" }], said("assistant", forBike));
  const conversation = await read(
    request(call([]), tool({}, 3), last),
    request(model(rules, [bike, forBike, dog], forDog)),
  );
  expect(chatOf(conversation)).toEqual([bike, forBike, dog, forDog]);
});
