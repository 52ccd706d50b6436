/**
 * What it costs to store and index spans. The catalog's job reads running chats meanwhile, and all else after 30 s or once the ledger
 * is idle. So the load is short, and small appends keep the ledger from being idle until the index has caught up.
 *
 * @module
 */

import { Database } from "bun:sqlite";
import { idleMs, quietMs } from "../../../../src/indexes/catalog/quiet-marks.ts";
import { createLedgerClient } from "../../../../src/client/index.ts";
import { until } from "../../../../test/support/until.ts";
import { cpuSeconds } from "../../measure/cpu-seconds.ts";
import { indexProgress } from "../../measure/search-index.ts";
import { type Ledger, startDefaultLedger } from "../../peers/ledger.ts";
import type { Bench } from "../../run/bench.ts";
import type { Exported, Workload } from "./workload.ts";

/** For one span. */
export interface IntakeCosts {
  readonly cpuMicros: number;
  readonly diskBytes: number;
}

export const serverFlags: readonly string[] = ["--scrub-rate", "0", "--index", "otel/*"];
/** In the contexts of its service and its conversation. */
const listingsOfTrace = 2;
const pollMs = idleMs / 4;
const catchUpMsMax = 300_000;
/** The store merges its tail after 3 s without a commit. */
const mergeMs = 4000;

/** Leaves a ledger in `data` whose background jobs have nothing to do. */
export async function intakeCosts(
  bench: Bench,
  data: string,
  { warmUp, measured }: Workload,
): Promise<IntakeCosts> {
  await using ledger = await startDefaultLedger(bench, data, serverFlags);
  await takeIn(ledger, warmUp);
  await settle(ledger);
  const before = { bytes: usedBytes(data), seconds: await cpuSeconds(ledger.pid), ms: performance.now() };
  await takeIn(ledger, measured);
  const seconds = (await cpuSeconds(ledger.pid)) - before.seconds;
  if (performance.now() - before.ms > quietMs)
    bench.log(`the spans took over ${quietMs / 1000} s, so their CPU includes more of the catalog's job`);
  await settle(ledger);
  return {
    cpuMicros: (1e6 * seconds) / measured.spans,
    diskBytes: (usedBytes(data) - before.bytes) / measured.spans,
  };
}

async function takeIn(ledger: Ledger, { requests, spans, traces }: Exported): Promise<void> {
  const expected = (await indexProgress(ledger)).entries + spans + listingsOfTrace * traces.length;
  const headers = { "content-type": "application/x-protobuf" };
  for (const body of requests) {
    const answer = await fetch(`${ledger.url}/v1/traces`, { method: "POST", headers, body });
    const complaint = await answer.text();
    if (!answer.ok || complaint !== "") throw new Error(`spans were refused: ${answer.status} ${complaint}`);
  }
  const isIndexed = async (): Promise<boolean> => {
    await ledger.fill("not-indexed", 1);
    return (await indexProgress(ledger)).entries >= expected;
  };
  await until(`${expected} entries are indexed`, isIndexed, catchUpMsMax, pollMs);
}

/** A question about conversations has the catalog read all of them, also those that its job would put off. */
async function settle({ url }: Ledger): Promise<void> {
  await createLedgerClient({ url }).conversations({ sort: "cost", limit: 1 });
  await Bun.sleep(mergeMs);
}

/** Leaves out the catalog, and the free pages and digests that come and go with merges. */
function usedBytes(data: string): number {
  using db = new Database(`${data}/ledger.db`, { readonly: true });
  const sql = `SELECT sum(pgsize) FROM dbstat JOIN sqlite_schema USING (name)
    WHERE tbl_name <> 'digest' AND tbl_name NOT LIKE 'catalog%'`;
  return Number(db.query(sql).values()[0]?.[0]);
}
