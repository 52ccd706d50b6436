/**
 * Measures the server against its limits and peers, in the same run on the same machine.
 *
 *   bun scripts/bench/main.ts                     every row
 *   bun scripts/bench/main.ts sequential watch    these rows
 *   bun scripts/bench/main.ts --report            the run behind docs/benchmarks.md
 *
 * Ends with 1 if a line misses its "at least" or a measurement fails, 2 if it was called wrongly.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { type Line, verdictOf } from "./line.ts";
import { dataFile, docsFolder, readReport, renderReport } from "./report/files.ts";
import { refusalOfReportOptions } from "./report/options.ts";
import { lossList } from "./report/page/against-older.ts";
import { type RecordedTable, recordLines } from "./report/recorded-lines.ts";
import type { Part } from "./report/repeat.ts";
import { runReport } from "./report/run.ts";
import { scoreLines } from "./report/scores.ts";
import { agentRows, refusalOfAgentOptions } from "./rows/agents.ts";
import { everydayRows } from "./rows/everyday.ts";
import { forgetFillRows, forgetRows } from "./rows/forget.ts";
import { appendHttp } from "./rows/append-http.ts";
import { appendWithProof } from "./rows/append-with-proof.ts";
import { appendWithToken } from "./rows/append-with-token.ts";
import { appendWithWitness } from "./rows/append-with-witness.ts";
import { appendStream } from "./rows/append-stream.ts";
import { catalog } from "./rows/catalog.ts";
import { catalogOptionsOf, catalogParts } from "./rows/catalog/options.ts";
import { chatRows } from "./rows/chats.ts";
import { client } from "./rows/client.ts";
import { clusterCostRows, clusterRows } from "./rows/cluster.ts";
import { consolePage } from "./rows/console.ts";
import { hook } from "./rows/hook.ts";
import { langgraphRows } from "./rows/langgraph.ts";
import { liveRows } from "./rows/live.ts";
import { liveFlags, liveOptionsOf } from "./rows/live/options.ts";
import { phoenix } from "./rows/phoenix.ts";
import { phoenixSpans } from "./rows/phoenix-spans.ts";
import { postgresRows } from "./rows/postgres.ts";
import { workers } from "./rows/workers.ts";
import { pythonRows } from "./rows/python.ts";
import { pythonStore } from "./rows/python-store.ts";
import { readWhileAppend } from "./rows/read-while-append.ts";
import { search } from "./rows/search.ts";
import { why } from "./rows/why.ts";
import { sequential } from "./rows/sequential.ts";
import { sharedTrace } from "./rows/shared-trace.ts";
import { snapshot, snapshotLarge } from "./rows/snapshot.ts";
import { erasureCosts } from "./rows/span-costs/erasure.ts";
import { chatDisk, phoenixChatDisk } from "./rows/span-costs/chat-disk.ts";
import { expiredSpanDisk } from "./rows/span-costs/expired-disk.ts";
import { postgresCeiling } from "./rows/span-costs/postgres-ceiling.ts";
import { postgresSpanDisk } from "./rows/span-costs/postgres-disk.ts";
import { upkeep } from "./rows/upkeep.ts";
import { watch } from "./rows/watch.ts";
import type { Bench, Row } from "./run/bench.ts";
import { buildLoad } from "./run/build-load.ts";
import { killChildren } from "./run/child.ts";
import { machineFacts } from "./run/machine.ts";
import { table } from "./table.ts";

const rows: readonly Row[] = [
  ...liveRows,
  ...chatRows,
  ...agentRows,
  ...everydayRows,
  search,
  why,
  catalog,
  phoenix,
  phoenixSpans,
  postgresSpanDisk,
  expiredSpanDisk,
  chatDisk,
  phoenixChatDisk,
  postgresCeiling,
  sharedTrace,
  hook,
  erasureCosts,
  ...forgetFillRows,
  ...forgetRows,
  appendStream,
  appendHttp,
  client,
  workers,
  ...langgraphRows,
  ...pythonRows,
  pythonStore,
  sequential,
  readWhileAppend,
  watch,
  appendWithProof,
  appendWithToken,
  appendWithWitness,
  upkeep,
  snapshot,
  snapshotLarge,
  consolePage,
  ...clusterRows,
  ...clusterCostRows,
  ...postgresRows,
];

const recordedRows: ReadonlyMap<RecordedTable, readonly Row[]> = new Map([
  ["clusterLines", clusterCostRows],
  ["erasureLines", forgetRows],
  ["workerLines", [workers]],
]);

const rowNames: ReadonlySet<string> = new Set(rows.flatMap(({ name, group = name }) => [group, name]));

const help = `bun scripts/bench/main.ts [options] [row...]

rows: ${[...rowNames].join(" ")}

  --report           in place of rows: makes one run, and writes benchmarks.json, benchmarks.md and images/benchmarks.svg
  --part NAME        --report: measures only this part, and keeps the other figures of --out, if it has any; may be repeated
  --render           writes the page and the chart again from benchmarks.json, without measuring
  --record           rows cluster-costs, forget or workers: puts their lines into benchmarks.json, and renders the page
  --out FOLDER       --report, --render and --record: the folder of these files; default docs
  --locomo FOLDER    --report: conversations and questions to measure recall with; see docs/internals/benchmarking.md
  --server COMMAND   starts the server; default dist/converge-ledger, from source: "bun src/main.ts"
  --older-server FILE  --report, rows live, chats, search, indexed-against-older, postgres-span-disk, expired-span-disk, chat-disk, catalog, forget, cluster-costs and everyday: the executable of an earlier release
  --dir PATH         where data is written; default the system's directory for temporary files
  --rounds N         repetitions of each pair of measurements; default 3
  --seconds N        length of one measurement; default 2
  --failovers N      rows cluster-failover (for each timing), postgres-failover and -pause: how many faults; default 5
  --cluster-entries N  rows cluster-join and -mend: entries of the context, row cluster-idle: contexts; default 100000
  --cluster-contexts A,B  row cluster-healing: the numbers of contexts at which a node is replaced; default 10000,100000
  --postgres-contexts N  row postgres-growth: contexts of the large ledger, 100 entries each; default 100000
  --agent-contexts N  rows of agents' load: contexts; agents-stored has 100 N entries, agents-idle 10 N contexts, search, why and console 10 N entries, forget-growth N conversations; default 100000
  --agent-seconds N  rows of agents' load: length of one turn; rows phoenix-spans and postgres-span-disk: long chats of a round; default 10
  --messages FILE    row agents-disk: recorded messages, one a line, in place of generated ones
  --conversations N  rows live, catalog, forget and phoenix: conversations of the month; default 10000, with --report 100000
  --catalog-parts A,B  row catalog: some of ${catalogParts.join(",")}; default all that can run
  --catalog-data FOLDER  --report, rows live, catalog, forget and phoenix: keeps the filled ledgers there, and uses those that it has
  --catalog-without-index  row catalog: fills and serves the month with --index none, which is quicker
  --live-chats N     rows live, forget and chats: running chats; default 100, in live-endurance 300, in chats 12
  --live-seconds N   rows live and forget: how long they talk in a round; default 20, in live-endurance 600, in live-hour 3600; rows chats: of one answer, default 10
  --live-turns N     rows live, forget and chats: turns of the longest chat; default 200
  --live-tenant      row live-endurance: all calls have the token of one tenant
  --live-postgres    rows live-endurance and live-hour: the ledger is stored in PostgreSQL
  --markdown         prints the table as Markdown
  --json FILE        also writes the lines as JSON`;

if (import.meta.main) process.exitCode = await main();

/** Runs the rows that the command line names, or all, and returns the exit code. */
export async function main(): Promise<number> {
  const { values, positionals } = parseArgs({
    args: Bun.argv.slice(2),
    allowPositionals: true,
    options: {
      server: { type: "string", default: join(import.meta.dir, "../../dist/converge-ledger") },
      "older-server": { type: "string" },
      dir: { type: "string", default: tmpdir() },
      rounds: { type: "string", default: "3" },
      seconds: { type: "string", default: "2" },
      failovers: { type: "string", default: "5" },
      "cluster-entries": { type: "string", default: "100000" },
      "cluster-contexts": { type: "string", default: "10000,100000" },
      record: { type: "boolean", default: false },
      "postgres-contexts": { type: "string", default: "100000" },
      "agent-contexts": { type: "string", default: "100000" },
      "agent-seconds": { type: "string", default: "10" },
      report: { type: "boolean", default: false },
      render: { type: "boolean", default: false },
      out: { type: "string", default: docsFolder },
      part: { type: "string", multiple: true },
      locomo: { type: "string" },
      messages: { type: "string" },
      conversations: { type: "string" },
      "catalog-parts": { type: "string" },
      "catalog-data": { type: "string" },
      "catalog-without-index": { type: "boolean", default: false },
      ...liveFlags,
      markdown: { type: "boolean", default: false },
      json: { type: "string" },
      help: { type: "boolean", default: false },
    },
  });
  const unknown = positionals.filter((name) => !rowNames.has(name));
  const server = values.server.split(" ").filter((word) => word !== "");
  if (values.help || unknown.length > 0) {
    console.log(unknown.length > 0 ? `unknown row: ${unknown.join(" ")}\n\n${help}` : help);
    return values.help ? 0 : 2;
  }
  const folder = resolve(values.out);
  const format = values.markdown ? "markdown" : "text";
  const reportRefusal = refusalOfReportOptions(values, positionals);
  if (reportRefusal !== undefined) {
    console.error(reportRefusal);
    return 2;
  }
  if (values.render) {
    await renderReport(folder);
    await printScores(folder, format);
    return 0;
  }
  if (Bun.which(server[0] ?? "") === null && !existsSync(server[0] ?? "")) {
    console.error(`${server[0]} is not there: run bun scripts/build.ts first`);
    return 2;
  }
  const refusal = refusalOfAgentOptions(values);
  if (refusal !== undefined) {
    console.error(refusal);
    return 2;
  }
  const conversations = values.conversations ?? (values.report ? "100000" : "10000");
  const catalogOptions = catalogOptionsOf({ ...values, conversations });
  if (typeof catalogOptions === "string") {
    console.error(catalogOptions);
    return 2;
  }
  const live = liveOptionsOf(values);
  if (typeof live === "string") {
    console.error(live);
    return 2;
  }
  const chosen =
    positionals.length === 0
      ? rows.filter(({ onRequest }) => onRequest !== true)
      : rows.filter(({ name, group }) => positionals.some((word) => word === name || word === group));
  if (!/^[1-9]\d*(,[1-9]\d*)*$/.test(values["cluster-contexts"])) {
    console.error(
      `--cluster-contexts is "${values["cluster-contexts"]}": give whole numbers, such as 1000,10000`,
    );
    return 2;
  }
  const recorded = recordedRows.entries().find(([, own]) => chosen.every((row) => own.includes(row)))?.[0];
  if (values.record && (recorded === undefined || !existsSync(dataFile(folder)))) {
    console.error(
      `--record takes only the rows of one of cluster-costs, forget and workers, and needs ${dataFile(folder)}`,
    );
    return 2;
  }
  const needsLoad = values.report || chosen.some(({ needs }) => needs.includes("gcc"));
  await using scratch = await openScratch(values.dir);
  const bench = {
    scratch: scratch.path,
    server,
    olderServer: values["older-server"],
    load: needsLoad && Bun.which("gcc") !== null ? await buildLoad(scratch.path) : "",
    rounds: Number(values.rounds),
    seconds: Number(values.seconds),
    failovers: Number(values.failovers),
    clusterEntries: Number(values["cluster-entries"]),
    clusterContexts: values["cluster-contexts"]
      .split(",")
      .map(Number)
      .toSorted((a, b) => a - b),
    postgresContexts: Number(values["postgres-contexts"]),
    agentContexts: Number(values["agent-contexts"]),
    agentSeconds: Number(values["agent-seconds"]),
    messagesFile: values.messages,
    catalog: catalogOptions,
    live,
    log: (text: string) => console.error(text),
  };
  const facts = await machineFacts(scratch.path);
  for (const fact of facts) bench.log(fact);
  if (values.report) {
    const repeated = values.part as readonly Part[] | undefined;
    const hasPassed = await runReport(bench, { folder, locomoFolder: values.locomo, repeated });
    await printScores(folder, format);
    return hasPassed ? 0 : 1;
  }
  const { lines, failed } = await runRows(bench, chosen);
  console.log(table(lines, format));
  if (values.json !== undefined) await Bun.write(values.json, JSON.stringify({ facts, lines }, null, 2));
  if (values.record && recorded !== undefined) await recordLines(folder, recorded, lines);
  return failed || lines.some((line) => verdictOf(line) === "MISSED") ? 1 : 0;
}

