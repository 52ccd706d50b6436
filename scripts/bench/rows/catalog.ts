import type { Line } from "../line.ts";
import { ledgerFileBytes } from "../measure/ledger-file-bytes.ts";
import { highestResidentBytes } from "../measure/resident-bytes.ts";
import { median } from "../measure/statistics.ts";
import { startDefaultLedger } from "../peers/ledger.ts";
import type { Bench, Row } from "../run/bench.ts";
import { Contestant } from "./agents/contestant.ts";
import { agentMessages } from "./agents/messages.ts";
import { rateLine, runRounds } from "./agents/rounds.ts";
import { appendTemplates } from "./agents/templates.ts";
import { postgresLine } from "./catalog/against-postgres.ts";
import { erasureMs } from "./catalog/erasure.ts";
import { type FilledMonth, filledMonth, startOn } from "./catalog/filled-month.ts";
import { firstScreenLine } from "./catalog/first-screen.ts";
import { intakeLines } from "./catalog/intake.ts";
import { labelLines } from "./catalog/labels.ts";
import type { CatalogPart } from "./catalog/options.ts";
import { ask, type Question, questions, questionsAboutUser } from "./catalog/questions.ts";
import { repeatedUsageLines } from "./catalog/repeated-usage.ts";

const olderName = "the older version";
const memoryMib = 256;
/** A question that has taken so much CPU is not repeated. */
const repeatedMsMax = 10_000;

const parts: Readonly<Record<CatalogPart, (bench: Bench) => AsyncIterable<Line>>> = {
  questions: questionLines,
  growth: growthLines,
  async *postgres(bench) {
    yield await postgresLine(await currentMonth(bench));
  },
  async *labels(bench) {
    yield* labelLines(await currentMonth(bench));
  },
  async *usage(bench) {
    yield* await repeatedUsageLines(await currentMonth(bench), await olderMonth(bench), olderName);
  },
  memory: memoryLines,
  disk: diskLines,
  intake: (bench) => intakeLines(bench, withOlderServer(bench), olderName),
  appends: appendLines,
  erasure: erasureLines,
  async *"first-screen"(bench) {
    const small = await filledMonth(
      bench,
      "current",
      Math.min(1000, Math.round(bench.catalog.conversations / 10)),
    );
    yield await firstScreenLine(await currentMonth(bench), small);
  },
};

/** Questions about a month of conversations, and the costs of the catalog that answers them. */
export const catalog: Row = {
  name: "catalog",
  needs: ["gcc"],
  onRequest: true,
  run: async (bench): Promise<readonly Line[]> => {
    const lines: Line[] = [];
    for (const part of bench.catalog.parts)
      for await (const line of parts[part](bench)) {
        bench.log(`${line.what}: ${line.ours.value.toFixed(0)} ${line.ours.unit}`);
        lines.push(line);
      }
    return lines;
  },
};

async function* questionLines(bench: Bench): AsyncGenerator<Line> {
  const month = await currentMonth(bench);
  const older = bench.olderServer === undefined ? undefined : await olderMonth(bench);
  for (const question of questions) {
    const ours = await firstMs(month, question);
    const theirs = older && (await firstMs(older, question));
    yield {
      what: `CPU ${among(month)}: ${question.what}`,
      ours: { value: ours, unit: "ms" },
      ...(theirs !== undefined && {
        against: { name: olderName, value: theirs, unit: "ms" },
        bar: { score: { value: (100 * ours) / theirs, unit: "%" }, better: "less", atLeast: 2.5, aim: 0.8 },
      }),
    };
  }
}

async function* growthLines(bench: Bench): AsyncGenerator<Line> {
  const large = await currentMonth(bench);
  const small = await tenthOf(large);
  for (const question of questionsAboutUser)
    yield growthLine(question.what, await firstMs(large, question), small, await firstMs(small, question));
}

function growthLine(what: string, largeMs: number, small: FilledMonth, smallMs: number): Line {
  return {
    what: `CPU at ten times the ledger: ${what}`,
    ours: { value: largeMs, unit: "ms" },
    against: { name: among(small), value: smallMs, unit: "ms" },
    bar: { score: { value: largeMs / smallMs, unit: "x" }, better: "less", atLeast: 2, aim: 1.2 },
  };
}

