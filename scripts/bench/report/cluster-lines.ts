import type { Line } from "../line.ts";
import { dataFile, readReport, renderReport } from "./files.ts";

/** Puts lines into the report's table of what a cluster costs, in place of those that measure the same, and renders the pages. */
export async function recordClusterLines(folder: string, lines: readonly Line[]): Promise<void> {
  const report = await readReport(folder);
  const date = new Date().toISOString().slice(0, 10);
  const all = [...(report.clusterLines ?? []), ...lines.map((line) => ({ ...line, date }))];
  const clusterLines = [...new Map(all.map((line) => [line.what, line])).values()];
  await Bun.write(dataFile(folder), `${JSON.stringify({ ...report, clusterLines }, null, 2)}\n`);
  await renderReport(folder);
}
