/** The shared rules for a history that is stored again, in the formats that use them. */

import { describe, expect, test } from "bun:test";
import { readerOf } from "../../src/readers/formats/recognise.ts";
import type { Message } from "../../src/readers/message.ts";
import { entriesOf, type Line, outlineOf, read } from "./stored-lines.ts";

const user = (content: string): object => ({ role: "user", content });
const bot = (content: string, id?: string): object => ({ role: "assistant", content, id });
const system = (content: string): object => ({ role: "system", content });
const turn = (number: number): object[] => [user(`Q${number}`), bot(`A${number}`, `msg_${number}`)];
const bareTurn = (number: number): object[] => [user(`Q${number}`), bot(`A${number}`)];
const yes = [user("Yes"), bot("Done")];
const refund = (output: string): object[] => [
  { type: "function_call", call_id: "call_0", name: "refund", arguments: "{}" },
  { type: "function_call_output", call_id: "call_0", output },
];

/** A list is one call of `add_items`. */
type Change = readonly object[] | "clear" | "pop";

function session(...changes: Change[]): Line[] {
  const lines: Line[] = [];
  const current: number[] = [];
  let start = 0;
  for (const [ms, change] of changes.entries()) {
    if (change === "clear") start = lines.length;
    if (typeof change === "string") {
      const removes = change === "pop" ? [current.pop()] : [];
      lines.push({ key: "marker", ms, json: { start, through: lines.length, removes, adds: [] } });
    } else
      for (const json of change)
        current.push(lines.push({ key: "item:any", metadata: { sdk: "python" }, ms, json }));
  }
  return lines;
}

