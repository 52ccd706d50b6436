/**
 * A crowd talks for a long time: to a server with little memory, or to one with default settings.
 *
 * @module
 */

import { createLedgerClient } from "../../../../src/client/index.ts";
import type { Line } from "../../line.ts";
import { catalogLag } from "../../measure/catalog-lag.ts";
import { cpuDuring } from "../../measure/cpu-during.ts";
import { highestResidentBytes, residentBytes } from "../../measure/resident-bytes.ts";
import { median } from "../../measure/statistics.ts";
import { type Ledger, startDefaultLedger } from "../../peers/ledger.ts";
import { startDatabase, storeFlags } from "../../peers/postgres.ts";
import type { Bench } from "../../run/bench.ts";
import { catchUp, filledMonth, storeMonth } from "../catalog/filled-month.ts";
import { askedUser, monthUntilToday } from "../catalog/month.ts";
import { Crowd } from "./crowd.ts";
import { growthLine, type Series } from "./growth.ts";
import { LedgerTarget, type Tenant } from "./ledger-target.ts";
import { startOnCopy } from "./on-month.ts";
import type { CrowdSize } from "./options.ts";
import { askEndedUser, askTranscript, finishAndCheck } from "./questions.ts";
import { type Waits, watchedTalk } from "./watched-talk.ts";

const memoryMib = 256;
const sampleMs = 1000;
const samplesPerLogLine = 30;
const showPauseMs = 5000;
/** A server could keep its lag low by making the senders wait. */
const delaySecondsMax = 30;
/** The silence after an hour's talk is ten minutes, in which the caches expire. */
const silencePerTalk = 1 / 6;

interface Talk extends CrowdSize {
  /** How the memory is judged. */
  readonly level: Pick<Series, "part" | "growthMax">;
}

export async function enduranceLines(bench: Bench): Promise<Line[]> {
  const { endurance, turns, asTenant } = bench.live;
  await using stack = new AsyncDisposableStack();
  const ledger = await startServer(bench, stack, ["--memory-mib", `${memoryMib}`]);
  const target = new LedgerTarget(ledger, { tenant: asTenant ? await newTenant(ledger) : undefined });
  const crowd = new Crowd(target, { chats: endurance.chats, turnsMax: turns });
  await crowd.sendHistories();
  const peakMb = async (): Promise<number> => (await highestResidentBytes(ledger.pid)) / 1e6;
  const peakBefore = await peakMb();
  const refusalsBefore = { ...target.refusals };
  const lines = await talkLines(bench, crowd, target, { ...endurance, level: { growthMax: 1.1 } });
  await checkAll(bench, crowd, target);
  // The month is outside the tenant's prefix.
  if (asTenant) await askEndedUser(target, askedUser, []);
  return [
    ...lines,
    {
      what: "peak memory",
      ours: { value: await peakMb(), unit: "MB" },
      against: { name: `--memory-mib ${memoryMib}`, value: (memoryMib * 2 ** 20) / 1e6, unit: "MB" },
      note: `${peakBefore.toFixed(0)} MB for the histories`,
    },
    ...(["exports", "appends", "questions"] as const).map((calls): Line => ({
      what: `${calls} that were refused and repeated`,
      ours: { value: target.refusals[calls] - refusalsBefore[calls], unit: "" },
    })),
  ];
}

/** Chats end and new ones begin, so the server's work stays the same while the number of chats that it has seen grows. */
export async function hourLines(bench: Bench): Promise<Line[]> {
  const { hour, turns } = bench.live;
  await using stack = new AsyncDisposableStack();
  const ledger = await startServer(bench, stack, []);
  const target = new LedgerTarget(ledger);
  const crowd = new Crowd(target, { chats: hour.chats, turnsMax: turns, chatsEnd: true });
  await crowd.sendHistories();
  const lines = await talkLines(bench, crowd, target, { ...hour, level: { part: "third", growthMax: 1 } });
  const talkMb = (await residentBytes(ledger.pid)) / 1e6;
  await checkAll(bench, crowd, target);
  const silentSeconds = Math.ceil(hour.seconds * silencePerTalk);
  bench.log(`waiting for ${silentSeconds} s`);
  const { allMs } = await cpuDuring(ledger.pid, () => Bun.sleep(1000 * silentSeconds));
  const silentMb = (await residentBytes(ledger.pid)) / 1e6;
  return [
    ...lines,
    { what: "chats that ended", ours: { value: crowd.endedChats, unit: "" } },
    { what: "peak memory", ours: { value: (await highestResidentBytes(ledger.pid)) / 1e6, unit: "MB" } },
    {
      what: "memory after the silence",
      ours: { value: silentMb, unit: "MB" },
      against: { name: "at the end of the talk", value: talkMb, unit: "MB" },
      bar: { score: { value: silentMb / talkMb, unit: "x" }, better: "less", atLeast: 0.9 },
      note: `${silentSeconds} s later`,
    },
    { what: "CPU of a second of the silence", ours: { value: allMs / silentSeconds, unit: "ms" } },
  ];
}

