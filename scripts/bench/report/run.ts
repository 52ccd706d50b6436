/**
 * The one run behind docs/benchmarks.md. At the default sizes, with kept months, it takes about 50 minutes on two cores,
 * and about 70 with an earlier release.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { canSyncEveryMessage } from "../peers/nats.ts";
import { phoenixPrograms } from "../peers/phoenix.ts";
import { postgresProgram } from "../peers/postgres.ts";
import { liveMeasurements } from "../rows/live.ts";
import { type Bench, scratchDirectory } from "../run/bench.ts";
import { systemNames } from "./data.ts";
import { dataFile, readReport, renderReport } from "./files.ts";
import { newReport } from "./new-report.ts";
import { compareStores, ledgerStarters, type StoreStarter } from "./parts/comparison.ts";
import {
  measureMonth,
  measureMonthSum,
  measureQuestions,
  measureSpans,
  measureUsage,
} from "./parts/conversations.ts";
import { measureFanOut } from "./parts/delivery.ts";
import { measureIdle } from "./parts/idle.ts";
import { measureLangGraph } from "./parts/langgraph.ts";
import { recording } from "./parts/live.ts";
import { measureMisses } from "./parts/misses.ts";
import { measureProofs } from "./parts/proofs.ts";
import { measurePythonAppends } from "./parts/python.ts";
import { measureRecall } from "./parts/recall.ts";
import { measureSearch } from "./parts/search.ts";
import { setupStep } from "./parts/setups.ts";
import { measureStarts } from "./parts/start.ts";
import { recordedTables } from "./recorded-lines.ts";
import { Recorder } from "./recorder.ts";
import { type Part, usualParts, withoutParts } from "./repeat.ts";
import { startEtcdStore } from "./stores/etcd.ts";
import { startNatsStore } from "./stores/nats.ts";
import { startPostgresStore } from "./stores/postgres.ts";
import { startRedisStore } from "./stores/redis.ts";

export interface ReportOptions {
  /** Gets the data, the page and the chart. */
  readonly folder: string;
  readonly locomoFolder: string | undefined;
  /** The parts to measure, in the report that `folder` has, if it has one. Without it, a new report gets the usual parts. */
  readonly repeated: readonly Part[] | undefined;
}

type Step = readonly [
  name: string,
  needs: readonly string[],
  measure: (bench: Bench, recorder: Recorder) => Promise<void>,
];

/** Measures, and writes the report. Returns false if a measurement has failed; the report then names it. */
export async function runReport(
  bench: Bench,
  { folder, locomoFolder, repeated }: ReportOptions,
): Promise<boolean> {
  const current = await newReport(bench);
  const report =
    repeated === undefined || !existsSync(dataFile(folder))
      ? { ...current, ...(await recordedTables(folder)) }
      : withoutParts(await readReport(folder), current, repeated);
  const recorder = new Recorder(report, dataFile(folder), (text) => bench.log(text));
  for (const part of repeated === undefined ? usualParts : new Set(repeated)) {
    recorder.part = part;
    const beganMs = performance.now();
    // Removed after each part, so that the system does not write a large ledger back during later ones.
    await using data = await scratchDirectory(bench, part);
    for (const [name, needs, measure] of stepsOfParts(`${data.path}/ledger`, locomoFolder)[part]) {
      const missing = needs.find((program) => Bun.which(program) === null);
      bench.log(`${name} ...`);
      if (missing === undefined) await recorder.attempt(name, () => measure(bench, recorder));
      else recorder.skip(name, `\`${missing}\` is not installed`);
    }
    report.partSeconds[part] = Math.round((performance.now() - beganMs) / 1000);
    bench.log(`part ${part}: ${report.partSeconds[part]} s`);
    await recorder.save();
  }
  report.isFinished = usualParts.every((part) => part in report.partSeconds);
  await recorder.save();
  await renderReport(folder);
  return !recorder.hasFailed;
}

/** The load of agents fills the ledger in `directory`, and the starts use it. */
function stepsOfParts(directory: string, locomoFolder: string | undefined): Record<Part, readonly Step[]> {
  const postgres = postgresProgram("initdb");
  return {
    live: liveMeasurements.map(({ title, needs, measure }) => [title, needs, recording(measure)]),
    agents: [
      [
        "The load of agents",
        ["gcc"],
        (bench, recorder) => compareStores(bench, recorder, storeStarters(bench, recorder, directory)),
      ],
      ["Start", ["gcc"], (bench, recorder) => measureStarts(bench, recorder, directory)],
    ],
    misses: [
      ["Reads that miss", ["gcc", postgres], (bench, recorder) => measureMisses(bench, recorder, directory)],
    ],
    idle: [["An idle server", [], (bench, recorder) => measureIdle(bench, recorder, directory)]],
    watchers: [["Many watchers", ["gcc"], measureFanOut]],
    search: [["Search", [], measureSearch]],
    recall: [
      [
        "Recall",
        [],
        async (bench, recorder) =>
          locomoFolder === undefined
            ? recorder.skip("Recall", "the run had no `--locomo` folder")
            : await measureRecall(bench, recorder, locomoFolder),
      ],
    ],
    proofs: [["Proofs", [], measureProofs]],
    python: [["Appends from Python", ["python3", "redis-server"], measurePythonAppends]],
    langgraph: [["LangGraph", ["python3", postgres], measureLangGraph]],
    spans: [["Spans", phoenixPrograms, measureSpans]],
    questions: [["Questions beside Phoenix", phoenixPrograms, measureQuestions]],
    month: [
      ["Questions about the whole month", [], measureMonth],
      ["A sum over the month", [postgres], measureMonthSum],
      ["The usage of 30 days", [], measureUsage],
    ],
    setups: [
      ["One server with its own file", ["gcc"], setupStep("embedded")],
      ["One server on PostgreSQL", ["gcc", postgres], setupStep("onPostgres")],
      ["A cluster", ["gcc"], setupStep("cluster")],
    ],
  };
}

/** Leaves out the peers that are missing, or that cannot be as durable as the ledger, and names them in the report. */
function storeStarters(bench: Bench, recorder: Recorder, ledgerDirectory: string): readonly StoreStarter[] {
  const peers: readonly StoreStarter[] = [
    ["redis", () => startRedisStore(bench)],
    ["nats", () => startNatsStore(bench)],
    ["postgres", () => startPostgresStore(bench)],
    ["etcd", () => startEtcdStore(bench)],
  ];
  const starters = [...ledgerStarters(bench, ledgerDirectory)];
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
