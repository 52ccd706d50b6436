/**
 * The work of one call on a count. It is measured in the caller's own contexts, entries and bytes, so other tenants do not change
 * where an answer is cut.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";
import type { Behind } from "../../indexes/catalog/rows-behind.ts";
import type { ChatObserver } from "./chat-observer.ts";
import type { CountBounds, CountRequest } from "./count-request.ts";
import type { Counter } from "./counter.ts";
import { EntryCount } from "./entry-count.ts";
import type { Counted } from "./grouping.ts";
import { ValueJoiner } from "./joined-values.ts";
import type { ScanSlot } from "./scan-slot.ts";
import type { ScanCall } from "./scan.ts";
import { SelectionReader } from "./selection-reader.ts";
import { StepCount } from "./step-count.ts";
import type { CountPlace } from "./tokens.ts";

export interface PartOptions {
  readonly call: ScanCall;
  readonly slot: ScanSlot;
  readonly request: CountRequest;
  readonly bounds: CountBounds;
  readonly counter: Counter;
  /** Gets the steps in place of the counter. The request must use no field of entries. */
  readonly observer?: ChatObserver;
  /** As in `ViewRequest`. */
  readonly allowsStale?: boolean;
  /** Tells if the counter has no room for more. */
  readonly isFull: () => boolean;
}

/** Looking for words takes about this many times as long as parsing. */
const textWork = 4;
/** The pool is told of the counter's memory in such steps. */
const heldStepBytes = 256 * 1024;

export class CountPart {
  readonly options: PartOptions;
  readonly reader: SelectionReader;
  readonly joiner: ValueJoiner;
  readonly notices = new Set<string>();
  /** Of the view whose rows it has counted. */
  behind: Behind | undefined;
  #entries = 0;
  #bytes = 0;
  #heldBytes = 0;
  /** The slot's time before the first work, which went into the catalog. */
  #earlierMs: number | undefined;

  constructor(options: PartOptions) {
    const { call, slot, request, counter } = options;
    const { ledger, index, catalog } = call;
    const onRead = (bytes: number): void => this.spend(1, bytes);
    const onNotice = (text: string): void => {
      this.notices.add(text);
    };
    this.options = options;
    this.reader = new SelectionReader(
      { ledger, index, catalog, onRead, onNotice, pricer: counter.pricer, takesWholeChats: true },
      slot,
      request,
      counter.fields,
    );
    this.joiner = new ValueJoiner(this.reader);
  }

  /** Counts from a place on. Returns the place at which it was cut, or undefined at the end. */
  async run(from: CountPlace): Promise<CountPlace | undefined> {
    if (this.reader.steps !== undefined) return await new StepCount(this, this.reader.steps, from).run();
    const unread = await new EntryCount(this).run(from.unread);
    return unread && { unread };
  }

  add(counted: Counted, repeatsUsage = false): void {
    const groups = this.options.counter.add(counted, repeatsUsage);
    // Each further group is as much work as another entry.
    if (groups > 1) this.spend(groups - 1);
  }

  /** Throws UNAVAILABLE if the pool has no room for the counter. */
  spend(entries: number, bytes = 0): void {
    const { slot, counter, observer } = this.options;
    this.#earlierMs ??= slot.workMs;
    this.#entries += entries;
    this.#bytes += bytes;
    const growth = (observer ?? counter).bytes - this.#heldBytes;
    if (growth < heldStepBytes) return;
    this.#heldBytes += growth;
    slot.reading.hold(growth);
  }

  get isSpent(): boolean {
    const { slot, request, bounds, isFull } = this.options;
    if (this.#earlierMs === undefined) return false;
    const bytes = (this.#bytes + this.joiner.readBytes) * (request.selection.text === "" ? 1 : textWork);
    const isLate = slot.workMs - this.#earlierMs >= limits.searchWorkMsMax;
    return isFull() || isLate || this.#entries >= bounds.countEntriesMax || bytes >= bounds.countBytesMax;
  }
}
