import { join } from "node:path";
import { bun, projectRoot } from "../../steps/project.ts";
import { runChild } from "../run/child.ts";
import type { Report } from "./data.ts";
import { renderChart } from "./page/chart.ts";
import { renderPage } from "./page/page.ts";

export const docsFolder: string = join(projectRoot, "docs");

export function dataFile(folder: string): string {
  return join(folder, "benchmarks.json");
}

export async function readReport(folder = docsFolder): Promise<Report> {
  return (await Bun.file(dataFile(folder)).json()) as Report;
}

/** Writes the page and the chart from the data in a folder. */
export async function renderReport(folder: string): Promise<void> {
  const report = await readReport(folder);
  await Bun.write(join(folder, "benchmarks.md"), renderPage(report));
  await Bun.write(join(folder, "images", "benchmarks.svg"), renderChart(report));
  if (folder === docsFolder) await runChild([bun, "fmt", "--no-script", dataFile(folder)]);
}
