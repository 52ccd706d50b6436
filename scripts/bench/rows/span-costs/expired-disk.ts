/**
 * The bytes that stay of a span after retention and compaction, by table.
 *
 * @module
 */

import { Database as Sqlite } from "bun:sqlite";
import { createLedgerClient } from "../../../../src/client/index.ts";
import type { Line } from "../../line.ts";
import { type Ledger, startDefaultLedger } from "../../peers/ledger.ts";
import { postgresProgram, startDatabase, storeFlags } from "../../peers/postgres.ts";
import { type Bench, type Row, scratchDirectory } from "../../run/bench.ts";
import { conversationsRule, type Rule, sendSpans, tracesRule, untilExpired } from "./expiry.ts";
import { shortChats } from "./load.ts";
import { type Exported, workloadOf } from "./workload.ts";

type Sizes = ReadonlyMap<string, number>;

interface MeasuredStore extends AsyncDisposable {
  start(flags: readonly string[]): Promise<Ledger>;
  /** Compacts, and returns the bytes of each table and index. */
  compacted(ledger: Ledger): Promise<Sizes>;
}

const stores = { "the file": fileStore, PostgreSQL: postgresStore };
const serverFlags = ["--scrub-rate", "0", "--log-interval-ms", "2000"];
/** Lets the log of logs record all heads, and the store merge its tail. */
const settleMs = 6000;

/** Each measurement has a new ledger. The older server is measured with `--retain-conversations` only, which 0.5.0 has. */
export const expiredSpanDisk: Row = {
  name: "expired-span-disk",
  needs: [postgresProgram("initdb")],
  onRequest: true,
  run: async (bench): Promise<readonly Line[]> => {
    if (bench.olderServer === undefined) throw new Error("give the older executable with --older-server");
    const older = { ...bench, server: [bench.olderServer] };
    const { measured } = workloadOf(shortChats);
    bench.log(`${measured.spans} spans in ${measured.traces.length} traces and ${shortChats.chats} chats`);
    const lines: Line[] = [];
    for (const [name, open] of Object.entries(stores)) {
      const ours = await bytesOfSpan(await open(bench), conversationsRule, measured);
      const theirs = total(await bytesOfSpan(await open(older), conversationsRule, measured));
      lines.push(
        {
          ...lineOf(name, conversationsRule, ours),
          against: { name: "the older server", value: theirs, unit: "B" },
          // The leaves in the log of logs depend on timing.
          bar: { score: { value: total(ours) / theirs, unit: "x" }, better: "less", atLeast: 1.05, aim: 0.3 },
        },
        lineOf(name, tracesRule, await bytesOfSpan(await open(bench), tracesRule, measured)),
      );
    }
    return lines;
  },
};

async function bytesOfSpan(opened: MeasuredStore, rule: Rule, load: Exported): Promise<Sizes> {
  await using store = opened;
  const before = await takeIn(store, load);
  await using ledger = await store.start([...serverFlags, rule.flag, "otel/*=1s"]);
  await untilExpired(ledger, rule, load);
  await settle(ledger);
  const after = await store.compacted(ledger);
  return new Map(
    Array.from(after, ([name, bytes]) => [name, (bytes - (before.get(name) ?? 0)) / load.spans]),
  );
}

/** Returns the sizes of the empty ledger. */
async function takeIn(store: MeasuredStore, load: Exported): Promise<Sizes> {
  await using ledger = await store.start(serverFlags);
  const empty = await store.compacted(ledger);
  await sendSpans(ledger, load);
  await settle(ledger);
  return empty;
}

/** A question about conversations has the catalog read all of them. */
async function settle({ url }: Ledger): Promise<void> {
  await createLedgerClient({ url }).conversations({ sort: "cost", limit: 1 });
  await Bun.sleep(settleMs);
}

async function fileStore(bench: Bench): Promise<MeasuredStore> {
  const data = await scratchDirectory(bench, "expired");
  return {
    start: (flags) => startDefaultLedger(bench, data.path, flags),
    async compacted({ url }) {
      await createLedgerClient({ url }).compact();
      using db = new Sqlite(`${data.path}/ledger.db`, { readonly: true });
      return toSizes(db.query("SELECT name, sum(pgsize) FROM dbstat GROUP BY name").values());
    },
    [Symbol.asyncDispose]: async () => await data[Symbol.asyncDispose](),
  };
}

async function postgresStore(bench: Bench): Promise<MeasuredStore> {
  const database = await startDatabase(bench);
  const { server, url } = database;
  const sizesSql = `SELECT relname::text, pg_table_size(oid) FROM pg_class
    WHERE relnamespace = 'ledger'::regnamespace AND relkind IN ('r', 'i')`;
  return {
    start: async (flags) =>
      await startDefaultLedger(bench, undefined, [...(await storeFlags(bench, database)), ...flags]),
    async compacted() {
      await server.sql("VACUUM FULL", url);
      return toSizes(await server.sql(sizesSql, url));
    },
    [Symbol.asyncDispose]: async () => await database[Symbol.asyncDispose](),
  };
}

function toSizes(rows: readonly (readonly unknown[])[]): Sizes {
  return new Map(rows.map(([name, bytes]) => [String(name), Number(bytes)]));
}

function total(sizes: Sizes): number {
  return sizes.values().reduce((sum, bytes) => sum + bytes, 0);
}

function lineOf(store: string, { flag }: Rule, sizes: Sizes): Line {
  const parts = [...sizes].filter(([, bytes]) => bytes >= 1).toSorted(([, a], [, b]) => b - a);
  return {
    what: `left of a span in ${store} after ${flag}`,
    ours: { value: total(sizes), unit: "B" },
    note: parts.map(([name, bytes]) => `${name} ${Math.round(bytes)}`).join(", "),
  };
}
