import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { changesBetween } from "../../../src/answers/inputs/changes.ts";
import { costTermsOf } from "../../../src/answers/inputs/cost-terms.ts";
import { historyOf } from "../../../src/answers/inputs/history.ts";
import { lineDifference } from "../../../src/answers/inputs/line-difference.ts";
import { continuesAtProvider, parametersIn } from "../../../src/answers/inputs/parameters.ts";
import { missingRequest, type Request } from "../../../src/answers/inputs/request.ts";
import { toolsIn } from "../../../src/answers/inputs/tools.ts";
import { asObject } from "../../../src/core/json-values.ts";
import type { PlacedMessage } from "../../../src/readers/conversation.ts";
import { costAt, ratesOf } from "../../../src/readers/prices/tariff.ts";

function messagesOf(texts: readonly string[]): PlacedMessage[] {
  return texts.map((text, at) => ({
    role: (texts.length - at) % 2 === 1 ? "user" : "assistant",
    parts: [{ kind: "text", text }],
    contextId: "chat",
    sequence: BigInt(at + 1),
  }));
}

/** Returns the positions of the unsent messages, from 1. */
function unsentOf(chat: readonly string[], sent: readonly string[], instructions = ""): number[] {
  const request = {
    instructions,
    messages: messagesOf(sent),
    parameters: new Map(),
    tools: [],
    areToolsKnown: false,
    caveats: [],
  };
  return historyOf(messagesOf(chat), request).unsent.map(({ sequence }) => Number(sequence));
}

const chat = [
  "My order is 4711.",
  "Thank you very much.",
  "Is it late, or lost?",
  "It is a little late.",
  "Why?",
];

test.each([
  ["the whole history", chat, "", []],
  ["a window", chat.slice(2), "", [1, 2]],
  ["only the question", ["Why?"], "", [1, 2, 3, 4]],
  ["a gap", [...chat.slice(0, 2), "Why?"], "", [3, 4]],
  ["a template around each message", chat.map((text) => `<turn>${text}</turn>`), "", []],
  ["a rewritten question", [...chat.slice(0, 4), "What delays order 4711?"], "", []],
  ["a redacted number", ["My order is [NUMBER].", ...chat.slice(1)], "", []],
  ["the history within the prompt", [JSON.stringify(chat)], "", []],
  ["the history within the instructions", ["Why?"], chat.slice(0, 4).join("\n"), []],
  ["a summary in the user's role", ["Earlier: a late order.", "", "Why?"], "", [1, 2, 3, 4]],
])("%s", (_, sent, instructions, unsent) => {
  expect(unsentOf(chat, sent, instructions)).toEqual(unsent);
});

test.each([
  ["Python's JSON", String.raw`["Gr\u00fc\u00dfe aus K\u00f6ln \ud83d\ude00, I'm late", "\"A\" & \"B\"?"]`],
  ["Jinja", "Grüße aus Köln 😀, I&#39;m late &#34;A&#34; &amp; &#34;B&#34;?"],
  ["Handlebars", "Gr&#252;&#xDF;e aus Köln &#128512;, I&#x27;m late &quot;A&quot; &amp; &quot;B&quot;?"],
])("a history with the escapes of %s is sent", (_, history) => {
  expect(unsentOf(["Grüße aus Köln 😀, I'm late", '"A" & "B"?', "Why?"], [`${history} Why?`])).toEqual([]);
});

test("the lines between distant changes of long instructions stay the same", () => {
  const rules = Array.from({ length: 5000 }, (_, at) => `Rule ${at}.`).join("\n");
  const difference = lineDifference(`Monday.\n${rules}\nAsk.`, `Tuesday.\n${rules}\nGuess.`);
  expect(difference.flatMap(({ kind, text }) => (kind === "same" ? [] : `${kind} ${text}`))).toEqual([
    "removed Monday.",
    "added Tuesday.",
    "removed Ask.",
    "added Guess.",
  ]);
  const rewritten = lineDifference(rules, rules.toUpperCase());
  expect(rewritten.filter(({ kind }) => kind !== "same")).toHaveLength(10_000);
});

test("the difference of countless lines is bounded, and has both texts", () => {
  const [old, fresh] = ["\n".repeat(400_000), `${"\n".repeat(400_000)}Be brief.`];
  const difference = lineDifference(old, fresh);
  expect(difference.length).toBeLessThan(100_010);
  const without = (kind: string): string =>
    difference.flatMap((line) => (line.kind === kind ? [] : line.text)).join("\n");
  expect([without("added") === old, without("removed") === fresh]).toEqual([true, true]);
});