describe("a session of OpenAI Agents", () => {
  const compaction = (id: string): object => ({ type: "compaction", id });
  test.each<[string, Change[], string]>([
    [
      "is trimmed twice",
      [turn(1), turn(2), "clear", turn(2), turn(3), "clear", turn(3)],
      "-Q1|-A1|-Q2|-A2|Q3|A3",
    ],
    ["is popped and added again", [turn(1), "pop", "pop", turn(1)], "Q1|A1"],
    ["is added again without ids", [turn(1), turn(2), "clear", bareTurn(2)], "-Q1|-A1|Q2|A2"],
    ["keeps its first question", [turn(1), turn(2), "clear", [user("Q1"), ...turn(2)]], "Q1|-A1|Q2|A2"],
    ["is rewound", [turn(1), turn(2), "clear", turn(1), turn(3)], "Q1|A1|-Q2|-A2|Q3|A3"],
    ["has equal turns in a window", [yes, yes, "clear", yes, yes], "-Yes|-Done|Yes|Done|Yes|Done"],
    [
      "begins again with the same question",
      [turn(1), "clear", [user("Q1")], [bot("A1", "msg_2")]],
      "-Q1|-A1|Q1|A1",
    ],
    [
      "begins again and gets the same answer",
      [yes, "clear", [user("No")], [bot("Done")]],
      "-Yes|-Done|No|Done",
    ],
    [
      "begins again and runs the same tool",
      [[user("Q1"), ...refund("ok")], "clear", [user("Q2")], refund("ok")],
      "-Q1|-refund()|-ok|Q2|refund()|ok",
    ],
    ["gets another answer", [turn(1), "pop", [bot("A2", "msg_2")]], "Q1|~A1|A2"],
    ["has an answer rewritten", [turn(1), "pop", [bot("Sorry", "msg_1")]], "Q1|Sorry (was A1)"],
    ["has a question redacted", [turn(1), "clear", [user("***"), bot("A1", "msg_1")]], "*** (was Q1)|A1"],
    ["has a result cut", [refund("long"), "clear", refund("cut")], "refund()|cut (was long)"],
    [
      "has a summary before the kept turn",
      [turn(1), turn(2), "clear", [user("S"), ...turn(2)]],
      "-Q1|-A1|Q2|A2|summary: S",
    ],
    [
      "has only a summary",
      [turn(1), "clear", [user("Summary: S"), bot("OK")], turn(2)],
      "-Q1|-A1|summary: Summary: S|prompt: OK|Q2|A2",
    ],
    [
      "has a person's request for a summary",
      [turn(1), [user("Summarize the chat"), bot("S")]],
      "Q1|A1|Summarize the chat|S",
    ],
    [
      "begins again with a question that looks like a summary",
      [turn(1), "clear", [user("Summary: is it right?")], [bot("Yes", "msg_2")]],
      "-Q1|-A1|Summary: is it right?|Yes",
    ],
    [
      "begins again and later repeats an unanswered question",
      [turn(1), [user("Q2")], "clear", turn(3), turn(2)],
      "-Q1|-A1|-Q2|Q3|A3|Q2|A2",
    ],
    ["gets a memory in front", [turn(1), "clear", [user("M"), ...turn(1)]], "Q1|A1|prompt: M"],
    [
      "has its last result replaced",
      [refund("long"), "pop", refund("cut").slice(1)],
      "refund()|cut (was long)",
    ],
    ["lacks the original of a kept question", [turn(1).slice(1), "clear", turn(1)], "A1|Q1"],
    ["has a nested handoff", [[bot("<CONVERSATION HISTORY>")]], "summary: <CONVERSATION HISTORY>"],
    [
      "is compacted twice",
      [
        turn(1),
        "clear",
        [user("Q1"), compaction("1")],
        turn(2),
        "clear",
        [user("Q1"), user("Q2"), compaction("2")],
      ],
      "Q1|-A1|-The history was compacted.|Q2|-A2|The history was compacted.",
    ],
    [
      "is compacted twice without its questions",
      [turn(1), "clear", [compaction("1")], turn(2), "clear", [compaction("2")]],
      "-Q1|-A1|-The history was compacted.|-Q2|-A2|The history was compacted.",
    ],
  ])("that %s", (_, changes, outline) => {
    expect(outlineOf("openai-agents", session(...changes))).toBe(outline);
  });

  test("loses only the items up to the start of a marker", () => {
    const marker = { key: "marker", json: { start: 2, through: 4 } };
    expect(outlineOf("openai-agents", [...session(turn(1), turn(2)), marker])).toBe("-Q1|-A1|Q2|A2");
  });

  test("names encrypted and unknown items, and shows the unknown ones", () => {
    const { messages, caveats } = read(
      "openai-agents",
      session([{ __enc__: 1, payload: "x" }, { type: "novel" }]),
    );
    expect(caveats.map(({ kind }) => kind)).toEqual(["encrypted", "unknown"]);
    expect(messages).toMatchObject([{ parts: [{ kind: "data", label: "novel" }] }]);
  });

  test("has the outcomes of the provider's own tools", () => {
    const items = [
      { type: "web_search_call", id: "ws", status: "completed", action: {} },
      { type: "mcp_approval_request", id: "ask", name: "pay", arguments: "{}" },
      { type: "mcp_approval_response", approval_request_id: "ask", approve: true },
      { type: "mcp_call", id: "mcp", name: "pay", arguments: "{}", error: "down" },
    ];
    expect(outlineOf("openai-agents", session(items))).toBe(
      "web_search_call() completed|The run waits for approval of pay. [arguments]|The call is approved.|pay() failed down",
    );
  });

  test("has the times of its rows after a move", () => {
    const line = { key: "item:message", metadata: { sdk: "python", time: "1700000000" }, json: user("Q1") };
    expect(read("openai-agents", [line]).messages[0]?.timeNs).toBe(1_700_000_000_000_000_000n);
  });
});

