/** Requests to Chat Completions with all roles and parts, and with numbers and escapes that a second serialisation would change. */

import * as fc from "fast-check";
import { rawNumber } from "../../../src/core/exact-json.ts";
import type { JsonObject } from "../../../src/core/json-values.ts";

export interface RandomRequest {
  readonly messages: readonly JsonObject[];
  readonly tools: readonly JsonObject[];
  readonly parameters: JsonObject;
}

const digits = fc.constantFrom(
  ..."7 19.90 1.0 -0 -0.0 1e3 2.50E-7 1e400 0.0000001 9007199254740993 100000000000000000000000 0.10000000000000000555".split(
    " ",
  ),
);
const number = digits.map(rawNumber);
const words = fc
  .array(
    fc.constantFrom(
      "order",
      " ",
      "Zoë",
      "😀",
      '"',
      "\\",
      "\\u00e9",
      "\n",
      "\t",
      "\u2028",
      "</",
      "19.90",
      "{",
      "[",
    ),
    { maxLength: 6 },
  )
  .map((pieces) => `A${pieces.join("")}`);
const blank = fc.constantFrom("", " ", "\n  ");
const scalar = fc.oneof(
  digits,
  fc.constantFrom('"Zo\\u00eb\\/"', '"\\ud83d\\ude00"', "null"),
  words.map((text) => JSON.stringify(text)),
);
const member = fc.tuple(fc.constantFrom("price", "2", "1", "toJSON", "type", "a\\\\"), blank, scalar);
const objectText = fc
  .tuple(blank, fc.array(member, { maxLength: 4 }), blank)
  .map(
    ([before, members, after]) =>
      `${before}{${members.map(([name, gap, value]) => `"${name}":${gap}${value}`).join(",")}}${after}`,
  );
const resultText = fc.oneof(
  objectText,
  words,
  scalar,
  objectText.map((text) => `[${text}]`),
  fc.constant('{"type": "file", "id": "a7"}'),
);
const text = fc.oneof(words, objectText, fc.constant('[{"type": "book", "price": 19.90}]'));

const textPart = words.map((said) => ({ type: "text", text: said }));
const texts = fc.oneof(text, fc.array(textPart, { minLength: 1, maxLength: 2 }));
const filePart = fc.constantFrom(
  { type: "image_url", image_url: { url: "https://example.com/a.png", detail: "low" } },
  { type: "input_audio", input_audio: { data: "UklGRg==", format: "wav" } },
  { type: "file", file: { file_id: "file-abc123" } },
  { type: "file", file: { filename: "a.pdf", file_data: "data:application/pdf;base64,JVBERg==" } },
);
const name = fc.constantFrom("first", "second");
const instruction = fc.record(
  { role: fc.constantFrom("system", "developer"), content: texts, name },
  { requiredKeys: ["role", "content"] },
);
const question = fc.record(
  {
    role: fc.constant("user"),
    content: fc.oneof(text, fc.array(fc.oneof(textPart, filePart), { minLength: 1, maxLength: 3 })),
    name,
  },
  { requiredKeys: ["role", "content"] },
);
const answer = fc.oneof(
  fc.record(
    { role: fc.constant("assistant"), content: texts, name, refusal: fc.constant(null) },
    { requiredKeys: ["role", "content"] },
  ),
  fc.constant({ role: "assistant", content: [{ type: "refusal", refusal: "I cannot." }] }),
);
const call = fc.oneof(
  objectText.map((given) => ({ type: "function", function: { name: "price", arguments: given } })),
  words.map((input) => ({ type: "custom", custom: { name: "query", input } })),
);
const toolRuns = fc.array(fc.tuple(call, resultText), { maxLength: 2 });

const tool = fc.oneof(
  fc.tuple(number, number, fc.boolean()).map(([maximum, one, strict]) => ({
    type: "function",
    function: {
      name: "price",
      strict,
      parameters: { type: "object", properties: { order: { maximum, enum: [one, 1] } } },
    },
  })),
  fc.constant({
    type: "custom",
    custom: { name: "query", format: { type: "grammar", grammar: { syntax: "regex", definition: "\\d+" } } },
  }),
);
const parameters = fc.record(
  {
    temperature: number,
    seed: number,
    max_tokens: fc.constantFrom(null, 70),
    max_completion_tokens: fc.constant(80),
    stop: fc.constantFrom("123", "null", '"a"', [], ["\n"]),
    logit_bias: number.map((bias) => ({ 50256: bias })),
    logprobs: fc.boolean(),
    tool_choice: fc.constantFrom("auto", { type: "function", function: { name: "price" } }),
    metadata: fc.constant({ shop: "north" }),
    stream_options: fc.constant({ include_usage: true }),
  },
  { requiredKeys: [] },
);

export const randomRequest: fc.Arbitrary<RandomRequest> = fc.record({
  messages: fc
    .tuple(
      fc.array(instruction, { maxLength: 2 }),
      fc.array(fc.tuple(question, answer), { maxLength: 1 }),
      question,
      toolRuns,
    )
    .map(([instructions, turns, last, runs]) => [
      ...instructions,
      ...turns.flat(),
      last,
      ...runs.flatMap(([asked, content], at) => [
        { role: "assistant", content: null, tool_calls: [{ id: `call_7Hq2xLp${at}`, ...asked }] },
        { role: "tool", tool_call_id: `call_7Hq2xLp${at}`, content },
      ]),
    ]),
  tools: fc.array(tool, { maxLength: 2 }),
  parameters,
});
