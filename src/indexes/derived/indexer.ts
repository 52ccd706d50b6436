/**
 * The steps that bring an index up to date: a batch, a merge, and the renewal of a segment.
 *
 * @module
 */

import { type Batch, type BatchLimits, readBatch, stillStored } from "./batch.ts";
import type { DerivedIndex } from "./derived-index.ts";
import type { LedgerEntry } from "./entry-reader.ts";
import type { IndexSource } from "./index-parts.ts";
import type { IndexEdit } from "./manifest-writer.ts";
import type { Manifest, StoredSegment } from "./manifest.ts";
import { planMerge } from "./merge-plan.ts";
import { markAt } from "./position-mark.ts";
import { inTime, removeEntries, rewrite } from "./segment-edits.ts";
import {
  type BuiltSegment,
  editionOf,
  type SegmentEngine,
  type SegmentInfo,
  type SegmentSet,
} from "./segments.ts";

/** Makes segments of entries. */
export interface BatchBuilder<Entry extends LedgerEntry> extends Pick<SegmentEngine<Entry>, "build"> {
  /** Adds to entries, or leaves some out. It may be slow, as with a call to another service: erasures do not wait for it. */
  prepare(entries: readonly LedgerEntry[], signal: AbortSignal): Promise<readonly Entry[]>;
  /** The most entries that `prepare` gets at once. */
  readonly batchEntriesMax: number;
  /** True if entries may wait for a larger batch, because searches find them without one. */
  readonly gathers?: boolean;
  /** Returns the wait that an error of `prepare` asks for; undefined for the usual one. */
  readonly retryAfterMs?: (error: unknown) => number | undefined;
  /** Drops what `prepare` has kept for another attempt. Never called during `prepare`. */
  readonly dropKept?: () => void;
  /** Set if segments of an earlier revision are to be built again. They answer until then. */
  readonly renewal?: {
    readonly isOutdated: (segment: SegmentInfo) => boolean;
    readonly rebuild: (source: IndexSource, set: SegmentSet, signal: AbortSignal) => Promise<RebuiltSegment>;
  };
}

export interface RebuiltSegment extends Pick<Batch, "lacksDamaged"> {
  /** Undefined if no entry is left. */
  readonly built: BuiltSegment | undefined;
}

export interface AddedBatch extends Batch {
  /** False if the index had moved meanwhile. */
  readonly isStored: boolean;
}

/** Methods reject with StoreError, with the errors of the builder and the engine, or with the reason of `signal`. */
export class Indexer<Entry extends LedgerEntry> {
  readonly #index: DerivedIndex;
  readonly #builder: BatchBuilder<Entry>;

  constructor(index: DerivedIndex, builder: BatchBuilder<Entry>) {
    this.#index = index;
    this.#builder = builder;
  }

  /** Indexes entries after the position of `base`, and returns them. Writes nothing if the index has moved meanwhile. */
  async addBatch(base: Manifest, limits: BatchLimits, signal: AbortSignal): Promise<AddedBatch> {
    const { parts, writer } = this.#index;
    const bounds = { ...limits, entriesMax: Math.min(limits.entriesMax, this.#builder.batchEntriesMax) };
    const batch =
      (await parts.batchReader?.batch(base, bounds, parts.hasRemovals)) ??
      (await readBatch(parts, base, bounds, signal));
    const mark = await markAt(parts, batch.position);
    let entries = batch.entries.length === 0 ? [] : await this.#builder.prepare(batch.entries, signal);
    let built = await this.#build(base, entries);
    let { erasures } = base;
    let isStored = false;
    // A promotion may have lost entries of the batch.
    const current = ({ manifest }: IndexEdit): Manifest | undefined =>
      manifest?.seed === base.seed && manifest.orderId === base.orderId && manifest.position === base.position
        ? manifest
        : undefined;
    const hasRemoved = await writer.edit(async (edit) => {
      signal.throwIfAborted();
      if (current(edit) === undefined) return false;
      const isRewritten = await removeEntries(edit, [...batch.removed, ...batch.erased]);
      const manifest = current(edit);
      if (manifest === undefined) return isRewritten;
      if (manifest.erasures !== erasures) {
        const kept = await stillStored(parts, batch, entries);
        if (kept.length < entries.length) built = await this.#build(base, kept);
        entries = kept;
        erasures = manifest.erasures;
      }
      const staged = built === undefined ? [] : [await edit.stage(built, base.position)];
      await edit.publish({
        ...manifest,
        position: batch.position,
        mark,
        ...(batch.lacksDamaged && { lacksDamaged: true }),
        segments: [...manifest.segments, ...staged],
      });
      isStored = true;
      return isRewritten;
    });
    // This node hears of no erasure in a replica that it has given away. An erasure that asks it wipes again, and tells why that fails.
    if (hasRemoved && batch.removed.length > 0) parts.store.wipe().catch(() => {});
    return { ...batch, isStored };
  }

  /** Does the next merge, if one is due. */
  async merge(): Promise<void> {
    await this.#index.writer.edit(async (edit) => {
      const sources = planMerge(edit.manifest?.segments ?? []);
      const isReadable = edit.manifest?.definition.format === edit.parts.definition.format;
      if (sources.length > 0 && isReadable) await rewrite(edit, sources, []);
    });
  }

  /** Builds an outdated segment again. Erasures do not wait: one that meets the segment changes it, and the new one is dropped. */
  async renew({ seed }: Manifest, source: StoredSegment, signal: AbortSignal): Promise<void> {
    const { parts, writer } = this.#index;
    const set = { index: parts.name, seed, segments: [source] };
    const { built, lacksDamaged = false } = (await this.#builder.renewal?.rebuild(parts, set, signal)) ?? {};
    await writer.edit(async (edit) => {
      if (edit.manifest?.segments.some((segment) => editionOf(segment) === editionOf(source)) !== true)
        return;
      if (lacksDamaged) await edit.publish({ ...edit.manifest, lacksDamaged: true });
      await edit.replace([source], built && (await edit.stage(built, source.after)));
    });
  }

  async #build({ seed }: Manifest, entries: readonly Entry[]): Promise<BuiltSegment | undefined> {
    if (entries.length === 0) return undefined;
    return await inTime(this.#index.parts.clock, this.#builder.build(seed, entries));
  }
}
