/** Traces in arrangements that the recorded chats do not have. */

import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { pointedTrace } from "../../src/readers/formats/otel/pointers.ts";
import { conversationIdOf } from "../../src/readers/members.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { portOf } from "./contexts-port.ts";
import { conversationIn, linesOf, storedSpans, traceContext, type WrittenSpan } from "./written-traces.ts";

const named = (name = "chat") => ({ "gen_ai.conversation.id": name });
const said = (role: string, content: string) => ({ role, parts: [{ type: "text", content }] });
const user = (text: string) => said("user", text);
const assistant = (text: string) => said("assistant", text);
const chat = (input: readonly object[], output: object) => ({
  "gen_ai.operation.name": "chat",
  "gen_ai.input.messages": JSON.stringify(input),
  "gen_ai.output.messages": JSON.stringify([output]),
});
const usage = (input: number, output: number, id?: string) => ({
  "gen_ai.operation.name": "chat",
  "gen_ai.request.model": "small-1",
  "gen_ai.usage.input_tokens": input,
  "gen_ai.usage.output_tokens": output,
  "gen_ai.response.id": id,
});
const tool = (name: string, id?: string) => ({
  "gen_ai.operation.name": "execute_tool",
  "gen_ai.tool.name": name,
  "gen_ai.tool.call.id": id,
});

async function read(spans: readonly WrittenSpan[], id = "otel/shop/chat") {
  return await conversationIn(await storedSpans(spans), id);
}

/** Each span names the conversation. */
function readNamed(spans: readonly WrittenSpan[]) {
  return read(spans.map((span) => ({ ...span, attributes: { ...named(), ...span.attributes } })));
}

test("the question of a failed call of Pydantic AI comes from its run", async () => {
  const history = [user("Hello"), assistant("Hi"), user("Get me a manager")];
  const run = {
    "gen_ai.operation.name": "invoke_agent",
    "pydantic_ai.all_messages": JSON.stringify(history),
  };
  const { messages } = await readNamed([
    { id: 1, attributes: chat([user("Hello")], assistant("Hi")) },
    { trace: 2, id: 2, end: 4, error: "overloaded", attributes: run },
    { trace: 2, id: 3, parent: 2, error: "overloaded", attributes: { "gen_ai.operation.name": "chat" } },
  ]);
  expect(linesOf(messages)).toEqual([
    "user: Hello",
    "assistant: Hi",
    "user: Get me a manager",
    "notice: overloaded",
  ]);
});

describe("pointers", () => {
  const pointer = (context: string, traceId = context.slice(-32)) => ({
    key: "trace",
    payload: new TextEncoder().encode(JSON.stringify({ context, traceId })),
  });

  test.each([
    ["another prefix", "a/shop/chat", pointer(traceContext(1, "b/"))],
    ["a shorter prefix", "a/b/shop/chat", pointer(traceContext(1, "a/"))],
    ["the context of a service", "otel/shop", pointer(traceContext(1))],
    ["the context of a trace", traceContext(2), pointer(traceContext(1))],
    ["no trace", "otel/shop/chat", pointer("otel/shop/other")],
    ["another trace id", "otel/shop/chat", pointer(traceContext(1), "2")],
    ["another key", "otel/shop/chat", { ...pointer(traceContext(1)), key: "log" }],
  ])("%s is not followed", (_, contextId, entry) => {
    expect(pointedTrace(contextId, entry)).toBeUndefined();
  });

  test("lead to and from any name that the server escapes or shortens, under any prefix", async () => {
    const name = fc.oneof(
      fc.constantFrom("traces", "a/b%*\n"),
      fc.string({ unit: fc.constantFrom("a", "é", "😀", "/"), minLength: 1, maxLength: 200, size: "max" }),
    );
    await fc.assert(
      fc.property(name, name, async (service, conversation) => {
        const contexts = await storedSpans(
          [{ id: 1, service, attributes: { ...named(conversation), ...usage(1, 1) } }],
          "team/traces/",
        );
        const id = await conversationIdOf(portOf(contexts), traceContext(1, "team/traces/"));
        expect(id).toBe([...contexts.keys()].at(-1));
        expect((await conversationIn(contexts, id ?? "")).messages).toHaveLength(1);
      }),
      { numRuns: 40 },
    );
  });

  test("a copied pointer adds nothing, although two long names begin alike", async () => {
    const spans = [1, 2].map((id) => ({
      id,
      trace: id,
      attributes: { ...named("x".repeat(300) + id), ...usage(id, 1) },
    }));
    const contexts = await storedSpans(spans);
    const [own = "", other = ""] = [...contexts.keys()].slice(-2);
    for (const entry of contexts.get(other) ?? []) contexts.get(own)?.push({ ...entry, sequence: 2n });
    const conversation = await conversationIn(contexts, own);
    expect(conversation.members.map(({ contextId }) => contextId)).toEqual([own, traceContext(1)]);
  });
});

