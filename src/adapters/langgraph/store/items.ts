/**
 * Reads the current state of items.
 *
 * @module
 */

import type { Item } from "@langchain/langgraph-checkpoint";
import { type LedgerClient, type LedgerEntry, readFailure } from "../../../client/index.ts";
import { hasKind, itemKeyOf, itemKinds, type Located, stateKinds } from "./layout.ts";
import { createdNsOf } from "./version.ts";

/** Returns the newest item or deletion marker of a key. */
export async function stateOf(
  ledger: LedgerClient,
  context: string,
  key: string,
): Promise<LedgerEntry | undefined> {
  for await (const entry of newestStates(ledger, context, { key })) return entry;
  return undefined;
}

/** Returns undefined if the key has no item, or the item is deleted. */
export async function currentItem(
  ledger: LedgerClient,
  context: string,
  key: string,
): Promise<LedgerEntry | undefined> {
  const state = await stateOf(ledger, context, key);
  return state !== undefined && hasKind(state, itemKinds) ? state : undefined;
}

export async function hasItems(ledger: LedgerClient, context: string): Promise<boolean> {
  const deleted = new Set<string>();
  for await (const entry of newestStates(ledger, context, {})) {
    if (!hasKind(entry, itemKinds)) deleted.add(entry.key);
    else if (!deleted.has(entry.key)) return true;
  }
  return false;
}

export async function itemOf(
  ledger: LedgerClient,
  namespace: readonly string[],
  { context, entry }: Located,
): Promise<Item> {
  return {
    value: await ledger.read(context, entry).json(),
    key: itemKeyOf(entry),
    namespace: [...namespace],
    createdAt: new Date(Number(createdNsOf(entry) / 1_000_000n)),
    updatedAt: entry.time,
  };
}

/** Yields items and deletion markers, the newest first. The first entry mostly is enough, so pages begin small. */
async function* newestStates(
  ledger: LedgerClient,
  context: string,
  filter: { readonly key?: string },
): AsyncGenerator<LedgerEntry, void> {
  let range = {};
  for (let limit = 1; ; limit = Math.min(limit * 16, 4096)) {
    let count = 0;
    try {
      for await (const entry of ledger.get(context, { ...filter, ...range, limit, newestFirst: true })) {
        count += 1;
        range = { before: entry.sequence };
        if (hasKind(entry, stateKinds)) yield entry;
      }
    } catch (error) {
      if (readFailure(error).reason !== "CONTEXT_NOT_FOUND") throw error;
    }
    if (count < limit) return;
  }
}
