/** The conditions of `usage --check`. */

import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { usageCommand } from "../../src/cli/commands/usage.ts";
import { UsageError } from "../../src/cli/errors.ts";
import { figures, parseCondition } from "../../src/cli/usage/conditions.ts";
import { type CheckedReport, verdictOf } from "../../src/cli/usage/verdicts.ts";
import { readable } from "../../src/client/conversations.ts";
import { UsageReportSchema, type UsageTotalsSchema } from "../../src/gen/converge/ledger/v1/usage_pb.ts";
import { anyCodePoint } from "../support/any-code-point.ts";

type Totals = Omit<MessageInitShape<typeof UsageTotalsSchema>, `$${string}`>;
type Others = Pick<MessageInitShape<typeof UsageReportSchema>, "gaps" | "behind">;

function resultOf(condition: string, totals: Totals, others: Others = {}, allowsGaps = false): string {
  const report = readable(create(UsageReportSchema, { ...others, totals: { outcomes: {}, ...totals } }));
  return verdictOf(parseCondition(condition), report as CheckedReport, allowsGaps).result;
}

test.each([
  ["cost<20", 20],
  [" cost <= $0.05 ", 0.05],
  ["tokens<1.1k", 1100],
  ["tokens>2M", 2_000_000],
  ["failure-rate<0.5 %", 0.5],
  ["failure-rate=0", 0],
  ["time-p95<1.1s", 1100],
  ["time-median>=800ms", 800],
  ["time-p95<2m", 120_000],
])("%j has the limit %d", (text, limit) => {
  expect(parseCondition(text).limit).toBe(limit);
});

test.each([
  ["cost", "write it in quotes"],
  ["price<20", "the figures are cost, cost-per-turn, tokens,"],
  ["constructor<1", "names no figure"],
  ["cost!=1", "names no figure"],
  ["failure-rate<0.05", "like 5%"],
  ["time-p95<5", "like 800ms"],
  ["turns<5%", "like 10"],
  ["turns<$5", "like 10"],
  ["cost<20,000", "in US dollars"],
  ["cost<-1", "no limit"],
  ["cost<1e3", "no limit"],
  ["cost<1.2.3", "no limit"],
  ["cost<", "no limit"],
  ["cost<20 turns>0", "no limit"],
  [`cost<${"9".repeat(400)}`, "is no condition"],
])("%j is refused", (text, advice) => {
  expect(() => parseCondition(text)).toThrow(advice);
});

test("any text is refused as wrong usage, or is a condition that reads the same again", async () => {
  const pieces = fc.oneof(
    fc.constantFrom("", " ", "$", ".", "%", "s", "ms", "k", "<"),
    fc.nat().map(String),
    anyCodePoint,
  );
  const starts = fc.constantFrom("", "__proto__", ...Object.keys(figures));
  const signs = fc.constantFrom("", "<", "<=", ">", ">=", "=", "==");
  const property = fc.property(starts, signs, fc.array(pieces, { maxLength: 4 }), (start, sign, rest) => {
    const outcome = attempt(start + sign + rest.join(""));
    const again = outcome instanceof UsageError ? outcome : attempt(outcome.text);
    expect(again).toEqual(outcome);
    expect(outcome instanceof UsageError || (outcome.limit >= 0 && outcome.limit < Infinity)).toBe(true);
  });
  await fc.assert(property, { numRuns: 2000 });
});

test("a written condition decides as its operator does", async () => {
  const cents = fc.nat(300);
  const property = fc.property(
    cents,
    cents,
    fc.constantFrom("<", "<=", ">", ">=", "="),
    (spent, limit, sign) => {
      const holds = sign.includes(["<", "=", ">"][Math.sign(spent - limit) + 1] ?? "");
      const result = resultOf(`cost${sign}${(limit / 100).toFixed(2)}`, { spend: { total: spent / 100 } });
      expect(result).toBe(holds ? "holds" : "fails");
    },
  );
  await fc.assert(property, { numRuns: 500 });
});

function attempt(text: string): ReturnType<typeof parseCondition> | UsageError {
  try {
    return parseCondition(text);
  } catch (error) {
    if (error instanceof UsageError) return error;
    throw error;
  }
}

