import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { type Phrase, PhraseFinder, phraseOf } from "../../../src/indexes/search/text/phrase.ts";
import { parseQueryText } from "../../../src/indexes/search/text/query-text.ts";
import { shortIdTerm } from "../../../src/indexes/search/text/word-forms.ts";
import { visitWords, wordsOf } from "../../../src/indexes/search/text/words.ts";
import { sized } from "../../support/sized.ts";

test.each([
  ["When didn't we deploy, and who's deploying?", ["deploy"]],
  ["to be or not to be", ["to", "be", "or", "not"]],
  ["taxes in the US AND May", ["tax", "us", "may"]],
  ["getUserById", ["get", "user", "id", "getuserbyid"]],
  ['tea* -(milk\0 "sugar', ["tea", "milk", "sugar"]],
  ['?! ""', []],
])("the words of %j", (text, words) => {
  expect(parseQueryText(text)).toEqual({
    words,
    phrases: [],
    phraseWords: [],
    beginnings: [],
    splitIds: [],
    literals: [],
    literalWords: [],
  });
});

test.each(['"red wine"', "“red wine”", "„red wine“", "«red wine»", '5" glass "red wine" "of'])(
  "%s has a phrase",
  (text) => {
    expect(parseQueryText(text).phrases).toEqual([["red", "wine"]]);
  },
);

test("a phrase of stop words is scored, so that the index finds its entries", () => {
  expect(parseQueryText('"the who" concert').words).toEqual(["concert", "the", "who"]);
});

function phraseStart(text: string, phrase: Phrase): number {
  const finder = new PhraseFinder(phrase);
  visitWords(text, (word, start) => finder.take(word, start));
  return finder.start;
}

test.each([
  ["red wine", "a red, red wines", 7],
  ["red wine", "wine red", -1],
  ["javascript code", "my JavaScript code", 3],
  ["JavaScript code", "my javascript code", 3],
  ["user by id", "getUserById", 0],
  ["東京", "京東の東京", 3],
])("the phrase %j in %j", (phrase, text, start) => {
  expect(phraseStart(text, phraseOf(phrase))).toBe(start);
});

test("a text past a limit is refused", () => {
  expect(parseQueryText("word ".repeat(64)).words).toEqual(["word"]);
  expect(() => parseQueryText("word ".repeat(65))).toThrow("65 words, more than 64");
  expect(() => parseQueryText('"a" '.repeat(17))).toThrow("17 phrases, more than 16");
  expect(() => parseQueryText("?".repeat(4097))).toThrow("4097 characters, more than 4096");
  expect(() => parseQueryText(Array.from({ length: 257 }, (_, at) => at).join("-"))).toThrow("more than 256");
});

test("no text is an error, and a text with all phrases has the terms that the index is asked for", async () => {
  const unit = fc.oneof(
    fc.constantFrom('"', " ", "“", "”", "the", "aB", "_", "1", "東", "'t"),
    fc.string({ unit: "binary", maxLength: 1 }),
  );
  await fc.assert(
    fc.property(fc.string({ unit, maxLength: 40 }), (text) => {
      const { words, phrases, phraseWords, beginnings } = parseQueryText(text);
      expect(words.length > 0).toBe(wordsOf(text).length > 0);
      const terms = [...wordsOf(text), ...beginnings.map(shortIdTerm)];
      expect(terms).toEqual(expect.arrayContaining([...words, ...phraseWords]));
      expect(phrases.filter((phrase) => phraseStart(text, phrase) < 0)).toEqual([]);
      if (phrases.length > 0) expect(phraseWords.some((word) => words.includes(word))).toBe(true);
    }),
    { numRuns: sized(400, 1000), examples: [["1aBaBaB"]] },
  );
});
