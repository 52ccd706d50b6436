import { expect, test } from "bun:test";
import { emptyLine } from "../../src/indexes/catalog/line.ts";
import { failureKeyOf } from "../../src/readers/failure-key.ts";
import { limits } from "../../src/core/limits.ts";
import { periodBefore } from "../../src/core/period.ts";
import { refused } from "../../src/core/reasons.ts";
import { dayMs } from "../../src/core/time-text.ts";
import { Prices } from "../../src/readers/prices/prices.ts";
import { catalogWorld } from "../catalog/catalog-world.ts";
import { eraseAll, say } from "../catalog/chats.ts";
import { withValues } from "../support/with-values.ts";
import { callWith, callWithRows, noonMs, step } from "./made-rows.ts";
import { reportOf } from "./reporting.ts";

const tokens = { input: 10, output: 5 };

test.each([
  ["503 Service Unavailable for parcel 57417", "503 Service Unavailable for parcel …"],
  ["order 404 of C-1652 is unknown", "order … of … is unknown"],
  ["Error code: 429 - gpt-4o is busy, try again in 1.5s", "Error code: 429 - gpt-4o is busy, try again in …"],
  ["no account for user@example.com (4bf92f35-77b3-4da6)", "no account for … (…)"],
  ["Chunk ID: ab3fce\nWall time: 0.1 seconds\nProcess exited with code 2\n", "Process exited with code 2"],
  ["Exit code 1\n3 tests failed", "Exit code 1"],
  ["The tool has failed:\n  no route", "The tool has failed: no route"],
])("the key of %j", (error, key) => {
  expect([failureKeyOf(error), failureKeyOf(key)]).toEqual([key, key]);
});

test.each([
  ["7d", "2026-02-28T12:00 2026-03-07T12:00"],
  ["today", "2026-03-12T23:00 2026-03-13T12:00"],
  ["2026-02", "2025-12-31T23:00 2026-01-31T23:00"],
  ["2026-03", "2026-01-31T23:00 2026-02-14T12:00"],
  ["2025-10-27", "2025-10-25T22:00 2025-10-26T23:00"],
  ["..today", ""],
  ["tomorrow", ""],
])("the period before %s in Berlin", (during, expected) => {
  const ends = Object.values<bigint | undefined>({ ...periodBefore(during, noonMs, "Europe/Berlin") });
  expect(ends.map((ns = 0n) => new Date(Number(ns / 1_000_000n)).toISOString().slice(0, 16)).join(" ")).toBe(
    expected,
  );
});

test("a conversation over midnight counts in both periods, with the steps of each", async () => {
  const call = callWith({
    steps: [
      step("model", 0, { tokens, cost: 1 }),
      step("run", 1, { status: "error" }),
      step("model", dayMs / 3, { tokens, cost: 2 }),
    ],
  });
  expect(await reportOf([call], { during: "2026-03-15", timeZone: "Asia/Tokyo" })).toMatchObject({
    totals: { conversations: 1, failedConversations: 0, spend: { total: 2 } },
    previous: { conversations: 1, failedConversations: 1, spend: { total: 1 } },
    days: [{ day: "2026-03-15", tokens: 15n }],
    failures: [],
  });
});

test("a message that is no step makes a conversation, and an embedding does not", async () => {
  const call = callWith(
    { line: { ...emptyLine("0"), hasTalk: true, otherTimesMs: [noonMs] } },
    { steps: [step("model", 0, { tokens: { input: 7, output: 0 } })] },
  );
  expect(await reportOf([call], { during: "2026-03" })).toMatchObject({
    totals: { conversations: 1, inputTokens: 7n },
    previous: { conversations: 0 },
    conversations: [],
  });
});

test("tools are ranked by their median, and those without a duration come last", async () => {
  const quick = Array.from({ length: 50 }, () => step("tool", 0, { tool: "quick", durationMs: 10 }));
  const steps = [
    step("tool", 0, { tool: "untimed" }),
    ...quick,
    step("tool", 0, { tool: "slow", durationMs: 90 }),
  ];
  const { tools, totals } = await reportOf([callWith({ steps })]);
  expect(tools.map(({ name, durations }) => `${name} ${durations?.medianMs}`)).toEqual([
    "slow 90",
    "quick 10",
    "untimed undefined",
  ]);
  expect([totals?.inputTokens, totals?.spend?.total]).toEqual([undefined, undefined]);
});

test("routine errors come last, and fail no conversation", async () => {
  const routine = step("tool", 0, { tool: "Bash", status: "error", isRoutine: true });
  const call = callWith(
    { steps: [routine, routine] },
    { steps: [step("tool", 0, { tool: "refund", status: "error" })] },
  );
  expect(await reportOf([call])).toMatchObject({
    totals: { conversations: 2, failedConversations: 1 },
    failures: [{ name: "refund" }, { name: "Bash", count: 2, routine: true }],
  });
});

