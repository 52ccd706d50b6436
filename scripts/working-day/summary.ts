/**
 * The table at the end of a day.
 *
 * @module
 */

import { type Line, verdictOf } from "../bench/line.ts";
import { formatQuantity } from "../bench/table.ts";
import { expectedLines, type Lines, sumsOf } from "./expected.ts";
import type { Observation } from "./observed.ts";
import { type Chat, isGone, type Reply } from "./truth.ts";

type Row = readonly [name: string, ...values: (string | number)[]];

export interface Outcome {
  readonly chats: readonly Chat[];
  readonly counts: ReadonlyMap<string, number>;
  readonly seen: Observation;
  readonly levels: readonly Line[];
}

export function summaryOf({ chats, counts, seen, levels }: Outcome): string {
  const rows: Row[] = [
    ...eventRows(chats),
    ...counts,
    [""],
    ["what stays", "ledger", "truth"],
    ...keptRows(chats, seen),
    [""],
    ["since the last kill", "measured", "second quarter"],
    ...levels.map(levelRow),
  ];
  const width = Math.max(...rows.map(([name]) => name.length));
  const cell = (value: string | number): string => value.toLocaleString("en-US").padStart(16);
  return rows
    .map(([name, ...values]) => `${name.padEnd(width)}${values.map(cell).join("")}`.trimEnd())
    .join("\n");
}

function eventRows(chats: readonly Chat[]): Row[] {
  const turns = chats.flatMap((chat) => chat.turns);
  const calls = turns.flatMap((turn) => turn.calls);
  const replies = (name: Reply): number => calls.filter(({ reply }) => reply === name).length;
  return [
    ["chats", chats.length],
    ["  whose traces expire", chats.filter(({ expires }) => expires).length],
    ["turns", turns.length],
    ["  edits and regenerations", turns.filter(({ kind }) => kind !== "ask").length],
    ["  stopped", replies("stopped")],
    ["  failed", replies("invalid")],
    ["  with a subagent", replies("research")],
    ["model calls", calls.length],
    ["  failed and retried", replies("overloaded")],
  ];
}

function keptRows(chats: readonly Chat[], { usage, shown }: Observation): Row[] {
  const kept = chats.filter((chat) => !isGone(chat));
  const truth = sumsOf(kept.flatMap(({ turns }) => turns.flatMap(({ calls }) => calls)));
  const countOf = (all: readonly Lines[]): number =>
    all.flatMap((lines) => Object.values(lines).flat()).length;
  return [
    ["conversations", usage.conversations, kept.length],
    ["messages", countOf([...shown.values()].map(({ lines }) => lines)), countOf(kept.map(expectedLines))],
    ["input tokens", usage.inputTokens, truth.inputTokens],
    ["output tokens", usage.outputTokens, truth.outputTokens],
    ["US dollars", (usage.nanodollars / 1e9).toFixed(9), (truth.nanodollars / 1e9).toFixed(9)],
  ];
}

function levelRow(line: Line): Row {
  const { what, ours, against, note } = line;
  return [
    what,
    formatQuantity(ours),
    against === undefined ? "" : formatQuantity(against),
    `  ${note ?? verdictOf(line)}`,
  ];
}
