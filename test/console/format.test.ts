import { expect, test } from "bun:test";
import { failureText } from "../../console/conversations/failure-text.ts";
import { costText, turnCostText } from "../../console/shell/cost-text.ts";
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
    "under 1 ms,81 ms,1 s,1.4 s,12 s,5 min,3 d",
  );
});

test.each([
  [0.02, 0, 0, "$0.02"],
  [0.02, 1, 0, "about $0.02"],
  [0.02, 0, 1, "at least $0.02"],
  [0.02, 1, 1, "about $0.02 or more"],
  [0.000042, 0, 1, "at least $0.000042"],
  [0, 0, 0, "$0.00"],
  [undefined, 0, 2, "–"],
])(
  "a cost of %p with %d estimated and %d unpriced calls reads %j",
  (total, estimatedCalls, unpricedCalls, text) => {
    expect(costText({ total, calls: 2, estimatedCalls, unpricedCalls, listDate: "" })).toBe(text);
  },
);

test("the cost of a turn has the words of its sum, and two digits", () => {
  const spend = { total: 0.00174, calls: 2, estimatedCalls: 2, unpricedCalls: 0, listDate: "" };
  expect([turnCostText(spend, 2), turnCostText(spend, 0)]).toEqual(["about $0.00087", "–"]);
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
