/**
 * The sections of the page that separate runs fill with `--record`.
 *
 * @module
 */

import { formatQuantity } from "../../table.ts";
import type { DatedLine, Report } from "../data.ts";
import { type Blocks, markdownTable } from "./figures.ts";

export function recorded({ clusterLines, erasureLines, workerLines }: Report): Blocks {
  return [
    ...section("What a cluster costs", "CPU time counts until the nodes are at rest.", clusterLines),
    ...section("What an erasure costs", "Times are the CPU of the server and its database.", erasureLines),
    ...section("Workers", "JetStream keeps no order within a context.", workerLines),
  ];
}

function section(heading: string, explanation: string, lines: readonly DatedLine[] = []): Blocks {
  if (lines.length === 0) return [];
  const days = [...new Set(lines.map(({ date }) => date))].sort().join(" and ");
  const commonNote = lines.every(({ note }) => note === lines[0]?.note) ? lines[0]?.note : undefined;
  return [
    `## ${heading}`,
    `Measured on ${days}${commonNote === undefined ? "" : `; ${commonNote}`}. ${explanation}`,
    markdownTable(
      ["what", "ledger", "against"],
      lines.map(({ what, note, ours, against }) => [
        note === commonNote ? what : `${what} (${note})`,
        formatQuantity(ours),
        against === undefined ? "" : `${against.name}: ${formatQuantity(against)}`,
      ]),
    ),
  ];
}
