/**
 * The everyday calls of a report, scored against their peers.
 *
 * @module
 */

import type { Bar, Line } from "../line.ts";
import { median } from "../measure/statistics.ts";
import { idleLine } from "../rows/agents/idle.ts";
import { caseName, type GraphCase, graphCases } from "../rows/langgraph/cases.ts";
import { formatQuantity } from "../table.ts";
import { loads, type Metric, metricUnits, type Report, type System, systemNames } from "./data.ts";
import { count, samplesOf } from "./page/figures.ts";

interface Score {
  readonly what: string;
  readonly metric: Metric;
  /** PostgreSQL's figure of the same metric by default. */
  readonly against?: readonly [System, Metric];
  readonly marks?: Pick<Bar, "atLeast" | "aim">;
}

/** Figures that are scored by themselves. Less is better. */
const ceilings: readonly Required<Omit<Score, "against">>[] = [
  { what: "start, empty", metric: "emptyStart", marks: { atLeast: 120, aim: 50 } },
  { what: "start after kill -9, filled", metric: "restart", marks: { atLeast: 400, aim: 120 } },
  { what: "memory, idle", metric: "idleMemory", marks: { atLeast: 80, aim: 60 } },
];

function scores({ sizes }: Report): readonly Score[] {
  const [readers, writers] = [`${loads.callers} readers`, `${loads.callers} writers`];
  const oneWriter = { atLeast: 0.7, aim: 1 };
  const spans = { atLeast: 6, aim: 15 };
  return [
    ...graphCases.flatMap(graphScores),
    {
      what: "an agent's thread on disk",
      metric: "agentDisk",
      against: ["postgresSaver", "agentDisk"],
      marks: { atLeast: 1 },
    },
    { what: "spans, by CPU", metric: "spanCpuRate", against: ["phoenix", "spanCpuRate"], marks: spans },
    { what: "spans, by the clock", metric: "spanRate", against: ["phoenix", "spanRate"], marks: spans },
    {
      what: `newest ${loads.newestEntries} entries, ${readers}`,
      metric: "readRate",
      marks: { atLeast: 1.1, aim: 1.5 },
    },
    { what: "the same against Redis", metric: "readRate", against: ["redis", "readRate"] },
    { what: "one reader, p50", metric: "oneReaderP50", marks: { atLeast: 1.3, aim: 1.8 } },
    { what: `newest ${loads.newestOfKey} of a key, ${readers}`, metric: "keyReadRate" },
    { what: "one reader of a key, p50", metric: "keyReaderP50" },
    {
      what: `${readers} over ${count(sizes.contexts)} contexts`,
      metric: "missRate",
      marks: { atLeast: 0.25, aim: 0.6 },
    },
    { what: "one writer, p50", metric: "oneWriterP50", marks: oneWriter },
    {
      what: "one writer after a restart, p50",
      metric: "restartedP50",
      against: ["postgres", "oneWriterP50"],
      marks: oneWriter,
    },
    { what: writers, metric: "manyWritersRate", marks: { atLeast: 1.5, aim: 2 } },
    {
      what: "the same against etcd",
      metric: "manyWritersRate",
      against: ["etcd", "manyWritersRate"],
      marks: { atLeast: 0.9, aim: 1.5 },
    },
    {
      what: `${writers} against the earlier release`,
      metric: "manyWritersRate",
      against: ["older", "manyWritersRate"],
      marks: { atLeast: 0.97, aim: 1 },
    },
    { what: "delivery, p50", metric: "deliveryP50", marks: { atLeast: 0.5, aim: 0.9 } },
    {
      what: `p99 at ${count(loads.steadyRate)} appends a second`,
      metric: "steadyP99",
      marks: { atLeast: 0.2, aim: 0.5 },
    },
  ];
}

function graphScores(graphCase: GraphCase): readonly Score[] {
  const { graph, messages, marks } = graphCase;
  const [turn, total] = [`${graph}Turn${messages}`, `${graph}Total${messages}`] as const;
  return [
    {
      what: `${caseName(graphCase)}: CPU during a turn`,
      metric: turn,
      against: ["postgresSaver", turn],
      marks,
    },
    { what: "the same with all background work", metric: total, against: ["postgresSaver", total] },
  ];
}

/** Returns a line for each everyday call that the report has. A score is the ratio of the medians; above 1 the ledger is ahead. */
export function scoreLines(report: Report): readonly Line[] {
  return (["ledger", "older"] as const).flatMap((system) =>
    [
      ...scores(report).flatMap((score) => comparedLine(report, system, score) ?? []),
      ...ownLines(report, system),
    ].map((line): Line => (system === "ledger" ? line : withoutMarks(line))),
  );
}

function comparedLine(
  report: Report,
  system: System,
  { what, metric, against, marks }: Score,
): Line | undefined {
  const [peer, peerMetric] = against ?? ["postgres", metric];
  const [ours, theirs] = [medianOf(report, metric, system), medianOf(report, peerMetric, peer)];
  if (system === peer || ours === undefined || theirs === undefined) return undefined;
  const unit = metricUnits[metric];
  const score = { value: unit === "/s" ? ours / theirs : theirs / ours, unit: "x" } as const;
  const line = {
    what,
    ours: { value: ours, unit },
    against: { name: systemNames[peer], value: theirs, unit },
  };
  if (marks === undefined) return { ...line, note: formatQuantity(score) };
  return { ...line, bar: { score, better: "more", ...marks } };
}

/** The figures that no peer has. */
function ownLines(report: Report, system: System): readonly Line[] {
  const lines: Line[] = [];
  const indexedRate = medianOf(report, "indexedRate", system);
  if (indexedRate !== undefined)
    lines.push({
      what: "appends until index and catalog have them",
      ours: { value: indexedRate, unit: "/s" },
    });
  const idleShare = medianOf(report, "idleShare", system);
  if (idleShare !== undefined) lines.push(idleLine(10 * report.sizes.contexts, idleShare));
  for (const { what, metric, marks } of ceilings) {
    const value = medianOf(report, metric, system);
    if (value === undefined) continue;
    const ours = { value, unit: metricUnits[metric] };
    lines.push({ what, ours, bar: { score: ours, better: "less", ...marks } });
  }
  return lines;
}

/** The older ledger is only there for comparison, and cannot miss a bar. */
function withoutMarks({ bar, ...line }: Line): Line {
  const what = `${systemNames.older}: ${line.what}`;
  return { ...line, what, ...(bar && line.against && { note: formatQuantity(bar.score) }) };
}

function medianOf(report: Report, metric: Metric, system: System): number | undefined {
  const samples = samplesOf(report, metric, system);
  return samples === undefined ? undefined : median(samples);
}
