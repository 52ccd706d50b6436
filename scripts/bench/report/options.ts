import { existsSync } from "node:fs";
import { dataFile } from "./files.ts";
import { allParts, partMetrics } from "./repeat.ts";

export interface ReportFlags {
  readonly report: boolean;
  readonly render: boolean;
  readonly out: string;
  readonly rounds: string;
  readonly part?: readonly string[] | undefined;
  readonly locomo?: string | undefined;
  readonly "older-server"?: string | undefined;
}

/** Returns why `--report` or `--render` cannot run with the command line, if it cannot. */
export function refusalOfReportOptions(
  { report, render, out, rounds, locomo, part = [], "older-server": older }: ReportFlags,
  rows: readonly string[],
): string | undefined {
  if (!report && part.length > 0) return "--part measures a part of a report: add --report";
  if (!report && !render) return undefined;
  if (report && render) return "--report renders the page itself: leave out --render";
  if (rows.length > 0) return `--report and --render take no rows: leave out ${rows.join(" ")}`;
  const unknown = part.find((name) => !Object.hasOwn(partMetrics, name));
  if (unknown !== undefined) return `--part is "${unknown}": give one of ${allParts.join(", ")}`;
  if (render && !existsSync(dataFile(out))) return `${dataFile(out)} does not exist: run with --report first`;
  if (!Number.isInteger(Number(rounds)) || Number(rounds) < 1)
    return `--rounds is "${rounds}": give a whole number of at least 1`;
  if (locomo !== undefined && !existsSync(`${locomo}/questions.jsonl`))
    return `--locomo is "${locomo}": give a folder with questions.jsonl`;
  if (older !== undefined && Bun.which(older) === null)
    return `--older-server is "${older}": give the executable of an earlier release`;
  return undefined;
}
