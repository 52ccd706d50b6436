/** The intervals of a usage report. */

import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { Distribution } from "../../src/answers/scan/distribution.ts";
import { dayMs } from "../../src/core/time-text.ts";
import type { UsageInterval } from "../../src/gen/converge/ledger/v1/usage_pb.ts";
import type { StepRow } from "../../src/readers/rows/step-rows.ts";
import { sized } from "../support/sized.ts";
import { callWith, noonMs, step } from "./made-rows.ts";
import { reportOf } from "./reporting.ts";

const hourMs = 3_600_000;
const msOf = (ns: bigint): number => Number(ns / 1_000_000n);
const minutesOf = ({ sinceNs, untilNs }: UsageInterval): number => msOf(untilNs - sinceNs) / 60_000;

function turn(afterMs: number, waitMs = 100): StepRow[] {
  const answer = { tokens: { input: 10, output: 5 }, cost: 1, durationMs: 1 };
  return [step("user", afterMs), step("model", afterMs + waitMs, answer)];
}

test.each([
  ["Europe/Berlin", "2025-03-30", 23, "2025-03-30T03:00+02:00", 60],
  ["Europe/Berlin", "2025-10-26", 25, "2025-10-26T02:00+02:00", 60],
  ["Asia/Kolkata", "2025-10-26", 24, "2025-10-26T02:00+05:30", 60],
  ["Australia/Lord_Howe", "2025-10-05", 24, "2025-10-05T02:00+11:00", 30],
  ["Australia/Lord_Howe", "2025-04-06", 25, "2025-04-06T01:00+10:30", 30],
])("in %s, %s has %d hours", async (timeZone, during, count, third, minutes) => {
  const { timeline, timelineUnit, sinceNs, untilNs } = await reportOf([callWith()], { during, timeZone });
  expect([timelineUnit, timeline.length]).toEqual(["hour", count]);
  expect(timeline.map((each) => [each.name, minutesOf(each)])[2]).toEqual([third, minutes]);
  expect([sinceNs, ...timeline.map((each) => each.untilNs)]).toEqual([
    ...timeline.map((each) => each.sinceNs),
    untilNs,
  ]);
});

test.each([
  ["2026-03-01..2026-03-04", "hour", 72, "2026-03-01T00:00Z"],
  ["2026-03-01..2026-03-05", "day", 4, "2026-03-01"],
  ["2026-01-01..2026-04-01", "week", 14, "2025-12-29"],
  ["2024-06-15..2026-04-01", "month", 22, "2024-06"],
  ["2019-01-01..2026-04-01", "year", 1, "2026"],
])("%s has the unit %s", async (during, unit, count, first) => {
  const { timeline, timelineUnit } = await reportOf([callWith({ steps: turn(0) })], { during });
  expect([timelineUnit, timeline.length, timeline[0]?.name]).toEqual([unit, count, first]);
});

test("a running period ends with the present hour", async () => {
  const { timeline } = await reportOf([callWith()], { during: "24h" });
  expect(timeline.length).toBeWithin(24, 26);
  expect(msOf(timeline.at(-1)?.sinceNs ?? 0n)).toBeLessThanOrEqual(Date.now());
});

test("a turn counts where the list finds its failure", async () => {
  const steps = [step("user", -1000), step("run", 1000, { status: "error" })];
  const { timeline } = await reportOf([callWith({ steps })]);
  expect(timeline).toMatchObject([{ name: "2026-03-14T12:00Z", outcomes: { turns: 1, failedTurns: 1 } }]);
});

test("a time that is no date is in the totals alone", async () => {
  const report = await reportOf([
    callWith({ steps: turn(-noonMs - 500) }, { steps: turn(3e14) }, { steps: turn(0) }),
  ]);
  expect([report.totals?.outcomes?.turns, report.timeline.length]).toEqual([3, 1]);
});

test("each interval has the figures of a report on its own period, in any order of the chats", async () => {
  const zones = fc.constantFrom("", "Europe/Berlin", "Asia/Kathmandu", "America/Sao_Paulo", "-09:30");
  const spans = fc.constantFrom(30 * hourMs, 3 * dayMs, 61 * dayMs, 430 * dayMs, 1000 * dayMs, 4000 * dayMs);
  const places = fc.array(fc.nat(1000), { minLength: 1, maxLength: 12 });
  const property = fc.property(zones, spans, places, async (timeZone, spanMs, thousandths) => {
    const minuteOf = (part: number): number => -60_000 * Math.round((part * spanMs) / 1000 / 60_000);
    const rows = thousandths.map((part, at) => ({ steps: turn(minuteOf(part), 100 + at) }));
    const call = callWith(...rows);
    const { timeline } = await reportOf([call], { timeZone });
    expect((await reportOf([callWith(...rows.toReversed())], { timeZone })).timeline).toEqual(timeline);
    expect(timeline.length).toBeLessThanOrEqual(74);
    expect(timeline.reduce((sum, { outcomes }) => sum + (outcomes?.turns ?? 0), 0)).toBe(rows.length);
    for (const { sinceNs, untilNs, outcomes, spend, timeToAnswer } of timeline.filter(
      (each) => each.tokens,
    )) {
      const during = [sinceNs, untilNs].map((ns) => new Date(msOf(ns)).toISOString()).join("..");
      const { totals } = await reportOf([call], { during });
      expect([totals?.outcomes, totals?.spend, totals?.timeToAnswer]).toEqual([
        outcomes,
        spend,
        timeToAnswer,
      ]);
    }
  });
  await fc.assert(property, { numRuns: sized(20, 300) });
});

test("joined distributions have the percentiles of one", async () => {
  const lists = fc.array(fc.array(fc.integer({ min: 1, max: 100 }), { minLength: 1, maxLength: 30 }), {
    minLength: 1,
  });
  // Rounding keeps such small whole numbers.
  const property = fc.property(lists, fc.constantFrom(0, 64, Infinity), (parts, freeRunBytes) => {
    const memory = { bytes: 0, freeRunBytes };
    const [joined, whole] = [
      new Distribution(memory, 4),
      new Distribution({ bytes: 0, freeRunBytes: Infinity }),
    ];
    for (const values of parts) {
      const part = new Distribution(memory, 4);
      for (const value of values) for (const each of [part, whole]) each.add(value);
      joined.absorb(part);
    }
    expect(joined.percentiles([0, 50, 95, 100])).toEqual(whole.percentiles([0, 50, 95, 100]));
  });
  await fc.assert(property);
});
