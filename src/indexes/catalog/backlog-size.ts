/**
 * Tells a catalog that is being built, or has met a large import, from one that is a little behind running chats.
 *
 * @module
 */

import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { CatalogParts } from "./catalog-parts.ts";
import type { Snapshot } from "./catalog-writer.ts";
import type { Catalog } from "./catalog.ts";
import type { StaleScope } from "./catch-up.ts";
import { findIds } from "./stored-rows.ts";

/** More stale contexts, or entries that are not marked yet, are more than a few seconds of work. */
const largeBacklog = 1000;
/** Each turn of a running chat leaves a stale trace. */
const traceWeight = 0.2;
/** In the same measure, and in the bytes of stored rows: about a tenth of a second. */
const littleWork = { size: 64, rowBytes: 16 * 1024 } as const;

/** Returns the stale contexts of a scope; of a large backlog only some. Rejects with StoreError or LedgerError. */
export async function backlogOf(
  { feed }: Pick<CatalogParts, "feed">,
  { manifest, keys, version }: Snapshot,
  scope: StaleScope | undefined,
): Promise<{ readonly stale: readonly string[]; readonly isLarge: boolean }> {
  const stale = new Set<string>();
  let size = 0;
  // The wait is over, so the scope examines no more entries.
  for await (const marks of scope?.(keys, AbortSignal.abort(), version) ?? []) {
    for (const { id } of marks.filter((mark) => !stale.has(mark.id))) {
      stale.add(id);
      size += weightOf(id);
    }
    if (size >= largeBacklog) break;
  }
  const isLarge = size >= largeBacklog || (await feed.behind(manifest.position)) >= largeBacklog;
  return { stale: [...stale], isLarge };
}

/** Tells if the stale contexts of a scope are few, and were short at their last reading. Rejects with StoreError or LedgerError. */
export async function isLittleWork(
  parts: Pick<CatalogParts, "feed" | "store">,
  snapshot: Snapshot,
  scope: StaleScope,
): Promise<boolean> {
  const { stale } = await backlogOf(parts, snapshot, scope);
  if (stale.reduce((size, id) => size + weightOf(id), 0) > littleWork.size) return false;
  return (await findIds(parts.store, { ids: stale }, littleWork.rowBytes)) !== undefined;
}

function weightOf(id: string): number {
  return tracePrefixOf(id) === undefined ? 1 : traceWeight;
}

/** A catalog that cannot tell counts as far behind. */
export async function isFarBehind(
  { parts, writer }: Catalog,
  scope: StaleScope | undefined,
): Promise<boolean> {
  try {
    const snapshot = await writer.snapshot();
    return snapshot === undefined || (await backlogOf(parts, snapshot, scope)).isLarge;
  } catch {
    return true;
  }
}
