import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { parsePeriod } from "../../src/core/period.ts";
import periods from "../vectors/periods.json" with { type: "json" };

const nowMs = periods.now_ms;
const msOf = (ns: bigint | undefined): number => Number((ns ?? 0n) / 1_000_000n);
const minuteOf = (ns: bigint | undefined): string =>
  ns === undefined ? "" : new Date(msOf(ns)).toISOString().slice(0, 16);

test.each(periods.cases)(
  "$text in the zone $zone begins at $since and ends before $until",
  ({ text, zone, since, until }) => {
    const { sinceNs, untilNs } = parsePeriod(text, nowMs, zone);
    expect([minuteOf(sinceNs), minuteOf(untilNs)]).toEqual([since, until]);
  },
);

test.each(periods.refused)("%p is refused", (text) => {
  expect(() => parsePeriod(text, nowMs)).toThrow("during");
});

test("a day or month has exactly the times at which the zone's calendar shows it", async () => {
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
  await fc.assert(property);
});

test("any text is a period that is not empty, or is refused with its field", async () => {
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
  await fc.assert(property, { numRuns: 300 });
});
