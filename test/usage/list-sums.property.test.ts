/** With the same filters, the rows of the list add up to the usage report, and are in the order of their own numbers. */

import { create } from "@bufbuild/protobuf";
import { afterEach, expect, setSystemTime, spyOn, test } from "bun:test";
import type { ConversationCall } from "../../src/answers/conversation-call.ts";
import { listConversations } from "../../src/answers/list.ts";
import type { ListRequest } from "../../src/answers/list/question.ts";
import { countEntries } from "../../src/answers/scan/count.ts";
import { allTime, stepSelectionOf } from "../../src/answers/steps/chat-selection.ts";
import type { UsageRequest } from "../../src/answers/usage/report.ts";
import { decimalText, zero } from "../../src/core/decimal.ts";
import { limits } from "../../src/core/limits.ts";
import { dayMs } from "../../src/core/time-text.ts";
import {
  type ConversationSummary,
  ListConversationsRequestSchema,
} from "../../src/gen/converge/ledger/v1/conversations_pb.ts";
import { type CatalogWorld, catalogWorld } from "../catalog/catalog-world.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { append } from "../support/ledger-world.ts";
import { sized, sizedLimitMs } from "../support/sized.ts";
import { testSeed } from "../support/test-seed.ts";
import { withValues } from "../support/with-values.ts";
import { ChangingMonth } from "./changing-month.ts";
import { reportOf } from "./reporting.ts";
import { said, send } from "./told-calls.ts";

type Filters = Pick<UsageRequest, "prefix" | "user" | "agent" | "labels" | "during" | "timeZone">;

interface Sums {
  readonly conversations: number;
  readonly failed: number;
  readonly calls: number;
  readonly input: number;
  readonly output: number;
  readonly cost: number;
}

const prefixes = ["a/", "b/", "a/otel/", "b/otel/shop/", "a/otel/gateway/", "a/otel/traces/", "a/langgraph/"];
const rights = [["a/*"], ["a/langgraph/*", "b/*"], ["a/otel/*"], ["a/langgraph/*", "a/otel/shop/*"]];
const ranks: Readonly<Record<string, (row: ConversationSummary) => number>> = {
  changed: ({ updatedAtNs }) => Number(updatedAtNs),
  time: ({ endedAtNs }) => Number(endedAtNs),
  duration: ({ durationMs = 0 }) => durationMs,
  tokens: ({ inputTokens, outputTokens }) => Number(inputTokens + outputTokens),
  cost: ({ spend }) => spend?.total ?? -1,
};
const seeds = Array.from({ length: sized(2, 20) }, (_, at) => testSeed(1) + at);

afterEach(() => {
  setSystemTime();
});

async function filledMonth(world: CatalogWorld, random: SeededRandom): Promise<ChangingMonth> {
  const month = new ChangingMonth(world, random);
  setSystemTime(month.nowMs);
  await month.fill(24, 25, ["thread", "traced", "both", "both", "coding", "imported"]);
  for (let turn = 0; turn < 30; turn += 1) await month.goOn(turn < 20);
  for (let fork = 0; fork < 8; fork += 1) await month.fork();
  // Chats of several users. The times of `send` count from 15 June 2025.
  for (let trace = 9000; trace < 9008; trace += 1) {
    const messages = [said("user", `Who has order ${trace}?`), said("assistant", `Nobody has ${trace}.`)];
    const [session, user] = [`group-${trace % 2}`, `user-${random.below(4)}`];
    const startMs = (270 + random.below(20)) * dayMs + trace;
    const call = { trace, session, user, startMs, messages, responseId: `chatcmpl-group-${trace}` };
    await send(world.ledger, { ...call, tokens: [trace, 7] }, "a/otel/");
  }
  // Chats whose traces name other users, and so stay conversations of their own.
  for (let trace = 9100; trace < 9103; trace += 1) {
    const [session, responseId] = [`unjoined-${trace}`, `chatcmpl-Xc4Rb7Tq2Ln9Vw5Hk8Pd${trace}`];
    const startMs = (270 + random.below(20)) * dayMs;
    const answer = {
      role: "assistant",
      content: "It is sent.",
      id: responseId,
      model: "gpt-4o",
      usage: { input_tokens: trace, output_tokens: 7 },
      user_id: "user-1",
      timestamp: new Date(1_750_000_000_000 + startMs),
    };
    await append(world.ledger, `a/langgraph/${session}`, { key: "message", payload: JSON.stringify(answer) });
    const call = { trace, session, responseId, startMs, user: "5e8f1c", model: "gpt-4o" };
    await send(world.ledger, { ...call, tokens: [trace, 7] }, "a/otel/");
  }
  return month;
}

function randomFilters(month: ChangingMonth, random: SeededRandom): Filters {
  const sometimes = (value: string): string => (random.chance(0.2) ? value : "");
  const labels = [`release=1.${random.below(3)}`, "environment=production", "release="];
  return {
    prefix: random.chance(0.6) ? random.pick(prefixes) : "",
    user: sometimes(`user-${random.below(4)}`),
    agent: sometimes(random.pick(["shop", "gateway", "a/langgraph"])),
    labels: labels.filter(() => random.chance(0.12)),
    during: month.period(),
    timeZone: sometimes("Asia/Kathmandu"),
  };
}

