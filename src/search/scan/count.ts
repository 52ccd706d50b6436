/**
 * Counts the entries of a selection and sums their fields, context by context. Work is counted in the
 * caller's own contexts, entries and bytes, so other tenants do not change where an answer is cut.
 *
 * @module
 */

import type { Entry } from "../../core/entry.ts";
import { limits } from "../../core/limits.ts";
import { Tally, totalsOf } from "../../core/tally.ts";
import type { ContextInfo } from "../../ledger/ledger-api.ts";
import { checkFieldName, checkSelection } from "../documents/check-selection.ts";
import { fieldValues } from "../documents/fields.ts";
import { isPart } from "../../core/split-values.ts";
import { needsSteps } from "../large-entries.ts";
import type { Selection } from "../selection.ts";
import type { StepMatcher } from "../steps/step-matcher.ts";
import { checkNames } from "./check-names.ts";
import { CountedOrigins, type KeptOrigins } from "./counted-origins.ts";
import { findStart } from "./find-start.ts";
import { type Counted, groupingBy, type GroupsOf } from "./grouping.ts";
import { mayBeSplit, ValueJoiner } from "./joined-values.ts";
import { repeatedUsageIn } from "./repeated-usage.ts";
import type { ScanSlot } from "./scan-pool.ts";
import type { ScanCall } from "./scan.ts";
import {
  lanes,
  type Page,
  pageBytesMax,
  pageEntriesMax,
  SelectionReader,
  type Unread,
} from "./selection-reader.ts";
import { countedSteps } from "./step-count.ts";
import { formatCountToken, parseCountToken } from "./tokens.ts";

export interface CountRequest {
  readonly selection: Selection;
  readonly groupBy: readonly string[];
  /** Fields. */
  readonly sums: readonly string[];
  /** Empty for UTC. */
  readonly timeZone: string;
  readonly allowGaps: boolean;
  readonly pageToken: string;
}

export interface CountPage {
  readonly tally: Tally;
  readonly gaps: readonly string[];
  /** Why a count of steps may differ from what happened. */
  readonly notices: readonly string[];
  /** Empty unless the answer was cut. */
  readonly nextPageToken: string;
}

export type CountBounds = Readonly<Record<"countEntriesMax" | "countBytesMax" | "countGroupsMax", number>>;

/** Finding a context and its first entry takes about as long as this many entries. */
const contextWork = 4;
/** Looking for words takes about this many times as long as parsing. */
const textWork = 4;
const spanTokens = /^span\.\w+_tokens$/;

/** Rejects with LedgerError, or the reason of the signal. */
export async function countEntries(
  call: ScanCall,
  request: CountRequest,
  bounds: CountBounds = limits,
): Promise<CountPage> {
  checkSelection(request.selection);
  checkNames("sums", request.sums, limits.countSumsMax);
  for (const field of request.sums) checkFieldName(field, "sums");
  const token =
    request.pageToken === "" ? undefined : parseCountToken(request.pageToken, request.selection.contexts);
  const { sinceNs, untilNs } = token ?? request.selection;
  const selection = { ...request.selection, sinceNs, untilNs };
  using slot = call.pool.open(call.holder, call.signal);
  const count = new Count(call, slot, { ...request, selection }, bounds);
  const unread = await count.run(token?.unread, call.pool.origins);
  const nextPageToken = unread === undefined ? "" : formatCountToken({ sinceNs, untilNs, unread });
  return { tally: count.tally, gaps: count.reader.gaps.take(), notices: [...count.notices], nextPageToken };
}

/** A context with its first page; without one if none of its entries can match. */
interface Opened {
  readonly unread: Unread;
  readonly page: Page | undefined;
}

class Count {
  readonly tally: Tally;
  readonly reader: SelectionReader;
  readonly notices = new Set<string>();
  readonly #request: CountRequest;
  readonly #bounds: CountBounds;
  readonly #joiner: ValueJoiner;
  readonly #groupsOf: GroupsOf;
  readonly #readsPayloads: boolean;
  readonly #ledger: ScannedLedger;
  #entries = 0;
  #bytes = 0;

  constructor({ ledger, index }: ScanCall, slot: ScanSlot, request: CountRequest, bounds: CountBounds) {
    const { groupBy, sums } = request;
    this.tally = new Tally(sums.length);
    this.#request = request;
    this.#ledger = ledger;
    this.#bounds = bounds;
    const onRead = (bytes: number): void => this.#onRead(bytes);
    this.reader = new SelectionReader({ ledger, index, onRead }, slot, request, [...groupBy, ...sums]);
    this.#joiner = new ValueJoiner(this.reader);
    this.#groupsOf = groupingBy(groupBy, request.timeZone);
    const { selection } = this.reader;
    const fields = [...groupBy, ...sums, selection.timeField, ...selection.filters.map(({ field }) => field)];
    this.#readsPayloads =
      selection.text !== "" || fields.some((field) => /^(?:json\.|span\.|meta\.content-type$)/.test(field));
  }