describe("spans belong", () => {
  test("in a shared trace to their nearest named ancestor, or to the conversation beside them", async () => {
    const spans = [
      { id: 1 },
      { id: 2, parent: 1, attributes: { ...named(), "user.id": "one" } },
      { id: 3, parent: 2, attributes: chat([user("mine")], assistant("ok")) },
      { id: 4, parent: 1 },
      {
        id: 5,
        parent: 4,
        attributes: { ...named("other"), "user.id": "two", ...chat([user("theirs")], assistant("no")) },
      },
      { id: 6, parent: 4, attributes: tool("find") },
      { id: 7, parent: 1, attributes: tool("clean_up") },
    ].toReversed();
    const [own, other] = [await read(spans), await read(spans, "otel/shop/other")];
    expect([own.user, ...linesOf(own.messages)]).toEqual(["one", "user: mine", "assistant: ok"]);
    expect(own.members[1]?.sharedWith).toEqual(["otel/shop/other"]);
    expect([other.user, ...stepsOf(other).map((step) => step.tool ?? step.kind)]).toEqual([
      "two",
      "user",
      "model",
      "find",
    ]);
  });

  test("to one conversation over several services", async () => {
    const { messages } = await readNamed([
      { id: 2, parent: 1, service: "agent", attributes: chat([user("a")], assistant("b")) },
      { id: 1 },
      {
        id: 3,
        trace: 2,
        service: "agent",
        attributes: chat([user("a"), assistant("b"), user("c")], assistant("d")),
      },
    ]);
    expect(linesOf(messages)).toEqual(["user: a", "assistant: b", "user: c", "assistant: d"]);
  });

  test("to their trace if none names a conversation, also when parents form a cycle", async () => {
    const spans = [
      { id: 1, parent: 2 },
      { id: 2, parent: 1, attributes: chat([user("a")], assistant("b")) },
    ];
    expect(linesOf((await read(spans, traceContext(1))).messages)).toEqual(["user: a", "assistant: b"]);
  });
});

