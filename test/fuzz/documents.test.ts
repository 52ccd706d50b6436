/** Any payload can be read for a search, and the index never leaves out an entry that matches. */

import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { excerptOf } from "../../src/indexes/search/documents/excerpt.ts";
import { fieldValues } from "../../src/indexes/search/documents/fields.ts";
import { Matcher } from "../../src/indexes/search/documents/matcher.ts";
import { Repeats } from "../../src/indexes/search/documents/repeats.ts";
import { spanFieldNames } from "../../src/readers/formats/otel/span-fields.ts";
import { filterGroups } from "../../src/indexes/search/documents/terms.ts";
import { documentOf, termsOf } from "../search/documents/terms-of.ts";
import { entryWith, selectionOf } from "../search/documents/entries.ts";

const names = `a a.b b __proto__ toString role content parts type delta id lc kwargs message messages events status attributes name
  checkpoint channel_values sessionId startTimeUnixNano session.id llm.input_messages.0.message.content gen_ai.usage.input_tokens`;
const word = fc.constantFrom(
  "tea",
  "green tea",
  "user",
  "text",
  "😀😀😀",
  "\ud83d",
  "\n",
  "",
  "7",
  "x".repeat(129),
);
const { value } = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.oneof(word, fc.constantFrom(null, true, 7, 0.5, 2 ** 70)),
    fc.array(tie("value"), { maxLength: 3 }),
    fc.dictionary(fc.constantFrom(...names.split(/\s+/)), tie("value"), { maxKeys: 4 }),
    tie("value").map((inner) => JSON.stringify(inner)),
  ),
}));
const json = fc.oneof(
  value,
  fc.record({
    resource: fc.constant({}),
    scope: fc.constant({}),
    attributes: value,
    events: value,
    name: value,
  }),
);
const payload = fc.oneof(
  { weight: 6, arbitrary: json.map((given) => JSON.stringify(given)) },
  fc.tuple(json, fc.nat(60)).map(([given, cut]) => JSON.stringify(given).slice(cut % 3, cut)),
  fc.uint8Array(),
);
const key = fc.constantFrom(
  "note",
  "span",
  "log",
  "chunks",
  "message",
  "line:user",
  "checkpoint:",
  "write::1",
  "parts:a",
);
const metadata = { batch: "1", call: "a/1", channel: "messages", part: "1", producer: "1" };
const entries = fc.tuple(payload, key).map(([given, name]) => entryWith(given, name, metadata));

test("filters match the same entries with and without the index", async () => {
  const fields = [
    "json.a",
    "json.b",
    "json.a.b",
    "json.a.a",
    "json.__proto__",
    "json.attributes.a",
    ...spanFieldNames,
  ];
  await fc.assert(
    fc.property(entries, (entry) => {
      const document = documentOf(entry) ?? { passages: [], fields: [] };
      const { fieldTerms } = termsOf(document);
      for (const [field, text] of document.fields) expect(fieldValues(entry, field)).toContain(text);
      for (const field of fields)
        for (const text of fieldValues(entry, field))
          for (const group of filterGroups({ field, values: [text] }))
            expect(group.some((term) => fieldTerms.includes(term))).toBe(true);
    }),
    { numRuns: 1500 },
  );
});

test("a match has the query's terms in the index, and a well-formed excerpt within its length", async () => {
  const texts = fc.constantFrom("tea", '"green tea" 7', "😀 user");
  await fc.assert(
    fc.property(entries, texts, fc.nat(40), (entry, text, lengthMax) => {
      const matcher = new Matcher(selectionOf({ text }));
      const { query } = matcher;
      const { words } = termsOf(documentOf(entry) ?? { passages: [], fields: [] });
      const isCandidate =
        query.words.some((term) => words.includes(term)) &&
        query.phraseWords.every((term) => words.includes(term));
      if (matcher.matches(entry) || query.phrases.length === 0)
        expect(isCandidate).toBe(matcher.matches(entry));
      for (const excerpt of [
        excerptOf(entry, query, lengthMax),
        new Repeats(query).take({ id: "c" }, entry, lengthMax),
      ])
        expect(excerpt !== undefined && excerpt.isWellFormed() && excerpt.length <= lengthMax).toBe(true);
    }),
    { numRuns: 1500 },
  );
});

test("an excerpt never cuts a surrogate pair", async () => {
  await fc.assert(
    fc.property(fc.nat(30), fc.nat(30), (before, lengthMax) => {
      const entry = entryWith(`${"😀".repeat(before)}tea${"😀".repeat(30)}`);
      expect(excerptOf(entry, new Matcher(selectionOf({ text: "tea" })).query, lengthMax)).not.toContain(
        "\ufffd",
      );
    }),
  );
});
