/**
 * Spans a second, until questions find them, against Arize Phoenix.
 *
 * @module
 */

import { ok, strictEqual } from "node:assert";
import { createLedgerClient } from "../../../src/client/index.ts";
import { post } from "../../../test/adapters/otel/requests.ts";
import { until } from "../../../test/support/until.ts";
import type { Line } from "../line.ts";
import { familyCpuMs } from "../measure/cpu-clock.ts";
import { indexProgress } from "../measure/search-index.ts";
import { compareWith, type Results, takeTurns } from "../measure/turns.ts";
import { type Ledger, startDefaultLedger } from "../peers/ledger.ts";
import { type Phoenix, phoenixPrograms, startPhoenix } from "../peers/phoenix.ts";
import { type Bench, type Row, scratchDirectory } from "../run/bench.ts";
import { prepareVersions, withoutOlder } from "../run/versions.ts";
import { hasCaughtUp, untilIdle } from "./catalog/filled-month.ts";
import { tokensByDay } from "./phoenix/questions.ts";
import { SpanMix } from "./phoenix/span-mix.ts";
import { tracedLastDayMs } from "./phoenix/traced-month.ts";

interface SpanRates {
  readonly roundSpans: number;
  /** By the clock. */
  readonly spanRate: number;
  /** For a second of the server's CPU. */
  readonly spanCpuRate: number;
}

/** The ledger gets so many times Phoenix's chats, so that both work for several seconds. */
const ledgerFactor = 10;
const pollMs = 200;
const catchUpMsMax = 600_000;

export const phoenixSpans: Row = {
  name: "phoenix-spans",
  needs: phoenixPrograms,
  onRequest: true,
  async run(bench) {
    const rounds = await spanRounds(withoutOlder(bench));
    const lineOf = (what: string, rate: keyof SpanRates): Line => {
      const rates = rounds
        .entries()
        .map(([system, each]) => [system, each.map((round) => round[rate])] as const);
      const { ours, theirs, ratio } = compareWith(new Map(rates), "phoenix");
      return {
        what: `spans with index and catalog, ${what}`,
        ours: { value: ours, unit: "/s" },
        against: { name: "Phoenix", value: theirs, unit: "/s" },
        bar: { score: { value: ratio, unit: "x" }, better: "more", atLeast: 6, aim: 15 },
      };
    };
    return [lineOf("by the server's CPU", "spanCpuRate"), lineOf("by the clock", "spanRate")];
  },
};

/** All servers begin empty, and get one round that is not counted. Throws if an answer is wrong. */
export async function spanRounds(bench: Bench): Promise<Results<SpanRates>> {
  await using data = await scratchDirectory(bench, "phoenix");
  await using phoenix = await startPhoenix(bench, data.path);
  await using stack = new AsyncDisposableStack();
  const longChats = Math.ceil(bench.agentSeconds);
  const versions = await prepareVersions(bench, async (version) => {
    const [ledger, mix] = [stack.use(await startDefaultLedger(version.bench)), new SpanMix()];
    return { turn: () => ledgerRates(ledger, mix, longChats) };
  });
  const theirs = new SpanMix();
  const rounds = await takeTurns(bench.rounds, [
    ...versions,
    { system: "phoenix", turn: () => phoenixRates(phoenix, theirs, Math.ceil(longChats / ledgerFactor)) },
  ]);
  const hasAllTokens = async (): Promise<boolean> =>
    (await tokensByDay.askPhoenix(phoenix, tracedLastDayMs)) === theirs.total.tokens;
  await until(`Phoenix counts ${theirs.total.tokens} tokens`, hasAllTokens);
  return rounds;
}

/** The questions are within the time, so that work which is left to them counts. */
export async function ledgerRates(ledger: Ledger, mix: SpanMix, longChats: number): Promise<SpanRates> {
  const { requests, spans, lastTraceId } = mix.next(longChats);
  const client = createLedgerClient({ url: ledger.url });
  const indexedBefore = (await indexProgress(ledger)).entries;
  const [cpuBefore, beganMs] = [await familyCpuMs(ledger.pid), performance.now()];
  for (const request of requests) {
    const answer = await post(`${ledger.url}/v1/traces`, request, {
      "content-type": "application/x-protobuf",
    });
    ok(answer.ok, await answer.text());
  }
  strictEqual(await tokensByDay.askLedger(client, tracedLastDayMs), mix.total.tokens);
  const hasAll = async (): Promise<boolean> =>
    (await hasCaughtUp(ledger)) && (await indexProgress(ledger)).entries >= indexedBefore + spans;
  await until("the index and the catalog have all spans", hasAll, catchUpMsMax, pollMs);
  const { hits, complete } = await client.search("invoices", { context: `otel/traces/${lastTraceId}` });
  ok(complete && hits.length > 0, "A search does not find the instructions of the last trace");
  const clockMs = performance.now() - beganMs;
  await untilIdle(ledger);
  return ratesOf(spans, clockMs, (await familyCpuMs(ledger.pid)) - cpuBefore);
}

async function phoenixRates(phoenix: Phoenix, mix: SpanMix, longChats: number): Promise<SpanRates> {
  const { requests, spans } = mix.next(longChats);
  const [cpuBefore, beganMs] = [await familyCpuMs(phoenix.pid), performance.now()];
  for (const request of requests) await phoenix.send(request);
  const hasAll = async (): Promise<boolean> =>
    (await isResting(phoenix)) && (await phoenix.project<number>("recordCount")) === mix.total.spans;
  await until("Phoenix has all spans", hasAll, catchUpMsMax);
  return ratesOf(spans, performance.now() - beganMs, (await familyCpuMs(phoenix.pid)) - cpuBefore);
}

/** A question costs Phoenix more than a span, so it is not asked while it works. */
async function isResting({ pid }: Phoenix): Promise<boolean> {
  const before = await familyCpuMs(pid);
  await Bun.sleep(pollMs);
  return (await familyCpuMs(pid)) - before < pollMs / 4;
}

function ratesOf(spans: number, clockMs: number, cpuMs: number): SpanRates {
  return { roundSpans: spans, spanRate: (1000 * spans) / clockMs, spanCpuRate: (1000 * spans) / cpuMs };
}
