import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { timeUnits } from "../../console/chart/periods.ts";
import { markedPieces } from "../../console/search/marks.ts";
import {
  type Question,
  questionOf,
  selectionOf,
  selectionParameters,
} from "../../console/search/question.ts";
import { barsMax, countedUnit, narrowed, rangeOf, timeBars } from "../../console/search/time-bars.ts";
import { TimeZone } from "../../src/answers/scan/time-buckets.ts";
import type { Decimal } from "../../src/core/decimal.ts";
import { parseQueryText } from "../../src/indexes/search/text/query-text.ts";

const ask = (query: string | Record<string, string>): Question => questionOf(new URLSearchParams(query));
const marked = (text: string, words: string): string[] =>
  markedPieces(text, new Set(parseQueryText(words).words));
const amountOf = (whole: number): Decimal => ({ units: BigInt(whole), scale: 0 });
const nowMs = Date.UTC(2026, 11, 26, 12, 30);
const dayMs = 86_400_000;

describe("marked words", () => {
  test.each([
    ["Café invoices, the end", "the cafe invoice", ["", "Café invoices", ", the end"]],
    ["call get_user_by_id now", "getUserById", ["call ", "get_user_by_id", " now"]],
    ["我去北京了", "北京", ["我去", "北京", "了"]],
    ["superuser", "user", ["superuser"]],
  ])("%s for %s", (text, words, pieces) => expect(marked(text, words)).toEqual(pieces));

  test("the pieces together are the text", async () => {
    const text = fc.string({ unit: fc.constantFrom(..."ab -_'北京é🔑".split(/(?:)/u)) });
    await fc.assert(fc.property(text, text, (shown, words) => marked(shown, words).join("") === shown));
  });
});

test("a selection keeps repeated filters, and leaves out the view and unknown parameters", () => {
  const question = ask("q=a&q=b&by=x&by=y&by=x&prefix=&page=r20&sum=json.n&format=csv&span.kind=llm");
  expect(selectionParameters(question).toString()).toBe("q=b&by=x&by=y&span.kind=llm&key=span");
});

test.each(["agents/", "agents/*", "a**", "*"])(
  "hits, counts and downloads agree on the prefix %s",
  (prefix) => {
    const question = ask({ prefix });
    expect(selectionParameters(question).get("prefix") ?? "").toBe(selectionOf(question).prefix ?? "");
  },
);

describe("bars over time", () => {
  test("follow each other, and each has the server's groups of its period", async () => {
    const ageMs = fc.oneof(...[1e6, dayMs, 4000 * dayMs].map((max) => fc.nat({ max })));
    const units = fc.constantFrom("", ...timeUnits);
    await fc.assert(
      fc.property(fc.array(ageMs, { minLength: 1 }), units, fc.boolean(), (ages, unit, hasSince) => {
        const question = ask({ group_by: unit, since: hasSince ? `${Math.max(...ages) + 1}ms` : "" });
        const [range, times] = [rangeOf(question, nowMs + 1), ages.map((age) => nowMs - age)];
        const labelOf = (timeMs: number): string | null =>
          new TimeZone("").labeller(countedUnit(question, range))(timeMs) ?? null;
        const groups = Array.from(
          Map.groupBy(times, labelOf),
          ([label, { length }]) => [label, amountOf(length)] as const,
        );
        const { bars } = timeBars(question, range, new Map(groups));
        expect(bars.length).toBeLessThanOrEqual(barsMax);
        expect(bars.slice(1).map(({ fromMs }) => fromMs)).toEqual(bars.slice(0, -1).map(({ toMs }) => toMs));
        expect(bars.map(({ value }) => value)).toEqual(
          bars.map(({ fromMs, toMs }) => times.filter((time) => time >= fromMs && time < toMs).length),
        );
        if (bars.length < barsMax) expect(bars.reduce((sum, { value }) => sum + value, 0)).toBe(times.length);
      }),
    );
  });

  test("a range of thousands of years shows the periods that have entries", () => {
    const question = ask("since=999999999d&until=9999-01-01");
    const { bars } = timeBars(question, rangeOf(question, nowMs), new Map([["2026-12-24", amountOf(3)]]));
    expect(bars.filter(({ value }) => value > 0)).toMatchObject([{ value: 3 }]);
  });

  test("a bar at an end never widens the range", () => {
    const range = rangeOf(ask("since=2026-12-24T18:30:05&until=2026-12-24T20:00"), nowMs);
    expect(narrowed(range, Date.UTC(2026, 11, 24), Date.UTC(2026, 11, 25))).toMatchObject({
      since: "2026-12-24T18:30:05",
      until: "2026-12-24T20:00",
    });
  });
});

test("an id is searched as a phrase, and other text as it is typed", () => {
  const searched = (q: string): string | undefined =>
    selectionOf(questionOf(new URLSearchParams({ q }))).text;
  for (const id of ["INV-20417", "track_parcel", "a@example.com"]) expect(searched(id)).toBe(`"${id}"`);
  for (const text of ["refund", "refund.", "INV 20417", '"INV-20417"', "invoice INV-20417", "don't"])
    expect(searched(text)).toBe(text);
});
