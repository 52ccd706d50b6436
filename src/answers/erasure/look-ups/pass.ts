/**
 * The one pass of an erasure over entries that the index or the catalog has not reached. It reads each once, and keeps what rules it
 * out for any look-up. An entry that it could not read, or has no room for, is never ruled out.
 *
 * @module
 */

import type { NameTable } from "../../../core/attribute-names.ts";
import type { Entry } from "../../../core/entry.ts";
import { entryOf, erasureKey } from "../../../core/erasure.ts";
import { LedgerError } from "../../../core/errors.ts";
import { limits } from "../../../core/limits.ts";
import { shares } from "../../../core/memory-shares.ts";
import type { Holder } from "../../../core/shared-pool.ts";
import { segmentStartOf, serviceSegmentOf, tracePrefixOf } from "../../../core/trace-contexts.ts";
import type { SequenceRange } from "../../../indexes/derived/segments.ts";
import { conversationNameOf, ownDialectOf } from "../../../readers/formats/otel/own-dialect.ts";
import { copyOfData } from "../../../readers/formats/otel/plain-data.ts";
import { pointedTrace } from "../../../readers/formats/otel/pointers.ts";
import { recordIn } from "../../../readers/formats/otel/telemetry-record.ts";
import { parseJson } from "../../../readers/formats/values.ts";
import { getDefaults, type LedgerApi } from "../../../record/ledger/ledger-api.ts";
import { inLanes } from "../../../system/in-lanes.ts";
import { type RawTest, RawWords } from "./raw-words.ts";
import { SerialQueue } from "../../../system/tasks/serial.ts";
import type { IndexAnswer, IndexConditions } from "../../../indexes/search/index-port.ts";
import type { ContextPart } from "../../../indexes/search/selection.ts";

export interface PassParts {
  /** With the rights of the caller. */
  readonly ledger: Pick<LedgerApi, "get">;
  readonly holder: Holder | undefined;
  readonly signal: AbortSignal;
  readonly pause: () => Promise<void> | undefined;
  readonly attributeNames: () => Promise<NameTable>;
  /** Has the new entries indexed, and returns the newest that may meet the conditions. */
  readonly newest: (part: ContextPart, conditions: IndexConditions, limit: number) => Promise<IndexAnswer>;
}

interface Page extends SequenceRange {
  readonly words: RawWords;
}

interface Seen {
  /** Ascending. */
  readonly pages: Page[];
  /** The last sequence at the time of the last read. */
  end: number;
  /** Of a trace: the context of a conversation that one of its spans names. */
  conversation?: string | undefined;
  /** The traces that it points to. */
  readonly traces: string[];
  hasErasure: boolean;
}

/** Each may hold an entry of the largest size. */
export const lanes = 8;
const pageBytes = 128 * 1024;
const pageFrameBytes = 400;
const pointerBytes = 100;

/** Methods reject only with the reason of the signal. */
export class EntryPass {
  readonly #parts: PassParts;
  readonly #seen = new Map<string, Seen>();
  /** A look-up that waits for another one finds most of its entries read. */
  readonly #reads = new SerialQueue();
  #bytes = 0;

  constructor(parts: PassParts) {
    this.#parts = parts;
  }

  get isFull(): boolean {
    return this.#bytes >= shares.smallReadBytes;
  }

  /** Returns the parts of the ranges that may pass the test. */
  async narrowed(ranges: readonly SequenceRange[], test: RawTest): Promise<SequenceRange[]> {
    await this.#reads.run(() => this.#read(ranges));
    return ranges.flatMap((range) => this.#without(range, ({ words }) => !test(words)));
  }

  /**
   * Returns the traces that are parts of a conversation with an id, and that fail the test. A turn may have ended since its trace or its
   * conversation was read, so their newer entries are read before a trace counts as related.
   */
  async unrelatedAmong(traceIds: readonly string[], test: RawTest): Promise<Set<string>> {
    const conversationOf = (id: string): string | undefined =>
      this.#seen.get(id)?.pages.some(({ words }) => test(words)) ? undefined : this.#intact(id)?.conversation;
    const isOpen = (id: string): boolean => !this.#intact(conversationOf(id) ?? "")?.traces.includes(id);
    const readAll = (ids: Iterable<string>): Promise<void> =>
      this.#reads.run(() =>
        this.#read(Array.from(ids, (contextId) => ({ contextId, from: 1, through: Infinity }))),
      );
    await readAll(traceIds.filter((id) => conversationOf(id) === undefined));
    await readAll(new Set(traceIds.filter(isOpen).flatMap((id) => conversationOf(id) ?? [])));
    return new Set(traceIds.filter((id) => !isOpen(id)));
  }

