/**
 * Finds the entries of a search's scope that the stored segments lack. Only entries of that scope count towards the limit, so other
 * tenants' appends change no answer.
 *
 * @module
 */

import { coversContext, coversPrefix } from "../../../core/index-patterns.ts";
import { limits } from "../../../core/limits.ts";
import { type ChangedRanges, changedRanges, partOf, positionsOf } from "../../derived/change-ranges.ts";
import type { IndexSource } from "../../derived/index-parts.ts";
import type { SegmentSet, SequenceRange } from "../../derived/segments.ts";
import { timeSlices } from "../../derived/time-slices.ts";
import type { OrderedChange, StoredContext } from "../../../record/ledger/store-port.ts";
import type { ContextPart } from "../selection.ts";
import type { IndexEngine } from "./engine-port.ts";

/** The stored segments, as one search sees them. */
export interface StoredView {
  readonly set: SegmentSet;
  readonly patterns: readonly string[];
  readonly position: number;
  /** Undefined if this server has no index that it can search. */
  readonly erasures: number | undefined;
  readonly orderId: string | undefined;
  /** The end of the commit order. */
  readonly end: number;
}

export interface FreshPlan extends ChangedRanges {
  /** True if older entries were left out of `added`. */
  readonly isCut: boolean;
  /** True if a prefix of the scope may have contexts that `--index` leaves out. */
  readonly hasUncovered: boolean;
}

export interface FreshParts extends IndexSource {
  readonly engine: IndexEngine;
}

/** From this lag on, a scope of a few contexts is compared with the index context by context, and the order is not read. */
const longLag = 32_768;
const fewContexts = 64;
const pageChanges = 512;
const windowPositions = { first: 1024, max: 8192 } as const;

/** Rejects with StoreError, with the errors of the engine, or with the reason of `signal`. */
export async function planFresh(
  parts: FreshParts,
  view: StoredView,
  scope: readonly ContextPart[],
  signal: AbortSignal,
): Promise<FreshPlan> {
  const { patterns } = view;
  const { leftOut = [], others = [] } = Object.groupBy(scope, ({ id, isPrefix }) =>
    isPrefix || coversContext(patterns, id) ? "others" : "leftOut",
  );
  const covered = patterns.length === 0 ? [] : others;
  const { added, removed } = await unindexed(parts, view, covered, signal);
  const whole = (await storedContexts(parts, leftOut, Infinity)) ?? [];
  return {
    ...newest([
      ...added,
      ...whole.map(({ contextId, head }) => ({ contextId, from: 1, through: head.latest })),
    ]),
    removed,
    hasUncovered: scope.some(({ id, isPrefix }) => isPrefix && !coversPrefix(patterns, id)),
  };
}

async function unindexed(
  parts: FreshParts,
  view: StoredView,
  scope: readonly ContextPart[],
  signal: AbortSignal,
): Promise<ChangedRanges> {
  if (scope.length === 0) return { added: [], removed: [] };
  const asksContexts = view.end - view.position >= longLag && !parts.hasRemovals;
  const contexts = asksContexts ? await storedContexts(parts, scope, fewContexts) : undefined;
  const added = contexts && (await afterLastIndexed(parts, view, contexts));
  if (added !== undefined) return { added, removed: [] };
  return changedRanges(await newestChanges(parts, view, scope, signal));
}

/** Returns undefined if erased entries, which no segment has, may be the reason for a cut. */
async function afterLastIndexed(
  parts: FreshParts,
  view: StoredView,
  contexts: readonly StoredContext[],
): Promise<SequenceRange[] | undefined> {
  const ranges = contexts
    .filter(({ contextId }) => coversContext(view.patterns, contextId))
    .sort((a, b) => Number(b.head.appendedAtNs - a.head.appendedAtNs))
    .map(async ({ contextId, head }) => {
      const indexed =
        view.set.segments.length === 0 ? 0 : await parts.engine.lastSequence(view.set, contextId);
      return { contextId, from: indexed + 1, through: head.latest };
    });
  const added = (await Promise.all(ranges)).filter(({ from, through }) => from <= through);
  if (!newest(added).isCut) return added;
  const erased = await parts.store.erased(contexts.map(({ head }) => head.log));
  return erased.size === 0 ? added : undefined;
}

