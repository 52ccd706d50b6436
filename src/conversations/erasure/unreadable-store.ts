/**
 * A token for LangGraph's threads may lack the scopes for the store beside them. `related` then finds no item, and must say why.
 *
 * @module
 */

import type { Plan } from "./plan.ts";
import type { Erasure } from "./request.ts";
import { ofStore } from "./store-items.ts";

export async function noteUnreadableStore(
  { port, request, notices }: Erasure,
  plans: readonly Plan[],
): Promise<void> {
  if (request.related !== true) return;
  const threads = plans
    .filter(({ source }) => source === "langgraph")
    .map(({ id }) => id.replace(/[^/]*$/, ""));
  // Without a thread, only a declaration shows that the application has a store.
  const folders = threads.length === 0 && request.namespaces?.length ? [request.prefix ?? ""] : threads;
  if (folders.length === 0 || folders.map(usualStoreOf).some((store) => port.mayReadWithin(store))) return;
  for await (const _ of port.scan({ where: ofStore })) return;
  notices.add(
    "this token may read no store, so the user's items stay if there are any; give it the scopes read and erase for the store's prefix",
  );
}

function usualStoreOf(folder: string): string {
  return folder.replace(folder.includes("langgraph/") ? "langgraph/" : /[^/]*\/?$/, "langgraph-store/");
}