  /** Returns undefined unless all of the context was read, and none of it is being erased. */
  #intact(contextId: string): Seen | undefined {
    const seen = this.#seen.get(contextId);
    if (seen?.hasErasure !== false) return undefined;
    return this.#unread({ contextId, from: 1, through: seen.end }).length === 0 ? seen : undefined;
  }

  #unread(range: SequenceRange): SequenceRange[] {
    return this.#without(range, () => true);
  }

  #without(range: SequenceRange, isLeftOut: (page: Page) => boolean): SequenceRange[] {
    const { contextId, through } = range;
    const rest: SequenceRange[] = [];
    let { from } = range;
    for (const page of this.#seen.get(contextId)?.pages ?? []) {
      if (page.through < from || page.from > through || !isLeftOut(page)) continue;
      if (page.from > from) rest.push({ contextId, from, through: page.from - 1 });
      from = page.through + 1;
    }
    return from > through ? rest : [...rest, { contextId, from, through }];
  }

  async #read(ranges: readonly SequenceRange[]): Promise<void> {
    const unread = this.isFull ? [] : ranges.flatMap((range) => this.#unread(range));
    if (unread.length === 0) return;
    const names = await this.#parts.attributeNames();
    // The nodes of a cluster name the same entries.
    await inLanes([...Map.groupBy(unread, ({ contextId }) => contextId).values()], lanes, async (own) => {
      try {
        for (const range of own) for (const rest of this.#unread(range)) await this.#readRange(rest, names);
      } catch (error) {
        // The look-up then reads the entries itself, and reports the failure.
        this.#parts.signal.throwIfAborted();
        if (!(error instanceof LedgerError)) throw error;
      }
    });
  }

  async #readRange(range: SequenceRange, names: NameTable): Promise<void> {
    if (this.isFull) return;
    const { contextId } = range;
    for await (const page of pagesIn(this.#parts, range)) {
      const { from, through, entries } = page;
      if (entries.length <= through - from) return;
      const seen = this.#seen.getOrInsert(contextId, { pages: [], end: 0, traces: [], hasErasure: false });
      seen.end = Math.max(seen.end, page.end);
      const words = new RawWords(entries);
      seen.pages.push({ contextId, from, through, words });
      seen.pages.sort((a, b) => a.from - b.from);
      this.#bytes += pageFrameBytes + words.bytes;
      for (const entry of entries) this.#noteLinks(seen, entry, contextId, names);
      if (this.isFull) return;
    }
  }

  #noteLinks(seen: Seen, entry: Entry, contextId: string, names: NameTable): void {
    seen.hasErasure ||= entry.key === erasureKey;
    if (entry.key === "span") seen.conversation ??= conversationIn(entry, contextId, names);
    const trace = entry.key === "trace" ? pointedTrace(contextId, entry) : undefined;
    if (trace === undefined) return;
    seen.traces.push(trace);
    this.#bytes += pointerBytes;
  }
}

/** A page lacks its damaged entries. `end` is the last sequence of the context. */
export async function* pagesIn(
  { ledger, holder, signal, pause }: PassParts,
  { contextId, from, through }: SequenceRange,
): AsyncGenerator<{ from: number; through: number; entries: Entry[]; end: number }, void> {
  const request = { ...getDefaults, contextId, holder, maxBytes: pageBytes, isCheck: true };
  for (let [after, end] = [from - 1, through]; after < Math.min(through, end);) {
    await pause();
    signal.throwIfAborted();
    const limit = Math.min(through - after, limits.readPageEntries);
    const page = await ledger.get({ ...request, afterSequence: BigInt(after), limit }, signal);
    if (page.entries.length === 0) return;
    const entries = page.entries.flatMap((stored) => entryOf(stored) ?? []);
    end = page.latestSequence;
    yield { from: after + 1, through: (after += page.entries.length), entries, end };
  }
}

function conversationIn(entry: Entry, contextId: string, names: NameTable): string | undefined {
  const prefix = tracePrefixOf(contextId);
  const stored = prefix === undefined ? undefined : recordIn(parseJson(entry.payload));
  if (stored === undefined) return undefined;
  const record = ownDialectOf(names, contextId)(stored, entry.appendedAtNs);
  const name = segmentStartOf(conversationNameOf(record));
  const service = serviceSegmentOf(segmentStartOf(record.resourceAttributes["service.name"]));
  // A text may be a slice that keeps its whole payload in memory.
  return name === undefined ? undefined : copyOfData(`${prefix}${service}/${name}`);
}
