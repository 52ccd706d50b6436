/**
 * Narrows the stale rows that a question waits for to some conversations, and to the traces that it cannot rule out.
 *
 * @module
 */

import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { StaleMark } from "../../record/store/catalog-store.ts";
import type { TraceNarrowing } from "./catalog-port.ts";
import type { Catalog } from "./catalog.ts";
import type { StaleScope } from "./catch-up.ts";
import { allIds } from "./id-ranges.ts";
import { isUndecided } from "./keys.ts";
import type { Rights } from "./rights.ts";
import { findStored, markPages, rowOf } from "./stored-rows.ts";

const isTrace = (id: string): boolean => tracePrefixOf(id) !== undefined;

/** A trace that is a part of a conversation leads to that conversation, whose row has its calls. */
export function scopeOfTraces(
  { parts: { store, clock }, writer }: Pick<Catalog, "parts" | "writer">,
  rights: Rights,
  prefix: string,
  { ids, unrelatedAmong }: TraceNarrowing,
): StaleScope {
  const selected = rights.rangesIn(prefix);
  return async function* (keys, signal) {
    if ((await store.marks(allIds, 1)).length === 0) return;
    const relatedAmong = async (traceIds: readonly string[]): Promise<Set<string>> =>
      new Set(traceIds).difference(signal.aborted ? new Set() : await unrelatedAmong(traceIds));
    const renamedIn = (await writer.snapshot())?.manifest.attributeNames?.markedIn ?? 0;

    const ofTraces = async (marks: readonly StaleMark[]): Promise<StaleMark[]> => {
      const traceIds = marks.map(({ id }) => id);
      const related = await relatedAmong(traceIds);
      // It was a conversation of its own, and may have ceased to be one.
      for (const row of (await findStored(store, { ids: traceIds, withLines: false })).map(rowOf))
        if (row.kind !== "part") related.add(row.id);
      return marks.filter(({ id }) => related.has(id));
    };

    const ofOwners = async (marks: readonly StaleMark[]): Promise<StaleMark[]> => {
      const filter = { keys: marks.map(({ id }) => keys.context(id)), ranges: selected, withLines: false };
      const parts = (await findStored(store, filter)).filter(({ id }) => isTrace(id));
      const related = await relatedAmong(parts.map(({ id }) => id));
      const owners = new Set(parts.filter(({ id }) => related.has(id)).flatMap((row) => rowOf(row).probed));
      // After an erasure, or with other attribute names, its traces may be conversations of their own.
      const undecided = { ids: marks.map(({ id }) => id), keys: [keys.undecided], withLines: false };
      for (const row of (await findStored(store, undecided)).map(rowOf))
        if (isUndecided(row)) owners.add(row.id);
      return marks.filter(({ id, first }) => owners.has(id) || first <= renamedIn);
    };

    if (ids.length > 0) yield await store.marksOf(ids);
    for await (const marks of markPages(store, rights.rangesIn(""))) {
      yield await ofOwners(marks.filter(({ id }) => !isTrace(id)));
      yield await ofTraces(marks.filter(({ id }) => isTrace(id) && id.startsWith(prefix)));
      await clock.yield();
    }
  };
}
