/** Turns, and the comparison of a label's values, on made-up rows. */

import { expect, test } from "bun:test";
import { limits } from "../../src/core/limits.ts";
import { dayMs } from "../../src/core/time-text.ts";
import type { LabelValueUsage, UsageReport } from "../../src/gen/converge/ledger/v1/usage_pb.ts";
import type { StepRow } from "../../src/readers/rows/step-rows.ts";
import { withValues } from "../support/with-values.ts";
import { callWith, callWithRows, noonMs, step } from "./made-rows.ts";
import { reportOf } from "./reporting.ts";

const tokens = { input: 10, output: 5 };
const thumbDown = { up: 0, down: 1, notes: 0 };

/** A question and its answer, which takes 100 ms and costs a dollar. With `error`, a tool fails before it. */
function turn(afterMs: number, written: string, error?: string, answer: Partial<StepRow> = {}): StepRow[] {
  const labels = written === "" ? undefined : written.split(" ");
  const failures =
    error === undefined ? [] : [step("tool", afterMs + 1, { labels, tool: "track", status: "error", error })];
  const answered = step("model", afterMs + 100, { labels, tokens, cost: 1, durationMs: 50, ...answer });
  return [step("user", afterMs, { labels }), ...failures, answered];
}

function valuesIn({ comparison }: UsageReport): LabelValueUsage[] {
  return comparison?.values ?? [];
}

function newFailuresIn(report: UsageReport): string[] {
  return valuesIn(report).map(({ value, newFailureCount, newFailures }) =>
    [value, newFailureCount ?? "-", ...newFailures.map(({ error, count }) => `${error}*${count}`)].join(" "),
  );
}

test("a chat that outlives a release counts under both, each with its own turns", async () => {
  const call = callWith(
    {
      steps: [
        ...turn(0, "release=1.4"),
        ...turn(1000, "release=1.10", "timeout", { finish: "length", feedback: thumbDown }),
        ...turn(2000, "release=1.10", undefined, { cost: undefined, timeMs: noonMs + 2300 }),
      ],
    },
    { steps: turn(5000, "") },
  );
  const report = await reportOf([call]);
  expect(report.totals?.outcomes).toMatchObject({ turns: 4, failedTurns: 1, thumbsDown: 1, cutAnswers: 1 });
  expect(valuesIn(report)).toMatchObject([
    {
      value: "1.10",
      firstSeenNs: BigInt(noonMs + 1000) * 1_000_000n,
      lastSeenNs: BigInt(noonMs + 2300) * 1_000_000n,
      conversations: 1,
      failedConversations: 1,
      outcomes: { turns: 2, failedTurns: 1, thumbsUp: 0, thumbsDown: 1, cutAnswers: 1, emptyAnswers: 0 },
      spend: { total: 1, calls: 2, unpricedCalls: 1 },
      tokens: 30n,
      timeToAnswer: { measured: 2, medianMs: 200, p95Ms: 290 },
    },
    { value: "1.4", conversations: 1, failedConversations: 0, outcomes: { turns: 1, failedTurns: 0 } },
    { value: "", conversations: 1, outcomes: { turns: 1 } },
  ]);
});

test("one release is compared only on request, and an unknown name gets those that exist", async () => {
  const call = callWith({ steps: [...turn(0, "app=web release=1"), ...turn(500, "")] });
  const plain = await reportOf([call]);
  expect([plain.comparison, plain.labelNames]).toEqual([undefined, ["release", "app"]]);
  expect(valuesIn(await reportOf([call], { compareBy: "release" }))).toHaveLength(2);
  expect((await reportOf([call], { compareBy: "rel" })).comparison?.notices).toEqual([
    'none of the selected turns has the label "rel"; their labels are "release", "app"',
  ]);
});

test.each(["release=1", "x".repeat(limits.labelNameLengthMax + 1)])(
  "the name %s is refused",
  async (compareBy) => {
    await expect(reportOf([callWith()], { compareBy })).rejects.toThrow(/^compare_by .*(?:a value|longer)/);
  },
);

test("a turn with two tags counts under each, and the report says so", async () => {
  const call = callWith({ steps: [...turn(0, "tag=beta tag=web", "timeout"), ...turn(500, "tag=web")] });
  const report = await reportOf([call], { compareBy: "tag" });
  expect(
    valuesIn(report).map(({ value, outcomes, spend }) => [value, outcomes?.turns, spend?.total]),
  ).toEqual([
    ["beta", 1, 1],
    ["web", 2, 2],
  ]);
  expect(report.comparison?.notices).toEqual([expect.stringContaining("counts under each")]);
});

test("a failure is new with the earliest value that had it, whenever that had it", async () => {
  const routine = step("tool", 3500, {
    labels: ["release=3"],
    status: "error",
    isRoutine: true,
    error: "red",
  });
  const call = callWith(
    { steps: [...turn(3000, "release=3", "missing"), routine, ...turn(4000, "release=3", "third")] },
    { steps: [...turn(1000, "release=2", "missing"), ...turn(1500, "release=2", "missing")] },
    { steps: turn(2000, "release=2", "outage") },
    { steps: [...turn(0, "release=1"), ...turn(9000, "release=1", "outage")] },
  );
  const report = await reportOf([call]);
  expect(newFailuresIn(report)).toEqual(["3 1 third*1", "2 1 missing*2", "1 -"]);
  expect(report.comparison?.notices).toEqual([]);
});

