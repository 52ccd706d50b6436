/**
 * The statements and the processor time that erasure and retention take.
 *
 * @module
 */

import { ok } from "node:assert";
import { createLedgerClient } from "../../../../src/client/index.ts";
import type { Line } from "../../line.ts";
import { waitForCatalog } from "../../measure/catalog-lag.ts";
import { cpuDuring } from "../../measure/cpu-during.ts";
import { waitForIndex } from "../../measure/search-index.ts";
import { median } from "../../measure/statistics.ts";
import { type Ledger, startDefaultLedger } from "../../peers/ledger.ts";
import { type Database, postgresProgram, startDatabase, storeFlags } from "../../peers/postgres.ts";
import { type Bench, type Row, scratchDirectory } from "../../run/bench.ts";
import { conversationsRule, type Rule, sendSpans, tracesRule, untilExpired } from "./expiry.ts";
import { shortChats } from "./load.ts";
import { type Exported, workloadOf } from "./workload.ts";

const serverFlags = ["--scrub-rate", "0"];
const erasedTurns = 30;
const idleMs = 3000;

/** Each measurement has a new ledger, and intake and retention each begin with a new process. */
export const erasureCosts: Row = {
  name: "erasure-costs",
  needs: [postgresProgram("initdb")],
  onRequest: true,
  run: async (bench): Promise<readonly Line[]> => {
    const { measured } = workloadOf(shortChats);
    const lines = [await chatErasure(bench)];
    for (const rule of [conversationsRule, tracesRule]) {
      await using database = await countingDatabase(bench);
      lines.push(...(await retention(bench, rule, measured, undefined)));
      lines.push(...(await retention(bench, rule, measured, database)));
    }
    return lines;
  },
};

async function chatErasure(bench: Bench): Promise<Line> {
  await using database = await countingDatabase(bench);
  await using ledger = await startDefaultLedger(bench, undefined, [
    ...serverFlags,
    ...(await storeFlags(bench, database)),
  ]);
  const client = createLedgerClient({ url: ledger.url });
  await takeIn(ledger, workloadOf({ chats: 3, firstChat: 0, chatsAtOnce: 1, turns: erasedTurns }).measured);
  const { conversations } = await client.conversations();
  const counts: number[] = [];
  for (const { id } of conversations) {
    await settle(ledger);
    await Bun.sleep(idleMs);
    counts.push(await statementsOf(database, async () => ok((await client.eraseConversation(id)).complete)));
  }
  const ours = { value: median(counts), unit: "" } as const;
  return {
    what: `statements to erase ${erasedTurns} traced turns`,
    ours,
    bar: { score: ours, better: "less", atLeast: 300, aim: 60 },
    note: `the median of ${counts.join(", ")}`,
  };
}

async function retention(
  bench: Bench,
  rule: Rule,
  load: Exported,
  database: Database | undefined,
): Promise<Line[]> {
  await using data = await scratchDirectory(bench, "retention");
  const flags = [...serverFlags, ...(database === undefined ? [] : await storeFlags(bench, database))];
  const intake = await (async () => {
    await using ledger = await startDefaultLedger(bench, data.path, flags);
    return await cpuDuring(ledger.pid, () => takeIn(ledger, load));
  })();
  await using ledger = await startDefaultLedger(bench, data.path, [...flags, rule.flag, "otel/*=1s"]);
  const before = database && (await statementCount(database));
  const spent = await cpuDuring(ledger.pid, async () => {
    await untilExpired(ledger, rule, load);
    await settle(ledger);
  });
  const cpu: Line = {
    what: `CPU of ${rule.flag} in ${database === undefined ? "the file" : "PostgreSQL"}, all threads`,
    ours: { value: spent.allMs, unit: "ms" },
    against: { name: "intake", value: intake.allMs, unit: "ms" },
    bar: { score: { value: spent.allMs / intake.allMs, unit: "x" }, better: "less", atLeast: 1.5, aim: 0.5 },
    note: `main thread: ${(spent.mainThreadMs / intake.mainThreadMs).toFixed(2)} of intake's`,
  };
  if (database === undefined) return [cpu];
  const ours = {
    value: ((await statementCount(database)) - (before ?? 0)) / shortChats.chats,
    unit: "",
  } as const;
  const bar = { score: ours, better: "less", atLeast: 20, aim: 5 } as const;
  return [cpu, { what: `statements of ${rule.flag}, for a chat`, ours, bar }];
}

async function takeIn(ledger: Ledger, load: Exported): Promise<void> {
  await sendSpans(ledger, load);
  await settle(ledger);
}

/** The question has the catalog read the few contexts that its job lets rest. */
async function settle(ledger: Ledger): Promise<void> {
  await waitForIndex(ledger);
  await waitForCatalog(ledger);
  await createLedgerClient({ url: ledger.url }).conversations({ sort: "cost", limit: 1 });
}

async function countingDatabase(bench: Bench): Promise<Database> {
  const database = await startDatabase(bench, undefined, { shared_preload_libraries: "pg_stat_statements" });
  await database.server.sql("CREATE EXTENSION pg_stat_statements");
  return database;
}

async function statementCount({ server }: Database): Promise<number> {
  const rows = await server.sql(
    "SELECT sum(calls) FROM pg_stat_statements WHERE query NOT LIKE '%pg_stat_statements%'",
  );
  return Number(rows[0]?.[0]);
}

/** Leaves out as many statements as the idle server sends in that time. */
async function statementsOf(database: Database, work: () => Promise<unknown>): Promise<number> {
  const during = async (task: () => Promise<unknown>): Promise<{ count: number; ms: number }> => {
    const [before, beganMs] = [await statementCount(database), performance.now()];
    await task();
    return { ms: performance.now() - beganMs, count: (await statementCount(database)) - before };
  };
  const idle = await during(() => Bun.sleep(idleMs));
  const busy = await during(work);
  return Math.round(busy.count - (busy.ms * idle.count) / idle.ms);
}
