/**
 * The rows that one catalog gives to another of the same ledger. They are as fresh as those of an exact question, so the other may
 * treat each as a reading that began when it asked.
 *
 * @module
 */

import type { Row } from "../../readers/rows/row.ts";
import { within } from "../../system/tasks/within.ts";
import type { GivenRow } from "./catalog-parts.ts";
import type { Snapshot } from "./catalog-writer.ts";
import type { Catalog } from "./catalog.ts";
import type { CatalogManifest } from "./manifest.ts";
import type { RefreshOptions } from "./refresher.ts";
import { rowOf } from "./stored-rows.ts";

export interface GivenRows {
  readonly rows: readonly GivenRow[];
  /** The contexts for which the time or the room was not enough. */
  readonly later: readonly string[];
}

const markingMs = 3000;
/** More entries are seldom marked in that time, and the questions of the other catalog would wait in vain. */
const unmarkedEntriesMax = 20_000;
/** No further reading begins after this time. */
const readingMs = 1000;

/**
 * Marks all changes, and reads those of the contexts that are stale. Returns undefined if the catalog cannot be used, is far behind,
 * or is not one that `fits`. Rejects with StoreError or LedgerError.
 */
export async function giveRows(
  catalog: Catalog,
  ids: readonly string[],
  fits: (manifest: CatalogManifest) => boolean,
): Promise<GivenRows | undefined> {
  const { parts, writer } = catalog;
  if (parts.store.isDamaged === true) return undefined;
  const followed = await markChanges(catalog);
  if (followed === undefined || !fits(followed.manifest)) return undefined;
  const late = new AbortController();
  const { signal } = late;
  using _ = { [Symbol.dispose]: parts.clock.after(readingMs, () => late.abort()) };
  const cpuMs = new Map<string, number>();
  const onRead: RefreshOptions["onRead"] = (id, cost) => cpuMs.set(id, cost.cpuMs);
  const stale = await readStale(catalog, ids, followed, { signal, onRead });
  const fresh = ids.filter((id) => !stale.has(id));
  const { rows, next } =
    fresh.length === 0
      ? { rows: [], next: undefined }
      : await parts.store.rows({ ids: fresh, order: "id", limit: fresh.length, withLines: true });
  // A catalog that is being emptied may have rows without their marks.
  if ((await writer.snapshot())?.manifest.seed !== followed.manifest.seed) return undefined;
  const beyondPage = next === undefined ? [] : new Set(fresh).difference(new Set(rows.map(({ id }) => id)));
  return {
    rows: rows
      .filter((stored) => isWhole(rowOf(stored)))
      .map(({ id, body, line = new Uint8Array() }) => ({ id, body, line, cpuMs: cpuMs.get(id) ?? 0 })),
    later: [...(signal.aborted ? stale : []), ...beyondPage],
  };
}

/** Returns undefined if that takes too long or would, or if the catalog cannot be used. */
async function markChanges({ parts, writer }: Catalog): Promise<Snapshot | undefined> {
  let isLate = false;
  const followToEnd = async (): Promise<Snapshot | undefined> => {
    for (;;) {
      const followed = await writer.follow();
      if (followed === undefined || followed.behind === 0) return followed;
      if (isLate || followed.behind > unmarkedEntriesMax) return undefined;
    }
  };
  return await within(parts.clock, markingMs, followToEnd(), () => {
    isLate = true;
    return undefined;
  });
}

/** Returns the contexts whose rows still lack changes up to that version. The other catalog meets any failure itself. */
async function readStale(
  { parts, refresher }: Catalog,
  ids: readonly string[],
  { version }: Snapshot,
  options: RefreshOptions,
): Promise<Set<string>> {
  for (let goesOn = true; ;) {
    const stale = (await parts.store.marksOf(ids))
      .filter(({ first }) => first <= version)
      .map(({ id }) => id);
    if (stale.length === 0 || !goesOn || options.signal.aborted) return new Set(stale);
    const read = refresher.refresh(stale, { ...options, isForOther: true }).catch(() => false);
    goesOn = await (parts.threads?.awaited(read) ?? read);
  }
}

/** The cause of a gap may lie in this server. */
function isWhole({ kind, gap, isOutdated }: Row): boolean {
  return kind !== "emptied" && gap === undefined && isOutdated !== true;
}
