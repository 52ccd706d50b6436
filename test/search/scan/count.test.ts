import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { addDecimals, decimalText, parseDecimal, zero } from "../../../src/core/decimal.ts";
import { limits } from "../../../src/core/limits.ts";
import { Tally } from "../../../src/core/tally.ts";
import {
  type CountBounds,
  countEntries,
  type CountPage,
  type CountRequest,
} from "../../../src/answers/scan/count.ts";
import type { ScanCall } from "../../../src/answers/scan/scan.ts";
import { TimeZone } from "../../../src/answers/scan/time-buckets.ts";
import { formatCountToken, parseCountToken, parseScanToken } from "../../../src/answers/scan/tokens.ts";
import { append, appendMany, failureOf, ledgerWorld } from "../../support/ledger-world.ts";
import { sized } from "../../support/sized.ts";
import { appendAt, appendSplit, callOf, damage, selection, withSilentNode } from "./scanning.ts";

function count(
  call: ScanCall,
  request: Partial<CountRequest> = {},
  bounds?: CountBounds,
): Promise<CountPage> {
  const all = {
    selection: selection(),
    groupBy: [],
    sums: [],
    timeZone: "",
    allowGaps: false,
    pageToken: "",
  };
  return countEntries(call, { ...all, ...request }, bounds);
}

/** Returns values, count and sums of each group. */
function rows({ tally }: Pick<CountPage, "tally">): unknown[][] {
  return tally
    .groups()
    .map(({ values, totals }) => [
      ...values,
      totals.count,
      ...totals.sums.map(({ sum }) => decimalText(sum)),
    ]);
}

test("groups by day in a time zone, by the beginning of the id and by fields", async () => {
  const world = ledgerWorld();
  await appendAt(world, "2026-03-01T22:30Z", "team/a/1", { payload: '{"tokens":10,"tags":["x","y","x"]}' });
  await appendAt(world, "2026-03-01T23:30Z", "team/a/2", { payload: '{"tokens":5,"tags":["y"]}' });
  await appendAt(world, "2026-03-02T10:00Z", "team", { payload: "text", metadata: [["time", "2020-01-31"]] });
  const grouped = async (groupBy: string[], more: Partial<CountRequest> = {}): Promise<unknown[][]> =>
    rows(await count(callOf(world), { groupBy, sums: ["json.tokens"], ...more }));
  expect(await grouped(["day"])).toEqual([
    ["2026-03-01", 2, "15"],
    ["2026-03-02", 1, "0"],
  ]);
  expect(await grouped(["day", "context:2"], { timeZone: "Europe/Berlin" })).toEqual([
    ["2026-03-01", "team/a", 1, "10"],
    ["2026-03-02", "team", 1, "0"],
    ["2026-03-02", "team/a", 1, "5"],
  ]);
  expect(await grouped(["json.tags"])).toEqual([
    ["x", 1, "10"],
    ["y", 2, "15"],
    [null, 1, "0"],
  ]);
  expect(await grouped(["month"], { selection: selection({ timeField: "meta.time" }) })).toEqual([
    ["2020-01", 1, "0"],
    [null, 2, "15"],
  ]);
  expect((await count(callOf(world), { groupBy: ["json.tags"] })).tally.total.count).toBe(3);
});

test.each([
  ["Europe/Berlin", "hour", "2026-10-25T00:30Z", "2026-10-25T02:00+02:00"],
  ["Europe/Berlin", "hour", "2026-10-25T01:30Z", "2026-10-25T02:00+01:00"],
  ["Australia/Lord_Howe", "minute", "2026-10-03T15:29Z", "2026-10-04T01:59+10:30"],
  ["Australia/Lord_Howe", "minute", "2026-10-03T15:30Z", "2026-10-04T02:30+11:00"],
  ["-03:30", "hour", "2026-01-01T00:10Z", "2025-12-31T20:00-03:30"],
  ["UTC", "hour", "2026-01-01T00:10Z", "2026-01-01T00:00Z"],
  ["", "week", "2027-01-03T23:59Z", "2026-12-28"],
  ["Asia/Tokyo", "week", "2027-01-03T23:59Z", "2027-01-04"],
  ["America/Los_Angeles", "month", "2027-01-01T07:59Z", "2026-12"],
] as const)("in %p the %s of %s is %s", (zone, unit, time, label) => {
  expect(new TimeZone(zone).labeller(unit)(Date.parse(time))).toBe(label);
});