test("the period before tells which values and failures are older, and the report says how far it looks", async () => {
  const call = callWith(
    { steps: turn(-2 * dayMs, "release=0", "ancient") },
    { steps: [...turn(-dayMs, "release=1", "known"), ...turn(-dayMs + 500, "release=2")] },
    { steps: [...turn(0, "release=3", "known"), ...turn(500, "release=3", "ancient")] },
    { steps: turn(1000, "release=2", "second") },
  );
  const report = await reportOf([call], { during: "2026-03-14" });
  expect(newFailuresIn(report)).toEqual(["3 1 ancient*1", "2 1 second*1"]);
  expect(valuesIn(report).map(({ seenBefore }) => seenBefore)).toEqual([false, true]);
  expect(report.comparison?.notices).toEqual([expect.stringContaining("this period or the one before")]);
  expect(await reportOf([call], { during: "2026-03-14" }, 1)).toEqual(report);
});

test("a label with a value for each request keeps the totals, and the listed values whole", async () => {
  using _ = withValues(limits, { usageNamesMax: 20, usageLabelNamesMax: 10 });
  const call = callWithRows(1000, (at) => ({
    steps: [
      ...turn(1000 * at, `key-${at}=1 release=1 request=${at}`, "timeout"),
      ...turn(1000 * at + 500, "request=often"),
    ],
  }));
  const report = await reportOf([call], { compareBy: "request" }, 300);
  expect([report.totals?.outcomes?.turns, valuesIn(report).length]).toEqual([2000, 20]);
  expect(valuesIn(report).find(({ value }) => value === "often")?.outcomes?.turns).toBe(1000);
  expect(report.comparison?.notices).toEqual([expect.stringContaining("more than 20 values, and 981 turns")]);
  expect(report.labelNames).toHaveLength(10);
  expect(report.notices.join()).toContain("more than 10 names");
});

test("with too many errors, none is called new by mistake", async () => {
  using _ = withValues(limits, { usageFailuresBytesMax: 5000 });
  const errorOf = (at: number): string => `no ${"x".repeat(at % 50)} here`;
  // The newer release comes first, and the older one has had all its errors.
  const call = callWithRows(100, (at) => ({
    steps: turn(-1000 * at, at < 50 ? "release=2" : "release=1", errorOf(at)),
  }));
  const report = await reportOf([call]);
  expect(newFailuresIn(report)).toEqual(["2 0", "1 -"]);
  expect(report.comparison?.notices).toEqual([expect.stringContaining("new failures may be missing")]);
});

test("a value lists its most frequent new failures, and counts all", async () => {
  using _ = withValues(limits, { usageNewFailuresMax: 5 });
  const errors = ["a", "b", "c", "d", "e", "f", "g", "g"];
  const steps = errors.flatMap((error, at) => turn(1000 * (at + 1), "release=2", error));
  const report = await reportOf([callWith({ steps: [...turn(0, "release=1"), ...steps] })]);
  expect(newFailuresIn(report)[0]).toBe("2 7 g*2 a*1 b*1 c*1 d*1");
});

const [asked, answered] = [step("user", 10), step("model", 20, { tokens })];
const [broken, embedding] = [
  step("run", 0, { status: "error" }),
  step("model", 0, { tokens: { input: 7, output: 0 } }),
];

test.each<[string, StepRow[], number, number]>([
  ["a greeting is no turn", [step("model", 0, { tokens }), asked, answered], 1, 0],
  ["a failure before the first question is a turn", [broken, asked, answered], 2, 1],
  ["two failures fail one turn", [asked, broken, broken, answered], 1, 1],
  ["work without a question is a turn", [answered, answered], 1, 0],
  ["labels divide such work", [answered, { ...answered, labels: ["release=2"] }], 2, 0],
  ["an embedding is no turn", [embedding], 0, 0],
  [
    "the turns of two users may overlap",
    ["a", "b", "a", "b"].map((user, at) => ({ ...(at < 2 ? asked : broken), user })),
    2,
    2,
  ],
])("%s", async (_, steps, turns, failedTurns) => {
  expect((await reportOf([callWith({ steps })])).totals?.outcomes).toMatchObject({ turns, failedTurns });
});

test("a fork is a conversation of the value and has its own thumbs, but its copied turn counts once", async () => {
  const copied = (answer: Partial<StepRow>): StepRow[] =>
    turn(0, "release=1", "timeout", { finish: "length", ...answer }).map((each, at) => ({
      ...each,
      origin: at + 1,
    }));
  const retry = step("model", 900, { labels: ["release=1"], tokens, cost: 1 });
  const call = callWith({ steps: copied({}) }, { steps: [...copied({ feedback: thumbDown }), retry] });
  expect(valuesIn(await reportOf([call], { compareBy: "release" }))).toMatchObject([
    {
      conversations: 2,
      failedConversations: 2,
      outcomes: { turns: 1, failedTurns: 1, cutAnswers: 1, thumbsDown: 1 },
      spend: { total: 2 },
    },
  ]);
});

test("the filter selects turns, also in the period before and in the names", async () => {
  const call = callWith(
    { steps: [...turn(-dayMs, "environment=live"), ...turn(-dayMs + 500, "environment=test", "down")] },
    { steps: [...turn(0, "environment=test secret=1", "down"), ...turn(500, "environment=live")] },
    { steps: turn(0, "") },
  );
  const one = { conversations: 1, failedConversations: 0, outcomes: { turns: 1 }, spend: { total: 1 } };
  expect(await reportOf([call], { during: "2026-03-14", labels: ["environment=live"] })).toMatchObject({
    totals: one,
    previous: one,
    failures: [],
    labelNames: ["environment"],
  });
  expect((await reportOf([call], { labels: ["environment="] })).totals).toMatchObject(one);
});
