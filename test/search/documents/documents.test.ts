import { expect, test } from "bun:test";
import type { Entry } from "../../../src/core/entry.ts";
import { erasureKey } from "../../../src/core/erasure.ts";
import { excerptOf } from "../../../src/indexes/search/documents/excerpt.ts";
import { checkSelection } from "../../../src/indexes/search/documents/check-selection.ts";
import { fieldValues } from "../../../src/indexes/search/documents/fields.ts";
import { Matcher } from "../../../src/indexes/search/documents/matcher.ts";
import { filterGroups } from "../../../src/indexes/search/documents/terms.ts";
import { documentOf, termsOf } from "./terms-of.ts";
import { parseQueryText } from "../../../src/indexes/search/text/query-text.ts";
import { entryWith, hitsOf, selectionOf } from "./entries.ts";

const termsIn = (entry: Entry): ReturnType<typeof termsOf> =>
  termsOf(documentOf(entry) ?? { passages: [], fields: [] });

test.each([
  ['"invoice 4711"', entryWith({ invoice: 4711 })],
  ["müller", entryWith(String.raw`{"text":"M\u00fcller"}`)],
  ["müller", entryWith({ arguments: String.raw`{"name":"M\u00fcller"}` })],
  ["müller", entryWith({ input: String.raw`[{"content":"M\u00fcller, cut o` })],
  ["12345678901234567891", entryWith('{"n":12345678901234567891}')],
  ["deep", entryWith(`${"[".repeat(100_000)}"deep"${"]".repeat(100_000)}`)],
  ["müller", entryWith(String.raw`ut off\nM\u00fcller","next":"cut o`, "parts:a", { part: "2" })],
  ["last", entryWith(`${"x ".repeat(2 ** 19 - 2)}last`, "parts:a", { part: "1" })],
  ["new", entryWith(String.raw`C:\new`)],
  ["photo", entryWith(Uint8Array.of(0xff), "photo")],
  ["berlin", entryWith(Uint8Array.of(0xff), "photo", { city: "Berlin" })],
])("%s is found (%#)", (text, entry) => {
  expect(hitsOf(text, [entry])).toHaveLength(1);
  expect(termsIn(entry).words).toEqual(
    expect.arrayContaining(parseQueryText(text).words.filter((word) => !word.endsWith("*"))),
  );
});

test("a phrase stays within one string, and a text without words matches nothing", () => {
  expect(hitsOf('"red wine"', [entryWith(["red", "wine"])])).toEqual([]);
  expect(hitsOf("???", [entryWith("what???")])).toEqual([]);
});

test("erasure records, salt and vectors have no terms", () => {
  expect(documentOf(entryWith({ reason: "request" }, erasureKey))).toBeUndefined();
  const metadata = { "converge-ledger/salt": "pepper", vector: "AAEC", "vector-model": "small" };
  const embedding = Array.from({ length: 32 }, (_, at) => at + 0.5);
  expect(termsIn(entryWith("", "note", metadata))).toEqual(termsIn(entryWith("")));
  expect(termsIn(entryWith(embedding)).words).toEqual(["note"]);
});

test("short entries count as equally long", () => {
  expect([3, 30, 300].map((count) => termsIn(entryWith("word ".repeat(count))).length)).toEqual([
    100, 100, 301,
  ]);
});

const many = Object.fromEntries(Array.from({ length: 400 }, (_, at) => [`n${at}`, at]));
const author = { "converge-ledger/by": "planner (k3f9)" };

test.each([
  ["key", "note", entryWith("")],
  ["by", "planner", entryWith("", "note", author)],
  ["by", "planner (k3f9)", entryWith("", "note", author)],
  ["meta.vector-model", "small", entryWith("", "note", { "vector-model": "small" })],
  ["json.calls.ok", "false", entryWith({ calls: [{ ok: true }, { ok: false }] })],
  ["json.a.b.c", "null", entryWith({ a: { "b.c": null } })],
  ["json.arguments.city", "Oslo", entryWith({ arguments: '{"city":"Oslo"}' })],
  ["json.n", "12345678901234567891", entryWith('{"n":12345678901234567891}')],
  ["json.text", "long ".repeat(50), entryWith({ text: "long ".repeat(50) })],
  ["json.n399", "399", entryWith(many)],
])("a filter on %s matches, also in the index (%#)", (field, value, entry) => {
  const matches = (values: string[]): boolean =>
    new Matcher(selectionOf({ filters: [{ field, values }] })).matches(entry);
  expect([matches(["other", value]), matches([`${value}0`])]).toEqual([true, false]);
  const { fieldTerms } = termsIn(entry);
  for (const group of filterGroups({ field, values: [value] }))
    expect(group.some((term) => fieldTerms.includes(term))).toBe(true);
});

test("an author is one value for groups", () => {
  expect(fieldValues(entryWith("", "note", author), "by")).toEqual(["planner (k3f9)"]);
});

test.each([
  '"2026-01-01T01:00:00.5+01:00"',
  "1767225600.5",
  "1767225600500",
  "1767225600500000",
  "1767225600500000000",
])("the time %s", (time) => {
  const timeNs = 1_767_225_600_500_000_000n;
  const entry = entryWith(`{"at":${time}}`);
  const since = new Matcher(selectionOf({ timeField: "json.at", sinceNs: timeNs }));
  const until = new Matcher(selectionOf({ timeField: "json.at", untilNs: timeNs }));
  expect([since.timeOf(entry), since.matches(entry), until.matches(entry)]).toEqual([timeNs, true, false]);
  expect(until.matches(entryWith({ at: "2h" }))).toBe(false);
});

test.each([
  [{ filters: [{ field: "status", values: ["a"] }] }, "use json.status for"],
  [{ filters: [{ field: "json", values: ["a"] }] }, "use key, by"],
  [{ filters: [{ field: "json.status!", values: ["ok"] }] }, "cannot compare with !="],
  [{ filters: [{ field: "span.duration_ms>", values: ["5"] }] }, "cannot compare with >="],
  [{ filters: [{ field: "span.tokens", values: ["a"] }] }, "span.total_tokens"],
  [{ filters: [{ field: "key", values: [] }] }, "has no value"],
  [{ filters: Array.from({ length: 17 }, () => ({ field: "key", values: ["a"] })) }, "more than 16"],
  [{ timeField: "meta." }, "no field"],
])("a selection is refused (%#)", (given, message) => {
  expect(() => checkSelection(selectionOf(given))).toThrow(message);
});

test("an excerpt is decoded text around the most query words, without ids that do not match", () => {
  const text = `tea ${"filler ".repeat(50)}green\ntea from Uji ${"filler ".repeat(50)}`;
  const entry = entryWith({ id: "a7f3", user_id: "u9", text });
  expect(excerptOf(entry, parseQueryText("green tea"), 40)).toBe("…filler green tea from Uji filler…");
  expect(excerptOf(entry, undefined, 20)).toBe("tea filler filler…");
  expect(excerptOf(entry, parseQueryText("a7f3"), 20)).toBe("a7f3 · tea filler…");
});
