/** Which texts of a file are another spelling of what today's readers give. */

import { create } from "@bufbuild/protobuf";
import { expect, test } from "bun:test";
import type { Citation } from "../../src/answers/evidence/citation.ts";
import { compare } from "../../src/answers/evidence/compare.ts";
import { type Reading, type ReadingMessage, withTexts } from "../../src/answers/evidence/reading.ts";
import type { Step } from "../../src/answers/evidence/values.ts";
import { EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";

const place = { contextId: "chat", sequence: 1 };

function messageOf(kind: string, ...texts: string[]): ReadingMessage {
  const parts = texts.map((text) => ({ kind, name: "", failed: false, text }));
  return { ...place, role: "assistant", agent: "", model: "", timeS: 9, marks: [], parts };
}

function readingOf(...messages: ReadingMessage[]): Reading {
  const head = { user: "", lacksBeginning: false, caveats: [], withEarlierWordings: false };
  return { ...head, members: [], missing: [], messages };
}

function quoteOf(sequence: number, ...path: Step[]): Citation {
  return { quotes: [{ ...place, sequence, path }], between: "" };
}

/** `stored` is the JSON of a value in the text's entry. */
function isSame(
  kind: string,
  listed: string,
  today: string,
  citation = quoteOf(1),
  stored = "null",
  { page = 3, key = "" } = {},
): boolean {
  const reading = readingOf(messageOf(kind, listed));
  const entry = create(EntrySchema, { sequence: 1n, key, payload: Buffer.from(`{"value":${stored}}`) });
  const found = { reading: readingOf(messageOf(kind, today)), disclosed: new Map([["chat", [entry]]]) };
  return compare(reading, withTexts(reading, [citation]), found, page).differences.length === 0;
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
  expect(isSame("result", listed, today, quoteOf(1), today)).toBe(true);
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
  ['{"amount":240}', '{"amount":940,"amount":240}'],
  ['{"amount":940,"amount":240}', '{"amount":240}'],
])("the result %s is not the same as %s", (listed, today) => {
  expect(isSame("result", listed, today)).toBe(false);
});

test("a text may have any spelling that its own entry has, and no other", () => {
  expect(isSame("result", "19.90", "19.9")).toBe(true);
  expect(isSame("result", "2027-01-08T10:00:00+00:00", "2027-01-08T10:00:00Z")).toBe(true);
  for (const citation of [quoteOf(2), quoteOf(1, "value", null), { words: "19.9" }])
    expect(isSame("result", "19.9", "19.90", citation)).toBe(false);
});

test.each([
  ["result", "3.1", "3.10"],
  ["result", "123400000", "1234e05"],
  ["data", '{"python":3.1}', '{"python": 3.10}'],
  ["call", "3.1", "3.10"],
])("a %s is not %s if its entry has the string %s", (kind, listed, today) => {
  expect(isSame(kind, listed, today, quoteOf(1), JSON.stringify(today))).toBe(false);
});

test("the arguments of a call are JSON, also within a string or where they are repeated", () => {
  const [listed, today] = ['{"price":19.9}', '{"price": 19.90}'];
  const isSameWith = (citation: Citation, text = listed): boolean =>
    isSame("call", text, today, citation, JSON.stringify(today));
  expect([quoteOf(1, "value", null), quoteOf(2)].map((each) => isSameWith(each))).toEqual([true, true]);
  expect(isSameWith({ words: listed })).toBe(false);
  expect(isSameWith(quoteOf(2), '{"price":1990e-2}')).toBe(false);
});

test("a file before page 4 may have the JSON in a string of a span as its readers have written it again", () => {
  const today = '{"price": 19.90}';
  const isSameIn = (page: number, listed: string, kind = "result"): boolean =>
    isSame(kind, listed, today, quoteOf(1, "value", null), JSON.stringify(today), { page, key: "span" });
  expect(isSameIn(3, '{"price":19.9}')).toBe(true);
  expect(isSameIn(3, '{"price":1990e-2}')).toBe(false);
  expect(isSameIn(3, '{"price":19.9}', "text")).toBe(false);
  expect(isSameIn(4, '{"price":19.9}')).toBe(false);
});

test.each(["call", "result"])("from page 4 on, a %s has the digits of its entry", (kind) => {
  const today = '{"price":19.90}';
  expect(isSame(kind, '{"price":19.9}', today, quoteOf(1, "value"), today, { page: 4 })).toBe(false);
});

test("in a message, JSON and numbers are wordings", () => {
  expect(isSame("text", '{"price":19.9}', '{"price": 19.90}')).toBe(false);
  expect(isSame("text", "1.1", "1.10")).toBe(false);
});

test("an answer is the same as its steps, unless one of them has facts of its own", () => {
  const whole = readingOf(messageOf("text", "Let me see.", "Done."));
  const differencesWith = (change: Partial<ReadingMessage>): readonly string[] => {
    const steps = [messageOf("text", "Let me see."), { ...messageOf("text", "Done."), ...change }];
    return compare(whole, undefined, { reading: readingOf(...steps), disclosed: new Map() }, 3).differences;
  };
  expect(differencesWith({})).toEqual([]);
  for (const change of [{ role: "user" }, { timeS: 10 }, { sequence: 2 }, { marks: ["removed"] }])
    expect(differencesWith(change)).not.toBeEmpty();
});
