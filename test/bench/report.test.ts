import { expect, test } from "bun:test";
import { verdictOf } from "../../scripts/bench/line.ts";
import { takeTurns } from "../../scripts/bench/measure/turns.ts";
import { canSyncEveryMessage } from "../../scripts/bench/peers/nats.ts";
import { metricUnits, type Report, type System } from "../../scripts/bench/report/data.ts";
import { dataFile, readReport, renderReport } from "../../scripts/bench/report/files.ts";
import { refusalOfReportOptions } from "../../scripts/bench/report/options.ts";
import { againstOlder, lossList } from "../../scripts/bench/report/page/against-older.ts";
import { renderChart } from "../../scripts/bench/report/page/chart.ts";
import { headlines } from "../../scripts/bench/report/page/headlines.ts";
import { loadSizes, metricLabels } from "../../scripts/bench/report/page/metric-labels.ts";
import { renderPage } from "../../scripts/bench/report/page/page.ts";
import { standingOf } from "../../scripts/bench/report/page/ranking.ts";
import { recallPercent } from "../../scripts/bench/report/parts/recall.ts";
import { type Entrant, measureInRounds } from "../../scripts/bench/report/parts/rounds.ts";
import { recordedTables } from "../../scripts/bench/report/recorded-lines.ts";
import { Recorder } from "../../scripts/bench/report/recorder.ts";
import { partMetrics, usualParts, withoutParts } from "../../scripts/bench/report/repeat.ts";
import { scoreLines } from "../../scripts/bench/report/scores.ts";
import type { Bench } from "../../scripts/bench/run/bench.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

const committed = await readReport();

function reportOf(figures: Report["figures"]): Report {
  const sizes = { ...committed.sizes, contexts: 100_000 };
  return { ...committed, sizes, figures, gaps: [], isFinished: true };
}

test.each([
  ["readRate", [400, 420], "peer", "4.1×"],
  ["readRate", [50], "ledger", "2.0×"],
  ["steadyP99", [50], "peer", "2.0×"],
  ["entryBytes", [2000], "ledger", "20×"],
  ["readRate", [104], "neither", "1.0×"],
  ["readRate", [100, 150, 400], "neither", "1.5×"],
  ["readRate", [100, 300, 400], "peer", "3.0×"],
] as const)("standingOf() %s against %j", (metric, theirs, ahead, factor) => {
  expect(standingOf(metric, [99, 100, 101], theirs)).toEqual({ ahead, factor });
});

test("the table of appends and reads marks the peers that are ahead", () => {
  const report = reportOf({
    readRate: { ledger: [100], redis: [300], postgres: [50] },
    deliveryP50: { ledger: [2], postgres: [1] },
  });
  expect(renderPage(report).replaceAll(/ +/g, " ")).toContain(
    "| 100 | **300** | 50 |\n| live delivery, p50, ms | 2 | | **1** |\n",
  );
});

test("scoreLines() holds appends to the earlier release, and the start and idle memory to ceilings", () => {
  const report = reportOf({
    manyWritersRate: { ledger: [96], older: [100] },
    emptyStart: { ledger: [100], older: [200] },
    idleMemory: { ledger: [81] },
  });
  expect(scoreLines(report).map((line) => [line.what, verdictOf(line)])).toEqual([
    ["128 writers against the earlier release", "MISSED"],
    ["start, empty", "ok"],
    ["memory, idle", "MISSED"],
    ["the older ledger: start, empty", "-"],
  ]);
});

test("scoreLines() scores rates and times as speed, and leaves out what was not measured", () => {
  const report = reportOf({
    readRate: { ledger: [150], postgres: [100] },
    missRate: { ledger: [25] },
    oneWriterP50: { ledger: [1], older: [8], postgres: [0.8] },
    restartedP50: { ledger: [2] },
    idleShare: { ledger: [2] },
  });
  expect(scoreLines(report).map((line) => [line.bar?.score.value, verdictOf(line)])).toEqual([
    [1.5, "aim"],
    [0.8, "ok"],
    [0.4, "MISSED"],
    [2, "ok"],
    [undefined, "-"],
  ]);
});

test("a figure has its spread, and a missing figure is marked", () => {
  const page = renderPage(reportOf({ spanRate: { ledger: [8123, 7504, 7904] } }));
  expect(page).toMatch(/\| by the clock +\| 7,900\/s \(7,500–8,120\) \| not measured /);
});

test("a headline has the medians, and is left out without its peer", () => {
  const report = reportOf({
    tracedList: { ledger: [9, 5, 8], phoenix: [200] },
    tracedPoll: { ledger: [3] },
  });
  expect(headlines(report)).toEqual([
    "8 ms of CPU to list one user's conversations beside running chats (Phoenix: 200 ms)",
  ]);
});

