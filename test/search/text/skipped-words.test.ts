import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { baseForms } from "../../../src/indexes/search/text/irregular-forms.ts";
import { parseQueryText, type QueryText } from "../../../src/indexes/search/text/query-text.ts";
import { queryTermsOf, TextMatch } from "../../../src/indexes/search/text/text-match.ts";
import {
  newWordCursor,
  otherInitials,
  visitWordsUntil,
  wordsOf,
} from "../../../src/indexes/search/text/words.ts";

function termsOf(text: string, sought: readonly string[]): string[] {
  const visited: string[] = [];
  visitWordsUntil(text, newWordCursor(otherInitials(sought)), text.length, ({ terms }) =>
    visited.push(...terms),
  );
  return visited;
}

function matchOf(text: string, query: QueryText, skippedInitials: number): unknown[] {
  const match = new TextMatch(query, text, 20);
  visitWordsUntil(text, newWordCursor(skippedInitials), text.length, match.visit);
  return [[...match.words], match.stretchStart, match.stretchWords, match.phraseStart, match.lastWordStart];
}

test("plain words with other initials get no terms", () => {
  expect(termsOf("The parcels are in Porto.", ["parcel"])).toEqual(["parcel", "porto"]);
});

test("no word is skipped when its own term is sought", async () => {
  const expectFound = (word: string): void =>
    expect(termsOf(`${word} `, wordsOf(word))).toEqual(wordsOf(word));
  for (const form of baseForms.keys()) expectFound(form);
  await fc.assert(
    fc.property(fc.stringMatching(/^[A-Za-z][a-z]{0,3}(?:s|ies|ed|ing|ly|ation)?$/), expectFound),
  );
});

test("skipping changes no match", async () => {
  const words =
    "go went Yes chat Chat won t c é Über 東 7 abcdefab deadbeef1234 -e29b-41d4-a716-446655440000";
  const piece = fc.constantFrom(...words.split(" "));
  const gap = fc.constantFrom(" ", " ", " ", "", "_", "'", "’", "++", "#", "-", "\u00ad", "\u0301");
  const text = (maxLength: number): fc.Arbitrary<string> =>
    fc.array(fc.tuple(piece, gap), { minLength: 1, maxLength }).map((pairs) => pairs.flat().join(""));
  await fc.assert(
    fc.property(text(12), text(2), fc.boolean(), (said, asked, isPhrase) => {
      const query = parseQueryText(isPhrase ? `"${asked}"` : asked);
      expect(matchOf(said, query, queryTermsOf(query).skippedInitials)).toEqual(matchOf(said, query, 0));
    }),
    { numRuns: 3000 },
  );
});
