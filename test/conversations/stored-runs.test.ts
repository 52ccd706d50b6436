/** The shapes of ADK, Pydantic AI and the AI SDK that the recordings lack. */

import { describe, expect, test } from "bun:test";
import { type Line, outlineOf, read } from "./stored-lines.ts";

describe("ADK", () => {
  const event = (author: string, part: object, more?: object): Line => ({
    key: "event",
    metadata: { follows: "0" },
    json: { author, content: { parts: [part] }, ...more },
  });
  const call = (id: string, name: string, args = {}): object => ({ function_call: { id, name, args } });
  const result = (id: string, name: string, response: object): object => ({
    function_response: { id, name, response },
  });

  test("a long-running call has one outcome, the last", () => {
    const lines = [
      event("desk", call("1", "ship"), { long_running_tool_ids: ["1"] }),
      event("desk", result("1", "ship", { result: "ticket" })),
      event("user", result("1", "ship", { result: "half" })),
      event("user", result("1", "ship", { result: "done" })),
    ];
    expect(outlineOf("adk", lines)).toBe("ship()|[interim result]|[interim result]|done");
  });

  test("a tool that asks by itself is rejected in its own words", () => {
    const lines = [
      event("desk", call("1", "pay")),
      event(
        "desk",
        call("2", "adk_request_confirmation", { originalFunctionCall: { id: "1", name: "pay" } }),
      ),
      event("desk", result("1", "pay", { result: "asked" }), {
        actions: { requested_tool_confirmations: { 1: {} } },
      }),
      event("user", result("2", "adk_request_confirmation", { response: '{"confirmed":false}' })),
      event("desk", result("1", "pay", { result: "no" })),
    ];
    expect(outlineOf("adk", lines)).toBe(
      "pay()|The run waits for approval of pay.|[interim result]|The call is rejected.|rejected no",
    );
  });

  test("a tool that is an agent gives a notice, unless the session has that agent's events", () => {
    const caveatsOf = (args: object, ...between: Line[]): readonly unknown[] =>
      read("adk", [
        event("desk", call("1", "expert", args)),
        ...between,
        event("desk", result("1", "expert", { result: "Yes" })),
      ]).caveats;
    expect(caveatsOf({ request: "Check" })).toMatchObject([{ affectsSums: true }]);
    expect(caveatsOf({ request: "Check", order: 7 })).toEqual([]);
    expect(caveatsOf({ request: "Check" }, event("expert", { text: "Yes" }))).toEqual([]);
  });

  test("an answer with a transcription of null is not the user's", () => {
    const { messages } = read("adk", [event("desk", { text: "Hello" }, { input_transcription: null })]);
    expect(messages).toMatchObject([{ role: "assistant" }]);
  });

  test("the input of a workflow's node is a task", () => {
    expect(
      outlineOf("adk", [event("user", { text: "Draft" }, { node_info: { path: "flow@1/edit@1" } })]),
    ).toBe("task: Draft");
  });
});

describe("Pydantic AI", () => {
  const at = (second: number): string => new Date(1.7e12 + second * 1000).toISOString();
  const request = (content: string, second: number, part_kind = "user-prompt"): object => ({
    kind: "request",
    parts: [{ part_kind, content, timestamp: at(second) }],
  });
  const response = (content: string, second: number, more: object = { model_name: "m" }): object => ({
    kind: "response",
    parts: [{ part_kind: "text", content }],
    timestamp: at(second),
    ...more,
  });
  const turn = (number: number): object[] =>
    [request(`Q${number}`, 2 * number), response(`A${number}`, 2 * number + 1)].map((each) => ({
      ...each,
      run_id: `run ${number}`,
    }));
  /** The messages get the ids `NAME0`, `NAME1` and so on. */
  const saved = (name: string, messages: object[], base?: string): Line[] => [
    ...messages.map((message, index) => ({
      key: `message:${name}${index}`,
      json: { parent: index === 0 ? base : `${name}${index - 1}`, message },
    })),
    { key: "record", json: { head_id: `${name}${messages.length - 1}` } },
  ];
  const start = saved("a", [...turn(1), ...turn(2)]);

  test.each<[string, Line[], string]>([
    ["an edit", saved("b", [response("Sorry", 3), ...turn(2)], "a0"), "Q1|Sorry (was A1)|Q2|A2"],
    ["a regeneration", saved("b", [response("A3", 9)], "a2"), "Q1|A1|Q2|~A2|A3"],
    ["a window after the first question", saved("b", turn(2), "a0"), "Q1|-A1|Q2|A2"],
    ["a summary", saved("b", [request("S", 9), ...turn(2)]), "-Q1|-A1|Q2|A2|summary: S"],
    ["a compaction", saved("b", [request("S", 9, "compaction")], "a0"), "Q1|-A1|-Q2|-A2|summary: S"],
    [
      "a page's copy with new times",
      saved("b", [request("Q2", 6), response("A2", 7, {}), ...turn(4)]),
      "-Q1|-A1|Q2|A2|Q4|A4",
    ],
    [
      "a fallback",
      saved(
        "b",
        [response("A3", 9, { failed_attempts: [{ model_name: "m", error: "down", timestamp: at(8) }] })],
        "a3",
      ),
      "Q1|A1|Q2|A2|down|A3",
    ],
  ])("%s", (_, lines, outline) => {
    expect(outlineOf("pydantic-ai", [...start, ...lines])).toBe(outline);
  });

  test("a subagent's run may have an id that is too long for a name", () => {
    const run = { key: "run", json: { run_id: "r".repeat(300), parent_run_id: "1", agent_name: "expert" } };
    const lines = [run, ...saved("b", turn(3))].map((line) => ({ ...line, metadata: { run: "~hash" } }));
    expect(outlineOf("pydantic-ai", [...start, ...lines])).toBe("Q1|A1|Q2|A2|task: Q3|A3");
  });

  test("a fork shares the origins of its copies only", () => {
    const originsOf = (lines: Line[]): Set<unknown> =>
      new Set(read("pydantic-ai", lines).messages.map(({ originId }) => originId));
    expect(originsOf(start).intersection(originsOf(saved("b", [...turn(1), ...turn(3)]))).size).toBe(2);
  });
});

test("the total at the end of a stream of the AI SDK does not count its steps again", () => {
  const facts = (type: string, count: number): object => ({
    type,
    messageMetadata: { usage: { inputTokens: count }, cost: count },
  });
  const step = (count: number): object[] => [
    { type: "start-step" },
    { type: "text-delta", delta: "A" },
    facts("message-metadata", count),
  ];
  const json = [...step(5), ...step(7), facts("finish", 12)];
  expect(read("ai-sdk", [{ key: "chunks", metadata: { producer: "1" }, json }]).messages).toMatchObject(
    [5, 7].map((count) => ({ tokens: { input: count }, cost: count })),
  );
});

test("an answer of the AI SDK whose producer has died is a failure until it is continued", () => {
  const chunks = (producer: string, text: string): Line => ({
    key: "chunks",
    metadata: { producer },
    json: [text],
  });
  const lines = [
    { key: "start", json: {} },
    chunks("1", "Half"),
    { key: "state:1", json: { state: "interrupted" } },
  ];
  expect(read("ai-sdk", lines).messages[0]?.parts[1]).toMatchObject({ kind: "notice", isError: true });
  expect(
    outlineOf("ai-sdk", [...lines, { key: "state:1", json: { state: "running" } }, chunks("4", "way")]),
  ).toBe("Halfway");
});
