/**
 * Counts the entries of a selection, context by context.
 *
 * @module
 */

import type { Entry } from "../../core/entry.ts";
import { isPart } from "../../core/split-values.ts";
import type { ContextInfo } from "../../record/ledger/ledger-api.ts";
import { fieldValues } from "../../indexes/search/documents/fields.ts";
import { needsSteps } from "../search/large-entries.ts";
import type { CountPart } from "./count-part.ts";
import { findStart } from "./find-start.ts";
import { mayBeSplit } from "./joined-values.ts";
import { repeatedUsageIn } from "./repeated-usage.ts";
import {
  lanes,
  type Page,
  pageBytesMax,
  pageEntriesMax,
  type SelectionReader,
  type Unread,
} from "./selection-reader.ts";

/** Finding a context and its first entry takes about as long as this many entries. */
const contextWork = 4;

/** A context with its first page; without one if none of its entries can match. */
interface Opened {
  readonly unread: Unread;
  readonly page: Page | undefined;
}

export class EntryCount {
  readonly #part: CountPart;
  readonly #reader: SelectionReader;
  readonly #readsPayloads: boolean;

  constructor(part: CountPart) {
    const { text, timeField, filters } = part.reader.selection;
    const fields = [...part.options.counter.fields, timeField, ...filters.map(({ field }) => field)];
    this.#part = part;
    this.#reader = part.reader;
    this.#readsPayloads =
      text !== "" || fields.some((field) => /^(?:json\.|span\.|meta\.content-type$)/.test(field));
  }

  /** Counts from a place on. Returns the place at which it was cut, or undefined at the end. */
  async run(from: Unread | undefined): Promise<Unread | undefined> {
    if (from !== undefined && from.after < from.through) {
      const cut = await this.#countContext({
        unread: from,
        page: await this.#reader.page(from, pageEntriesMax),
      });
      if (cut !== undefined) return cut;
    }
    for await (const contexts of this.#reader.contexts(from?.contextId))
      for (const group of inRounds(contexts, this.#reader.times.fromNs)) {
        if (this.#reader.slot.mustPause) await this.#reader.slot.pause();
        for (const opened of await Promise.all(group.map((context) => this.#open(context)))) {
          const isSpent = this.#part.isSpent;
          this.#part.spend(opened.page === undefined ? 1 : contextWork);
          const cut = isSpent ? opened.unread : await this.#countContext(opened);
          if (cut !== undefined) return cut;
        }
      }
    return undefined;
  }

  async #open(context: ContextInfo): Promise<Opened> {
    const { contextId, head } = context;
    const { fromNs, untilNs } = this.#reader.times;
    const all: Unread = { contextId, after: 0, through: head.latest };
    const start =
      fromNs === 0n
        ? { unread: all, timeNs: 0n }
        : await findStart(this.#reader, context, (entry) => entry.appendedAtNs < fromNs);
    if (start === undefined || start.timeNs >= untilNs)
      return { unread: { ...all, after: head.latest }, page: undefined };
    return { unread: start.unread, page: await this.#reader.page(start.unread, pageEntriesMax) };
  }

  /** Returns the rest of the context if the count is cut in it. One entry at least is counted, so that every call gets further. */
  async #countContext({ unread, page: first }: Opened): Promise<Unread | undefined> {
    const reader = this.#reader;
    const [{ slot, matcher }, { contextId }] = [reader, unread];
    const { usesSpanTokens } = this.#part.options.counter;
    let repeated: ReadonlySet<number> | undefined;
    const add = (entry: Entry): void =>
      this.#part.add(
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
        if (entry.appendedAtNs >= this.#reader.times.untilNs) return undefined;
        if (slot.mustPause) await slot.pause();
        if (usesSpanTokens && entry.key === "span") repeated ??= await repeatedUsageIn(unread, reader);
        if (mayBeSplit(entry) && (this.#readsPayloads || isPart(entry))) {
          const whole = await this.#part.joiner.matching(contextId, entry);
          if (whole !== undefined) add(whole);
        } else if (needsSteps(matcher, entry)) {
          if (await reader.matches(entry)) add(entry);
        } else if (matcher.matches(entry)) add(entry);
        this.#part.spend(1, stored.wire.length);
        if (this.#part.isSpent && stored.sequence < unread.through)
          return { ...unread, after: stored.sequence, afterHash: stored.contentHash };
      }
      if (slot.mustPause) await slot.pause();
    }
    return undefined;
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