describe("calls", () => {
  const failed = {
    error: "overloaded",
    attributes: { "gen_ai.operation.name": "chat", "gen_ai.request.model": "small-1" },
  };
  const cases: [string, WrittenSpan[], string[]][] = [
    [
      "nested, with a span between",
      [
        { id: 3, parent: 2, attributes: usage(9, 2) },
        { id: 2, parent: 1 },
        { id: 1, attributes: usage(9, 2) },
      ],
      ["9"],
    ],
    [
      "nested, with usage only outside",
      [
        { id: 1, attributes: usage(9, 2) },
        { id: 2, parent: 1, attributes: failed.attributes },
      ],
      ["9"],
    ],
    [
      "nested, with other usage",
      [
        { id: 1, attributes: usage(9, 2) },
        { id: 2, parent: 1, attributes: usage(5, 1) },
      ],
      ["9", "5"],
    ],
    [
      "each a child of the one before",
      [1, 2, 3].map((id) => ({ id, parent: id - 1, attributes: usage(9, 1, `r${id}`) })),
      ["9", "9", "9"],
    ],
    [
      "a retry within a call",
      [
        { id: 1, attributes: usage(9, 2) },
        { id: 2, parent: 1, ...failed },
        { id: 3, parent: 1, attributes: usage(9, 2) },
      ],
      ["error", "9"],
    ],
    [
      "a fallback that only the outer layer sees",
      [
        { id: 1, attributes: usage(9, 2) },
        { id: 2, parent: 1, ...failed },
      ],
      ["9", "error"],
    ],
    [
      "two within their sum",
      [
        { id: 1, attributes: usage(18, 4) },
        ...[2, 3].map((id) => ({ id, parent: 1, attributes: usage(9, 2) })),
      ],
      ["9", "9"],
    ],
    [
      "siblings with equal usage",
      [{ id: 1 }, ...[2, 3].map((id) => ({ id, end: 9, parent: 1, attributes: usage(9, 2) }))],
      ["9", "9"],
    ],
    [
      "traced twice",
      [1, 2].map((id) => ({ id, trace: id, scope: `layer ${id}`, attributes: usage(9, 2, "r") })),
      ["9"],
    ],
    [
      "a later answer with the same id",
      [1, 2].map((id) => ({ id, trace: id, attributes: usage(9, 2, "r") })),
      ["9", "9"],
    ],
    [
      "nested tools",
      [
        { id: 1, attributes: tool("find", "c") },
        { id: 2, parent: 1, attributes: tool("find") },
      ],
      ["find"],
    ],
    [
      "a tool within another",
      [
        { id: 1, attributes: tool("plan") },
        { id: 2, parent: 1, attributes: tool("find") },
      ],
      ["plan", "find"],
    ],
    [
      "a tool traced twice",
      [1, 2].map((id) => ({ id, trace: id, scope: `layer ${id}`, attributes: tool("find", "c") })),
      ["find"],
    ],
    [
      "a retry of a tool",
      [
        { id: 1, error: "busy", attributes: tool("find", "c") },
        { id: 2, attributes: tool("find", "c") },
      ],
      ["error", "find"],
    ],
    [
      "a tool that is interrupted, and resumed in another trace",
      [
        { id: 1, attributes: tool("find", "c") },
        { id: 2, trace: 2, attributes: { ...tool("find", "c"), "gen_ai.tool.call.result": "found" } },
      ],
      ["find"],
    ],
    [
      "a failure that ends a run while another call lasts",
      [
        { id: 1, end: 6, error: "500" },
        { id: 2, end: 4, parent: 1, ...failed },
        { id: 3, end: 5, parent: 1, attributes: usage(9, 2) },
      ],
      ["error", "9"],
    ],
    [
      "a run that fails by itself",
      [
        { id: 1, end: 3, error: "too many turns", attributes: { "gen_ai.operation.name": "invoke_agent" } },
        { id: 2, parent: 1, attributes: usage(9, 2) },
      ],
      ["9", "error"],
    ],
  ];

  test.each(cases)("%s", async (_, spans, expected) => {
    const steps = stepsOf(await readNamed(spans));
    expect(
      steps.map((step) => (step.status === "ok" ? String(step.tool ?? step.tokens?.input) : step.status)),
    ).toEqual(expected);
  });

  test("2,000 nested layers are one call, with its cost", async () => {
    const spans = Array.from({ length: 2000 }, (_, at) => ({
      id: at + 1,
      parent: at,
      attributes: { ...usage(9, 2), "llm.cost.total": 0.25 },
    }));
    expect(stepsOf(await readNamed(spans)).map(({ cost }) => cost)).toEqual([0.25]);
  });
});

