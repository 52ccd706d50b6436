import { expect, test } from "bun:test";
import fc from "fast-check";
import { parsePeriod } from "../../src/core/period.ts";

const nowMs = Date.parse("2026-03-29T22:30:00Z");
const msOf = (ns: bigint | undefined): number => Number((ns ?? 0n) / 1_000_000n);
const minuteOf = (ns: bigint | undefined): string =>
  ns === undefined ? "" : new Date(msOf(ns)).toISOString().slice(0, 16);

test.each([
  ["7d", "", "2026-03-22T22:30", "2026-03-29T23:30"],
  ["1w", "Asia/Tokyo", "2026-03-22T22:30", "2026-03-29T23:30"],
  ["yesterday", "", "2026-03-28T00:00", "2026-03-29T00:00"],
  ["yesterday", "Europe/Berlin", "2026-03-28T23:00", "2026-03-29T22:00"],
  ["Today", "-05:00", "2026-03-29T05:00", "2026-03-30T05:00"],
  ["2025-12", "", "2025-12-01T00:00", "2026-01-01T00:00"],
  ["2025-09-07", "America/Santiago", "2025-09-07T04:00", "2025-09-08T03:00"],
  ["2026-03-02..2026-03-09", "", "2026-03-02T00:00", "2026-03-09T00:00"],
  ["2w..now", "Asia/Tokyo", "2026-03-15T22:30", "2026-03-29T22:30"],
  ["2026-02..", "", "2026-02-01T00:00", ""],
  ["..2026-01-05T10:00", "Europe/Berlin", "", "2026-01-05T09:00"],
  ["2026-01-05T10:00Z .. 2026-01-05T15:00+03:00", "Asia/Tokyo", "2026-01-05T10:00", "2026-01-05T12:00"],
])("%s in the zone %p begins at %p and ends before %p", (text, zone, since, until) => {
  const { sinceNs, untilNs } = parsePeriod(text, nowMs, zone);
  expect([minuteOf(sinceNs), minuteOf(untilNs)]).toEqual([since, until]);
});

test.each([
  "",
  "..",
  "week",
  "2026-13",
  "2026-02-30",
  "2026-03-01T10:00",
  "1d..2d",
  "today..today",
  "3d..2d..1d",
  "x..1d",
])("%p is refused", (text) => {
  expect(() => parsePeriod(text, nowMs)).toThrow("during");
});

test("a day or month has exactly the times at which the zone's calendar shows it", () => {
  const zones = fc.constantFrom(
    "UTC",
    "Europe/Berlin",
    "America/Santiago",
    "Australia/Lord_Howe",
    "Asia/Kathmandu",
  );
  const times = fc.integer({ min: Date.UTC(2000, 0), max: Date.UTC(2036, 0) });
  const property = fc.property(zones, times, fc.constantFrom(7, 10), (timeZone, timeMs, length) => {
    const format = new Intl.DateTimeFormat("sv-SE", { timeZone });
    const name = format.format(timeMs).slice(0, length);
    const { sinceNs, untilNs } = parsePeriod(name, nowMs, timeZone);
    const edges = [msOf(sinceNs) - 1, msOf(sinceNs), msOf(untilNs) - 1, msOf(untilNs)];
    expect(edges.map((ms) => format.format(ms).startsWith(name))).toEqual([false, true, true, false]);
  });
  fc.assert(property);
});

test("any text is a period that is not empty, or is refused with its field", () => {
  const piece = fc.constantFrom(
    "..",
    ".",
    "0000-01",
    "9999-12",
    "-31",
    "T24:00",
    "+14:00",
    "today",
    "now",
    "9".repeat(15),
    "1",
    "d",
    "w",
    " ",
  );
  const property = fc.property(fc.string({ unit: piece, maxLength: 5 }), (text) => {
    try {
      const { sinceNs = -Infinity, untilNs = Infinity } = parsePeriod(text, nowMs, "Europe/Berlin");
      expect(sinceNs < untilNs).toBe(true);
    } catch (error) {
      expect(error).toHaveProperty("facts.field", "during");
    }
  });
  fc.assert(property, { numRuns: 300 });
});
