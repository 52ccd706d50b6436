import { describe, expect, test } from "bun:test";
import { create } from "@bufbuild/protobuf";
import * as fc from "fast-check";
import { hasMembers, lineOf, membersOf } from "../../console/payload/json.ts";
import { type Json, partOf, textOf } from "../../src/core/json-view.ts";
import { type Reading, readingOf } from "../../console/payload/reading.ts";
import { rowsOf, spansMax, spansOf } from "../../console/payload/spans.ts";
import { decodeUtf8, encodeUtf8 } from "../../src/core/utf8.ts";
import { EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { anyCodePoint } from "../support/any-code-point.ts";

const jsonOf = (value: unknown, indent = 0): Json => encodeUtf8(JSON.stringify(value, null, indent));
const read = (payload: Uint8Array): Reading => readingOf(create(EntrySchema, { payload }));

describe("JSON", () => {
  const rewritten = (json: Json): string => {
    const text = decodeUtf8(json);
    if (!hasMembers(json)) return text;
    const members = Array.from(
      { length: membersOf(json, 0, 0)[1] },
      (_, at) => membersOf(json, at, at + 1)[0],
    );
    const inner = members
      .flat()
      .map(([name, value]) => (name ? `${decodeUtf8(name)}:` : "") + rewritten(value));
    return `${text[0]}${inner.join()}${text.at(-1)}`;
  };

  test("the members of any value, read one at a time, make up that value", async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), fc.nat(3), (value, indent) => {
        expect(rewritten(jsonOf(value, indent))).toBe(JSON.stringify(value));
      }),
      { numRuns: 1000 },
    );
  });

  test("digits and repeated names stay", () => {
    const json = encodeUtf8('{ "a" : 12345678901234567890.10,\n"\\u0061":[ ] }');
    expect(membersOf(json, 0, 9)[0].map(([, value]) => textOf(value))).toEqual([
      "12345678901234567890.10",
      "[ ]",
    ]);
    expect(lineOf(json)).toBe('{"a": 12345678901234567890.10, "a": []}');
  });

  test("a line may end anywhere in a string", () => {
    for (let shift = 0; shift < 20; shift += 1)
      expect(lineOf(jsonOf(["x".repeat(shift) + '"\\\u0001😀\u2028'.repeat(200)]))).toMatch(/^.{200,201}…$/s);
  });

  test("the parts of a text have whole characters, and make up the text", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: anyCodePoint }), (text) => {
        const parts = Array.from({ length: Math.ceil(text.length / 3) }, (_, at) =>
          partOf(text, 3 * at, 3 * at + 3),
        );
        expect(parts.map((part) => part.toWellFormed()).join("")).toBe(text);
      }),
    );
  });
});

test.each([
  ["\x89PNG\r\n\x1a\n", "png Image"],
  ["\xff\xd8\xff\xe0", "jpeg Image"],
  ["GIF87a", "gif Image"],
  ["RIFF\0\0\0\0WEBP", "webp Image"],
  ["RIFF\0\0\0\0WAVE", "bin Hex"],
  ["\xff", "bin Hex"],
  ["<svg></svg>", "txt Text"],
  ['{"a":', "txt Text"],
  [' {"role":"user","content":"a"}\n', "json Conversation"],
  ['{"role":"user","content":"a","content":"b"}', "json JSON"],
  ['{"role":"admin"}', "json JSON"],
  ['{"spanId":"1","message":"a line of a log"}', "json JSON"],
])("the payload %j is %s", (bytes, expected) => {
  const { ending, views } = read(Buffer.from(bytes, "latin1"));
  expect(`${ending} ${views[0]}`).toBe(expected);
});

test("known names with values of any kind give a short line", async () => {
  const names =
    "role content parts type text tool_calls function input output messages data lc id spans spanId startTimeUnixNano status __proto__";
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(null, 1, -1e99, "", "tool", "function_call", "x".repeat(999)),
      fc.array(tie("value"), { maxLength: 3 }),
      fc.dictionary(fc.constantFrom(...names.split(" ")), tie("value")),
    ),
  }));
  await fc.assert(
    fc.property(value, (any) => read(jsonOf(any)).line.length < 500),
    { numRuns: 1000 },
  );
});

