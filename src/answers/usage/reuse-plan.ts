/**
 * Decides which kept parts a period can take over, and finds the rows that it must count itself.
 *
 * @module
 */

import { compareCodePoints } from "../../core/entry.ts";
import type { Period } from "../../core/period.ts";
import { dayMs } from "../../core/time-text.ts";
import type { StretchedRows } from "../../indexes/catalog/catalog-port.ts";
import { stretchesIn } from "../../indexes/catalog/stretches.ts";
import type { TimeRange } from "../../record/store/catalog-store.ts";
import { millisecondsOf } from "../steps/chat-selection.ts";
import type { KeptParts } from "./kept-parts.ts";
import { StretchUsage } from "./stretch-usage.ts";

export interface ReuseRequest {
  readonly rows: StretchedRows;
  readonly kept: KeptParts;
  /** Has all that decides the sums of a stretch, other than the view. */
  readonly question: string;
  readonly period: Period;
  readonly nowMs: number;
  /** False to count all rows anew. */
  readonly takesKept: boolean;
}

export interface ReusePlan {
  /** For each stretch in its order: a complete part, or a new one. */
  readonly parts: readonly StretchUsage[];
  /** The rows that the complete parts lack, ascending. Undefined if no part is complete. */
  readonly ids: readonly string[] | undefined;
}

/** Older chats are counted each time. */
const keptSpanMs = 400 * dayMs;
const listingsMax = 16;
const nsPerMs = 1_000_000n;

export async function planReuse(request: ReuseRequest): Promise<ReusePlan> {
  const { rows, kept, question, period, nowMs, takesKept } = request;
  const sinceMs = firstWholeMsOf(period);
  const stretches = stretchesIn({
    fromMs: Math.max(sinceMs, dayMs * Math.floor((nowMs - keptSpanMs) / dayMs), 1),
    toMs: Math.min(nowMs, period.untilNs === undefined ? Infinity : Number(period.untilNs / nsPerMs)),
  });
  let now = await rows.statesOf(stretches);
  const newPart = (stretch: TimeRange, at: number): StretchUsage =>
    new StretchUsage(
      `${stretch.fromMs} ${stretch.toMs} ${rows.key} ${question}`,
      stretch,
      now.states[at] ?? "",
    );
  let parts = stretches.map(newPart).map((part) => {
    const old = takesKept ? kept.get(part.key) : undefined;
    return old?.isComplete === true && old.state === part.state && old.firstMs >= sinceMs ? old : part;
  });

  const ids = new Set<string>();
  for (let listing = 1; listing <= listingsMax && (await listLacking(request, parts, ids)); listing += 1) {
    const { version } = now;
    now = await rows.statesOf(stretches);
    // A row that has left a complete part meanwhile would count twice.
    const hasChanged = (part: StretchUsage, at: number): boolean =>
      part.isComplete && part.state !== now.states[at];
    const isSettled = !parts.some(hasChanged);
    // One listing may miss a row that moves back in time.
    if (isSettled && (now.version === version || listing > 1))
      return { parts, ids: [...ids].sort(compareCodePoints) };
    parts = parts.map((part, at) => (hasChanged(part, at) ? newPart(part.stretch, at) : part));
  }
  return { parts: stretches.map(newPart), ids: undefined };
}

export function firstWholeMsOf({ sinceNs = 0n }: Period): number {
  return Number((sinceNs + nsPerMs - 1n) / nsPerMs);
}

/** Adds to `ids`. Returns false if they are more than the rows that the complete parts save: a row costs more by its id. */
async function listLacking(
  { rows, period }: ReuseRequest,
  parts: readonly StretchUsage[],
  ids: Set<string>,
): Promise<boolean> {
  const complete = parts.filter(({ isComplete }) => isComplete);
  const savedRows = complete.reduce((sum, part) => sum + part.rows, 0);
  if (savedRows === 0) return false;
  for (const { looseIds } of complete) for (const id of looseIds) ids.add(id);
  const { firstMs = 0, lastMs = Number.MAX_SAFE_INTEGER } = millisecondsOf(period) ?? {};
  const end = { fromMs: Number.MAX_SAFE_INTEGER + 1, toMs: Infinity };
  let fromMs = firstMs;
  for (const stretch of [...complete.map((part) => part.stretch), end]) {
    const range = { fromMs, toMs: stretch.fromMs };
    const found = fromMs < stretch.fromMs ? await rows.idsEnding(range, lastMs, savedRows) : [];
    if (found === undefined) return false;
    for (const id of found) ids.add(id);
    if (ids.size > savedRows) return false;
    fromMs = stretch.toMs;
  }
  return true;
}
