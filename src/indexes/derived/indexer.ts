/**
 * The steps that bring an index up to date: a batch, a merge, and the renewal of a segment.
 *
 * @module
 */

import { backgroundFirst } from "./background-first.ts";
import { type Batch, type BatchLimits, readBatch, stillStored } from "./batch.ts";
import { type BatchOutline, type BuiltBatch, outlineOf } from "./built-batch.ts";
import { type DerivedIndex, isOutage } from "./derived-index.ts";
import type { LedgerEntry } from "./entry-reader.ts";
import type { IndexParts } from "./index-parts.ts";
import type { IndexEdit } from "./manifest-writer.ts";
import type { Manifest, StoredSegment } from "./manifest.ts";
import { planMerge } from "./merge-plan.ts";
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
  /** Called at the first step after an erasure on any server, to drop what `build` remembers of earlier entries. */
  readonly afterErasure?: () => void;
  /** Set if segments of an earlier revision are to be built again. They answer until then. */
  readonly renewal?: {
    readonly isOutdated: (segment: SegmentInfo) => boolean;
    readonly rebuild: (parts: IndexParts, set: SegmentSet, signal: AbortSignal) => Promise<RebuiltSegment>;
  };
}

export interface RebuiltSegment extends Pick<Batch, "lacksDamaged"> {
  /** Undefined if no entry is left. */
  readonly built: BuiltSegment | undefined;
}

export interface AddedBatch extends BatchOutline {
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

  /** Indexes entries after the position of `base`. Writes nothing if the index has moved meanwhile. */
  async addBatch(base: Manifest, limits: BatchLimits, signal: AbortSignal): Promise<AddedBatch> {
    const { parts } = this.#index;
    const bounds = { ...limits, entriesMax: Math.min(limits.entriesMax, this.#builder.batchEntriesMax) };
    const building = parts.buildingReader?.builtBatch(base, bounds, parts.hasRemovals);
    const built = building && (await inTime(parts.clock, building));
    if (built !== undefined && (await this.#store(base, built, signal))) return { ...built, isStored: true };
    return await this.#addInParts(base, bounds, signal);
  }

  /** This thread has the entries, so it can leave out those that are erased during the build. */
  async #addInParts(base: Manifest, limits: BatchLimits, signal: AbortSignal): Promise<AddedBatch> {
    const { parts } = this.#index;
    const batch =
      (await parts.batchReader?.batch(base, limits, parts.hasRemovals)) ??
      (await readBatch(parts, base, limits, signal));
    const outline = await outlineOf(parts, batch);
    let entries = batch.entries.length === 0 ? [] : await this.#builder.prepare(batch.entries, signal);
    const background: Pick<SegmentEngine<Entry>, "build"> | undefined = parts.background;
    let segment = await backgroundFirst(background, this.#builder, (engine) =>
      this.#build(engine, base, entries),
    );
    const isStored = await this.#store(base, { ...outline, segment }, signal, async () => {
      const kept = await stillStored(parts, batch, entries);
      if (kept.length < entries.length) segment = await this.#build(this.#builder, base, kept);
      entries = kept;
      return segment;
    });
    return { ...outline, isStored };
  }

  /** Returns false if the index has moved since `base`. After an erasure, only a segment from `withoutErased` can be stored. */
  async #store(
    base: Manifest,
    batch: BuiltBatch,
    signal: AbortSignal,
    withoutErased?: () => Promise<BuiltSegment | undefined>,
  ): Promise<boolean> {
    const { parts, writer } = this.#index;
    let { segment } = batch;
    let { erasures } = base;
    let isStored = false;
    // A promotion may have lost entries of the batch.
    const current = ({ manifest }: IndexEdit): Manifest | undefined =>
      manifest?.seed === base.seed &&
      manifest.orderId === base.orderId &&
      manifest.position === base.position &&
      (manifest.erasures === erasures || withoutErased !== undefined)
        ? manifest
        : undefined;
    const hasRemoved = await writer.edit(async (edit) => {
      signal.throwIfAborted();
      if (current(edit) === undefined) return false;
      const isRewritten = await removeEntries(edit, [...batch.removed, ...batch.erased]);
      const manifest = current(edit);
      if (manifest === undefined) return isRewritten;
      if (manifest.erasures !== erasures) {
        segment = await withoutErased?.();
        erasures = manifest.erasures;
      }
      const staged = segment === undefined ? [] : [await edit.stage(segment, base.position)];
      await edit.publish({
        ...manifest,
        position: batch.position,
        mark: batch.mark,
        ...(batch.lacksDamaged && { lacksDamaged: true }),
        segments: [...manifest.segments, ...staged],
      });
      isStored = true;
      return isRewritten;
    });
    // This node hears of no erasure in a replica that it has given away. An erasure that asks it wipes again, and tells why that fails.
    if (hasRemoved && batch.removed.length > 0) parts.store.wipe().catch(() => {});
    return isStored;
  }

  /** Does the next merge, if one is due. If an erasure gets in its way, it is repeated while erasures wait, so it always ends. */
  async merge(base: Manifest): Promise<void> {
    if (await this.#mergeInBackground(base)) return;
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
      if (edit.manifest === undefined || !hasUnchanged(edit.manifest, [source])) return;
      if (lacksDamaged) await edit.publish({ ...edit.manifest, lacksDamaged: true });
      await edit.replace([source], built && (await edit.stage(built, source.after)));
    });
  }

  /** Returns false if it has failed, or if a source has changed meanwhile. */
  async #mergeInBackground({ seed, segments }: Manifest): Promise<boolean> {
    const { parts, writer } = this.#index;
    const sources = planMerge(segments);
    const [first] = sources;
    if (parts.background === undefined || first === undefined) return false;
    let built: BuiltSegment | undefined;
    try {
      const set = { index: parts.name, seed, segments: sources };
      built = await inTime(
        parts.clock,
        parts.background.merge(set, [], await parts.indexStore.allowsDeltas()),
      );
    } catch (error) {
      if (isOutage(error)) throw error;
      return false;
    }
    return await writer.edit(async (edit) => {
      if (edit.manifest === undefined || !hasUnchanged(edit.manifest, sources)) return false;
      await edit.replace(sources, built && (await edit.stage(built, first.after)));
      return true;
    });
  }

  async #build(
    engine: Pick<SegmentEngine<Entry>, "build">,
    { seed }: Manifest,
    entries: readonly Entry[],
  ): Promise<BuiltSegment | undefined> {
    if (entries.length === 0) return undefined;
    const { clock, indexStore } = this.#index.parts;
    return await inTime(clock, engine.build(seed, entries, await indexStore.allowsDeltas()));
  }
}

function hasUnchanged({ segments }: Manifest, sources: readonly StoredSegment[]): boolean {
  return new Set(segments.map(editionOf)).isSupersetOf(new Set(sources.map(editionOf)));
}
