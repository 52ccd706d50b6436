/**
 * A token for an application's chats may lack the scopes for the store beside them. The server then looks for the items itself, so
 * that the erasure does not pass for complete.
 *
 * @module
 */

import { adkUserPrefixOf } from "../../../readers/formats/adk/copies.ts";
import { Stays } from "../copies/stays.ts";
import type { Plan } from "../model/chat.ts";
import type { Part } from "../model/parts.ts";
import type { ErasurePort } from "../model/port.ts";
import { type ErasureRequest, takesRelated } from "../model/request.ts";
import type { UserSearch } from "../subject/user-search.ts";
import { StoreItems } from "./store-items.ts";
import { mayRead } from "../model/reads.ts";
import { folderOf } from "../model/names.ts";

/** Returns the user's items, also those in such a store. `all` may read every context. */
export async function planItems(
  search: UserSearch,
  plans: readonly Plan[],
  all: ErasurePort,
): Promise<Part[]> {
  const { port, request } = search;
  const readable = await new StoreItems(search, plans).plan();
  const stores = [...usualStoresOf(request, plans), ...plans.flatMap(({ id }) => adkUserPrefixOf(id) ?? [])];
  if (!takesRelated(request) || stores.every((id) => port.may({ verb: "read", id, isPrefix: true })))
    return readable;
  const unrestricted = { ...search, port: all, notices: new Set<string>() };
  const parts = await new StoreItems({ ...unrestricted, stays: new Stays(unrestricted, []) }, plans).plan();
  const isInStore = (id: string): boolean => stores.some((store) => id.startsWith(store));
  return [...readable, ...parts.filter(({ contextId: id }) => !mayRead(port, id) && isInStore(id))];
}

/** Returns the prefixes that the stores beside the planned threads have by default. */
export function usualStoresOf(
  { prefix = "", namespaces = [] }: ErasureRequest,
  plans: readonly Plan[],
): string[] {
  const threads = plans.filter(({ source }) => source === "langgraph").map(({ id }) => folderOf(id));
  // Without a thread, only a declaration or the prefix shows that the application has a store.
  const hasStore = namespaces.length > 0 || prefix.includes("langgraph/");
  return [...new Set((threads.length === 0 && hasStore ? [prefix] : threads).map(usualStoreOf))];
}

function usualStoreOf(folder: string): string {
  return folder.replace(folder.includes("langgraph/") ? "langgraph/" : /[^/]*\/?$/, "langgraph-store/");
}
