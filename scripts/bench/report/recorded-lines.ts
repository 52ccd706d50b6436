import { existsSync } from "node:fs";
import type { Line } from "../line.ts";
import type { Report } from "./data.ts";
import { defined } from "../../../src/core/defined.ts";
import { dataFile, readReport, renderReport } from "./files.ts";

/** The report's tables that separate runs fill. */
export type RecordedTable = "clusterLines" | "erasureLines" | "workerLines";

/** Returns the recorded tables of the report in `folder`, if it has one. They have their own days, so a new report keeps them. */
export async function recordedTables(folder: string): Promise<Pick<Report, RecordedTable>> {
  if (!existsSync(dataFile(folder))) return {};
  const { clusterLines, erasureLines, workerLines } = await readReport(folder);
  return defined({ clusterLines, erasureLines, workerLines });
}

/** Puts lines into a table of the report, in place of those that measure the same, and renders the page. */
export async function recordLines(
  folder: string,
  table: RecordedTable,
  lines: readonly Line[],
): Promise<void> {
  const report = await readReport(folder);
  const date = new Date().toISOString().slice(0, 10);
  const all = [...(report[table] ?? []), ...lines.map((line) => ({ ...line, date }))];
  const newest = [...new Map(all.map((line) => [line.what, line])).values()];
  await Bun.write(dataFile(folder), `${JSON.stringify({ ...report, [table]: newest }, null, 2)}\n`);
  await renderReport(folder);
}
