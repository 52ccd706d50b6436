import { withoutControls } from "../../core/utf8.ts";
import { countText, escapeText } from "../text.ts";
import type { Part } from "./parts.ts";
import type { Plan } from "./plan.ts";
import type { Related } from "./related.ts";

function entriesOf({ ranges, size }: Part): bigint | undefined {
  return ranges?.reduce((sum, { from, to }) => sum + to - from + 1n, 0n) ?? size;
}

export function planJson(plans: readonly Plan[], stays: readonly Related[], gaps: string[]): string {
  const conversations = plans.map(({ id, otherUsers = [], parts }) => ({
    id,
    otherUsers,
    parts: parts.map((part) => {
      const { contextId, role, ranges, sharedWith = [], commonSpans = 0, isErased = false } = part;
      const [entries, whole] = [entriesOf(part)?.toString(), ranges === undefined];
      return { contextId, role, entries, whole, erased: isErased, sharedWith, commonSpans };
    }),
  }));
  return `${withoutControls(JSON.stringify({ conversations, stays, gaps }))}\n`;
}

export function planText(plans: readonly Plan[], stays: readonly Related[]): string {
  const lines = [
    ...(plans.length === 0 ? ["no conversation names this user"] : []),
    ...plans.flatMap(({ id, otherUsers = [], parts }) => [
      [`conversation ${id}`, ...otherUsers].join(", also of the user "),
      ...parts.map(partLine),
    ]),
    ...stays.map(({ contextId, why }) => `stays: ${contextId} (${why})`),
  ];
  return lines.map((line) => `${escapeText(line)}\n`).join("");
}

function partLine(part: Part): string {
  const { contextId, role, ranges, sharedWith = [], commonSpans = 0, isErased } = part;
  const some = ranges === undefined ? "all entries" : countText(entriesOf(part) ?? 0);
  const line = `  ${role.padEnd(8)} ${contextId}: ${isErased ? "already erased" : some}`;
  if (sharedWith.length === 0) return line;
  const others = sharedWith.join(", ");
  if (ranges === undefined) return `${line}, also those of ${others}`;
  const common = commonSpans === 0 ? "" : ` and ${countText(commonSpans, "common span", "common spans")}`;
  return `${line}; shared: the records of ${others}${common} stay, unless you add --whole-traces`;
}