const unpriced = { spend: { total: 5, calls: 3, unpricedCalls: 1 }, outcomes: { turns: 2 } };

const allowance = { stops: 1, callsWithoutTokens: 1, cost: 1, tokens: 100n };
const onlyStopped = {
  spend: { calls: 1, unpricedCalls: 1, stoppedCalls: 1 },
  callsWithoutTokens: 1,
  outcomes: { turns: 1 },
  stopAllowance: allowance,
};
const stopped = {
  ...onlyStopped,
  spend: { ...onlyStopped.spend, total: 4, calls: 2 },
  inputTokens: 50n,
  outcomes: { turns: 2 },
};

test.each<[string, Totals, string, string]>([
  ["cost<=5", stopped, "holds", "holds"],
  ["cost<5", stopped, "unknown", "holds"],
  ["cost<4", stopped, "fails", "fails"],
  ["cost>3", stopped, "holds", "holds"],
  ["cost>4.5", stopped, "unknown", "fails"],
  ["cost>5", stopped, "fails", "fails"],
  ["cost=4", stopped, "unknown", "holds"],
  ["cost=4.5", stopped, "unknown", "fails"],
  ["cost-per-turn<2.6", stopped, "holds", "holds"],
  ["cost-per-turn<2.4", stopped, "unknown", "holds"],
  ["tokens<=150", stopped, "holds", "holds"],
  ["tokens<150", stopped, "unknown", "holds"],
  ["tokens<1M", { ...stopped, callsWithoutTokens: 2 }, "unknown", "holds"],
  ["cost<20", onlyStopped, "holds", "holds"],
  ["time-p95<1s", onlyStopped, "holds", "holds"],
  ["cost<20", { ...stopped, spend: { ...stopped.spend, calls: 3, unpricedCalls: 2 } }, "unknown", "holds"],
  [
    "cost<20",
    { ...stopped, stopAllowance: { ...allowance, unpricedModels: ["support-7b"] } },
    "unknown",
    "holds",
  ],
])("%s after a stop, case %#", (condition, totals, result, withGaps) => {
  expect([resultOf(condition, totals), resultOf(condition, totals, {}, true)]).toEqual([result, withGaps]);
});

test.each<[string, Totals, Others, string]>([
  ["failure-rate<5%", { outcomes: { turns: 20, failedTurns: 1 } }, {}, "fails"],
  ["failure-rate<=7%", { outcomes: { turns: 100, failedTurns: 7 } }, {}, "holds"],
  ["cost<20", unpriced, {}, "unknown"],
  ["cost-per-turn<3", unpriced, {}, "unknown"],
  ["cost<4", unpriced, {}, "fails"],
  ["cost>4", unpriced, {}, "holds"],
  ["turns<3", unpriced, {}, "holds"],
  ["cost<20", { spend: { calls: 1, unpricedCalls: 1 } }, {}, "unknown"],
  ["cost<20", { ...unpriced, failedCallsWithoutUsage: 1 }, {}, "holds"],
  ["cost<20", { spend: { calls: 2 } }, {}, "unknown"],
  ["cost<20", { spend: { calls: 1, unpricedCalls: 1 }, failedCallsWithoutUsage: 1 }, {}, "holds"],
  ["tokens<20", { inputTokens: 5n, callsWithoutTokens: 1 }, {}, "unknown"],
  ["time-p95<1s", { outcomes: { turns: 1 } }, {}, "unknown"],
  ["time-p95<1s", { timeToAnswer: { medianMs: 10, p95Ms: 1000 } }, {}, "fails"],
  ["failures=0", {}, { gaps: ["a node did not answer"] }, "unknown"],
  ["failures=0", {}, { behind: { outdated: 1 } }, "unknown"],
  ["failure-rate<5%", {}, {}, "holds"],
  ["time-p95<1s", {}, {}, "holds"],
  ["turns>0", {}, {}, "fails"],
])("%s, case %#", (condition, totals, others, result) => {
  expect(resultOf(condition, totals, others)).toBe(result);
  expect(resultOf(condition, totals, others, true)).toBe(result.replace("unknown", "holds"));
});

test("the help names every figure", () => {
  expect(usageCommand.grammar.examples?.replaceAll("\n", " ")).toContain(Object.keys(figures).join(", "));
});