/** Prints the everyday calls of the report in `folder` with their bars, and its losses. A report fails for neither. */
async function printScores(folder: string, format: "text" | "markdown"): Promise<void> {
  const report = await readReport(folder);
  console.log(table(scoreLines(report), format));
  const losses = lossList(report);
  if (losses !== undefined) console.log(`\n${losses}`);
}

/** Runs rows one after the other; one that cannot run is reported and does not keep the others from running. */
async function runRows(bench: Bench, chosen: readonly Row[]): Promise<{ lines: Line[]; failed: boolean }> {
  const lines: Line[] = [];
  let failed = false;
  for (const row of chosen) {
    const missing = row.needs.filter((program) => Bun.which(program) === null);
    if (missing.length > 0) {
      bench.log(`${row.name}: skipped, not installed: ${missing.join(" ")}`);
      continue;
    }
    bench.log(`${row.name} ...`);
    const beganMs = performance.now();
    try {
      lines.push(...(await row.run(bench)));
      bench.log(`${row.name}: ${Math.round((performance.now() - beganMs) / 1000)} s`);
    } catch (error) {
      failed = true;
      bench.log(`${row.name}: failed: ${Bun.inspect(error)}`);
    }
  }
  return { lines, failed };
}

/** A directory that is removed at the end, with every process of the benchmark, also at an end by a signal. */
async function openScratch(parent: string): Promise<AsyncDisposable & { readonly path: string }> {
  const path = await mkdtemp(join(parent, "converge-ledger-bench-"));
  const remove = async () => {
    // A row that fails removes its own directories meanwhile, which can end `rm` early.
    do {
      await killChildren();
      await rm(path, { recursive: true, force: true, maxRetries: 5 });
    } while (existsSync(path));
  };
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
    process.once(signal, () => void remove().then(() => process.exit(130)));
  return { path, [Symbol.asyncDispose]: remove };
}
