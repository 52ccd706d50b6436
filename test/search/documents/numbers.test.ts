import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { parseExactJson } from "../../../src/core/exact-json.ts";
import { quoteNonFinite } from "../../../src/core/python-json.ts";
import { totalsOf } from "../../../src/core/tally.ts";
import { fieldValues } from "../../../src/indexes/search/documents/fields.ts";
import { Matcher } from "../../../src/indexes/search/documents/matcher.ts";
import { scalarText } from "../../../src/core/json-values.ts";
import { filterGroups } from "../../../src/indexes/search/documents/terms.ts";
import { documentOf, termsOf } from "./terms-of.ts";
import { entryWith, selectionOf } from "./entries.ts";

const field = "json.n";

function matches(payload: string, value: string): boolean {
  return new Matcher(selectionOf({ filters: [{ field, values: [value] }] })).matches(entryWith(payload));
}

function isProposed(terms: readonly string[], value: string): boolean {
  return filterGroups({ field, values: [value] }).every((group) =>
    group.some((term) => terms.includes(term)),
  );
}

function termsIn(payload: string): ReturnType<typeof termsOf> {
  return termsOf(documentOf(entryWith(payload)) ?? { passages: [], fields: [] });
}

function expectFound(written: string, value: string): void {
  const payload = `{"n":${written}}`;
  // This is the term in an index of 0.3.0.
  const term = `${field}\0${scalarText((parseExactJson(payload) as { n: unknown }).n)}`;
  expect([written, value, matches(payload, value), isProposed([term], value)]).toEqual([
    written,
    value,
    true,
    true,
  ]);
  if (term.length < 128) expect(termsIn(payload).fieldTerms).toContain(term);
}

const equalNumbers = [
  ["1", "1.0", "1e0", "10E-1"],
  ["0", "0.0", "-0.0"],
  ["1.5e-07", "0.00000015"],
  ["0.1", "0.10000000000000001"],
  ["9007199254740993", "9007199254740993.0", "9.007199254740993e15"],
  ["9223372036854775808", "9223372036854775808.0"],
  ["1e25", "10000000000000000000000000"],
  ["1.000000000000000001", "1.0000000000000000010"],
  ["1e400", "10e399"],
];

test("a number is found in every spelling", () => {
  for (const spellings of equalNumbers)
    for (const written of spellings) for (const value of spellings) expectFound(written, value);
});

test("any number is found with its point moved, and its neighbour is not", async () => {
  const units = fc.bigInt({ min: -(10n ** 30n), max: 10n ** 30n });
  await fc.assert(
    fc.property(units, fc.integer({ min: -30, max: 30 }), (digits, power) => {
      expectFound(`${digits}e${power}`, `${digits * 100n}.0e${power - 2}`);
      expectFound(`${digits}`, `${digits}.00`);
      expect(matches(`{"n":${digits}}`, `${digits + 1n}`)).toBe(false);
    }),
    { seed: 44, numRuns: 500 },
  );
});

test.each([
  ['"1.10"', "1.1"],
  ['"1"', "1.0"],
  ["7", "007"],
  ["16", "0x10"],
  ["0", ""],
  ["0", "1e-400"],
  ["1.000000000000000001", "1"],
  ["9223372036854775808", "9223372036854775807"],
  ["1e400", "Infinity"],
])("%s does not match %j", (written, value) => {
  expect(matches(`{"n":${written}}`, value)).toBe(false);
});

test("sums get every digit, also from JSON in a string", () => {
  const entry = entryWith({ n: '{"m":[9223372036854775808,1.50,NaN]}' });
  expect(fieldValues(entry, "json.n.m")).toEqual(["9223372036854775808", "1.5", "NaN"]);
});

test.each([
  ["5.0", "5"],
  ["1.5e-07", "0.00000015"],
  ["19.90", "19.9"],
  ['"M\\u00fcller"', "Müller"],
  ["-Infinity", "-Infinity"],
])("%s beside NaN is found, also in an index that has only its words", (written, value) => {
  const payload = `{"loss": NaN, "n": ${written}}`;
  const { words, fieldTerms } = termsIn(payload);
  expect([matches(payload, value), isProposed(fieldTerms, value), isProposed(words, value)]).toEqual([
    true,
    true,
    true,
  ]);
  expect(isProposed(words, "other")).toBe(false);
});

test("a sum skips NaN and Infinity, and says so", () => {
  const values = fieldValues(entryWith('{"n": [NaN, 2, -Infinity]}'), field);
  expect(totalsOf([values]).sums).toEqual([{ sum: { units: 2n, scale: 0 }, values: 1, skipped: 2 }]);
});

test("NaN inside a string stays as it is", async () => {
  const text = fc.string({ unit: fc.constantFrom("NaN", "-Infinity", '"', "\\", " ") });
  await fc.assert(
    fc.property(text, (inner) => {
      expect(JSON.parse(quoteNonFinite(`[${JSON.stringify(inner)},NaN]`))).toEqual([inner, "NaN"]);
    }),
    { seed: 44 },
  );
});
