/**
 * The entries that may match a selection. A scan reads and tests these, and passes over all others.
 *
 * @module
 */

import { firstIndexWhere } from "../../core/bisect.ts";
import { compareCodePoints } from "../../core/entry.ts";
import { coversContext, coversPrefix } from "../../core/index-patterns.ts";
import type { Located } from "../../indexes/search/index-port.ts";
import type { ScanSlot } from "./scan-slot.ts";

/** Sequences of one context, both inclusive. */
export interface Stretch {
  readonly from: number;
  readonly through: number;
}

/** Reading this many unwanted entries costs less than a further read from a database or another node. */
const skippedEntriesMax = 96;
const rangeBytes = 160;

export class CandidateSet {
  readonly #patterns: readonly string[];
  /** Ascending, and without overlaps. */
  readonly #stretches: ReadonlyMap<string, readonly Stretch[]>;
  /** In the order of their bytes. */
  readonly #contextIds: readonly string[];

  /** The slot holds its memory. Returns undefined if that would leave the scans too little. */
  static async of({ ranges, patterns }: Located, slot: ScanSlot): Promise<CandidateSet | undefined> {
    const bytes = ranges.reduce((sum, { contextId }) => sum + rangeBytes + contextId.length, 0);
    if (bytes > slot.freeBytes / 4) return undefined;
    slot.hold("candidates", bytes);
    const stretches = new Map<string, Stretch[]>();
    for (const range of ranges) {
      if (slot.mustPause) await slot.pause();
      stretches.getOrInsert(range.contextId, []).push(range);
    }
    for (const [contextId, unordered] of stretches) {
      if (slot.mustPause) await slot.pause();
      stretches.set(contextId, joined(unordered));
    }
    return new CandidateSet(patterns, stretches);
  }

  private constructor(patterns: readonly string[], stretches: ReadonlyMap<string, readonly Stretch[]>) {
    this.#patterns = patterns;
    this.#stretches = stretches;
    this.#contextIds = [...stretches.keys()].sort(compareCodePoints);
  }

  hasAnyIn(contextId: string): boolean {
    return this.#stretches.has(contextId) || !coversContext(this.#patterns, contextId);
  }

  /** Tells if `contextsAfter` has all contexts with candidates below a prefix. */
  namesAllBelow(prefix: string): boolean {
    return coversPrefix(this.#patterns, prefix);
  }

  contextsAfter(startAfter: string, limit: number): string[] {
    const ids = this.#contextIds;
    const first = firstIndexWhere(ids.length, (at) => compareCodePoints(ids[at] ?? "", startAfter) > 0);
    return ids.slice(first, first + limit);
  }

  /** Returns the first candidates of a context after one sequence and up to another. */
  next(contextId: string, after: number, through: number): Stretch | undefined {
    const stretches = coversContext(this.#patterns, contextId)
      ? (this.#stretches.get(contextId) ?? [])
      : [{ from: 1, through }];
    const next = stretches[firstIndexWhere(stretches.length, (at) => (stretches[at]?.through ?? 0) > after)];
    if (next === undefined) return undefined;
    const from = Math.max(next.from, after + 1);
    return from > through ? undefined : { from, through: Math.min(next.through, through) };
  }
}

function joined(unordered: readonly Stretch[]): Stretch[] {
  const stretches: { from: number; through: number }[] = [];
  for (const { from, through } of unordered.toSorted((a, b) => a.from - b.from)) {
    const last = stretches.at(-1);
    if (last === undefined || from - last.through - 1 > skippedEntriesMax) stretches.push({ from, through });
    else last.through = Math.max(last.through, through);
  }
  return stretches;
}