test("sums are exact, take numeric strings and lists, and count other values as skipped", async () => {
  const world = ledgerWorld();
  for (const value of [
    "9007199254740993",
    '"2"',
    "[0.1,0.2]",
    "-1e-3",
    '"n/a"',
    "null",
    "true",
    '""',
    '"1,5"',
  ])
    await append(world.ledger, "c", { payload: `{"n":${value}}` });
  const [sum] = (await count(callOf(world), { sums: ["json.n"] })).tally.total.sums;
  expect([decimalText(sum?.sum ?? zero), sum?.values, sum?.skipped]).toEqual(["9007199254740995.299", 5, 5]);
});

test("every double and integer is read and written without loss", async () => {
  const read = (text: string): typeof zero => parseDecimal(text, 1000) ?? { units: 404n, scale: 0 };
  await fc.assert(
    fc.property(fc.double({ noNaN: true, noDefaultInfinity: true }), fc.bigInt(), (double, integer) => {
      expect(Number(decimalText(read(String(double)))) === double).toBe(true);
      const sum = [String(double), String(integer), String(-double)].map(read).reduce(addDecimals);
      expect(decimalText(sum)).toBe(String(integer));
    }),
  );
  for (const text of ["", ".", "-", "e5", "1e999", "0x10", "1 2", "NaN"])
    expect(parseDecimal(text, 100)).toBeUndefined();
});

test("the parts of a count that is cut add up to the whole", async () => {
  const row = fc.record({
    contextId: fc.constantFrom("a", "b", "c", "d"),
    time: fc.bigInt(1n, 30n),
    key: fc.constantFrom("x", "y", "z"),
    tokens: fc.nat(99),
  });
  const limit = fc.constantFrom(1, 2, 7, 300, 1e6);
  const bounds = fc.record({ countEntriesMax: limit, countBytesMax: limit, countGroupsMax: limit });
  const property = fc.property(
    fc.array(row, { maxLength: 30, size: "max" }),
    fc.bigInt(0n, 30n),
    bounds,
    async (entries, sinceNs, small) => {
      const world = ledgerWorld();
      const expected = new Map<string, [string, number, string]>();
      for (const { contextId, time, key, tokens } of entries) {
        await appendAt(world, time, contextId, { key, payload: JSON.stringify({ tokens }) });
        const [, number = 0, sum = "0"] = expected.get(key) ?? [];
        const { head } = await world.ledger.describe(contextId);
        if (head.appendedAtNs >= sinceNs) expected.set(key, [key, number + 1, String(Number(sum) + tokens)]);
      }
      const tally = new Tally(1);
      let pageToken = "";
      do {
        // A relative time has moved by the next call.
        const moved = selection({ sinceNs: pageToken === "" ? sinceNs : sinceNs + 5n });
        const page = await count(
          callOf(world),
          { selection: moved, groupBy: ["key"], sums: ["json.tokens"], pageToken },
          small,
        );
        expect(page.tally.size).toBeLessThanOrEqual(small.countGroupsMax);
        expect(page.tally.total.count).toBeLessThanOrEqual(small.countEntriesMax);
        for (const { values, totals } of page.tally.groups()) tally.addGroup(values, totals);
        pageToken = page.nextPageToken;
      } while (pageToken !== "");
      expect(rows({ tally })).toEqual([...expected.values()].sort(([a], [b]) => a.localeCompare(b)));
    },
  );
  await fc.assert(property, { numRuns: sized(25, 50) });
});

test("a split value counts once, with its fields", async () => {
  const world = ledgerWorld();
  await appendSplit(world.ledger, "c", "report", { text: "x".repeat(limits.payloadBytesMax), tokens: 7 });
  expect(rows(await count(callOf(world), { groupBy: ["key"] }))).toEqual([["report", 1]]);
  expect(rows(await count(callOf(world), { groupBy: ["key"], sums: ["json.tokens"] }))).toEqual([
    ["report", 1, "7"],
  ]);
});

test("words are found in every part of a split value, which counts once", async () => {
  const world = ledgerWorld();
  const filler = "-".repeat(limits.payloadBytesMax / 2);
  await appendSplit(world.ledger, "c", "report", { text: `${filler} zebra ${filler} zebra`, tokens: 7 });
  const counted = async (text: string, tokens: string): Promise<number> => {
    const filters = [{ field: "json.tokens", values: [tokens] }];
    return (await count(callOf(world), { selection: selection({ text, filters }) })).tally.total.count;
  };
  expect([await counted("zebra", "7"), await counted("zebra", "8"), await counted("lion", "7")]).toEqual([
    1, 0, 0,
  ]);
});

