/**
 * An interrupted `put` leaves parts without the entry that has their key and metadata. Nothing tells whose they are, so where they may
 * be the user's, they stay and make the erasure incomplete.
 *
 * @module
 */

import { partListType } from "../../../core/split-values.ts";
import { typeName } from "../../../core/readable-payload.ts";
import { isPartEntry, partListIn } from "../../../readers/formats/split-value.ts";
import { usersIn } from "../model/conversation-users.ts";
import type { Plan } from "../model/chat.ts";
import { type Part, wholeContextsOf } from "../model/parts.ts";
import type { ErasurePort } from "../model/port.ts";
import { eraseCommandOf, rangesOf } from "../model/ranges.ts";
import { ownerOf } from "../model/reads.ts";
import { takesRelated } from "../model/request.ts";
import { ItemNamespaces } from "../stores/item-namespaces.ts";
import type { UserSearch } from "../subject/user-search.ts";

/** Looks in the namespaces in which the user's item would be erased, and in the chats that begin with such a value. */
export async function reportUnfinishedValues(
  search: UserSearch,
  plans: readonly Plan[],
  items: readonly Part[],
): Promise<void> {
  const { port, request, planned } = search;
  const namespaces = new ItemNamespaces(search, plans);
  const erased = wholeContextsOf(items);
  const isNamespace = (contextId: string): boolean => contextId.endsWith("/");
  const isWanted = (contextId: string, sequence: number): boolean =>
    isNamespace(contextId)
      ? takesRelated(request) && !erased.has(contextId) && namespaces.mayHaveItem(contextId)
      : request.onlyTraces !== true &&
        sequence <= 1 &&
        contextId.startsWith(request.prefix ?? "") &&
        !planned.has(contextId);
  const partsKeys = new Map<string, Set<string>>();
  for await (const { contextId, entry } of port.firstParts(isWanted))
    if (isPartEntry(entry) && isWanted(contextId, Number(entry.sequence)))
      partsKeys.getOrInsert(contextId, new Set()).add(entry.key);

  for (const [contextId, keys] of partsKeys) {
    for await (const { entry } of port.scan({
      context: contextId,
      where: { [`meta.${typeName}`]: partListType },
    }))
      keys.delete(partListIn(entry)?.partsKey ?? "");
    if (keys.size === 0) continue;
    if (
      await (isNamespace(contextId) ? namespaces.canHaveItem(contextId) : isChatWithoutUser(port, contextId))
    )
      for (const key of keys) await addGaps(port, contextId, key);
  }
}

async function isChatWithoutUser(port: ErasurePort, contextId: string): Promise<boolean> {
  const owner = await ownerOf(port, contextId);
  return owner !== undefined && (await usersIn(port, owner)).length === 0;
}

async function addGaps(port: ErasurePort, contextId: string, partsKey: string): Promise<void> {
  const { size = 0n } = (await port.stateOf(contextId)) ?? {};
  for (const range of rangesOf(await port.sequencesOf(contextId, partsKey, size + 1n)))
    port.gaps.add(
      `${contextId} has parts of an unfinished put, which may be the user's; repeat the erasure, and if they are still unfinished: ${eraseCommandOf(contextId, range)}`,
    );
}