/** Returns undefined if there are more than `contextsMax`. */
async function storedContexts(
  { store }: IndexSource,
  scope: readonly ContextPart[],
  contextsMax: number,
): Promise<StoredContext[] | undefined> {
  const contexts: StoredContext[] = [];
  for (const { id, isPrefix } of scope) {
    const head = isPrefix ? undefined : await store.head(id);
    if (head !== undefined) contexts.push({ contextId: id, head });
    if (isPrefix)
      contexts.push(...(await store.list({ prefix: id, startAfter: "", limit: contextsMax + 1 })));
    if (contexts.length > contextsMax) return undefined;
  }
  return contexts;
}

/** Reads the order in windows from its end backwards, until it has more entries than a search takes. Returns the oldest change first. */
async function newestChanges(
  { store, clock }: IndexSource,
  view: StoredView,
  scope: readonly ContextPart[],
  signal: AbortSignal,
): Promise<OrderedChange[]> {
  const prefix = commonPrefix(scope);
  const ids = new Set(scope.map(({ id }) => id));
  const prefixes = scope.filter(({ isPrefix }) => isPrefix);
  const isWanted = (contextId: string): boolean =>
    (ids.has(contextId) || prefixes.some(({ id }) => contextId.startsWith(id))) &&
    coversContext(view.patterns, contextId);
  const pause = timeSlices(clock);
  const windows: OrderedChange[][] = [];
  let entries = 0;
  let size: number = windowPositions.first;
  for (let through = view.end; through > view.position && entries <= limits.searchFreshEntriesMax;) {
    const begin = Math.max(view.position, through - size);
    const window: OrderedChange[] = [];
    for (let after = begin; after < through; await pause()) {
      signal.throwIfAborted();
      const page = await store.changes({ after, prefix, limit: pageChanges });
      for (const change of page.changes) {
        const part = isWanted(change.contextId) ? partOf(change, after, through) : undefined;
        if (part !== undefined) window.push(part);
      }
      // The order shrinks only if a database has lost commits.
      after = page.searched > after ? page.searched : through;
    }
    windows.push(window);
    entries += window.reduce((sum, change) => sum + positionsOf(change), 0);
    through = begin;
    size = Math.min(windowPositions.max, 2 * size);
  }
  return newestOf(windows.reverse().flat());
}

/** Keeps one entry more than a search takes, so that the bounds of the windows have no effect on the result. */
function newestOf(changes: readonly OrderedChange[]): OrderedChange[] {
  const kept: OrderedChange[] = [];
  let room = limits.searchFreshEntriesMax + 1;
  for (const change of changes.toReversed()) {
    const part = room > 0 ? partOf(change, change.position - room, change.position) : undefined;
    if (part === undefined) break;
    kept.push(part);
    room -= positionsOf(part);
  }
  return kept.reverse();
}

/** Cuts ranges down to the limit: later ranges, and the older entries of a range, go first. */
function newest(ranges: readonly SequenceRange[]): Pick<FreshPlan, "added" | "isCut"> {
  const added: SequenceRange[] = [];
  let room: number = limits.searchFreshEntriesMax;
  for (const { contextId, from, through } of ranges) {
    if (room > 0) added.push({ contextId, from: Math.max(from, through - room + 1), through });
    room -= through - from + 1;
  }
  return { added, isCut: room < 0 };
}

export function commonPrefix(scope: readonly ContextPart[]): string {
  const [first = "", ...others] = scope.map(({ id }) => id);
  let { length } = first;
  for (const id of others) while (!id.startsWith(first.slice(0, length))) length -= 1;
  const prefix = first.slice(0, length);
  // Two characters may share the first half of a surrogate pair.
  return prefix.isWellFormed() ? prefix : prefix.slice(0, -1);
}
