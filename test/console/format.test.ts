import { expect, test } from "bun:test";
import { failureText } from "../../console/conversations/failure-text.ts";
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

test.each([
  ["pay: Error: 503 Please fix your mistakes.", "pay failed: 503"],
  ["pay: An error occurred while running the tool. Please try again. Error: Error: 503", "pay failed: 503"],
  ["openai.RateLimitError: 429", "Failed: openai.RateLimitError: 429"],
  ["The run failed: down", "The run failed: down"],
  ["", "Failed"],
])("the error %j reads %j", (error, text) => {
  expect(failureText(error)).toBe(text);
});
