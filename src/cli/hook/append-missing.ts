/**
 * Compares a transcript with its context, which `import`, a session store or another hook may have written to.
 *
 * @module
 */

import { readFailure } from "../../client/failure.ts";
import { hex } from "../../core/hex.ts";
import { ContextIndex } from "../import/context-index.ts";
import type { ImportedEntry, NewEntry } from "../import/entry-maker.ts";
import { ErasureFinder } from "../import/erased/erasure-finder.ts";
import type { LineFilter } from "../import/erased/line-filter.ts";
import { StoredRecords } from "../import/stored-records.ts";
import { mayRepeat, type Position, type Run, type Transcript } from "./store-transcript.ts";

/** The transcripts of one run share the search for erasures. */
const finders = new WeakMap<Run, ErasureFinder>();
const beginning: Position = { offset: 0, place: 0 };

/**
 * Compares each slice of lines with as many entries, so that a position can follow it. From the first slice that differs, or
 * at once with `isUnordered`, a line may be anywhere in the rest of the context, and only the end of the file gets a position.
 * Returns false if the time was up before the end.
 */
export async function appendMissing(
  run: Run,
  transcript: Transcript,
  start = beginning,
  isUnordered = false,
): Promise<boolean> {
  const { signal } = run;
  const { contextId } = transcript;
  const client = await run.loadClient();
  const finder = finders.getOrInsertComputed(run, () => new ErasureFinder(client, signal, run.lineIds));
  const finding = await finder.find(contextId, transcript.path, start.searchedCompactions);
  const { searchedCompactions } = finding;
  let { isClear } = finding;
  let { offset, place, anchor } = start;
  let rest: StoredRecords | undefined;
  for (;;) {
    const { entries, end } = await transcript.read({ offset, place });
    if (end === offset && offset > start.offset) break;
    if (mayRepeat(start, entries)) return await appendMissing(run, transcript, beginning, isUnordered);
    let stored = rest;
    if (stored === undefined) {
      if (offset > start.offset && run.isLate()) return false;
      let index = new ContextIndex(contextId, "transcript", anchor);
      if (!(await index.readOn(client, signal, entries.length))) {
        transcript.save(undefined);
        return await appendMissing(run, transcript, beginning, isUnordered);
      }
      if (end === offset) break;
      if (isUnordered || entries.length - missing(new StoredRecords(index), entries).length < index.size) {
        index = new ContextIndex(contextId, "transcript", anchor);
        await index.readOn(client, signal);
        rest = new StoredRecords(index);
      }
      stored = rest ?? new StoredRecords(index);
      anchor = index.last;
      // The erasure may be newer than the finding.
      isClear &&= !index.hasErasureRecord;
    }
    try {
      const added = missing(stored, entries, finding.filter);
      const receipts = await client.putBatch(contextId, added, { signal });
      run.lineIds?.add(contextId, added, receipts);
      run.onAdded?.(receipts.filter(({ duplicate }) => !duplicate).length);
      const receipt = receipts.at(-1);
      isClear &&=
        receipt === undefined || receipt.sequence <= (anchor?.sequence ?? 0n) + BigInt(added.length);
      if (receipt !== undefined && receipt.sequence > (anchor?.sequence ?? 0n))
        anchor = { sequence: receipt.sequence, hash: hex(receipt.contentHash) };
    } catch (error) {
      if (isUnordered || readFailure(error).reason !== "IDEMPOTENCY_KEY_REUSED") throw error;
      // An import at the same moment has stored a line with its secret, or an earlier version of the file has the place.
      return await appendMissing(run, transcript, beginning, true);
    }
    offset = end;
    place += entries.length;
    if (rest === undefined)
      transcript.save({ ...start, offset, place, anchor, isClear, searchedCompactions });
  }
  // Lines that the file has lost keep their places, and no place is above the sequence of its entry.
  place = Math.max(place, Number(anchor?.sequence ?? 0n));
  if (rest !== undefined)
    transcript.save({ offset, place, anchor, isClear, searchedCompactions, rewrittenAtMs: Date.now() });
  return true;
}

function missing(stored: StoredRecords, entries: readonly ImportedEntry[], filter?: LineFilter): NewEntry[] {
  return entries.flatMap((entry) => {
    const verdict = stored.judge(filter?.withSafeKey(entry) ?? entry);
    if (typeof verdict === "string") return [];
    const { payload, metadata } = filter?.apply(entry) ?? entry;
    return { key: entry.key, payload, metadata, idempotencyKey: verdict.idempotencyKey };
  });
}