describe("plain entries", () => {
  const saved = (...texts: string[]): object => ({
    id: "answer",
    role: "assistant",
    parts: texts.map((text) => ({ type: "text", text })),
  });
  const [first, second] = [bareTurn(1), bareTurn(2)];
  test.each<[string, unknown[], string]>([
    ["a sliding window", [[...first, user("Q2")], bot("A2"), [...second, user("Q3")]], "Q1|A1|Q2|A2|Q3"],
    [
      "a window of equal turns",
      [yes, yes, [...yes, user("Yes")], bot("Done"), [...yes, user("Yes")]],
      `${"Yes|Done|".repeat(3)}Yes`,
    ],
    [
      "changing instructions",
      [
        [system("9:00"), ...first],
        [system("9:05"), ...first, user("Q2")],
      ],
      "9:00|Q1|A1|9:05|Q2",
    ],
    [
      "a chat that is saved twice",
      [
        [...first, ...second],
        [...first, ...second],
      ],
      "Q1|A1|Q2|A2",
    ],
    [
      "the whole chat after a window",
      [
        [...first, ...second],
        [...second, ...yes],
        [...first, ...second, ...yes],
      ],
      "Q1|A1|Q2|A2|Yes|Done",
    ],
    ["a regeneration", [[...first, ...second], [...first, user("Q2")], bot("A3")], "Q1|A1|Q2|~A2|A3"],
    [
      "another question",
      [
        [...first, ...second],
        [...first, user("Q3")],
      ],
      "Q1|A1|~Q2|~A2|Q3",
    ],
    [
      "an answer that is sent back without its reasoning",
      [[user("Q1")], { ...bot("A1"), reasoning: "R" }, [...first, user("Q2")]],
      "Q1|R A1|Q2",
    ],
    ["a call beside the chat", [first, yes, [...first, ...second]], "Q1|A1|Yes|Done|Q2|A2"],
    [
      "a summary",
      [
        [...first, ...second],
        [user("S"), ...second, user("Q3")],
      ],
      "Q1|A1|Q2|A2|summary: S|Q3",
    ],
    [
      "a turn that asks for a summary",
      [first, [user("Summarize the chat"), bot("S")]],
      "Q1|A1|Summarize the chat|S",
    ],
    [
      "a turn of two messages, of which one was said before",
      [yes, first, [user("Yes"), ...second]],
      "Yes|Done|Q1|A1|Yes|Q2|A2",
    ],
    [
      "only a summary before the question",
      [first, [user("Summary: S"), user("Q2")]],
      "Q1|A1|summary: Summary: S|Q2",
    ],
    ["a question that looks like a summary", [first, [user("Summary: S"), bot("A2")]], "Q1|A1|Summary: S|A2"],
    [
      "the id of the chat in Gemini's messages",
      ["Q1", "Q2"].map((text) => ({ id: "chat", role: "user", parts: [{ text }] })),
      "Q1|Q2",
    ],
    ["a message that grows and changes", [saved("A"), saved("A", "B"), saved("C")], "C (was A B)"],
  ])("with %s", (_, payloads, outline) => {
    expect(
      outlineOf(
        "plain",
        payloads.map((json) => ({ key: "log", json })),
      ),
    ).toBe(outline);
  });

  const messagesOf = (payloads: readonly unknown[]): readonly Message[] =>
    read(
      "plain",
      payloads.map((json) => ({ key: "log", json })),
    ).messages;
  const usage = (input: number): object => ({ usage: { input_tokens: input, output_tokens: 1 } });
  const call = (id: string): object => ({
    id,
    messages: [...first, user("Q2")],
    choices: [{ message: bot("A2") }],
    ...usage(5),
  });
  test.each<[string, unknown[], number[]]>([
    ["two calls with the same answer", [call("chatcmpl-1"), call("chatcmpl-2")], [5, 5]],
    ["one call that is stored twice", [call("chatcmpl-1"), call("chatcmpl-1")], [5]],
    ["an answer that gets its usage later", [saved("A"), { ...saved("A"), ...usage(5) }, saved("A")], [5]],
    [
      "an answer whose usage grows with it",
      [{ ...saved("A"), ...usage(5) }, { ...saved("A", "B"), ...usage(12) }, saved("C")],
      [12],
    ],
  ])("have the tokens of %s", (_, payloads, inputs) => {
    expect(messagesOf(payloads).flatMap(({ tokens }) => tokens?.input ?? [])).toEqual(inputs);
  });

  test("have each message once after an edit far back", () => {
    const chat = Array.from({ length: 60 }, (_, at) => bareTurn(at)).flat();
    const edited = [...chat.slice(0, 20), ...yes];
    const messages = messagesOf([chat, edited, [...edited, user("More")]]);
    expect(messages).toHaveLength(123);
    expect(messages.filter(({ dropped }) => dropped === undefined)).toHaveLength(23);
  });
});

test.each(["plain", "openai-agents"] as const)("%s keeps a repeated history once", (format) => {
  const messages = Array.from({ length: 40 }, (_, at) => (at % 2 === 0 ? user : bot)(`${at}`.padEnd(1000)));
  const histories = messages.map((_, at) => messages.slice(0, at + 1));
  const lines =
    format === "plain"
      ? histories.map((json) => ({ key: "chat", json }))
      : session(...histories.flatMap((items): Change[] => ["clear", items]));
  const reader = readerOf(format);
  for (const entry of entriesOf(lines)) reader.add(entry);
  expect(reader.conversation().messages).toHaveLength(40);
  expect(reader.format.keptBytes).toBeWithin(40_000, 90_000);
});