async function* memoryLines(bench: Bench): AsyncGenerator<Line> {
  const month = await currentMonth(bench);
  await using ledger = await startOn(month, ["--memory-mib", `${memoryMib}`]);
  for (let round = 0; round < bench.rounds; round += 1)
    for (const question of questions) await ask(ledger, month, question);
  const [ours, limit] = [(await highestResidentBytes(ledger.pid)) / 1e6, (memoryMib * 2 ** 20) / 1e6];
  yield {
    what: `peak memory of all questions ${among(month)}`,
    ours: { value: ours, unit: "MB" },
    against: { name: `--memory-mib ${memoryMib}`, value: limit, unit: "MB" },
    bar: { score: { value: ours / limit, unit: "x" }, better: "less", atLeast: 1 },
  };
}

async function* diskLines(bench: Bench): AsyncGenerator<Line> {
  const megabytesOf = async (month: FilledMonth): Promise<number> => {
    // The catalog of a kept directory may have to catch up first.
    await using _ = await startOn(month);
    return ledgerFileBytes(month.data) / 1e6;
  };
  const ours = await megabytesOf(await currentMonth(bench));
  const theirs = await megabytesOf(await olderMonth(bench));
  yield {
    what: "the month on disk",
    ours: { value: ours, unit: "MB" },
    against: { name: olderName, value: theirs, unit: "MB" },
    bar: { score: { value: ours / theirs, unit: "x" }, better: "less", atLeast: 1.08, aim: 1.04 },
  };
}

/** Both servers begin empty, with their default settings. */
async function* appendLines(bench: Bench): AsyncGenerator<Line> {
  const load = {
    contexts: bench.catalog.conversations,
    templates: await appendTemplates(bench, agentMessages()),
  };
  await using current = await startDefaultLedger(bench);
  using toCurrent = new Contestant(bench, {
    ...load,
    name: "this version",
    pid: current.pid,
    port: current.ports.grpc,
  });
  await using older = await startDefaultLedger(withOlderServer(bench));
  using toOlder = new Contestant(bench, { ...load, name: olderName, pid: older.pid, port: older.ports.grpc });
  const [ours, theirs] = await runRounds(bench, [toCurrent, toOlder]);
  const what = `agents' Append to ${load.contexts.toLocaleString("en")} contexts`;
  yield rateLine({ what, ours, against: olderName, theirs, atLeast: 0.95, aim: 1 });
}

async function* erasureLines(bench: Bench): AsyncGenerator<Line> {
  const msOf = (month: FilledMonth): Promise<number> => medianMs(bench, () => erasureMs(month));
  const large = await currentMonth(bench);
  const ours = await msOf(large);
  if (bench.olderServer !== undefined) {
    const theirs = await msOf(await olderMonth(bench));
    yield {
      what: `CPU ${among(large)}: erase one user`,
      ours: { value: ours, unit: "ms" },
      against: { name: olderName, value: theirs, unit: "ms" },
      bar: { score: { value: (100 * ours) / theirs, unit: "%" }, better: "less", atLeast: 9, aim: 4 },
    };
  }
  const small = await tenthOf(large);
  yield growthLine("erase one user", ours, small, await msOf(small));
}

/** Returns the median CPU time of a question that is the first after a restart. */
function firstMs(month: FilledMonth, question: Question): Promise<number> {
  return medianMs(month.bench, async () => {
    await using ledger = await startOn(month);
    return await ask(ledger, month, question);
  });
}

async function medianMs({ rounds }: Bench, measure: () => Promise<number>): Promise<number> {
  const times: number[] = [];
  while (times.length < rounds && times.every((ms) => ms < repeatedMsMax)) times.push(await measure());
  return median(times);
}

function currentMonth(bench: Bench): Promise<FilledMonth> {
  return filledMonth(bench, "current", bench.catalog.conversations);
}

function tenthOf({ bench, conversations }: FilledMonth): Promise<FilledMonth> {
  return filledMonth(bench, "current", Math.round(conversations / 10));
}

function olderMonth(bench: Bench): Promise<FilledMonth> {
  return filledMonth(withOlderServer(bench), "older", bench.catalog.conversations);
}

function withOlderServer(bench: Bench): Bench {
  if (bench.olderServer === undefined) throw new Error("give the older executable with --older-server");
  return { ...bench, server: [bench.olderServer] };
}

function among({ conversations }: FilledMonth): string {
  return `among ${conversations.toLocaleString("en")}`;
}
