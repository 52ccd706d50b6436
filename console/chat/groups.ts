/**
 * Gathers the messages that begin folded: instructions, prompts, examples, a program's notices and side calls.
 *
 * @module
 */

import { shortened } from "../../src/core/json-view.ts";
import { partsOf, type Row } from "../context/rows.ts";

const asideNames = new Map([
  ["system", "Instructions"],
  ["developer", "Instructions"],
  ["notice", "Notice"],
  ["prompt", "Prompt"],
]);

/** Returns the label of a row that begins folded. */
export function asideNameOf({ turn }: Row): string | undefined {
  if (turn === undefined) return undefined;
  const { role, agent, isSideCall, fromHistory, parts } = turn.message;
  if (isSideCall) return agent ? `Side call: ${agent}` : "Side call";
  if (fromHistory === "example") return "Examples";
  return parts.every(({ kind }) => kind === "text") ? asideNames.get(role) : undefined;
}

/** Neighbours with the same label and agent share a fold. Any other row is a group by itself. */
export function groupsOf(rows: readonly Row[]): Row[][] {
  const groups: Row[][] = [];
  for (const [index, row] of rows.entries()) {
    const before = rows[index - 1];
    if (before !== undefined && shareFold(before, row)) groups.at(-1)?.push(row);
    else groups.push([row]);
  }
  return groups;
}

/** Returns the beginning of the last text, which in a side call is its answer. */
export function excerptOf(group: readonly Row[]): string {
  const last = group.flatMap(partsOf).findLast(({ kind }) => kind === "text");
  return last?.kind === "text" ? shortened(last.text) : "";
}

function shareFold(one: Row, other: Row): boolean {
  const name = asideNameOf(one);
  return (
    name !== undefined && name === asideNameOf(other) && one.turn?.message.agent === other.turn?.message.agent
  );
}