async function rowsOf(call: ConversationCall, filters: Partial<ListRequest>): Promise<ConversationSummary[]> {
  const request = create(ListConversationsRequestSchema, { joinTwins: true, limit: 15, ...filters });
  const rows: ConversationSummary[] = [];
  do {
    const page = await listConversations(call, request);
    rows.push(...page.conversations);
    request.pageToken = page.nextPageToken;
  } while (request.pageToken !== "");
  return rows;
}

function sumsOf(rows: readonly ConversationSummary[]): Sums {
  const sum = (valueOf: (row: ConversationSummary) => number | bigint | boolean | undefined): number =>
    rows.reduce((total, row) => total + Number(valueOf(row) ?? 0), 0);
  return {
    conversations: rows.length,
    failed: sum(({ failed }) => failed),
    calls: sum(({ spend }) => spend?.calls),
    input: sum(({ inputTokens }) => inputTokens),
    output: sum(({ outputTokens }) => outputTokens),
    cost: sum(({ spend }) => spend?.total),
  };
}

async function reportedSums(call: ConversationCall, filters: Filters): Promise<Sums> {
  const { totals = expect.unreachable() } = await reportOf([call], filters);
  return {
    conversations: totals.conversations,
    failed: totals.failedConversations,
    calls: totals.spend?.calls ?? 0,
    input: Number(totals.inputTokens ?? 0),
    output: Number(totals.outputTokens ?? 0),
    cost: expect.closeTo(totals.spend?.total ?? 0, 5) as number,
  };
}

test.each(seeds)(
  "the rows add up to the report, for any filters and rights: seed %d",
  async (seed) => {
    const [world, random] = [catalogWorld(), new SeededRandom(seed)];
    const month = await filledMonth(world, random);
    let listsWithCalls = 0;
    for (let question = 0; question < 60; question += 1) {
      const filters = randomFilters(month, random);
      const patterns = random.chance(0.3) ? random.pick(rights) : [];
      const hasCatalog = question % 30 !== 0;
      const call = { ...world.call(...patterns), ...(!hasCatalog && { catalog: undefined }) };
      const [sort, rankOf] = random.pick(Object.entries(ranks));
      const rows = await rowsOf(call, { ...filters, sort });
      const asked = JSON.stringify({ ...filters, patterns, hasCatalog, sort });
      expect(sumsOf(rows), asked).toEqual(await reportedSums(call, filters));
      expect(rows.map(rankOf), asked).toEqual(rows.map(rankOf).toSorted((a, b) => b - a));
      if (sumsOf(rows).calls > 0) listsWithCalls += 1;
    }
    expect(listsWithCalls).toBeGreaterThan(15);
  },
  sizedLimitMs(120_000),
);

test.each(seeds)(
  "the order by cost is the same for any size of pages and rankings, also where forks lose most of their cost: seed %d",
  async (seed) => {
    const world = catalogWorld();
    const month = await filledMonth(world, new SeededRandom(seed));
    for (let fork = 0; fork < 25; fork += 1) await month.fork();
    const costOf = ({ spend }: ConversationSummary): number => spend?.total ?? -1;
    const expected = (await rowsOf(world.call(), { sort: "time" }))
      .toSorted((a, b) => costOf(b) - costOf(a) || (a.id < b.id ? 1 : -1))
      .map(({ id }) => id);
    for (const [limit, conversationsRankedMax] of [
      [100, 5000],
      [1, 5000],
      [4, 2],
      [3, 7],
    ] as const) {
      using _ = withValues(limits, { conversationsRankedMax });
      const rows = await rowsOf(world.call(), { sort: "cost", limit });
      expect(
        rows.map(({ id }) => id),
        `${limit} of ${conversationsRankedMax}`,
      ).toEqual(expected);
    }
  },
  sizedLimitMs(120_000),
);

test("the costliest chats are found without a look for the forks of the others", async () => {
  const world = catalogWorld();
  const month = new ChangingMonth(world, new SeededRandom(1));
  setSystemTime(month.nowMs);
  await month.fill(60, 25, ["thread", "coding"]);
  const all = await rowsOf(world.call(), { sort: "time" });
  const reads = spyOn(world.catalogStore, "rows");
  const request = create(ListConversationsRequestSchema, { joinTwins: true, sort: "cost", limit: 2 });
  const { conversations } = await listConversations(world.call(), request);
  const soughtCalls = reads.mock.calls.flatMap(([{ keys = [] }]) => keys).length;
  expect(soughtCalls).toBeGreaterThanOrEqual(sumsOf(conversations).calls);
  expect(soughtCalls).toBeLessThan(sumsOf(all).calls / 4);
});

test.each(seeds)(
  "a count has the tokens of the report, with and without the catalog: seed %d",
  async (seed) => {
    const world = catalogWorld();
    await filledMonth(world, new SeededRandom(seed));
    for (const prefix of ["a/langgraph/", "a/otel/", "b/otel/shop/"]) {
      const { totals } = await reportOf([world.call()], { prefix });
      const request = {
        selection: stepSelectionOf(prefix, allTime),
        groupBy: [],
        sums: ["step.input_tokens"],
        timeZone: "",
        allowGaps: true,
        pageToken: "",
      };
      for (const call of [world.call(), { ...world.call(), catalog: undefined }]) {
        const { tally } = await countEntries(call, request);
        expect(decimalText(tally.total.sums[0]?.sum ?? zero), `${prefix} ${call.catalog !== undefined}`).toBe(
          String(totals?.inputTokens),
        );
      }
    }
  },
  sizedLimitMs(120_000),
);
