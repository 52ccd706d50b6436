/**
 * The sections of the page about single entries: appends, reads, proofs and the three setups.
 *
 * @module
 */

import { loads, type Metric, type Report, type System, systemNames } from "../data.ts";
import {
  type Blocks,
  type Column,
  count,
  figure,
  figureTable,
  markdownTable,
  medianFigure,
  sentence,
  systemsWith,
} from "./figures.ts";
import { standingAgainst } from "./ranking.ts";

const [writers, readers] = [`${loads.callers} writers`, `${loads.callers} readers`];

const comparisons: readonly Column[] = [
  [`appends/s, ${writers}`, "manyWritersRate"],
  ["their p99, ms", "manyWritersP99"],
  ["appends/s, one writer", "oneWriterRate"],
  [`p99 at ${count(loads.steadyRate)} appends/s, ms`, "steadyP99"],
  [`reads/s, ${readers}`, "readRate"],
  ["one reader's p50, ms", "oneReaderP50"],
  ["reads/s by key", "keyReadRate"],
  ["reads/s past the cache", "missRate"],
  ["live delivery, p50, ms", "deliveryP50"],
  ["live delivery, p99, ms", "deliveryP99"],
  ["disk per entry, bytes", "entryBytes"],
  ["memory afterwards, MB", "memory"],
];

export function appendsAndReads(report: Report): Blocks {
  return [
    "## Appends and reads",
    `Each append adds about 1.5 KB to one of ${count(report.sizes.contexts)} contexts, and is synced to disk. A read takes the newest ${loads.newestEntries} entries, or ${loads.newestOfKey} by key. **Bold** marks a peer that is ahead.`,
    comparisonTable(report),
    sentence(
      report,
      ["indexedRate"],
      ([rate]) =>
        `The search index and the catalog fall behind at full load. **If they must keep up, plan with ${rate}.** No peer here indexes words.`,
    ),
    [
      sentence(
        report,
        ["emptyStart", "idleMemory", "restart"],
        ([start, memory, restart]) =>
          `- An empty ledger starts in ${start} with ${memory}. A filled one is ready ${restart} after \`kill -9\`.`,
      ),
      sentence(
        report,
        ["idleShare"],
        ([share]) =>
          `- An idle ledger with ${count(10 * report.sizes.contexts)} contexts takes ${share} of one core.`,
      ),
      sentence(
        report,
        ["proofTime"],
        ([time]) =>
          `- Fetching and checking a proof among ${count(report.sizes.proofEntries)} entries takes ${time}.`,
      ),
      sentence(report, ["pythonRate"], ([rate]) => {
        const redis = figure(report, "pythonRate", "redisAsyncio");
        return `- One Python process appends ${rate}${redis === undefined ? "" : `, and with \`redis.asyncio\` ${redis}`}.`;
      }),
    ]
      .filter((item) => item !== undefined)
      .join("\n"),
  ];
}

/** One column for each system. A cell is empty if that system was not measured. */
function comparisonTable(report: Report): string | undefined {
  const rows = comparisons.filter(([, metric]) => systemsWith(report, [metric]).length > 0);
  if (rows.length === 0) return undefined;
  const systems = systemsWith(
    report,
    rows.map(([, metric]) => metric),
  );
  const cell = (metric: Metric, system: System): string => {
    const value = medianFigure(report, metric, system) ?? "";
    return standingAgainst(report, metric, system)?.ahead === "peer" ? `**${value}**` : value;
  };
  return markdownTable(
    ["median", ...systems.map((system) => systemNames[system])],
    rows.map(([label, metric]) => [label, ...systems.map((system) => cell(metric, system))]),
  );
}

export function setups(report: Report): Blocks {
  return [
    "## PostgreSQL and a cluster",
    `These appends go to ${count(report.sizes.setupContexts)} contexts, without the search index. The database and all nodes share one machine, so the table shows what each setup costs, not how it scales.`,
    figureTable(report, "setup", [
      [writers, "setupManyWritersRate"],
      ["one writer, p50", "setupRestP50"],
    ]),
  ];
}
