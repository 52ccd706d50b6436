import { limits } from "../../core/limits.ts";
import {
  nodeLogId,
  type ReadRange,
  type Store,
  type StoredContext,
  type StoredEntry,
} from "../ledger/store-port.ts";

export const pageBounds = { entriesMax: limits.readPageEntries, bytesMax: limits.readPageBytes };

/** Yields a range of a log in pages. Throws StoreError. */
export async function* pagesOf(
  store: Pick<Store, "read">,
  range: Pick<ReadRange, "log" | "after" | "through" | "key">,
): AsyncGenerator<StoredEntry[], void> {
  for (let { after } = range; after < range.through;) {
    const rows = await store.read({ ...range, ...pageBounds, after });
    if (rows.length > 0) yield rows;
    after = rows.at(-1)?.sequence ?? range.through;
  }
}

/** Yields all contexts in pages of `limit`. Throws StoreError. */
export async function* contextPages(
  store: Pick<Store, "list">,
  limit: number,
): AsyncGenerator<readonly StoredContext[], void> {
  for (let startAfter: string | undefined = ""; startAfter !== undefined;) {
    const page: readonly StoredContext[] = await store.list({ prefix: "", startAfter, limit });
    if (page.length > 0) yield page;
    startAfter = page.at(-1)?.contextId;
  }
}

/** Yields all contexts, and then the log of logs. */
export async function* logPages(
  store: Pick<Store, "list" | "head">,
  limit: number,
): AsyncGenerator<readonly StoredContext[], void> {
  yield* contextPages(store, limit);
  const head = await store.head(nodeLogId);
  if (head !== undefined) yield [{ contextId: nodeLogId, head }];
}
