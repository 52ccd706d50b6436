/**
 * Reads all entries of a selection, oldest first.
 *
 * A *pass* lists the contexts, finds the first wanted entry of each, and merges them by time. If their cursors outgrow the table,
 * the pass keeps the contexts that come first and ends at the first that it has left out. The next pass begins there.
 *
 * @module
 */

import type { CallerCatalog } from "../../indexes/catalog/catalog-port.ts";
import { compareCodePoints, type Entry } from "../../core/entry.ts";
import { shares } from "../../core/memory-shares.ts";
import { type CallReads, contextsOf } from "../../record/access/read-log.ts";
import type { Holder } from "../../core/shared-pool.ts";
import type { ContextInfo } from "../../record/ledger/ledger-api.ts";
import type { Pricer, PriceSource } from "../../readers/prices/pricer.ts";
import { checkSelection } from "../../indexes/search/documents/check-selection.ts";
import { isAboutSteps } from "../../indexes/search/documents/step-fields.ts";
import type { CallerIndex } from "../../indexes/search/index-port.ts";
import { needsSteps } from "../search/large-entries.ts";
import type { Selection } from "../../indexes/search/selection.ts";
import type { StepFields } from "../../readers/rows/step-field-names.ts";
import { CursorTable } from "./cursor-table.ts";
import { findStart, type Start } from "./find-start.ts";
import { mayBeSplit, ValueJoiner } from "./joined-values.ts";
import type { ScanPool } from "./scan-pool.ts";
import type { ScanSlot } from "./scan-slot.ts";
import { lanes, type ScannedLedger, SelectionReader } from "./selection-reader.ts";
import { stepLookUp } from "./step-candidates.ts";
import { TimeMerge } from "./time-merge.ts";
import { formatScanToken, parseScanToken, type Position } from "./tokens.ts";

export interface ScanCall {
  readonly pool: ScanPool;
  /** As far as the caller may use it. */
  readonly ledger: ScannedLedger;
  readonly catalog?: CallerCatalog | undefined;
  readonly index?: CallerIndex | undefined;
  readonly prices: PriceSource;
  readonly holder: Holder | undefined;
  readonly reads?: CallReads | undefined;
  readonly signal: AbortSignal;
}

export interface ScanRequest {
  readonly selection: Selection;
  /** True for split values as they are stored, part by part. */
  readonly keepParts: boolean;
  readonly allowGaps: boolean;
  /** Of the last batch that the caller has; empty to begin. */
  readonly resumeToken: string;
}

export interface ScannedEntry {
  readonly contextId: string;
  readonly entry: Entry;
  readonly contentHash: Uint8Array;
  /** The selected steps that the entry brings, if the selection is about steps. */
  readonly steps?: readonly StepFields[] | undefined;
}

/** A batch without entries is a sign of life. */
export interface ScanBatch {
  readonly entries: readonly ScannedEntry[];
  readonly gaps: readonly string[];
  readonly resumeToken: string;
}

export type ScanBounds = Readonly<Record<"scanTableBytesMax" | "scanBufferBytesMax", number>>;

const batchBytesMax = 128 * 1024;
const batchEntriesMax = 256;
/** Id, hash, times and framing of an entry. */
const entryFrameBytes = 80;

/** Yields the entries at the pace of the consumer. Throws LedgerError, or the reason of the signal. */
export async function* scanEntries(
  call: ScanCall,
  request: ScanRequest,
  bounds: ScanBounds = {
    scanTableBytesMax: shares.scanTableBytes,
    scanBufferBytesMax: shares.scanBufferBytes,
  },
): AsyncGenerator<ScanBatch, void> {
  checkSelection(request.selection);
  const token = request.resumeToken === "" ? undefined : parseScanToken(request.resumeToken);
  const pricer = isAboutSteps(request.selection) ? await call.prices.load() : undefined;
  using slot = call.pool.open(call.holder, call.signal);
  const scan = new Scan(call, slot, request, bounds, pricer);
  for await (const batch of scan.batches(token?.horizonNs, token?.last)) {
    call.reads?.of("ScanEntries")?.gives(contextsOf(batch.entries));
    slot.waitForClient();
    yield batch;
    await slot.pause();
    slot.hold("value", 0);
  }
}

class Scan {
  readonly #request: ScanRequest;
  readonly #bounds: ScanBounds;
  readonly #reader: SelectionReader;
  readonly #table = new CursorTable();
  #merge: TimeMerge | undefined;
  #horizonNs = -1n;
  /** Where the current pass ends, exclusive; undefined if it is the last. */
  #passEnd: Position | undefined;
  #entries: ScannedEntry[] = [];
  #bytes = 0;
  #last: Position | undefined;

  constructor(
    call: ScanCall,
    slot: ScanSlot,
    request: ScanRequest,
    bounds: ScanBounds,
    pricer: Pricer | undefined,
  ) {
    this.#bounds = bounds;
    this.#request = request;
    const { ledger, index, catalog } = call;
    this.#reader = new SelectionReader({ ledger, index, catalog, pricer }, slot, request);
    const { steps } = this.#reader;
    if (steps !== undefined && request.selection.contexts.isPrefix)
      this.#reader.narrowBy(stepLookUp(call, steps, slot));
    slot.onEndWhileWaiting(() => {
      this.#table.clear();
      this.#merge?.clear();
    });
  }

