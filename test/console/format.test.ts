import { expect, test } from "bun:test";
import { ageText, durationText, localTime } from "../../console/shell/format.ts";

test("a time is the reader's, and relative within a day", () => {
  const now = new Date(2026, 2, 14, 12);
  const dates = [
    new Date(2026, 2, 14, 11, 55),
    new Date(2026, 2, 13, 0, 5),
    new Date(2025, 11, 31),
    new Date(2026, 2, 14, 13),
  ];
  expect(dates.map((date) => ageText(date, now))).toEqual([
    "5 min ago",
    "Mar 13, 00:05",
    "Dec 31, 2025",
    "Mar 14, 13:00",
  ]);
  expect(localTime(now)).toBe("2026-03-14 12:00:00");
});

test("a duration has the unit that suits it", () => {
  expect([0.2, 81, 999.7, 1440, 12_300, 300_000, 3 * 86_400_000].map(durationText).join()).toBe(
    "<1 ms,81 ms,1 s,1.4 s,12 s,5 min,3 d",
  );
});
