/**
 * The index of words, as the job of derived indexes sees it.
 *
 * @module
 */

import { backgroundFirst } from "../../derived/background-first.ts";
import { type LedgerEntry, readEntries } from "../../derived/entry-reader.ts";
import type { IndexParts } from "../../derived/index-parts.ts";
import type { BatchBuilder, RebuiltSegment } from "../../derived/indexer.ts";
import type { IndexDefinition } from "../../derived/manifest.ts";
import type { SegmentInfo, SegmentSet } from "../../derived/segments.ts";
import { segmentFormatVersion } from "../segments/format.ts";
import { tokenizerVersion, wordsRevision } from "../text/words.ts";
import type { BackgroundEngine } from "./engine-port.ts";

export const searchIndexName = "search";
const pieceBytes = 2 * 1024 * 1024;

export function wordsDefinition(patterns: readonly string[]): IndexDefinition {
  return { format: segmentFormatVersion, derivation: `tokenizer ${tokenizerVersion}`, patterns };
}

export function wordsBuilder(
  engine: BackgroundEngine,
  background?: BackgroundEngine,
): BatchBuilder<LedgerEntry> {
  return {
    batchEntriesMax: 4096,
    gathers: true,
    prepare: async (entries) => entries,
    build: (seed, entries, allowsDeltas) => engine.build(seed, entries, allowsDeltas),
    afterErasure() {
      // An engine that has failed remembers nothing.
      for (const each of [engine, background]) each?.forgetTexts().catch(() => {});
    },
    renewal: {
      isOutdated: ({ revision = 0 }) => revision < wordsRevision,
      rebuild: (source, set, signal) =>
        backgroundFirst(background, engine, (each) => rebuild(each, source, set, signal)),
    },
  };
}

/** Reads the entries of a set from the store again, in pieces, and makes one segment of them. */
async function rebuild(
  engine: BackgroundEngine,
  source: IndexParts,
  set: SegmentSet,
  signal: AbortSignal,
): Promise<RebuiltSegment> {
  const pieces: SegmentInfo[] = [];
  let lacksDamaged = false;
  try {
    for (let ranges = await engine.contents(set); ranges.length > 0;) {
      const read = await readEntries(source, ranges, pieceBytes, { signal, checksHashes: true });
      const { entries, isWhole } = read;
      const piece = await engine.buildUnstored(set.seed, entries);
      if (piece !== undefined) pieces.push(piece);
      lacksDamaged ||= read.lacksDamaged;
      // A context is read from its newest entry backwards.
      const oldest = new Map(entries.map(({ contextId, sequence }) => [contextId, sequence]));
      ranges = ranges
        .map((range) => ({ ...range, through: (oldest.get(range.contextId) ?? range.through + 1) - 1 }))
        .filter(({ from, through }) => !isWhole && from <= through);
    }
    const built = await engine.merge(
      { ...set, segments: pieces },
      [],
      await source.indexStore.allowsDeltas(),
    );
    return { built, lacksDamaged };
  } finally {
    await engine.release(pieces.map(({ id }) => id));
  }
}
