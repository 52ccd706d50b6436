/**
 * A batch that one thread reads and builds, so that its entries pass through no other.
 *
 * @module
 */

import { type Batch, type BatchLimits, readBatch } from "./batch.ts";
import type { IndexSource } from "./index-parts.ts";
import type { Manifest, PositionMark } from "./manifest.ts";
import { markAt } from "./position-mark.ts";
import type { BuiltSegment, SegmentEngine } from "./segments.ts";

/** What the index needs of a batch besides its entries. */
export interface BatchOutline extends Omit<Batch, "entries" | "logs"> {
  readonly entryCount: number;
  /** Of `position`. */
  readonly mark: PositionMark | undefined;
}

export interface BuiltBatch extends BatchOutline {
  /** Undefined if the batch has no entry for it. */
  readonly segment: BuiltSegment | undefined;
}

/** Runs {@link buildBatch} on another thread. Resolves with undefined if the caller must do the work. */
export interface BuildingReader {
  builtBatch(manifest: Manifest, limits: BatchLimits, hasRemovals: boolean): Promise<BuiltBatch | undefined>;
}

/** Rejects with StoreError. */
export async function outlineOf(source: IndexSource, batch: Batch): Promise<BatchOutline> {
  const { entries, bytes, lacksDamaged, position, removed, erased } = batch;
  const mark = await markAt(source, position);
  return { entryCount: entries.length, bytes, lacksDamaged, position, removed, erased, mark };
}

/** Takes the ledger file, which allows deltas. Rejects with StoreError, or with the error of the engine. */
export async function buildBatch(
  source: IndexSource,
  engine: Pick<SegmentEngine, "build">,
  manifest: Manifest,
  limits: BatchLimits,
): Promise<BuiltBatch> {
  const batch = await readBatch(source, manifest, limits);
  const outline = await outlineOf(source, batch);
  return { ...outline, segment: await engine.build(manifest.seed, batch.entries, true) };
}
