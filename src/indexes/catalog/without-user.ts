/**
 * Counts the listed chats that name no user, by the keys of their rows.
 *
 * @module
 */

import type { CatalogStore } from "../../record/store/catalog-store.ts";
import { rangeOf, rangesOutside } from "./id-ranges.ts";
import type { Keys } from "./keys.ts";
import type { Rights } from "./rights.ts";

/** Takes a catalog that is fresh for the prefix. Returns undefined if the caller's rights divide a chat that matters. */
export async function countWithoutUser(
  store: CatalogStore,
  keys: Keys,
  rights: Rights,
  prefix: string,
): Promise<number | undefined> {
  const parts = rights.partsIn(prefix);
  const deciding = [...new Set(parts.map(({ id }) => keys.decidingFor(id)))];
  for (const unreadable of rangesOutside(rights.rangesIn("")))
    if ((await store.countRows(deciding, unreadable)) > 0) return undefined;
  const used = await store.usedKeys(keys.withoutUser(prefix));
  let count = 0;
  for (const part of parts) count += await store.countRows(used, rangeOf(part));
  return count;
}
