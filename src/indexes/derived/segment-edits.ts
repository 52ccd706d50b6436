/**
 * Changes of the stored segments. The functions reject with VersionConflict, StoreError, SegmentError, or the error of the engine.
 *
 * @module
 */

import { assert } from "../../core/assert.ts";
import type { Clock } from "../../core/ports.ts";
import { within } from "../../system/tasks/within.ts";
import type { IndexEdit } from "./manifest-writer.ts";
import type { Manifest, StoredSegment } from "./manifest.ts";
import { editionOf, patchedMeanwhile, SegmentError, type SequenceRange } from "./segments.ts";

/** Erasures wait behind these calls of the engine, so one that hangs must end. */
const engineCallMsMax = 60_000;

/** Replaces adjacent segments by one, without the entries in `without`. */
export async function rewrite(
  edit: IndexEdit,
  sources: readonly StoredSegment[],
  without: readonly SequenceRange[],
): Promise<void> {
  const { name, engine, clock, indexStore } = edit.parts;
  const [source] = sources;
  assert(source !== undefined, "a rewrite has a source");
  const set = { index: name, seed: manifestOf(edit).seed, segments: sources };
  const built = await inTime(clock, engine.merge(set, without, await indexStore.allowsDeltas()));
  const isErasure = sources.length === 1 && without.length > 0;
  await edit.replace(
    sources,
    built && (await (isErasure ? edit.stageInstead(source, built) : edit.stage(built, source.after))),
  );
}

/** Takes entries out of the rows that have them. Returns false if the whole segment must be rewritten. */
async function patch(
  edit: IndexEdit,
  source: StoredSegment,
  without: readonly SequenceRange[],
): Promise<boolean> {
  const { name, engine, clock } = edit.parts;
  if (engine.patch === undefined) return false;
  const set = { index: name, seed: manifestOf(edit).seed, segments: [source] };
  const changes = await inTime(clock, engine.patch(set, without));
  return changes !== undefined && (await edit.patch(source, changes));
}

/** Takes entries out of all segments, and returns whether there were any. A damaged segment is dropped as by {@link dropFrom}. */
export async function removeEntries(edit: IndexEdit, ranges: readonly SequenceRange[]): Promise<boolean> {
  const { name, engine, clock } = edit.parts;
  for (let hasRemoved = false; ; hasRemoved = true) {
    const { seed, segments } = manifestOf(edit);
    if (ranges.length === 0 || segments.length === 0) return hasRemoved;
    try {
      const holders = new Set(await inTime(clock, engine.holders({ index: name, seed, segments }, ranges)));
      for (const segment of segments)
        if (holders.has(segment.id) && !(await patch(edit, segment, ranges)))
          await rewrite(edit, [segment], ranges);
      return hasRemoved || holders.size > 0;
    } catch (error) {
      if (!(error instanceof SegmentError)) throw error;
      if (error.segment !== patchedMeanwhile && !(await dropFrom(edit, error.segment))) throw error;
    }
  }
}

/**
 * Drops a damaged segment with all later ones, and moves the position back, so that their entries are indexed again. Returns false
 * if the manifest does not name the segment.
 */
export async function dropFrom(edit: IndexEdit, damaged: number): Promise<boolean> {
  const { manifest, parts } = edit;
  const first = manifest?.segments.findIndex((segment) => editionOf(segment) === damaged) ?? -1;
  const position = manifest?.segments[first]?.after;
  if (manifest === undefined || position === undefined) return false;
  await edit.publish({ ...manifest, position, mark: undefined, segments: manifest.segments.slice(0, first) });
  parts.log.warn("a damaged part of an index is built again", {
    index: parts.name,
    entries: manifest.position - position,
  });
  return true;
}

/** Settles like `work`, or rejects if that takes too long. */
export function inTime<Result>(clock: Clock, work: Promise<Result>): Promise<Result> {
  return within(clock, engineCallMsMax, work, () =>
    Promise.reject(new Error(`the engine of an index has not answered within ${engineCallMsMax / 1000} s`)),
  );
}

function manifestOf({ manifest }: IndexEdit): Manifest {
  assert(manifest !== undefined, "segments are changed only under a manifest");
  return manifest;
}
