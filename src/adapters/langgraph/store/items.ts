/**
 * Reads the current state of items.
 *
 * @module
 */

import type { Item } from "@langchain/langgraph-checkpoint";
import type { LedgerClient, LedgerEntry } from "../../../client/index.ts";
import { parseUnrounded } from "../../../client/long-numbers.ts";
import { quote } from "../../../core/errors.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { readBackwards } from "../../backwards.ts";
import { isObject } from "../../json.ts";
import { isExpired } from "./expiry.ts";
import { hasKind, itemKeyOf, itemKinds, type Located, stateKinds } from "./layout.ts";
import { createdNsOf, updatedNsOf } from "./times.ts";

export async function newestOf(
  ledger: LedgerClient,
  context: string,
  key: string,
  kinds: readonly string[],
): Promise<LedgerEntry | undefined> {
  for await (const entry of readBackwards(ledger, context, { key }, 1))
    if (hasKind(entry, kinds)) return entry;
  return undefined;
}

/** Returns undefined if the key has no item, or the item is deleted. */
export async function currentItem(
  ledger: LedgerClient,
  context: string,
  key: string,
): Promise<LedgerEntry | undefined> {
  const state = await newestOf(ledger, context, key, stateKinds);
  return state !== undefined && hasKind(state, itemKinds) ? state : undefined;
}

export async function hasItems(ledger: LedgerClient, context: string): Promise<boolean> {
  const gone = new Set<string>();
  for await (const entry of readBackwards(ledger, context, {}, 1)) {
    if (!hasKind(entry, stateKinds) || gone.has(entry.key)) continue;
    if (hasKind(entry, itemKinds) && !(await isExpired(ledger, { context, entry }))) return true;
    gone.add(entry.key);
  }
  return false;
}

export async function valueOf(ledger: LedgerClient, { context, entry }: Located): Promise<Item["value"]> {
  const json = await ledger.read(context, entry).text();
  const value = unlessThrown(() => parseUnrounded(json));
  if (isObject(value)) return value;
  throw new TypeError(
    `the item ${quote(itemKeyOf(entry))} of ${quote(context)} is no readable JSON object: put or delete it`,
  );
}

export async function itemOf(
  ledger: LedgerClient,
  namespace: readonly string[],
  { context, entry }: Located,
): Promise<Item> {
  return {
    value: await valueOf(ledger, { context, entry }),
    key: itemKeyOf(entry),
    namespace: [...namespace],
    createdAt: new Date(Number(createdNsOf(entry) / 1_000_000n)),
    updatedAt: new Date(Number(updatedNsOf(entry) / 1_000_000n)),
  };
}
