import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { folded, SearchedText, spellingsOf } from "../../src/core/text-search.ts";

const finds = (term: string, text: string): boolean => new SearchedText(text).includes(spellingsOf(term));

/** Writes JSON as Python does. */
function asciiJson(value: unknown): string {
  return JSON.stringify(value).replaceAll(
    /[^ -~]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

test.each([
  ["münchen", String.raw`{"a":"M\u00DCNCHEN"}`],
  ["München", "Mu\u0308nchen"],
  ["strasse", "Straße"],
  ["istanbul", "İstanbul"],
  ["ガス", "ｶﾞｽ"],
  ["file", "ﬁle"],
  ["a/b", String.raw`{"a":"a\/b"}`],
  ["C:\\new", "[note] C:\\new"],
  ["C:\\new", JSON.stringify({ path: "C:\\new" })],
  [String.raw`M\u00fcnchen`, asciiJson({ city: "München" })],
  ["田中", `12:00 INFO ${asciiJson({ name: "田中" })}`],
])("%j is found in %j", (term, text) => {
  expect(finds(term, text)).toBe(true);
});

test("the letters of an escape are not text", () => {
  const text = asciiJson({ a: "ü\nice" });
  expect([finds("u00fc", text), finds("nice", text)]).toEqual([false, false]);
});

test("any text is found in JSON, also nested, escaped and decomposed", async () => {
  await fc.assert(
    fc.property(fc.string({ unit: "grapheme" }), (term) => {
      const json = asciiJson({ text: ` ${term.normalize("NFD")} ` });
      for (const text of [term, json, JSON.stringify({ arguments: json })])
        expect(finds(term, text)).toBe(true);
    }),
  );
});

test("the place of a word is near it in the stored text", async () => {
  const unit = fc.constantFrom("a", "ß", "田", "😀", "e\u0301", "ﬃ", "\n", "\\");
  await fc.assert(
    fc.property(fc.string({ unit, minLength: 1 }), fc.nat(500), (filler, times) => {
      const text = asciiJson({ text: `${filler.repeat(times)} word ${filler.repeat(50)}` });
      const lead = text.indexOf("word") - new SearchedText(text).placeOf(spellingsOf("word"));
      expect(lead).toBeWithin(-100, 300);
    }),
  );
});

test("folding splits long runs of marks, and does not expand the longest ligature", () => {
  expect(folded("\u0316\u0301".repeat(60))).not.toMatch(/[\u0301\u0316]{31}/);
  expect(folded("\ufdfa")).toHaveLength(1);
});
