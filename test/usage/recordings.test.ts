/** On what frameworks have written, a report has the sums of a count and the conversations of the list. */

import { create } from "@bufbuild/protobuf";
import { expect, test } from "bun:test";
import { listConversations } from "../../src/answers/list.ts";
import type { ListRequest } from "../../src/answers/list/question.ts";
import { type Counts, countsOf } from "../../src/core/counts.ts";
import { parsePeriod } from "../../src/core/period.ts";
import {
  type ConversationSummary,
  ListConversationsRequestSchema,
} from "../../src/gen/converge/ledger/v1/conversations_pb.ts";
import { countEntries } from "../../src/answers/scan/count.ts";
import type { UsageRequest } from "../../src/answers/usage/report.ts";
import type { CatalogCall } from "../catalog/catalog-world.ts";
import { recordingFiles } from "../recordings/recordings.ts";
import { selection } from "../search/scan/scanning.ts";
import { isReleaseTier } from "../support/release-tier.ts";
import { recordedWorld, reportOf } from "./reporting.ts";

async function listed(call: CatalogCall, filters: Partial<ListRequest>): Promise<ConversationSummary[]> {
  const request = create(ListConversationsRequestSchema, { ...filters, joinTwins: true, limit: 200 });
  return (await listConversations(call, request)).conversations;
}

async function counted(call: CatalogCall, { prefix = "", during }: Partial<UsageRequest>): Promise<Counts> {
  const period = during === undefined ? {} : parsePeriod(during, Date.now());
  const request = {
    selection: selection({ contexts: { id: prefix, isPrefix: true }, ...period }),
    groupBy: ["step.kind", "step.tool", "step.model"],
    sums: ["step.input_tokens", "step.output_tokens", "step.cost"],
    medians: ["step.duration_ms"],
    p95s: ["step.duration_ms"],
    timeZone: "",
    allowGaps: true,
    pageToken: "",
  };
  return countsOf((await countEntries(call, request)).tally, request, []);
}

async function expectAgreement(call: CatalogCall, filters: Partial<UsageRequest>): Promise<void> {
  const { totals = expect.unreachable(), tools, models, days, failures } = await reportOf([call], filters);
  const { sums, groups } = await counted(call, filters);
  const { inputTokens = 0n, outputTokens = 0n, spend } = totals;
  expect(totals.conversations).toBe((await listed(call, filters)).length);
  expect(Number(inputTokens)).toBe(Number(sums["step.input_tokens"] ?? 0));
  expect(Number(outputTokens)).toBe(Number(sums["step.output_tokens"] ?? 0));
  expect((spend?.total ?? 0) - (spend?.estimated ?? 0)).toBeCloseTo(Number(sums["step.cost"] ?? 0), 9);
  for (const rows of [days, models])
    expect(rows.reduce((sum, { tokens = 0n }) => sum + tokens, 0n)).toBe(inputTokens + outputTokens);
  const exactModels = [
    ...models.flatMap(({ parts }) => parts),
    ...models.filter(({ parts }) => parts.length === 0),
  ];
  for (const { group, count, median, p95 } of groups) {
    const kind = group["step.kind"];
    if (kind !== "tool" && kind !== "model") continue;
    const { calls, durations } =
      (kind === "tool" ? tools : exactModels).find(({ name }) => name === (group[`step.${kind}`] ?? "")) ??
      expect.unreachable();
    expect([calls, durations?.medianMs, durations?.p95Ms]).toEqual([
      count,
      median?.["step.duration_ms"] ?? undefined,
      p95?.["step.duration_ms"] ?? undefined,
    ]);
  }
  expect(totals.failedConversations > 0).toBe(failures.some(({ routine }) => !routine));
}

const files = [...recordingFiles("twins"), ...recordingFiles()].filter(
  (_, at) => isReleaseTier || at % 12 === 0,
);

test.each(files)("$scenario of $name", async (file) => {
  const call = (await recordedWorld(file)).call();
  const report = await reportOf([call]);
  const summaries = await listed(call, {});
  expect(report.totals?.failedConversations).toBe(summaries.filter(({ failed }) => failed).length);
  expect(await reportOf([{ ...call, catalog: undefined }])).toEqual(report);
  const { startedAtNs = 0n, endedAtNs = 0n } = summaries[0] ?? {};
  const middle = new Date(Number((startedAtNs + endedAtNs) / 2_000_000n)).toISOString();
  for (const filters of [{}, { prefix: "otel/" }, { during: `${middle}..` }, { during: `..${middle}` }])
    await expectAgreement(call, filters);
});

test("a chat without recorded questions has the same turns in the list and in a report", async () => {
  const call = (await recordedWorld({ scenario: "refunds", name: "adk-js" })).call();
  const [[summary], { totals }] = [await listed(call, {}), await reportOf([call])];
  expect([summary?.turns, totals?.outcomes?.turns]).toEqual([1, 1]);
});

test("a fork is a conversation whose copied calls count once, however the work is cut", async () => {
  const world = await recordedWorld(
    { scenario: "ferry", name: "gemini" },
    { scenario: "ferry-fork", name: "gemini" },
    { scenario: "orders", name: "openai+genai" },
  );
  const call = world.call();
  const report = await reportOf([call]);
  await expectAgreement(call, {});
  await expectAgreement(world.call("otel/*"), {});
  expect(await reportOf([call], {}, 1)).toEqual(report);
  expect(await reportOf([call, { ...call, catalog: undefined }], {}, 1)).toEqual(report);
});
