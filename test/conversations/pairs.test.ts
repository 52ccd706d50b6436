import { expect, test } from "bun:test";
import type { Conversation, PlacedMessage } from "../../src/readers/conversation.ts";
import { ConversationLinks } from "../../src/answers/causes/links.ts";
import { jsonOf, type Message, noticeOf, type Part } from "../../src/readers/message.ts";
import { pairsOf } from "../../src/readers/pairs.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { turnsOf } from "../../src/readers/turns.ts";
import { textOf } from "../../src/core/json-view.ts";

/** Calls and results are written `LABEL:ID:NAME`. The label is a call's arguments, or a result's value. */
function calls(written: string, more: Partial<Message> = {}): Message {
  const parts = written.split(" ").map((each): Part => {
    const [label, id = "", name = ""] = each.split(":");
    return { kind: "call", id, name, arguments: jsonOf(label) };
  });
  return { role: "assistant", parts, ...more };
}

function result(written: string, more: Partial<Message> = {}): Message {
  const [label, callId = "", name] = written.split(":");
  return {
    role: "tool",
    parts: [{ kind: "result", callId, name, value: jsonOf(label), isError: label === "failed" }],
    ...more,
  };
}

const tokens = { input: 1, output: 1 };
const branch = { dropped: "branch" } as const;
const question: Message = { role: "user", parts: [{ kind: "text", text: "And now?" }] };

test.each<[string, Message[], string]>([
  ["ids, in any order", [calls("a:1:x b:2:x"), result("B:2"), result("A:1")], "bB aA"],
  ["one id, by name", [calls("a:1:x b:1:y"), result("B:1:y"), result("A:1:x")], "bB aA"],
  ["one id and one name, by order", [calls("a:1:x b:1:x"), result("A:1"), result("B:1")], "aA bB"],
  [
    "one id in a message for each call",
    [calls("a:1:x"), calls("b:1:x"), result("A:1"), result("B:1")],
    "aA bB",
  ],
  ["no ids, by name", [calls("a::x b::y"), result("B::y"), result("A::x")], "bB aA"],
  ["no ids and no names, by order", [calls("a::x b::y"), result("A"), result("B")], "aA bB"],
  ["an id only in the call", [calls("a:1:x"), result("A::x")], "aA"],
  ["an id only in the result", [calls("a::x"), result("A:1:x")], "aA"],
  ["an id that an earlier turn left open", [calls("a:1:x"), question, calls("b:1:x"), result("B:1")], "bB"],
  ["an id across a question", [calls("a:1:x"), question, result("A:1")], "aA"],
  ["by name across an approval", [calls("a::x"), question, result("A::x")], "aA"],
  ["nothing by name from an earlier turn", [calls("a::x"), question, calls("b::y"), result("A::x")], ""],
  [
    "the call after a failure or a pause",
    [calls("a:1:x"), noticeOf("Failed", true), calls("b:1:y"), result("B:1")],
    "bB",
  ],
  [
    "the call of a later response",
    [calls("a:1:x", { responseId: "1" }), calls("b:1:x", { responseId: "2" }), result("B:1")],
    "bB",
  ],
  [
    "the call of a later answer with tokens",
    [calls("a:1:x", { tokens }), calls("b:1:x", { tokens }), result("B:1")],
    "bB",
  ],
  [
    "the later of two abandoned calls",
    [calls("a:1:x", branch), calls("b:1:x", branch), result("B:1", branch)],
    "bB",
  ],
  ["nothing with another id", [calls("a:1:x"), result("A:2:x")], ""],
  ["nothing with another name and no id", [calls("a::x"), result("A::y")], ""],
  ["one result for a call", [calls("a:1:x"), result("A:1"), result("B:1")], "aA"],
  [
    "a subagent that uses its caller's id",
    [calls("a:1:x"), calls("b:1:x", { agent: "clerk" }), result("B:1", { agent: "clerk" }), result("A:1")],
    "bB aA",
  ],
  ["an agent that only the call names", [calls("a:1:x", { agent: "clerk" }), result("A:1")], "aA"],
  [
    "the current result before an abandoned one",
    [calls("a:1:x"), result("B:1", { dropped: "branch" }), result("A:1")],
    "aA",
  ],
  ["a removed call", [calls("a:1:x", { dropped: "removed" }), result("A:1")], "aA"],
])("pairs %s", (_, messages, expected) => {
  const pairs = Array.from(pairsOf(messages), ([{ value }, call]) => textOf(call.arguments) + textOf(value));
  expect(pairs.join(" ")).toBe(expected);
});

test.each(["1", ""])(
  "with the id %j for both calls, turns, steps and links give each tool its own result",
  (id) => {
    const stored = [
      calls(`a:${id}:stock`),
      calls(`b:${id}:refund`),
      result(`three:${id}:stock`),
      result(`failed:${id}:refund`),
    ];
    const messages = stored.map((message, at): PlacedMessage => ({
      ...message,
      contextId: "c",
      sequence: BigInt(at + 1),
    }));
    const answers = turnsOf(messages).flatMap((turn) => [...turn.answers]);
    expect(answers.map(([call, answer]) => `${call.name} ${textOf(answer.result.value)}`)).toEqual([
      "stock three",
      "refund failed",
    ]);
    const steps = stepsOf({ source: "plain", messages }).filter(({ kind }) => kind === "tool");
    expect(steps.map(({ tool, status }) => `${tool} ${status}`)).toEqual(["stock ok", "refund error"]);
    const links = new ConversationLinks({
      source: "plain",
      members: [],
      messages,
    } as unknown as Conversation);
    expect(
      [3, 4].map((sequence) => links.nodeAt("c", sequence, false)?.causes.map((cause) => cause.sequence)),
    ).toEqual([[1], [2]]);
  },
);

test("a second result of one call links to that call", () => {
  const stored = [calls("a:1:x"), result("pending:1"), question, calls("b:2:y"), result("approved:1")];
  const messages = stored.map((message, at): PlacedMessage => ({
    ...message,
    contextId: "c",
    sequence: BigInt(at + 1),
  }));
  const links = new ConversationLinks({ source: "plain", members: [], messages } as unknown as Conversation);
  expect(links.nodeAt("c", 5, false)?.causes.map(({ sequence }) => sequence)).toEqual([1]);
});
