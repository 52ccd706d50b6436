/** Which texts of a file are another spelling of what today's readers give. */

import { expect, test } from "bun:test";
import type { Citation } from "../../src/answers/evidence/citation.ts";
import { compare } from "../../src/answers/evidence/compare.ts";
import { type Reading, type ReadingMessage, withTexts } from "../../src/answers/evidence/reading.ts";

const place = { contextId: "chat", sequence: 1 };

function messageOf(kind: string, ...texts: string[]): ReadingMessage {
  const parts = texts.map((text) => ({ kind, name: "", failed: false, text }));
  return { ...place, role: "assistant", agent: "", model: "", timeS: 9, marks: [], parts };
}

function readingOf(...messages: ReadingMessage[]): Reading {
  const head = { user: "", lacksBeginning: false, caveats: [], withEarlierWordings: false };
  return { ...head, members: [], missing: [], messages };
}

function isSame(
  kind: string,
  listed: string,
  today: string,
  citation: Citation = { words: listed },
): boolean {
  const reading = readingOf(messageOf(kind, listed));
  const found = { reading: readingOf(messageOf(kind, today)) };
  return compare(reading, withTexts(reading, [citation]), found).differences.length === 0;
}

test.each([
  ["19.9", "19.90"],
  ["1000", "1e3"],
  ["0.015", "1.50E-2"],
  ["0", "-0.0"],
  ['{"1":"é/","2":[1,null]}', '{ "2": [1.0, null], "1": "\\u00e9\\/" }'],
  ['{"id":12345678901234567890}', '{"id": 12345678901234567890.0}'],
  ['{"at":"2027-01-08T10:00:00.000Z"}', '{"at":"2027-01-08 10:00:00+00:00"}'],
])("the result %s is the same as %s", (listed, today) => {
  expect(isSame("result", listed, today)).toBe(true);
});

test.each([
  ["19.9", "199"],
  ["19.9", "-19.9"],
  ["100", "1e3"],
  ['{"a":1}', '{"a":"1"}'],
  ["[1,2]", "[2,1]"],
  ['{"id":12345678901234567000}', '{"id":12345678901234567890}'],
  ["0.1", "0.10000000000000000555"],
  ['{"at":"2027-01-07T23:00:00-01:00"}', '{"at":"2027-01-08T00:00:00Z"}'],
  ["24000e-2", "240"],
  ['{"amount":940,"amount":240}', '{"amount":240}'],
])("the result %s is not the same as %s", (listed, today) => {
  expect(isSame("result", listed, today)).toBe(false);
});

test("a text may have any spelling that its own entry has", () => {
  const quoteOf = (sequence: number): Citation => ({
    quotes: [{ ...place, sequence, path: [] }],
    between: "",
  });
  expect(isSame("result", "19.90", "19.9", quoteOf(1))).toBe(true);
  expect(isSame("result", "2027-01-08T10:00:00+00:00", "2027-01-08T10:00:00Z", quoteOf(1))).toBe(true);
  expect(isSame("result", "19.90", "19.9", quoteOf(2))).toBe(false);
});

test("in a message, JSON is a value, and a number is a wording", () => {
  expect(isSame("text", '{"price":19.9}', '{"price": 19.90}')).toBe(true);
  expect(isSame("text", "1.1", "1.10")).toBe(false);
});

test("an answer is the same as its steps, unless one of them has facts of its own", () => {
  const whole = readingOf(messageOf("text", "Let me see.", "Done."));
  const differencesWith = (change: Partial<ReadingMessage>): readonly string[] => {
    const steps = [messageOf("text", "Let me see."), { ...messageOf("text", "Done."), ...change }];
    return compare(whole, undefined, { reading: readingOf(...steps) }).differences;
  };
  expect(differencesWith({})).toEqual([]);
  for (const change of [{ role: "user" }, { timeS: 10 }, { sequence: 2 }, { marks: ["removed"] }])
    expect(differencesWith(change)).not.toBeEmpty();
});
