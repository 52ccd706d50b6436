import type { ContextPage } from "./ledger-api.ts";
import type { ListRange, Store } from "./store-port.ts";

/** Everything that a ledger stores, on all of its nodes, also what clients cannot see (yet). */
export interface Census {
  /** Returns the ids of the nodes of its cluster; none if it is in none. */
  memberIds(): readonly string[];
  /**
   * Lists contexts with heads beyond which nothing was acknowledged. That holds only if no node is `unanswered`. Rejects with
   * LedgerError or StoreError.
   */
  list(range: ListRange): Promise<ContextPage>;
}

/** Lists what one store has. Rejects with StoreError. */
export async function listStored(store: Pick<Store, "list">, range: ListRange): Promise<ContextPage> {
  const stored = await store.list({ ...range, limit: range.limit + 1 });
  return { contexts: stored.slice(0, range.limit), more: stored.length > range.limit };
}
