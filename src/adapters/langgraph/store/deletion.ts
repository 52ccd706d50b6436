/**
 * Deletes an item: a marker hides it at once, then its versions are erased, and the marker last. A deletion that broke off is finished by
 * the next one.
 *
 * @module
 */

import { type LedgerClient, type LedgerEntry, partListOf, readFailure } from "../../../client/index.ts";
import { quote } from "../../../core/errors.ts";
import { inLanes } from "../../../system/in-lanes.ts";
import { callsMax } from "../../concurrently.ts";
import { unconfirmedIn } from "../../erase.ts";
import type { Range } from "../prune.ts";
import { newestOf } from "./items.ts";
import { allKinds, hasKind, kinds, type Located } from "./layout.ts";

const deleted = { reason: "the item was deleted from a LangGraph store" };
const expired = { reason: "the item expired in a LangGraph store" };

/** Returns a text for each node that has not confirmed an erasure. */
export async function deleteItem(
  ledger: LedgerClient,
  context: string,
  key: string,
  erases: boolean,
): Promise<string[]> {
  // A put that broke off may have left texts without their item.
  const newest = await newestOf(ledger, context, key, allKinds);
  if (newest === undefined) return [];
  const { sequence } = hasKind(newest, [kinds.deletion])
    ? newest
    : await ledger.put(context, key, {}, { metadata: { kind: kinds.deletion } });
  if (!erases) return [];
  try {
    return await eraseThrough(ledger, context, key, sequence, deleted);
  } catch (cause) {
    const { reason, message } = readFailure(cause);
    const remedy =
      reason === "SCOPE_MISSING"
        ? "delete it again with a token that may erase, or set the option erase to false"
        : "delete it again";
    throw new Error(
      `the item ${quote(key)} of ${quote(context)} is deleted, but its versions are not all erased (${message}): ${remedy}`,
      { cause },
    );
  }
}

/** Needs no marker, which could hide a concurrent put: the expired version hides the older ones, and goes last. */
export async function eraseExpired(ledger: LedgerClient, { context, entry }: Located): Promise<string[]> {
  const unconfirmed = await eraseThrough(ledger, context, entry.key, entry.sequence - 1n, expired);
  if (unconfirmed.length > 0) return unconfirmed;
  return unconfirmedIn(context, await ledger.eraseValue(context, entry.sequence, expired));
}

/** Entries after the marker belong to a later `put`, and stay. */
async function eraseThrough(
  ledger: LedgerClient,
  context: string,
  key: string,
  marker: bigint,
  options: { readonly reason: string },
): Promise<string[]> {
  const ranges: Range[] = [];
  const splitValues: LedgerEntry[] = [];
  for await (const entry of ledger.get(context, { key, before: marker + 1n })) {
    if (!hasKind(entry, allKinds)) continue;
    const last = ranges.at(-1);
    if (partListOf(entry) !== undefined) splitValues.push(entry);
    else if (last?.to === entry.sequence - 1n) last.to = entry.sequence;
    else ranges.push({ from: entry.sequence, to: entry.sequence });
  }
  // The newest version and the marker go last, so that no reader takes an older version for the current one.
  const newest = ranges.splice(-2);
  const answers = [
    ...(await inLanes(splitValues, callsMax, (entry) => ledger.eraseValue(context, entry, options))),
    ...(await inLanes(ranges, callsMax, (range) => ledger.erase(context, range, options))),
  ];
  for (const { from, to } of newest) {
    // The marker stays while a node may serve an older version.
    const last = to === marker && answers.some(({ pending }) => pending.length > 0) ? to - 1n : to;
    if (from <= last) answers.push(await ledger.erase(context, { from, to: last }, options));
  }
  return answers.flatMap((answer) => unconfirmedIn(context, answer));
}
