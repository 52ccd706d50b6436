/**
 * The entries for one row. The port notes all that was looked at, passes over damaged entries, and gives an entry as erased from the
 * moment at which its erasure is recorded.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { LedgerPort, type Page, type PageRange, type ReadingCall } from "../../readers/ledger-port.ts";
import { erasureKey, type RecordedErasure, recordedErasure } from "../../core/erasure.ts";
import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { missingPartsGap } from "../../core/parsed-sentences.ts";
import { asLedgerError, refused } from "../../core/reasons.ts";
import { isFeedbackContext } from "../../readers/feedback/contexts.ts";
import type { KeptReaders } from "../../readers/kept-readers.ts";
import type { DecodedTraces } from "../../readers/read-progress.ts";
import type { ResumePoint } from "../../readers/resuming/resume-point.ts";
import { type Entry, EntrySchema } from "../../gen/converge/context/v1/context_pb.ts";

interface Keeping {
  /** True to drop the conversation's kept readers for the point. */
  readonly replacesReaders?: boolean;
  readonly decoded?: DecodedTraces | undefined;
}

const emptyPage: Page = { entries: [], bytes: 0, next: undefined };

/** Every failure of the ledger is a LedgerError, so any other is that of a reader. */
export class RowPort extends LedgerPort {
  readonly probed = new Set<string>();
  readonly listed = new Set<string>();
  readonly services = new Set<string>();
  /** The first damage of each context. */
  readonly damage = new Map<string, LedgerError>();
  readonly acceptsGaps: boolean;
  readonly #erasures = new Map<string, readonly RecordedErasure[]>();
  readonly #readers: KeptReaders | undefined;
  /** As `KeptReaders.erasures`, before anything was read. */
  readonly #erasuresAtStart: number | undefined;

  /** A list that a node has not answered is a failure, unless the call wants to be told of it. */
  constructor(call: ReadingCall) {
    super({
      ...call,
      pause: () => call.pause()?.catch(rethrowAsLedgerError),
      onUnanswered: call.onUnanswered ?? refuseUnanswered,
    });
    this.acceptsGaps = call.onUnanswered !== undefined;
    this.#readers = call.readers;
    this.#erasuresAtStart = call.readers?.erasures;
  }

  /** Returns the point of a conversation, and notes the services of its closed turns. */
  takeUp(id: string): ResumePoint | undefined {
    const point = this.#readers?.resumePoints.get(id);
    this.noteServices(point?.services ?? []);
    return point;
  }

  /** As `ResumePoints.takeDecoded`. */
  takeDecoded({ id }: ResumePoint): DecodedTraces | undefined {
    return this.#readers?.resumePoints.takeDecoded(id);
  }

  /** Drops a point that has not fitted, and all that was noted with it. */
  giveUp({ id }: ResumePoint): void {
    this.#readers?.resumePoints.reject(id);
    for (const notes of [this.probed, this.listed, this.services]) notes.clear();
    this.release();
  }

  /** Tells if the reading depends on more than the members and their feedback. */
  hasLookedBeyond(members: readonly string[]): boolean {
    return (
      this.listed.size > 0 || !this.probed.difference(new Set(members)).values().every(isFeedbackContext)
    );
  }

  keep(point: ResumePoint, { replacesReaders = false, decoded }: Keeping): void {
    const readers = this.#readers;
    if (readers === undefined || readers.erasures !== this.#erasuresAtStart || this.hasSkippedEntries) return;
    if (readers.resumePoints.keep(point, decoded) && replacesReaders) readers.drop(point.id);
  }

  override get hasSkippedEntries(): boolean {
    return this.damage.size > 0;
  }

  /** A turn is read at most once more, as the overlap of a resume point. */
  protected override get cachesTraces(): boolean {
    return false;
  }

  override noteProbe(contextId: string): void {
    this.probed.add(contextId);
  }

  noteServices(services: readonly string[]): void {
    for (const service of services) this.services.add(service);
  }

  override async *contexts(prefix: string): AsyncGenerator<string, void> {
    this.listed.add(prefix);
    try {
      yield* super.contexts(prefix);
    } catch (error) {
      throw asLedgerError(error);
    }
  }

  /** Returns the time of the last entry that is not damaged. */
  async updatedAtNs(contextId: string): Promise<bigint> {
    await this.options.pause();
    const { entries } = await this.#intactPage({ contextId, newestFirst: true, limit: 1 });
    return entries[0]?.appendedAtNs ?? 0n;
  }

  protected override async page(range: PageRange): Promise<Page> {
    const { contextId } = range;
    // The first feedback finds its row by its id, so a row without any needs no key for it.
    if (!isFeedbackContext(contextId)) this.probed.add(contextId);
    const page = await this.#intactPage(range);
    if (page.entries.length > 0) this.probed.add(contextId);
    // A record comes after the entries that it erases.
    const erasures =
      page.next === undefined ? erasuresAmong(page.entries) : await this.#erasuresOf(contextId);
    if (erasures.length === 0) return page;
    return { ...page, entries: page.entries.map((entry) => afterErasures(entry, erasures)) };
  }

  async #erasuresOf(contextId: string): Promise<readonly RecordedErasure[]> {
    const known = this.#erasures.get(contextId);
    if (known !== undefined) return known;
    const erasures: RecordedErasure[] = [];
    for (let next: Page["next"] = {}; next !== undefined;) {
      const range = { contextId, key: erasureKey, limit: limits.readPageEntries, ...next };
      const page: Page = await this.#intactPage(range, false);
      erasures.push(...erasuresAmong(page.entries));
      next = page.next;
    }
    this.#erasures.set(contextId, erasures);
    return erasures;
  }

  async #intactPage(first: PageRange, notesDamage = true): Promise<Page> {
    const { contextId, key = "", limit, newestFirst = false } = first;
    let range = first;
    let passed: number | undefined;
    for (;;) {
      try {
        return await super.page(range);
      } catch (error) {
        if (!(error instanceof LedgerError) || error.code !== "DATA_LOSS") throw asLedgerError(error);
        if (notesDamage) this.damage.getOrInsert(contextId, error);
        const { sequence } = error.facts;
        // A read after a lost last entry fails with that entry again.
        if (sequence === undefined || Number(sequence) === passed) return emptyPage;
        passed = Number(sequence);
        const bound = newestFirst ? { beforeSequence: BigInt(passed) } : { afterSequence: BigInt(passed) };
        range = { contextId, key, limit, newestFirst, ...bound };
        await this.options.pause();
      }
    }
  }
}

function rethrowAsLedgerError(error: unknown): never {
  throw asLedgerError(error);
}

function refuseUnanswered(nodes: readonly string[]): never {
  throw refused("SCAN_INCOMPLETE", missingPartsGap(nodes));
}

function erasureIn({ key, payload, metadata, sequence }: Entry): RecordedErasure | undefined {
  if (key !== erasureKey) return undefined;
  return recordedErasure({ key, payload, metadata: Object.entries(metadata), sequence: Number(sequence) });
}

function erasuresAmong(entries: readonly Entry[]): RecordedErasure[] {
  return entries.map(erasureIn).filter((erasure) => erasure !== undefined);
}

function afterErasures(entry: Entry, erasures: readonly RecordedErasure[]): Entry {
  if (entry.erased !== undefined || erasureIn(entry) !== undefined) return entry;
  const { sequence, appendedAtNs, contentHash } = entry;
  const position = Number(sequence);
  const isErased = erasures.some(({ from, to }) => from <= position && position <= to);
  return isErased ? create(EntrySchema, { sequence, appendedAtNs, contentHash, erased: {} }) : entry;
}
