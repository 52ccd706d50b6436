import { median } from "../../measure/statistics.ts";
import type { Metric, Report } from "../data.ts";
import { count, rounded, samplesOf } from "./figures.ts";

/** Returns the main figures of the ledger as phrases, for the top of the page and for the README. One that was not measured is left out. */
export function headlines(report: Report): readonly string[] {
  const { contexts, searchEntries } = report.sizes;
  const phrases: readonly (readonly [Metric, (value: string) => string])[] = [
    ["manyWritersRate", (value) => `${value} durable appends a second to ${count(contexts)} contexts`],
    ["oneWriterP50", (value) => `${value} ms for one durable append`],
    ["searchAll", (value) => `${value} ms to search ${count(searchEntries)} entries`],
    ["emptyStart", (value) => `${value} ms to start`],
  ];
  return phrases.flatMap(([metric, phrase]) => {
    const samples = samplesOf(report, metric, "ledger");
    return samples === undefined ? [] : [phrase(rounded(median(samples)))];
  });
}