  /** Counts from a place on. Returns the place at which it was cut, or undefined at the end. */
  async run(from: Unread | undefined, kept: KeptOrigins): Promise<Unread | undefined> {
    if (this.reader.steps !== undefined) {
      const origins = new CountedOrigins(kept, from?.afterHash);
      const cut = await this.#countSteps(this.reader.steps, from?.contextId, origins);
      if (origins.notice !== undefined) this.notices.add(origins.notice);
      return cut && { ...cut, afterHash: origins.suspend() };
    }
    if (from !== undefined && from.after < from.through) {
      const cut = await this.#countContext({
        unread: from,
        page: await this.reader.page(from, pageEntriesMax),
      });
      if (cut !== undefined) return cut;
    }
    for await (const contexts of this.reader.contexts(from?.contextId))
      for (const group of inRounds(contexts, this.reader.times.fromNs)) {
        if (this.reader.slot.mustPause) await this.reader.slot.pause();
        for (const opened of await Promise.all(group.map((context) => this.#open(context)))) {
          const isSpent = this.#isSpent;
          this.#entries += opened.page === undefined ? 1 : contextWork;
          const cut = isSpent ? opened.unread : await this.#countContext(opened);
          if (cut !== undefined) return cut;
        }
      }
    return undefined;
  }

  /** A count of steps is cut only between contexts. */
  async #countSteps(
    matcher: StepMatcher,
    startAfter: string | undefined,
    origins: CountedOrigins,
  ): Promise<Unread | undefined> {
    let last: Unread | undefined;
    for await (const contexts of this.reader.contexts(startAfter))
      for (const { contextId, head } of contexts) {
        if (last !== undefined && this.#isSpent) return last;
        last = { contextId, after: head.latest, through: head.latest };
        this.#entries += 1;
        if (head.appendedAtNs < this.reader.times.fromNs) continue;
        for await (const step of countedSteps(matcher, this.#request, this.reader, this.#ledger, contextId, {
          origins,
          notices: this.notices,
        })) {
          if (this.reader.slot.mustPause) await this.reader.slot.pause();
          this.#add(step);
        }
      }
    return undefined;
  }

  #onRead(bytes: number): void {
    this.#entries += 1;
    this.#bytes += bytes;
  }

  get #isSpent(): boolean {
    const [{ countEntriesMax, countBytesMax, countGroupsMax }, tally] = [this.#bounds, this.tally];
    const isFull = tally.size >= countGroupsMax || tally.valueLength >= limits.countValuesLengthMax;
    const bytes =
      (this.#bytes + this.#joiner.readBytes) * (this.#request.selection.text === "" ? 1 : textWork);
    const isLate = this.#entries > 0 && this.reader.slot.workMs >= limits.searchWorkMsMax;
    return isFull || isLate || this.#entries >= countEntriesMax || bytes >= countBytesMax;
  }

  async #open(context: ContextInfo): Promise<Opened> {
    const { contextId, head } = context;
    const { fromNs, untilNs } = this.reader.times;
    const all: Unread = { contextId, after: 0, through: head.latest };
    const start =
      fromNs === 0n
        ? { unread: all, timeNs: 0n }
        : await findStart(this.reader, context, (entry) => entry.appendedAtNs < fromNs);
    if (start === undefined || start.timeNs >= untilNs)
      return { unread: { ...all, after: head.latest }, page: undefined };
    return { unread: start.unread, page: await this.reader.page(start.unread, pageEntriesMax) };
  }

  /** Returns the rest of the context if the count is cut in it. One entry at least is counted, so that every call gets further. */
  async #countContext({ unread, page: first }: Opened): Promise<Unread | undefined> {
    const { reader } = this;
    const [{ slot, matcher }, { contextId }] = [reader, unread];
    const sumsTokens = this.#request.sums.some((field) => spanTokens.test(field));
    let repeated: ReadonlySet<number> | undefined;
    const add = (entry: Entry): void =>
      this.#add(
        {
          contextId,
          sequence: entry.sequence,
          timeNs: () => matcher.timeOf(entry),
          valuesOf: (field) => fieldValues(entry, field),
        },
        repeated?.has(entry.sequence),
      );
    for (
      let page = first;
      page !== undefined;
      page = page.rest && (await reader.page(page.rest, pageEntriesMax))
    ) {
      for (const { entry, stored } of page.entries) {
        if (entry.appendedAtNs >= this.reader.times.untilNs) return undefined;
        if (slot.mustPause) await slot.pause();
        if (sumsTokens && entry.key === "span") repeated ??= await repeatedUsageIn(unread, reader);
        if (mayBeSplit(entry) && (this.#readsPayloads || isPart(entry))) {
          const whole = await this.#joiner.matching(contextId, entry);
          if (whole !== undefined) add(whole);
        } else if (needsSteps(matcher, entry)) {
          if (await reader.matches(entry)) add(entry);
        } else if (matcher.matches(entry)) add(entry);
        this.#onRead(stored.wire.length);
        if (this.#isSpent && stored.sequence < unread.through)
          return { ...unread, after: stored.sequence, afterHash: stored.contentHash };
      }
      if (slot.mustPause) await slot.pause();
    }
    return undefined;
  }

  #add(counted: Counted, repeatsUsage = false): void {
    const totals = totalsOf(
      this.#request.sums.map((field) =>
        repeatsUsage && spanTokens.test(field) ? [] : counted.valuesOf(field),
      ),
    );
    this.tally.addTotal(totals);
    if (this.#request.groupBy.length === 0) return;
    const groups = this.#groupsOf(counted);
    for (const values of groups) this.tally.addGroup(values, totals);
    // Each further group is as much work as another entry.
    this.#entries += groups.length - 1;
  }
}

/** Yields the contexts whose first pages are read together: `lanes` of them, or about a mebibyte. */
function* inRounds(contexts: readonly ContextInfo[], fromNs: bigint): Generator<ContextInfo[], void> {
  let round: ContextInfo[] = [];
  let [reads, bytes] = [0, 0];
  for (const context of contexts) {
    round.push(context);
    if (context.head.appendedAtNs < fromNs) continue;
    reads += 1;
    bytes += Math.min(context.head.bytes, pageBytesMax);
    if (reads < lanes && bytes < 4 * pageBytesMax) continue;
    yield round;
    [round, reads, bytes] = [[], 0, 0];
  }
  yield round;
}
