import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { isDistinctive, PhraseFinder, wordingOf } from "../../src/answers/erasure/shared-ids/phrases.ts";

const wordings = (maxLength: number): fc.Arbitrary<string> =>
  fc.array(fc.constantFrom("pet", "pets", "ferret", "limps"), { maxLength }).map((words) => words.join(" "));

test("the finder has the distinctive phrases that a plain search for whole words has", async () => {
  await fc.assert(
    fc.property(fc.array(wordings(5), { maxLength: 30 }), wordings(40), (phrases, text) => {
      const finder = new PhraseFinder();
      for (const phrase of phrases) finder.add(phrase);
      const expected = phrases.filter(
        (phrase) => isDistinctive(phrase) && ` ${text} `.includes(` ${phrase} `),
      );
      expect(finder.phrasesIn(text)).toEqual(new Set(expected));
    }),
  );
});

test("a text has one wording at any depth of JSON, also with only ASCII", async () => {
  const asAscii = (json: string): string =>
    json.replaceAll(/[^ -~]/g, (unit) => String.raw`\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
  const texts = fc.string({
    unit: fc.constantFrom("a", "n", "u", "0", "Ö", "貂", "𠀋", "🙂", " ", "\n", '"', "\\", "."),
  });
  await fc.assert(
    fc.property(texts, (text) => {
      const once = JSON.stringify(text);
      for (const nested of [once, JSON.stringify(once), JSON.stringify(asAscii(once))])
        expect(wordingOf(nested)).toBe(wordingOf(text));
    }),
  );
});
