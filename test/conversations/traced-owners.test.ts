/** The conversation and the user of spans, where a trace has several ids or a call has no span. */

import { create } from "@bufbuild/protobuf";
import { expect, test } from "bun:test";
import { conversationIdOf } from "../../src/readers/members.ts";
import { jsonOf } from "../../src/readers/message.ts";
import { EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { portOf } from "./contexts-port.ts";
import { conversationIn, linesOf, storedSpans, traceContext, type WrittenSpan } from "./written-traces.ts";

function span(id: number, parent: number, operation?: string, chat?: string, user?: string): WrittenSpan {
  const attributes = { "gen_ai.operation.name": operation, "gen_ai.conversation.id": chat, "user.id": user };
  return { id, ...(parent > 0 && { parent }), attributes };
}

function delegation(trace: number, chat: string, user: string, innerUser?: string): WrittenSpan[] {
  return [
    span(1, 0, undefined, undefined, user),
    span(2, 1, "invoke_agent", chat),
    span(3, 2, "execute_tool", chat),
    span(4, 3, "invoke_agent", "inner", innerUser),
  ].map((each) => ({ ...each, trace }));
}

/** Returns each conversation with the other ids that are its members, and its users. */
async function ownersOf(spans: readonly WrittenSpan[]): Promise<string[]> {
  const contexts = await storedSpans(spans);
  const isNamed = (id: string): boolean => id.startsWith("otel/shop/");
  const ids = await Promise.all(
    [...contexts.keys()].filter(isNamed).map((id) => conversationIdOf(portOf(contexts), id)),
  );
  const all = await Promise.all([...new Set(ids)].map((id = "") => conversationIn(contexts, id)));
  return all.map(({ members, users }) =>
    `${members
      .map(({ contextId }) => contextId)
      .filter(isNamed)
      .join("+")}: ${users.join()}`.replaceAll("otel/shop/", ""),
  );
}

test.each<[string, WrittenSpan[], string[]]>([
  ["a delegate", delegation(1, "a", "one"), ["a+inner: one"]],
  ["a delegate for another user", delegation(1, "a", "one", "two"), ["a: one", "inner: two"]],
  [
    "a delegate with one id in all chats",
    [...delegation(1, "a", "one"), ...delegation(2, "b", "two")],
    ["a: one", "inner: ", "b: two"],
  ],
  [
    "a framework within a tracer's session",
    [span(1, 0, undefined, "a", "one"), span(2, 1, "invoke_agent", "inner"), span(3, 2, "chat", "a")],
    ["a+inner: one"],
  ],
  [
    "a batch job",
    [span(1, 0, undefined, "job"), span(2, 1, "invoke_agent", "a"), span(3, 1, "invoke_agent", "b")],
    ["job: ", "a: ", "b: "],
  ],
  [
    "a job with one user's chat",
    [span(1, 0, undefined, "job"), span(2, 1, "invoke_agent", "a", "one")],
    ["job: ", "a: one"],
  ],
  [
    "an operator's job",
    [
      span(1, 0, undefined, undefined, "operator"),
      span(2, 1, "invoke_agent", "a"),
      span(3, 2, "chat", "a", "one"),
    ],
    ["a: one"],
  ],
  [
    "one user's request with two chats",
    [span(1, 0, undefined, undefined, "one"), span(2, 1, "chat", "a"), span(3, 1, "chat", "b")],
    ["a: one", "b: one"],
  ],
])("%s", async (_, spans, expected) => {
  expect(await ownersOf(spans)).toEqual(expected);
});

test.each([traceContext(1), "otel/shop/chat"])(
  "a details event without a span is a call in %s",
  async (id) => {
    const said = (role: string, content: string) => [{ role, parts: [{ type: "text", content }] }];
    const attributes = {
      "gen_ai.operation.name": "chat",
      "gen_ai.conversation.id": "chat",
      "user.id": "one",
      "gen_ai.input.messages": said("user", "Hello"),
      "gen_ai.output.messages": said("assistant", "Hi"),
      "gen_ai.usage.input_tokens": 9,
    };
    const payload = jsonOf({
      eventName: "gen_ai.client.inference.operation.details",
      attributes,
      resource: {},
      scope: {},
    });
    const entry = create(EntrySchema, { key: "log", payload, sequence: 1n });
    const { user, messages } = await conversationIn(new Map([[id, [entry]]]), id);
    expect([user, ...linesOf(messages), messages[1]?.tokens?.input]).toEqual([
      "one",
      "user: Hello",
      "assistant: Hi",
      9,
    ]);
  },
);