describe("messages", () => {
  const words = fc.constantFrom("yes", "no");
  const turn = fc.record({ asked: words, answered: words, results: fc.array(words, { maxLength: 2 }) });

  test("come once and in order, however histories are trimmed, ids are given and spans arrive", async () => {
    const options = fc.record({
      window: fc.integer({ min: 1, max: 20 }),
      ids: fc.constantFrom("unique", "reused", "none"),
      hasToolSpans: fc.boolean(),
      isReversed: fc.boolean(),
    });
    await fc.assert(
      fc.property(
        fc.array(turn, { minLength: 1, maxLength: 5 }),
        options,
        async (turns, { window, ids, hasToolSpans, isReversed }) => {
          const [spans, history, expected] = [[] as WrittenSpan[], [] as object[], ["system: rules"]];
          for (const [at, { asked, answered, results }] of turns.entries()) {
            const add = (attributes: Record<string, unknown>) =>
              spans.push({ id: spans.length + 1, trace: at + 1, attributes });
            const ask = (output: object) => {
              add(chat([said("system", "rules"), ...history.slice(-window)], output));
              history.push(output);
            };
            history.push(user(asked));
            expected.push(`user: ${asked}`);
            for (const response of results) {
              const id = { unique: `c${spans.length}`, reused: "c", none: undefined }[ids];
              ask({ role: "assistant", parts: [{ type: "tool_call", id, name: "find", arguments: {} }] });
              if (hasToolSpans) add(tool("find", id));
              history.push({
                role: "tool",
                parts: [{ type: "tool_call_response", id, name: "find", response }],
              });
              expected.push("call find {}", `result "${response}"`);
            }
            ask(assistant(answered));
            expected.push(`assistant: ${answered}`);
          }
          expect(linesOf((await readNamed(isReversed ? spans.toReversed() : spans)).messages)).toEqual(
            expected,
          );
        },
      ),
      { numRuns: 60 },
    );
  });

  const example = [user("example"), assistant("sample")];
  const second = [user("a"), assistant("1"), user("b")];
  test.each([
    ["an answer that is made again", [[user("a")], second, second], "a 1 b 2 3"],
    ["a question that had documents", [[user("a+documents")], second], "a a+documents 1 b 2"],
    [
      "the same question after an example",
      [
        [...example, user("a")],
        [...example, user("a")],
      ],
      "example sample a 1 a 2",
    ],
  ])("of %s", async (_, inputs, expected) => {
    const spans = inputs.map((input, at) => ({
      id: at + 1,
      trace: at + 1,
      attributes: chat(input, assistant(`${at + 1}`)),
    }));
    expect(
      linesOf((await readNamed(spans)).messages)
        .join(" ")
        .replaceAll(/\w+: /g, ""),
    ).toBe(expected);
  });

  test("of a model within a tool belong to that tool", async () => {
    const { messages } = await readNamed([
      { id: 1, attributes: tool("research") },
      { id: 2, parent: 1, attributes: chat([user("look")], assistant("found")) },
    ]);
    expect(messages.map(({ agent }) => agent)).toEqual([undefined, "research", "research", undefined]);
  });

  test("of an agent whose model is not traced", async () => {
    const attributes = { "openinference.span.kind": "AGENT", "input.value": "a", "output.value": "b" };
    const { messages } = await readNamed([
      { id: 1, end: 3, attributes },
      { id: 2, parent: 1, attributes },
    ]);
    expect(linesOf(messages)).toEqual(["user: a", "assistant: b"]);
  });

  test("of a span over 4 MiB name its parts", async () => {
    const { messages } = await readNamed([
      { id: 1, attributes: chat([user("a".repeat(4.2 * 2 ** 20))], assistant("b")) },
    ]);
    expect(messages.map(({ sequence, alsoIn }) => [sequence, alsoIn?.length])).toEqual([
      [6n, 5],
      [6n, 5],
    ]);
  });
});
