import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { CatalogStore } from "../../record/store/catalog-store.ts";
import { findStored, rowOf } from "./stored-rows.ts";

/**
 * Leaves out the traces that are known to be parts of a stale conversation. Each of its turns marks them again, and its own reading
 * takes their marks away.
 */
export async function withoutWaitingTraces(store: CatalogStore, ids: readonly string[]): Promise<string[]> {
  const isTrace = (id: string): boolean => tracePrefixOf(id) !== undefined;
  const rows = (await findStored(store, { ids: ids.filter(isTrace), withLines: false })).map(rowOf);
  const parts = rows.filter(({ kind }) => kind === "part");
  const owners = new Set(parts.flatMap(({ probed }) => probed).filter((id) => !isTrace(id)));
  if (owners.size === 0) return [...ids];
  const stale = new Set((await store.marksOf([...owners])).map(({ id }) => id));
  const waiting = new Set(
    parts.filter(({ probed }) => probed.some((id) => stale.has(id))).map(({ id }) => id),
  );
  return ids.filter((id) => !waiting.has(id));
}