test("the parts that are read for a list count as work, also if they do not add up to its value", async () => {
  const world = ledgerWorld();
  const partBytes = 1024 * 1024;
  await append(world.ledger, "c", {
    key: "parts:a",
    payload: "x".repeat(partBytes),
    metadata: [["part", "1"]],
  });
  for (let lists = 0; lists < 4; lists += 1)
    await append(world.ledger, "c", {
      payload: JSON.stringify({ bytes: partBytes + 1, partsKey: "parts:a" }),
      metadata: [["content-type", "application/vnd.converge-ledger.parts+json"]],
    });
  const page = await count(callOf(world), { sums: ["json.n"] }, { ...limits, countBytesMax: 3 * partBytes });
  expect([page.tally.total.count, page.nextPageToken === ""]).toEqual([2, false]);
});

test("an entry counts as work once for each of its groups", async () => {
  const world = ledgerWorld();
  const payload = JSON.stringify({ tags: Array.from({ length: 50 }, (_, index) => index) });
  for (let entries = 0; entries < 4; entries += 1) await append(world.ledger, "c", { payload });
  const page = await count(callOf(world), { groupBy: ["json.tags"] }, { ...limits, countEntriesMax: 100 });
  expect([page.tally.total.count, page.nextPageToken === ""]).toEqual([2, false]);
});

test("a silent node or a damaged entry fails the count, or is listed if gaps are allowed", async () => {
  const world = ledgerWorld();
  await appendMany(world.ledger, "c", 2);
  await append(world.ledger, "c", { payload: "unreadable" });
  const call = callOf(world, { ledger: withSilentNode(world.ledger) });
  damage(world, "unreadable");
  expect((await failureOf(count(call))).code).toBe("UNAVAILABLE");
  expect((await failureOf(count(callOf(world)))).code).toBe("DATA_LOSS");
  const { tally, gaps } = await count(call, { allowGaps: true });
  expect([tally.total.count, gaps.length]).toEqual([2, 2]);
});

describe("it refuses", () => {
  test.each<[Partial<CountRequest>, string]>([
    [{ groupBy: ["year"] }, 'entries cannot be grouped by "year"; use minute, hour'],
    [{ groupBy: ["context:0"] }, "cannot be grouped"],
    [{ groupBy: ["day", "key", "by", "context", "hour"] }, "group_by has 5 names, more than 4"],
    [{ groupBy: ["key", "key"] }, 'group_by has "key" twice'],
    [{ sums: ["tokens"] }, 'there is no field "tokens"'],
    [{ timeZone: "Mars/Olympus" }, 'there is no time zone "Mars/Olympus"'],
    [{ pageToken: "2" }, 'page_token "2" is not from this call'],
  ])("%j", async (request, text) => {
    const { code, message } = await failureOf(count(callOf(ledgerWorld()), request));
    expect([code, message]).toEqual(["INVALID_ARGUMENT", expect.stringContaining(text)]);
  });

  test("an entry that is in too many groups", async () => {
    const world = ledgerWorld();
    const list = Array.from({ length: 40 }, (_, index) => index);
    await append(world.ledger, "c", { payload: JSON.stringify({ a: list, b: list }) });
    const { facts } = await failureOf(count(callOf(world), { groupBy: ["json.a", "json.b"] }));
    expect(facts).toMatchObject({ value: 1600, limit: 1000 });
  });

  test("an entry whose groups would repeat a long value", async () => {
    const world = ledgerWorld();
    const list = Array.from({ length: 100 }, (_, index) => index);
    await append(world.ledger, "c", { payload: JSON.stringify({ long: "x".repeat(20_000), list }) });
    for (const groupBy of [
      ["json.long", "json.list"],
      ["json.list", "json.long"],
    ]) {
      const { facts } = await failureOf(count(callOf(world), { groupBy }));
      expect(facts).toMatchObject({ value: 2_000_190, limit: limits.countValuesLengthMax });
    }
  });

  test("tokens of other contexts, and any other text, and reads its own", async () => {
    const all = { id: "", isPrefix: true };
    await fc.assert(
      fc.property(
        fc.string({ unit: "grapheme", minLength: 1 }),
        fc.nat(),
        fc.bigInt(0n, 2n ** 63n),
        (contextId, after, sinceNs) => {
          const token = {
            sinceNs,
            untilNs: undefined,
            unread: { contextId, after, afterHash: undefined, through: after + 1 },
          };
          const text = formatCountToken(token);
          expect(parseCountToken(text, all)).toEqual(token);
          expect(() => parseCountToken(text, { id: `${contextId}/`, isPrefix: true })).toThrow(
            "is not from this call",
          );
          expect(() => parseCountToken(`${text}f`, all)).toThrow("is not from this call");
          expect(() => parseScanToken(text)).toThrow("is not from this call");
        },
      ),
    );
  });
});
