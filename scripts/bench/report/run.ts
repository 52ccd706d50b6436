/**
 * The one run behind docs/benchmarks.md. At the default sizes it must take at most 20 minutes on two cores.
 *
 * @module
 */

import { canSyncEveryMessage } from "../peers/nats.ts";
import { postgresProgram } from "../peers/postgres.ts";
import { type Bench, scratchDirectory } from "../run/bench.ts";
import { systemNames } from "./data.ts";
import { dataFile, renderReport } from "./files.ts";
import { newReport } from "./new-report.ts";
import { compareStores, type StoreStarter } from "./parts/comparison.ts";
import { measureFanOut } from "./parts/delivery.ts";
import { measureProofs } from "./parts/proofs.ts";
import { measureLangGraph, measurePythonAppends } from "./parts/python.ts";
import { measureRecall } from "./parts/recall.ts";
import { measureSearch } from "./parts/search.ts";
import { measureCluster, measureEmbedded, measureOnPostgres } from "./parts/setups.ts";
import { measureStarts } from "./parts/start.ts";
import { Recorder } from "./recorder.ts";
import { startEtcdStore } from "./stores/etcd.ts";
import { startLedgerStore } from "./stores/ledger.ts";
import { startNatsStore } from "./stores/nats.ts";
import { startPostgresStore } from "./stores/postgres.ts";
import { startRedisStore } from "./stores/redis.ts";

export interface ReportOptions {
  /** Gets the data, the page and the chart. */
  readonly folder: string;
  readonly locomoFolder: string | undefined;
}

type Part = readonly [
  name: string,
  needs: readonly string[],
  measure: (bench: Bench, recorder: Recorder) => Promise<void>,
];

/** Measures, and writes the report. Returns false if a measurement has failed; the report then names it. */
export async function runReport(bench: Bench, { folder, locomoFolder }: ReportOptions): Promise<boolean> {
  const recorder = new Recorder(await newReport(bench), dataFile(folder), (text) => bench.log(text));
  await using filled = await scratchDirectory(bench, "report");
  const postgres = postgresProgram("initdb");
  const parts: readonly Part[] = [
    [
      "The load of agents",
      ["gcc"],
      () => compareStores(bench, recorder, storeStarters(bench, recorder, filled.path)),
    ],
    ["Start", ["gcc"], () => measureStarts(bench, recorder, filled.path)],
    ["Many watchers", ["gcc"], measureFanOut],
    ["Search", [], measureSearch],
    [
      "Recall",
      [],
      async () =>
        locomoFolder === undefined
          ? recorder.skip("Recall", "the run had no `--locomo` folder")
          : await measureRecall(bench, recorder, locomoFolder),
    ],
    ["Proofs", [], measureProofs],
    ["Appends from Python", ["python3", "redis-server"], measurePythonAppends],
    ["LangGraph", ["python3", postgres], measureLangGraph],
    ["One server with its own file", ["gcc"], measureEmbedded],
    ["One server on PostgreSQL", ["gcc", postgres], measureOnPostgres],
    ["A cluster", ["gcc"], measureCluster],
  ];
  for (const [name, needs, measure] of parts) {
    const missing = needs.find((program) => Bun.which(program) === null);
    if (missing !== undefined) {
      recorder.skip(name, `\`${missing}\` is not installed`);
      continue;
    }
    bench.log(`${name} ...`);
    const beganMs = performance.now();
    await recorder.attempt(name, () => measure(bench, recorder));
    recorder.report.partSeconds[name] = Math.round((performance.now() - beganMs) / 1000);
    bench.log(`${name}: ${recorder.report.partSeconds[name]} s`);
  }
  recorder.report.isFinished = true;
  await recorder.save();
  await renderReport(folder);
  return !recorder.hasFailed;
}

/** Leaves out the peers that are missing, or that cannot be as durable as the ledger, and names them in the report. */
function storeStarters(bench: Bench, recorder: Recorder, ledgerDirectory: string): readonly StoreStarter[] {
  const peers: readonly StoreStarter[] = [
    ["redis", () => startRedisStore(bench)],
    ["nats", () => startNatsStore(bench)],
    ["postgres", () => startPostgresStore(bench)],
    ["etcd", () => startEtcdStore(bench)],
  ];
  const starters: StoreStarter[] = [["ledger", () => startLedgerStore(bench, ledgerDirectory)]];
  for (const [system, start] of peers) {
    const version = recorder.report.versions[system];
    if (version === undefined) recorder.skip(systemNames[system], "it is not installed");
    else if (system === "nats" && !canSyncEveryMessage(version))
      recorder.skip(
        systemNames[system],
        `version ${version} cannot sync before it acknowledges; 2.10 and later can`,
      );
    else starters.push([system, start]);
  }
  return starters;
}