  async *batches(horizonNs: bigint | undefined, last: Position | undefined): AsyncGenerator<ScanBatch, void> {
    this.#last = last;
    if (horizonNs === undefined) yield* this.#findHorizon();
    else this.#horizonNs = horizonNs;
    const { fromNs } = this.#reader.times;
    let after: Position | undefined = last ?? { timeNs: fromNs, contextId: "", sequence: 0 };
    for (; after !== undefined; after = this.#passEnd) {
      yield* this.#fillTable(after);
      yield* this.#mergeTable();
    }
    yield this.#takeBatch();
  }

  /** The clock would not do: contexts may be dated ahead of it, by another node or before it was set back. */
  async *#findHorizon(): AsyncGenerator<ScanBatch, void> {
    for await (const contexts of this.#reader.contexts()) {
      for (const { head } of contexts)
        if (head.appendedAtNs > this.#horizonNs) this.#horizonNs = head.appendedAtNs;
      if (this.#reader.slot.isSilent) yield this.#takeBatch();
    }
  }

  async *#fillTable(after: Position): AsyncGenerator<ScanBatch, void> {
    const [table, slot] = [this.#table, this.#reader.slot];
    table.clear();
    this.#passEnd = undefined;
    const startOf = (context: ContextInfo): Promise<Start | undefined> =>
      findStart(
        this.#reader,
        context,
        ({ appendedAtNs: timeNs, sequence }) =>
          compare({ timeNs, contextId: context.contextId, sequence }, after) <= 0,
      );
    for await (const listed of this.#reader.contexts()) {
      const contexts = listed.filter(({ head }) => head.appendedAtNs >= after.timeNs);
      for (let first = 0; first < contexts.length; first += lanes) {
        if (slot.mustPause) await slot.pause();
        const group = contexts.slice(first, first + lanes);
        const starts = await Promise.all(group.map(startOf));
        for (const [index, { head }] of group.entries())
          this.#addCursor(starts[index], head.bytes / head.latest);
        slot.hold("contexts", table.bytes);
        if (slot.isSilent) yield this.#takeBatch();
      }
      if (slot.isSilent) yield this.#takeBatch();
    }
  }

  #addCursor(start: Start | undefined, entryBytes: number): void {
    const table = this.#table;
    if (start === undefined || this.#isPastEnd(start.timeNs, start.unread.contextId)) return;
    table.add(start.unread, start.timeNs, entryBytes + entryFrameBytes);
    if (table.size > 1 && table.bytes > this.#bounds.scanTableBytesMax)
      this.#passEnd = { ...table.halve(), sequence: 0 };
  }

  async *#mergeTable(): AsyncGenerator<ScanBatch, void> {
    const reader = this.#reader;
    const { slot, matcher } = reader;
    const isJoined = (entry: Entry): boolean => !this.#request.keepParts && mayBeSplit(entry);
    const joiner = new ValueJoiner(reader);
    const merge = new TimeMerge({
      reader,
      table: this.#table,
      bufferBytesMax: this.#bounds.scanBufferBytesMax,
      accepts: (entry) => isJoined(entry) || needsSteps(matcher, entry) || matcher.matches(entry),
      isPastEnd: (timeNs, contextId) => this.#isPastEnd(timeNs, contextId),
    });
    this.#merge = merge;
    await merge.begin();
    while (!merge.isDone) {
      if (slot.mustPause) await slot.pause();
      const merged = merge.take();
      if (merged === undefined) await merge.read();
      else {
        const { contextId, timeNs, stored } = merged;
        const entry = isJoined(merged.entry) ? await joiner.matching(contextId, merged.entry) : merged.entry;
        const isUnchecked = !isJoined(merged.entry) && needsSteps(matcher, merged.entry);
        const isMatch = !isUnchecked || (await reader.matches(merged.entry));
        const steps = entry && isMatch ? await reader.steps?.stepsAt(contextId, entry.sequence) : undefined;
        this.#last = { timeNs, contextId, sequence: stored.sequence };
        if (entry !== undefined && isMatch && steps?.length !== 0) {
          this.#entries.push({ contextId, entry, contentHash: stored.contentHash, ...(steps && { steps }) });
          this.#bytes += Math.max(stored.wire.length, entry.payload.length);
        }
      }
      if (this.#bytes >= batchBytesMax || this.#entries.length >= batchEntriesMax || slot.isSilent)
        yield this.#takeBatch();
    }
  }

  #isPastEnd(timeNs: bigint, contextId: string): boolean {
    if (timeNs > this.#horizonNs || timeNs >= this.#reader.times.untilNs) return true;
    return this.#passEnd !== undefined && compare({ timeNs, contextId, sequence: 0 }, this.#passEnd) >= 0;
  }

  #takeBatch(): ScanBatch {
    const [entries, last] = [this.#entries, this.#last];
    this.#entries = [];
    this.#bytes = 0;
    const resumeToken = last === undefined ? "" : formatScanToken({ horizonNs: this.#horizonNs, last });
    return { entries, gaps: this.#reader.gaps.take(), resumeToken };
  }
}

function compare(a: Position, b: Position): number {
  if (a.timeNs !== b.timeNs) return a.timeNs < b.timeNs ? -1 : 1;
  return compareCodePoints(a.contextId, b.contextId) || a.sequence - b.sequence;
}