test("a window lacks exactly the messages before it, also if words repeat", async () => {
  const turns = fc.array(
    fc.tuple(fc.constantFrom("Yes.", "No.", "More?"), fc.constantFrom("Done.", "Sure?")),
  );
  await fc.assert(
    fc.property(turns, fc.nat(), (pairs, cut) => {
      const all = [...pairs.flat(), "Yes."];
      const dropped = 2 * (cut % (pairs.length + 1));
      expect(unsentOf(all, all.slice(dropped))).toEqual(Array.from({ length: dropped }, (_, at) => at + 1));
    }),
  );
});

test("a difference has both texts, and keeps the lines that stay", async () => {
  const lines = fc.array(fc.constantFrom("a", "b", "c", "d"));
  await fc.assert(
    fc.property(lines, lines, (old, fresh) => {
      const difference = lineDifference(old.join("\n"), fresh.join("\n"));
      const without = (kind: string): string[] =>
        difference.filter((line) => line.kind !== kind).map(({ text }) => text);
      expect([without("added"), without("removed")]).toEqual([old, fresh]);
      const kept = old.filter((line) => line !== "b");
      expect(lineDifference(old.join("\n"), kept.join("\n")).filter(({ kind }) => kind === "added")).toEqual(
        [],
      );
    }),
  );
});

test("a turn that only lacks its trace has not changed the release", () => {
  const untraced = missingRequest({ kind: "erased", cause: "", remedy: "" });
  const traced = { ...untraced, missing: undefined, record: { contextId: "trace", sequence: 1n } };
  const changesSince = (request: Request, labels?: string[]): unknown =>
    changesBetween({ request, model: "m", labels }, { request: traced, model: "m", labels: ["release=2"] })
      .values;
  expect(changesSince(untraced)).toEqual([]);
  expect(changesSince(untraced, ["release=1"])).toEqual([{ name: "release", before: "1", after: "2" }]);
  expect(changesSince(traced)).toEqual([{ name: "release", before: "", after: "2" }]);
});

test("the terms of a cost add up to it", async () => {
  const count = fc.nat(50);
  await fc.assert(
    fc.property(
      fc.array(count, { minLength: 7, maxLength: 7 }),
      fc.func(fc.option(fc.nat(9), { nil: undefined })),
      (counts, rateOf) => {
        const [
          cached = 0,
          written = 0,
          reasoning = 0,
          audioInput = 0,
          audioOutput = 0,
          webSearches = 0,
          hour = 0,
        ] = counts;
        const extras = { writtenForAnHour: hour, audioInput, audioCached: 0, audioOutput, webSearches };
        const tokens = { input: 500, output: 200, cached, cacheWritten: written + hour, reasoning, extras };
        const rates = ratesOf(-1, rateOf);
        const sum = costTermsOf(rates, tokens).reduce((total, term) => total + term.count * term.rate, 0);
        expect(sum / 1e6).toBeCloseTo(
          costAt({ fromMs: 0, hours: undefined, bands: [rates] }, tokens) ?? NaN,
          9,
        );
      },
    ),
  );
});

test("parameters get OpenAI's names, and keys and headers are left out", () => {
  const body = {
    generationConfig: { maxOutputTokens: 80, topP: "0.9" },
    api_key: "secret",
    temperature: null,
    stop: [],
  };
  expect([...parametersIn([body])]).toEqual([
    ["max_tokens", "80"],
    ["top_p", "0.9"],
  ]);
});

test.each([
  ["Bedrock", [{ toolSpec: { name: "track", description: "d", inputSchema: { json: { type: "object" } } } }]],
  [
    "Gemini",
    [{ functionDeclarations: [{ name: "track", description: "d", parameters: { type: "object" } }] }],
  ],
])("the tools of %s are read", (_, list) => {
  expect(toolsIn(list)).toMatchObject([{ name: "track", description: "d", schema: '{"type":"object"}' }]);
});

test("any JSON gives parameters and schemas that are JSON", async () => {
  const key = fc.constantFrom(
    "name",
    "function",
    "parameters",
    "tool",
    "temperature",
    "config",
    "stop",
    "conversation",
  );
  const value = fc.dictionary(
    key,
    fc.oneof(fc.jsonValue(), fc.json(), fc.stringMatching(/^-?\d{1,4}$/), fc.dictionary(key, fc.jsonValue())),
  );
  await fc.assert(
    fc.property(value, (given) => {
      const texts = [
        ...parametersIn([asObject(given)]).values(),
        ...(toolsIn([given]) ?? []).map(({ schema }) => schema || "0"),
      ];
      for (const text of texts) expect(() => JSON.parse(text) as unknown).not.toThrow();
      expect(continuesAtProvider([asObject(given)])).toBeBoolean();
    }),
  );
});