async function checkAll(bench: Bench, crowd: Crowd, target: LedgerTarget): Promise<void> {
  bench.log("checking every list and transcript");
  await finishAndCheck(crowd);
  for (const chat of crowd.chats) await askTranscript(target, chat);
}

async function startServer(
  bench: Bench,
  stack: AsyncDisposableStack,
  limit: readonly string[],
): Promise<Ledger> {
  const { conversations } = bench.catalog;
  if (!bench.live.onPostgres)
    return await startOnCopy(await filledMonth(bench, "current", conversations), stack, limit);
  const flags = ["--scrub-rate", "0", ...(await storeFlags(bench, stack.use(await startDatabase(bench))))];
  {
    await using filler = await startDefaultLedger(bench, undefined, flags);
    await storeMonth(bench, filler, monthUntilToday(conversations));
    await catchUp(filler);
  }
  return stack.use(await startDefaultLedger(bench, undefined, [...flags, ...limit]));
}

async function newTenant({ url }: Ledger): Promise<Tenant> {
  const prefix = "tenant/";
  const { token } = await createLedgerClient({ url }).access.issue("tenant", [
    `read:${prefix}*`,
    `append:${prefix}*`,
  ]);
  return { prefix, token };
}

async function talkLines(
  bench: Bench,
  crowd: Crowd,
  target: LedgerTarget,
  { chats, seconds, level }: Talk,
): Promise<Line[]> {
  const turnsBefore = crowd.turns;
  const lags: number[] = [];
  const megabytes: number[] = [];
  const sample = async (): Promise<void> => {
    const [lag, mb] = [await catalogLag(target.ledger), (await residentBytes(target.pid)) / 1e6];
    if (lags.length % samplesPerLogLine === 0)
      bench.log(
        `${(crowd.turns - turnsBefore).toFixed(0)} turns: the lag is ${lag}, memory ${mb.toFixed(0)} MB, refusals ${JSON.stringify(target.refusals)}`,
      );
    lags.push(lag);
    megabytes.push(mb);
  };
  let waits: Waits = { sidebarMs: [], consoleMs: [] };
  const { allMs, mainThreadMs } = await cpuDuring(target.pid, async () => {
    waits = await watchedTalk(crowd, 1000 * seconds, [
      { ask: (chat) => askTranscript(target, chat), pauseMsAfter: () => showPauseMs },
      { ask: sample, pauseMsAfter: (tookMs) => Math.max(0, sampleMs - tookMs) },
    ]);
  });
  const turns = crowd.turns - turnsBefore;
  const delay = { value: crowd.longestDelayMs / 1000, unit: "s" } as const;
  return [
    { what: `turns of ${chats} chats in ${seconds} s`, ours: { value: Math.round(turns), unit: "" } },
    { what: "CPU of a turn", ours: { value: allMs / turns, unit: "ms" } },
    { what: "  of that, the main thread", ours: { value: mainThreadMs / turns, unit: "ms" } },
    waitLine("a talking user's wait for the list", waits.sidebarMs),
    waitLine("the console's wait for a poll", waits.consoleMs),
    {
      what: "the longest delay of a step",
      ours: delay,
      bar: { score: delay, better: "less", atLeast: delaySecondsMax },
    },
    growthLine({ what: "the catalog's lag", unit: "", samples: lags, floor: chats, growthMax: 1.5 }),
    growthLine({ what: "memory", unit: "MB", samples: megabytes, floor: 0, ...level }),
  ];
}

function waitLine(what: string, waitsMs: readonly number[]): Line {
  const note = `the longest of ${waitsMs.length}: ${Math.max(...waitsMs).toFixed(0)} ms`;
  return { what: `${what}, p50`, ours: { value: median(waitsMs), unit: "ms" }, note };
}
