/**
 * The sum of the contexts of a prefix, kept by ranges of ids so that only ranges with a changed context are listed again.
 *
 * @module
 */

import { firstIndexWhere } from "../../core/bisect.ts";
import { compareCodePoints } from "../../core/entry.ts";
import { limits } from "../../core/limits.ts";
import { isOwnContext } from "../../core/own-contexts.ts";
import type { Clock } from "../../core/ports.ts";
import type { ChangeFeed, ContextPage, LedgerApi } from "../ledger/ledger-api.ts";
import { type Amount, minus, nothing, plus } from "./amount.ts";
import { storedAmount } from "./overhead.ts";

export type CountedLedger = Pick<LedgerApi, "list"> & ChangeFeed;

export interface Count {
  readonly sum: Amount;
  /** How many contexts were listed for it. */
  readonly listed: number;
}

/** The contexts after an id, up to and including the `after` of the next range. */
interface Range {
  readonly after: string;
  readonly sum: Amount;
}

const contextsPerRange = 32;
/** With changes in more than this part of the ranges, long pages over all of them cost less. */
const changedShareMax = 1 / 8;
/** Keeps the report of another node within one message. */
const changedMax = 2048;
/** Each count lists this many ranges in rotation. That corrects what no report tells, such as a replica that has caught up. */
const rotatedRanges = 8;

/** Counts must not overlap. They reject with LedgerError. */
export class RangeSums {
  readonly #prefix: string;
  readonly #ledger: CountedLedger;
  readonly #clock: Pick<Clock, "yield">;
  /** Empty while one page holds all contexts. */
  #ranges: readonly Range[] = [];
  #sum = nothing;
  #mark = "";
  #unsettled: readonly string[] = [];
  #rotation = 0;
  #listed = 0;

  constructor(prefix: string, ledger: CountedLedger, clock: Pick<Clock, "yield">) {
    this.#prefix = prefix;
    this.#ledger = ledger;
    this.#clock = clock;
  }

  async count(): Promise<Count> {
    this.#listed = 0;
    if (this.#ranges.length === 0) {
      const { contexts, more } = await this.#page("", limits.listContextsMax);
      if (!more) return { sum: sumOf(contexts), listed: contexts.length };
    }
    const limit = Math.min(changedMax, Math.ceil(changedShareMax * this.#ranges.length));
    const report = await this.#ledger.changedContexts({ prefix: this.#prefix, since: this.#mark, limit });
    const changed = report.changed && [...report.changed, ...report.unsettled, ...this.#unsettled];
    if (changed === undefined || this.#ranges.length === 0) await this.#listAll();
    else await this.#listAgain(this.#staleRanges(changed));
    this.#mark = report.mark;
    this.#unsettled = report.unsettled;
    return { sum: this.#sum, listed: this.#listed };
  }

  async #listAll(): Promise<void> {
    this.#ranges = await this.#list("", undefined, limits.listContextsMax);
    this.#sum = totalOf(this.#ranges);
  }

  /** Returns the indexes of the ranges to list. */
  #staleRanges(changed: readonly string[]): ReadonlySet<number> {
    const stale = new Set(changed.map((contextId) => this.#indexOf(contextId)));
    for (let count = 0; count < rotatedRanges; count += 1) {
      this.#rotation = (this.#rotation + 1) % this.#ranges.length;
      stale.add(this.#rotation);
    }
    return stale;
  }

  #indexOf(contextId: string): number {
    const isLater = (index: number): boolean =>
      compareCodePoints(this.#ranges[index]?.after ?? "", contextId) >= 0;
    return firstIndexWhere(this.#ranges.length - 1, (index) => isLater(index + 1));
  }

  /** Adjacent ranges are listed together. */
  async #listAgain(stale: ReadonlySet<number>): Promise<void> {
    const ranges = this.#ranges;
    const pieces: (readonly Range[])[] = [];
    let sum = this.#sum;
    let end = 0;
    for (const first of [...stale].sort((a, b) => a - b)) {
      if (first < end) continue;
      pieces.push(ranges.slice(end, first));
      for (end = first; stale.has(end);) end += 1;
      const size = Math.min(limits.listContextsMax, (end - first + 0.25) * contextsPerRange);
      const fresh = await this.#list(ranges[first]?.after ?? "", ranges[end]?.after, size);
      sum = plus(minus(sum, totalOf(ranges.slice(first, end))), totalOf(fresh));
      pieces.push(fresh);
      await this.#clock.yield();
    }
    this.#ranges = [...pieces, ranges.slice(end)].flat();
    this.#sum = sum;
  }

  /** Returns at least one range for the ids after `after`, up to and including `through`. */
  async #list(after: string, through: string | undefined, firstSize: number): Promise<Range[]> {
    const ranges: Range[] = [];
    for (let startAfter = after, size = firstSize; ; size = limits.listContextsMax) {
      const page = await this.#page(startAfter, size);
      const inside = page.contexts.filter(
        ({ contextId }) => through === undefined || compareCodePoints(contextId, through) <= 0,
      );
      // Ranges of equal length: a full one that gains a context does not leave a range of one.
      const length = Math.ceil(inside.length / Math.ceil(inside.length / contextsPerRange));
      for (let start = 0; start < inside.length; start += length) {
        const contexts = inside.slice(start, start + length);
        ranges.push({ after: startAfter, sum: sumOf(contexts) });
        startAfter = contexts.at(-1)?.contextId ?? startAfter;
      }
      if (!page.more || inside.length === 0 || inside.length < page.contexts.length) break;
      await this.#clock.yield();
    }
    return ranges.length > 0 ? ranges : [{ after, sum: nothing }];
  }

  async #page(startAfter: string, limit: number): Promise<ContextPage> {
    const page = await this.#ledger.list({ prefix: this.#prefix, startAfter, limit, withErased: true });
    this.#listed += page.contexts.length;
    return page;
  }
}

function sumOf(contexts: ContextPage["contexts"]): Amount {
  const counted = contexts.filter(({ contextId }) => !isOwnContext(contextId));
  return counted.reduce((sum, context) => plus(sum, storedAmount(context)), nothing);
}

function totalOf(ranges: readonly Range[]): Amount {
  return ranges.reduce((total, { sum }) => plus(total, sum), nothing);
}