test("running chats lead the page of a report that has them", () => {
  const live = Object.fromEntries(
    partMetrics.live.map((metric) => [metric, { ledger: [10], phoenix: [40] }]),
  );
  const report = reportOf({ ...committed.figures, ...live });
  const page = renderPage(report);
  expect(/^## .*/m.exec(page)?.[0]).toBe("## Running chats");
  expect(page).toMatch(/a turn of a running chat +\| 10 ms +\| 40 ms +\| ahead, 4.0×/);
  expect(page).not.toContain("undefined");
  expect(headlines(report)[0]).toContain("running traced chats");
  expect(renderPage(reportOf({}))).not.toContain("## Running chats");
});

test("the page ranks a graph with its background work", () => {
  const page = renderPage(
    reportOf({
      deepTurn50: { ledger: [10], postgresSaver: [20] },
      deepTotal50: { ledger: [30], postgresSaver: [20] },
    }),
  );
  expect(page).toContain("back-to-back turns");
  expect(page).toContain("Each graph is one sample");
  expect(page).toMatch(/Deep Agents at 50 messages +\| 30 ms +\| 20 ms +\| behind, 1.5×/);
});

test.each([
  [0.02, false],
  [0.6, true],
])("other work of %p of the machine is named: %p", (busyShare, isNamed) => {
  const page = renderPage({ ...committed, machine: { ...committed.machine, busyShare } });
  expect(page.includes("The machine was busy")).toBe(isNamed);
});

test("systems that fail or lose an entry are named, and the others keep their figures", async () => {
  using folder = temporaryDirectory();
  const log = (): void => {};
  const recorder = new Recorder({ ...reportOf({}), isFinished: false }, dataFile(folder.path), log);
  const turns = new Map<System, number>();
  const entrants = (["redis", "nats", "postgres", "ledger"] as const).map((system): Entrant => ({
    system,
    store: {
      storedEntries: () => Promise.resolve(Math.min(turns.get(system) ?? 0, system === "nats" ? 2 : 3)),
    },
    whileRunning: (work) => work(),
  }));
  await measureInRounds({ rounds: 2, agentSeconds: 1, log } as unknown as Bench, recorder, entrants, {
    name: "many writers",
    share: 1,
    turn: ({ system }) => {
      const turn = (turns.get(system) ?? 0) + 1;
      turns.set(system, turn);
      if (system === "redis" && turn === 3) throw new Error("refused");
      return Promise.resolve({
        appended: 1,
        figures: { manyWritersRate: system === "postgres" ? Number.NaN : 10 * turn },
      });
    },
  });

  expect(recorder.hasFailed).toBe(true);
  expect((await readReport(folder.path)).figures).toEqual({ manyWritersRate: { ledger: [20, 30] } });
  await renderReport(folder.path);
  const page = await Bun.file(`${folder.path}/benchmarks.md`).text();
  expect(page).toContain(
    [
      "- Redis Streams, many writers: the measurement failed.",
      "- NATS JetStream, many writers: the measurement failed.",
      "- PostgreSQL, many writers: the measurement failed.",
      "- The run was interrupted",
    ].join("\n"),
  );
  for (const name of ["benchmarks.md", "images/benchmarks.svg"])
    expect(await Bun.file(`${folder.path}/${name}`).text()).not.toMatch(/undefined|NaN|Infinity/);
});

test("each metric belongs to one part", () => {
  expect<string[]>(Object.values(partMetrics).flat().toSorted()).toEqual(Object.keys(metricUnits).toSorted());
});

test("each metric has a label, or is a size of the load", () => {
  const named = [...metricLabels.map(([, metric]) => metric), ...loadSizes];
  expect<string[]>(named.toSorted()).toEqual(Object.keys(metricUnits).toSorted());
});

test("the earlier release is judged in each metric's direction, and only a median worse by a tenth is explained", () => {
  const figures = {
    liveTurn: { ledger: [12], older: [10] },
    liveList: { ledger: [10.8], older: [10] },
    livePoll: { ledger: [9, 13, 14], older: [10] },
    roundSpans: { ledger: [20], older: [10] },
    recallIn5: { words: [60], older: [50], meaning: [70] },
    readRate: { ledger: [80], older: [100] },
    setupRestP50: { cluster: [1], olderCluster: [2] },
  };
  const report = { ...reportOf(figures), versions: { older: "0.1.2" } };
  const explanations = { liveTurn: "It hashes twice.", liveList: "Mended.", livePoll: "It reads more." };
  const section = againstOlder(report, explanations).join("\n");
  expect(section).toStartWith("## Against 0.1.2");
  expect(section).toContain("Figures compared: 6.");
  expect(section).toContain(
    "Better by more than a tenth: recall in 5 hits, by words (1.20); one writer at rest, p50, a cluster of three nodes (0.50).",
  );
  expect(section.replaceAll(/ +/g, " ").match(/^\|.*/gm)?.slice(2)).toEqual([
    "| running chats: CPU of a turn | 12 ms | 10 ms | **loss** |",
    "| running chats: CPU of a console's poll | 13 ms | 10 ms | rounds overlap |",
    "| 128 readers | 80/s | 100/s | **loss** |",
  ]);
  expect(section.match(/^- .*/gm)).toEqual([
    "- **running chats: CPU of a turn:** It hashes twice.",
    "- **running chats: CPU of a console's poll:** It reads more.",
  ]);
  expect(lossList(report)?.match(/(?<=\()\w+/g)).toEqual(["liveTurn", "readRate"]);
});

test("the earlier release changes nothing outside its section", () => {
  const entries = Object.entries(committed.figures).map(([metric, bySystem]) => [
    metric,
    { ...bySystem, older: [1], olderCluster: [1] },
  ]);
  const figures = Object.fromEntries(entries) as Report["figures"];
  const report = { ...committed, figures, settings: { ...committed.settings, older: "Defaults." } };
  const outside = (each: Report): string[] => [
    renderPage(each).replace(/^## Against .*?(?=^## )/ms, ""),
    renderChart(each),
  ];
  expect(outside(report)).toEqual(outside(committed));
  expect(renderPage(report)).toContain("## Against ");
  expect(renderPage(reportOf({ readRate: { ledger: [1] } }))).not.toContain("## Against ");
});

test("after a warm-up, the versions alternate in going first, and a peer keeps its place", async () => {
  let turns = 0;
  const sides = (["ledger", "older", "redis"] as const).map((system) => ({
    system,
    turn: () => Promise.resolve(++turns),
  }));
  expect(Object.fromEntries(await takeTurns(3, sides))).toEqual({
    ledger: [4, 8, 10],
    older: [5, 7, 11],
    redis: [6, 9, 12],
  });
});

test("recordedTables() has the lines of `--record`, and nothing for a new folder", async () => {
  using folder = temporaryDirectory();
  expect(await recordedTables(folder.path)).toEqual({});
  const lines = [{ what: "a line", ours: { value: 1, unit: "ms" }, date: "2027-01-01" }] as const;
  const tables = { clusterLines: lines, erasureLines: lines, workerLines: lines };
  await Bun.write(dataFile(folder.path), JSON.stringify({ ...committed, ...tables }));
  expect(await recordedTables(folder.path)).toEqual(tables);
});

test("a repeated part loses its figures and gaps, and needs the same sizes", () => {
  const gaps = ["search", "proofs"].map((part) => ({ part, name: part, reason: "failed" }));
  const earlier = { ...reportOf({ searchAll: { ledger: [1] }, proofTime: { ledger: [2] } }), gaps };
  const kept = withoutParts(earlier, reportOf({}), ["search"]);
  expect(kept.figures).toEqual({ proofTime: { ledger: [2] } });
  expect(kept.gaps).toEqual(gaps.slice(1));
  expect(renderPage(kept)).toContain("measured separately on the same day: search.");
  const smaller = { ...earlier, sizes: { ...earlier.sizes, contexts: 10 } };
  expect(() => withoutParts(earlier, smaller, ["search"])).toThrow("the report has the sizes");
});

test("recallPercent() averages the share of each question's evidence within the depth", () => {
  const questions = [[1, 2], [7]].map((evidence) => ({ context: "talk", question: "?", evidence }));
  const hits = [[2, 9, 1], [3]];
  expect([2, 3].map((depth) => recallPercent(questions, hits, depth))).toEqual([25, 50]);
});

test("NATS is a peer from the first version that can sync every message", () => {
  expect(["2.9.10", "2.10.0"].map(canSyncEveryMessage)).toEqual([false, true]);
});

test.each([
  [{ render: true }, [], "leave out --render"],
  [{}, ["search"], "leave out search"],
  [{ report: false, render: true }, [], "run with --report first"],
  [{ part: ["disk"] }, [], '--part is "disk"'],
  [{ report: false, part: ["search"] }, [], "add --report"],
  [{ rounds: "0" }, [], '--rounds is "0"'],
  [{ "older-server": "missing" }, [], '--older-server is "missing"'],
  [{ locomo: "missing" }, [], '--locomo is "missing"'],
])("refusalOfReportOptions() names the fault of %j %j", (flags, rows, expected) => {
  const valid = { report: true, render: false, out: "missing", rounds: "3" };
  expect(refusalOfReportOptions({ ...valid, ...flags }, rows)).toContain(expected);
});

test("a part needs no earlier report", () => {
  const flags = { report: true, render: false, out: "missing", rounds: "3", part: ["agents"] };
  expect(refusalOfReportOptions(flags, [])).toBeUndefined();
});

test("the default report has the reads that miss the cache", () => {
  expect(usualParts).toContain("misses");
});
