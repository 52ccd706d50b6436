import { expect, test } from "bun:test";
import type { Shop, Step } from "../../src/server/demo/agents.ts";
import { dayMs, hourMs } from "../../src/server/demo/clock.ts";
import { supportChatSteps } from "../../src/server/demo/release/schedule.ts";
import { liveSteps, monthSteps } from "../../src/server/demo/month.ts";

const mondayMs = Date.parse("2027-03-01T00:00:00Z");

/** Returns the request of a step that exports a trace. */
async function exportedBy(step: Step | undefined): Promise<string> {
  let sent = "";
  const access = { exportTraces: (request: object) => (sent = JSON.stringify(request)) };
  await step?.run({ support: access, billing: access, research: access } as unknown as Shop);
  return sent;
}

test.each([
  ["midnight", mondayMs],
  ["a working hour", mondayMs + 2 * dayMs + 10.5 * hourMs],
  ["the end of a Sunday", mondayMs + 7 * dayMs - 1],
])("at %s the month is in order, and ends now with a failed tool call", async (_, nowMs) => {
  const steps = monthSteps(nowMs);
  const times = steps.map(({ atMs }) => atMs);
  expect(times).toEqual(times.toSorted((a, b) => a - b));
  expect(times[0]).toBeWithin(nowMs - 30 * dayMs, nowMs - 28 * dayMs);
  expect(times.at(-1)).toBe(nowMs);
  expect(await exportedBy(steps.at(-1))).toContain('"status":{"code":2,"message":"503 Service Unavailable"}');
});

test("the month is seeded, and has quiet weekends, quiet nights and one bad day", async () => {
  const [steps, again] = [monthSteps(mondayMs), monthSteps(mondayMs)];
  expect(again.map(({ atMs }) => atMs)).toEqual(steps.map(({ atMs }) => atMs));
  expect(await exportedBy(again.at(-1))).toBe(await exportedBy(steps.at(-1)));

  // The support chat is open on every day.
  const ofChat = new Set(supportChatSteps(mondayMs).flatMap((chat) => chat.map(({ atMs }) => atMs)));
  const times = steps
    .filter(({ atMs }) => atMs < mondayMs - dayMs && !ofChat.has(atMs))
    .map(({ atMs }) => new Date(atMs));
  expect(times.filter((time) => time.getUTCHours() < 6 || time.getUTCHours() > 20)).toEqual([]);
  const days = [...Map.groupBy(times, (time) => time.toISOString().slice(0, 10)).values()];
  const sizes = (isWeekend: boolean): number[] =>
    days
      .filter(([time]) => [0, 6].includes(time?.getUTCDay() ?? 0) === isWeekend)
      .map(({ length }) => length);
  const [badDay = 0, ...weekdays] = sizes(false).toSorted((a, b) => b - a);
  expect(badDay).toBeGreaterThan(2 * Math.max(...weekdays));
  expect(Math.min(...weekdays)).toBeGreaterThan(Math.max(...sizes(true)));
});

test("live conversations differ from each other, and lie after their start", () => {
  const times = [0, 1, 2].map((index) => liveSteps(index, mondayMs).map(({ atMs }) => atMs));
  expect(new Set(times.map(String)).size).toBe(3);
  expect(Math.min(...times.flat())).toBeGreaterThanOrEqual(mondayMs);
});
