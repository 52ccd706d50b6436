/**
 * Figures as text: in sentences, and in tables.
 *
 * @module
 */

import { median } from "../../measure/statistics.ts";
import { formatQuantity } from "../../table.ts";
import { type Metric, metricUnits, type Report, type Samples, type System, systemNames } from "../data.ts";

export type Column = readonly [heading: string, metric: Metric];

export function samplesOf({ figures }: Report, metric: Metric, system: System): Samples | undefined {
  return figures[metric]?.[system];
}

/** Returns the systems that have a figure of any of the metrics, in the order of {@link systemNames}. */
export function systemsWith(report: Report, metrics: readonly Metric[]): readonly System[] {
  return (Object.keys(systemNames) as System[]).filter((system) =>
    metrics.some((metric) => samplesOf(report, metric, system) !== undefined),
  );
}

/** Three significant digits. */
export function rounded(value: number): string {
  return formatQuantity({ value, unit: "" });
}

export function count(value: number): string {
  return value.toLocaleString("en-US");
}

/** Returns the median with its unit, and the range of the rounds if they differ: `7,900/s (7,500–8,100)`. */
export function figure(report: Report, metric: Metric, system: System = "ledger"): string | undefined {
  const samples = samplesOf(report, metric, system);
  if (samples === undefined) return undefined;
  const [lowest, highest] = [rounded(Math.min(...samples)), rounded(Math.max(...samples))];
  const middle = formatQuantity({ value: median(samples), unit: metricUnits[metric] });
  return lowest === highest ? middle : `${middle} (${lowest}–${highest})`;
}

/** Returns a table with one row for each system that has a figure, padded as `bun fmt` pads it. Without figures there is no table. */
export function figureTable(report: Report, corner: string, columns: readonly Column[]): string | undefined {
  const systems = systemsWith(
    report,
    columns.map(([, metric]) => metric),
  );
  if (systems.length === 0) return undefined;
  const headings = [corner, ...columns.map(([heading]) => heading)];
  const rows = systems.map((system) => [
    systemNames[system],
    ...columns.map(([, metric]) => figure(report, metric, system) ?? "not measured"),
  ]);
  const widths = headings.map((heading, column) =>
    Math.max(3, heading.length, ...rows.map((row) => row[column]?.length ?? 0)),
  );
  return [headings, widths.map((width) => "-".repeat(width)), ...rows]
    .map((row) => `| ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join(" | ")} |`)
    .join("\n");
}