describe("the line of a message", () => {
  const asked = { role: "user", content: "hi" };
  const call = { name: "add", arguments: "[1]" };
  const assistant = (...content: unknown[]): object => ({ role: "assistant", content });
  test.each<[string, unknown, string]>([
    [
      "OpenAI call",
      { role: "assistant", content: null, tool_calls: [{ type: "function", function: call }] },
      "assistant call add [1]",
    ],
    ["OpenAI result", { role: "tool", tool_call_id: "1", content: "2" }, "tool result 2"],
    ["OpenAI completion", { choices: [{ message: assistant("yes") }] }, "assistant yes"],
    [
      "OpenAI items",
      { input: [asked], output: [{ type: "function_call", call_id: "1", ...call }] },
      "assistant call add [1]",
    ],
    [
      "a request with its answer",
      { messages: [asked], choices: [{ message: assistant("yes") }] },
      "assistant yes",
    ],
    ["Anthropic request", { system: "be brief", messages: [asked] }, "user hi"],
    [
      "Anthropic call",
      assistant({ type: "thinking", thinking: "hm" }, { type: "tool_use", name: "add", input: {} }),
      "assistant hm call add {}",
    ],
    [
      "Anthropic result",
      { role: "user", content: [{ type: "tool_result", content: "no", is_error: true }] },
      "tool failed no",
    ],
    ["Vercel call", assistant({ type: "tool-call", toolName: "add", input: 1 }), "assistant call add 1"],
    [
      "Vercel parts",
      {
        role: "assistant",
        parts: [{ type: "step-start" }, { type: "tool-add", state: "output-available", input: 1, output: 2 }],
      },
      "assistant call add 1 result 2",
    ],
    ["LangChain stored", { type: "human", data: { content: "hi" } }, "user hi"],
    [
      "LangChain serialised",
      {
        lc: 1,
        id: ["messages", "AIMessage"],
        kwargs: { content: "", tool_calls: [{ name: "add", args: 1 }] },
      },
      "assistant call add 1",
    ],
    ["a refusal beside empty content", { role: "assistant", content: "", refusal: "no" }, "assistant no"],
    [
      "content beside empty parts, and a call beside an empty list of calls",
      { role: "assistant", parts: [], content: "yes", tool_calls: [], function_call: call },
      "assistant yes call add [1]",
    ],
    ["unknown things among them", [7, assistant({ type: "audio" })], 'assistant audio {"type": "audio"}'],
  ])("%s", (_, value, expected) => {
    const { views, tag, line } = read(jsonOf(value));
    expect(`${views[0]}: ${tag} ${line}`).toBe(`Conversation: ${expected}`);
  });
});

describe("spans", () => {
  const span = (spanId: number, parentSpanId: number, startTimeUnixNano = spanId): object => ({
    spanId,
    parentSpanId,
    startTimeUnixNano,
  });

  test("are read in snake_case, to the nanosecond, beside scopes without spans", () => {
    const one =
      '{"span_id":"a","start_time_unix_nano":1800000000000000001,"end_time_unix_nano":"1800000000000000003","status":{"code":"STATUS_CODE_ERROR"}}';
    const batch = `{"resource_spans":[{"scope_spans":[{"scope":{}},{"spans":[${one}]}]}]}`;
    expect(spansOf(encodeUtf8(batch))).toMatchObject([{ id: "a", length: 2, isError: true }]);
  });

  test("missing parents and cycles are named", () => {
    const rows = rowsOf(spansOf(jsonOf([span(2, 1), span(1, 0), span(3, 9), span(4, 5), span(5, 4)])));
    expect(rows.map(({ span, depth, note }) => `${span.id} ${depth} ${note}`.trim())).toEqual([
      "1 0",
      "2 1",
      "3 0 parent missing",
      "4 0 cycle of parents",
      "5 1",
    ]);
  });

  test("each is shown once, below its parent, whatever the ids are", async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.nat(6), fc.nat(6), fc.nat(6))), (all) => {
        const rows = rowsOf(spansOf(jsonOf(all.map((each) => span(...each)))));
        expect([rows.length, new Set(rows.map((row) => row.span)).size]).toEqual([all.length, all.length]);
        for (const [at, { span, depth }] of rows.entries())
          if (depth > 0)
            expect(rows.slice(0, at).findLast((row) => row.depth < depth)?.span.id).toBe(span.parentId);
      }),
    );
  });

  test("too many are shown as JSON", () => {
    const chain = Array.from({ length: spansMax }, (_, at) => span(at + 1, at));
    expect(rowsOf(spansOf(jsonOf(chain))).at(-1)?.depth).toBe(spansMax - 1);
    expect(read(jsonOf([...chain, span(1, 0)])).views[0]).toBe("JSON");
  });
});
