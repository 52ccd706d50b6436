/** Percentiles, top groups, and the exact sums of doubles. */

import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { decimalText } from "../../../src/core/decimal.ts";
import { limits } from "../../../src/core/limits.ts";
import { type FieldSum, SumColumn } from "../../../src/core/sum-column.ts";
import { totalsOf } from "../../../src/core/tally.ts";
import { countEntries, type CountPage, type CountRequest } from "../../../src/answers/scan/count.ts";
import { Distribution, roundingError } from "../../../src/answers/scan/distribution.ts";
import { OriginSet } from "../../../src/answers/scan/origin-set.ts";
import { ScanPool } from "../../../src/answers/scan/scan-pool.ts";
import type { ScanCall } from "../../../src/answers/scan/scan.ts";
import { SeededRandom } from "../../sim/harness/seeded-random.ts";
import { appendBatch, ledgerWorld } from "../../support/ledger-world.ts";
import { callOf, selection } from "./scanning.ts";

const world = ledgerWorld();
const groups = 200;
// Each context has another winner than their sum.
for (const [id, valueOf] of Object.entries({ a: (n: number) => -(n * n), b: (n: number) => 200 * n }))
  await appendBatch(
    world.ledger,
    id,
    Array.from({ length: groups }, (_, n) => ({ key: `k${n}`, payload: JSON.stringify({ n: valueOf(n) }) })),
  );
const request: CountRequest = {
  selection: selection(),
  groupBy: ["key"],
  sums: ["json.n"],
  medians: ["json.n"],
  top: 3,
  timeZone: "",
  allowGaps: false,
  pageToken: "",
};
const smallParts = { ...limits, countEntriesMax: 150 };

async function lastPart(callFor: (part: number) => ScanCall, bounds = smallParts): Promise<CountPage> {
  for (let [part, pageToken] = [0, ""]; ; part += 1) {
    const page = await countEntries(callFor(part), { ...request, pageToken }, bounds);
    if (page.nextPageToken === "") return page;
    expect([page.tally.total.count, page.tally.size]).toEqual([0, 0]);
    pageToken = page.nextPageToken;
  }
}

const [one, other] = [callOf(world), callOf(world)];
const small = callOf(world, { pool: new ScanPool(world.clock, 8, 30_000) });

test.each<[string, (part: number) => ScanCall]>([
  ["in parts", () => one],
  ["at two servers in turn", (part) => (part % 2 === 0 ? one : other)],
  ["with more groups than fit in memory", () => small],
])("the top groups are those of the whole count: %s", async (_, callFor) => {
  const { tally } = await lastPart(callFor);
  expect(tally.groups().map(({ values, totals }) => [...values, totals.percentiles?.medians])).toEqual([
    ["k100", [5000]],
    ["k101", [4999.5]],
    ["k99", [4999.5]],
  ]);
  expect([tally.total.count, tally.total.percentiles]).toEqual([
    2 * groups,
    { medians: [0], p95s: [], error: 0 },
  ]);
});

test("no caller continues the count of another, and a count that is always lost ends", async () => {
  const counting = lastPart((part) => ({ ...one, holder: { id: `caller-${part}` } }));
  await expect(counting).rejects.toThrow("were lost 20 times");
});

test.each<[Partial<CountRequest>, string]>([
  [{ groupBy: [] }, "need groups"],
  [{ top: 10_001 }, "more than 10000"],
  [{ sort: "p95(json.n)" }, "cannot be sorted by"],
  [{ p95s: ["step.duration"] }, "step.duration"],
  [{ pageToken: "r...." }, "is not from this call"],
])("refuses %j", async (parts, text) => {
  await expect(countEntries(one, { ...request, ...parts })).rejects.toThrow(text);
});

test("percentiles are those of the sorted numbers, or within the stated error without memory", () => {
  const random = new SeededRandom(3);
  for (const length of [1, 2, 21, 2048, 9000])
    for (const sign of [1, -1]) {
      const values = Array.from({ length }, () => sign * 1.01 ** random.below(1500));
      const sorted = values.toSorted((a, b) => a - b);
      for (const freeRunBytes of [Infinity, 20_000]) {
        const distribution = new Distribution({ bytes: 0, freeRunBytes });
        for (const value of values) distribution.add(value);
        expect(distribution.isExact).toBe(8 * length < freeRunBytes);
        for (const percent of [50, 95]) {
          const at = ((length - 1) * percent) / 100;
          const [lower = NaN, upper = lower] = sorted.slice(Math.floor(at));
          const error = Math.abs(distribution.percentile(percent) / (lower + (upper - lower) * (at % 1)) - 1);
          expect(error).toBeLessThan(distribution.isExact ? 1e-12 : roundingError);
        }
      }
    }
});

test("doubles add up as their printed decimals do", async () => {
  const decimal = fc
    .tuple(fc.oneof(fc.integer(), fc.maxSafeInteger()), fc.nat(16))
    .map(([units, scale]) => units / 10 ** scale);
  const shown = (field: FieldSum): object => ({ ...field, sum: decimalText(field.sum) });
  await fc.assert(
    fc.property(
      fc.array(fc.oneof(decimal, fc.double(), fc.constant(1e15 - 1)), { size: "medium" }),
      fc.nat(50),
      (values, row) => {
        const column = new SumColumn();
        for (const value of values) column.addNumber(row, value);
        expect([shown(column.at(row))]).toEqual(totalsOf([values.map(String)]).sums.map(shown));
      },
    ),
  );
});

test("a set of origins grows without changing the set that it began with", () => {
  const origins = Array.from({ length: 8000 }, (_, n) => Math.sin(n + 1));
  const earlier = new OriginSet();
  for (const origin of origins.slice(0, 5000)) earlier.add(origin);
  const later = new OriginSet(earlier);
  for (const origin of origins.slice(5000, 7000)) later.add(origin);
  expect([earlier, later].map((set) => origins.filter((origin) => set.has(origin)).length)).toEqual([
    5000, 7000,
  ]);
});
