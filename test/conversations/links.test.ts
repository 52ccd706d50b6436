/** The rules of inferred links that hold in every format. */

import { expect, test } from "bun:test";
import type { PlacedMessage } from "../../src/readers/conversation.ts";
import { wordsOfNode } from "../../src/answers/causes/links-words.ts";
import { ConversationLinks } from "../../src/answers/causes/links.ts";
import { jsonOf, type Message, type Part } from "../../src/readers/message.ts";

function said(role: string, text: string, more: Partial<Message> = {}): Message {
  return { role, parts: [{ kind: "text", text }], ...more };
}

function call(id: string, task: string): Part {
  return { kind: "call", id, name: "delegate", arguments: jsonOf(task) };
}

function result(callId: string): Message {
  return { role: "tool", parts: [{ kind: "result", callId, value: jsonOf("done"), isError: false }] };
}

/** Returns a function that gives the words of an entry's causes. Sequences and times count from 1. */
function causesAmong(...all: Message[]): (sequence: number) => string[] | undefined {
  const messages = all.map((message, at): PlacedMessage => ({
    ...message,
    contextId: "chat",
    sequence: message.sequence ?? BigInt(at + 1),
    timeNs: message.timeNs ?? BigInt(at + 1),
  }));
  const links = new ConversationLinks({ members: [], messages });
  return (sequence) => links.nodeAt("chat", sequence, false)?.causes.map((node) => wordsOfNode(node, 100));
}

test("an answer leads to its documents and their rewriter, and never to a judge", () => {
  const [rewriter, judge] = ["rewriter", "judge"].map((agent) => ({ agent, isSideCall: true }));
  const causesOf = causesAmong(
    said("user", "And a dog?"),
    said("prompt", "Rewrite it", rewriter),
    said("assistant", "ferry dogs", rewriter),
    said("retrieval", "Tariff"),
    said("assistant", "Dogs travel free"),
    said("prompt", "Grade it", judge),
    said("assistant", "Backed", judge),
    said("user", "Thanks"),
    said("assistant", "Goodbye"),
  );
  expect([2, 4, 5, 6, 8, 9].map(causesOf)).toEqual([
    ["And a dog?"],
    ["And a dog?", "ferry dogs"],
    ["And a dog?", "Tariff"],
    ["Dogs travel free"],
    [],
    ["Thanks"],
  ]);
});

test("each result leads to the subagent of its own call, unless that ended later", () => {
  const causesOf = causesAmong(
    said("user", "Count"),
    { role: "assistant", parts: [call("1", "boats"), call("2", "gulls"), call("3", "waves")] },
    ...["boats", "gulls", "waves"].flatMap((things) => [
      said("task", things, { agent: "counter" }),
      said("assistant", `Seven ${things}`, {
        agent: "counter",
        timeNs: things === "waves" ? 99n : undefined,
      }),
    ]),
    ...["1", "2", "3"].map(result),
  );
  expect([9, 10, 11].map((sequence) => causesOf(sequence)?.slice(1))).toEqual([
    ["Seven boats"],
    ["Seven gulls"],
    [],
  ]);
});

test("a cause is the wording that stood when its effect was stored", () => {
  const earlier = [{ ...said("user", "Refund 900"), sequence: 1n }];
  const answered = (rewrittenAt: bigint): string[] | undefined =>
    causesAmong(
      said("user", "Refund 90", { sequence: rewrittenAt, earlier }),
      said("assistant", "Done", { sequence: 5n }),
    )(5);
  expect([answered(3n), answered(7n)]).toEqual([["Refund 90"], ["Refund 900"]]);
});

test("a regenerated answer leads to the question, and not to the discarded answer", () => {
  const discarded = said("assistant", "No", { dropped: "branch" });
  expect(causesAmong(said("user", "May I?"), discarded, said("assistant", "Yes"))(3)).toEqual(["May I?"]);
});