test("only a finished turn with real times has a time to answer", async () => {
  const [asked, timed] = [step("user", 0), { durationMs: 50 }];
  const call = callWith(
    {
      steps: [
        asked,
        step("model", 100, timed),
        step("tool", 200, { status: "error" }),
        step("model", 900, timed),
      ],
    },
    { steps: [asked, step("model", 700)], source: "claude" },
    { steps: [asked, step("model", 3)] },
    { steps: [asked, step("model", 100, timed), step("tool", 100, { status: "pending" })] },
    { steps: [asked, step("model", 100, { ...timed, status: "error" })] },
  );
  expect((await reportOf([call])).totals?.timeToAnswer).toMatchObject({ measured: 2, medianMs: 800 });
});

test("a user or an agent selects whole conversations", async () => {
  const call = callWith(
    {
      users: ["first", "second"],
      steps: [step("model", 0, { tokens }), step("model", 1, { tokens, agent: "billing" })],
    },
    { users: ["third"], steps: [step("model", 0, { tokens })] },
  );
  for (const filters of [{ user: "second" }, { agent: "billing" }])
    expect((await reportOf([call], filters)).totals).toMatchObject({ conversations: 1, inputTokens: 20n });
});

test("beyond its limits a report keeps its totals and the heaviest rows, and says what it lacks", async () => {
  using _ = withValues(limits, {
    usageUsersBytesMax: 100_000,
    usageFailuresBytesMax: 100_000,
    usageNamesMax: 20,
    usageDayRowsMax: 40,
  });
  const call = callWithRows(1000, (at) => ({
    users: [`user-${at}`],
    steps: [
      step("model", -at * dayMs, { model: "own", tokens, cost: at === 7 ? 5 : 1 }),
      step("tool", 0, { tool: at % 10 === 0 ? "often" : `tool-${at}`, status: "error" }),
    ],
  }));
  const { totals, users, conversations, failures, models, days, notices } = await reportOf([call], {}, 300);
  expect([totals?.conversations, totals?.spend?.total, models[0]?.spend?.total]).toEqual([1000, 1004, 1004]);
  expect([users[0]?.id, conversations[0]?.id, failures[0]?.count, days.at(-1)?.day]).toEqual([
    "user-7",
    "7",
    100,
    "2026-03-14",
  ]);
  expect(notices.join()).toMatch(/the days up to.*different errors.*more than 20 tools.*too many users/);
});

test("a conversation that cannot be read is a gap", async () => {
  const call = callWith({
    users: ["first"],
    steps: [step("user", 0)],
    gap: { cause: "too-large", text: "it is too large" },
  });
  expect((await reportOf([call])).gaps).toEqual([expect.stringContaining("it is too large")]);
  expect((await reportOf([call], { user: "other" })).gaps).toEqual([]);
});

test("a report has nothing erased or withheld, also with the page token of another caller", async () => {
  const world = catalogWorld();
  for (const id of ["a/1", "b/1", "b/2"]) await say(world.ledger, id, "Hello");
  expect((await reportOf([world.call()])).totals?.conversations).toBe(3);
  expect((await reportOf([world.call(), world.call("b/*")], {}, 1)).totals?.conversations).toBe(2);
  await eraseAll(world.ledger, "b/2");
  expect((await reportOf([world.call("b/*")])).totals?.conversations).toBe(1);
});

test("a model whose calls are in the total of a run is not shown as free", async () => {
  const steps = [
    step("model", 0, { model: "helper", tokens, isCostInTotal: true }),
    step("model", 1, { model: "main", tokens, cost: 3 }),
  ];
  const { totals, models, notices } = await reportOf([callWith({ steps })]);
  expect(totals?.spend).toMatchObject({ total: 3, unpricedCalls: 0 });
  expect(models.map(({ spend }) => spend?.total)).toEqual([undefined, 3]);
  expect(notices.join()).toContain("only their total cost");
});

test("prices that cannot be read are a gap", async () => {
  const fail = (): Promise<never> => Promise.reject(refused("SCAN_INCOMPLETE", "no node answers"));
  const prices = new Prices({ get: fail, append: fail }, catalogWorld().clock);
  const call = callWith({ steps: [step("model", 0, { model: "gpt-4o", tokens })] });
  const { totals, gaps } = await reportOf([{ ...call, prices }]);
  expect(totals?.spend?.unpricedCalls).toBe(1);
  expect(gaps.join()).toContain("your own prices cannot be read");
});
