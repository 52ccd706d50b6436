/**
 * Deletes an item: a marker hides it at once, then its versions are erased, and the marker last. A deletion that broke off is finished by
 * the next one.
 *
 * @module
 */

import { type LedgerClient, type LedgerEntry, partListOf, readFailure } from "../../../client/index.ts";
import { quote } from "../../text.ts";
import { concurrently } from "./concurrently.ts";
import { newestOf } from "./items.ts";
import { allKinds, hasKind, kinds } from "./layout.ts";

interface Range {
  readonly from: bigint;
  to: bigint;
}

const options = { reason: "the item was deleted from a LangGraph store" };

export async function deleteItem(
  ledger: LedgerClient,
  context: string,
  key: string,
  erases: boolean,
): Promise<void> {
  // A put that broke off may have left texts without their item.
  const newest = await newestOf(ledger, context, key, allKinds);
  if (newest === undefined) return;
  const { sequence } = hasKind(newest, [kinds.deletion])
    ? newest
    : await ledger.put(context, key, {}, { metadata: { kind: kinds.deletion } });
  if (!erases) return;
  try {
    await eraseThrough(ledger, context, key, sequence);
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

/** Entries after the marker belong to a later `put`, and stay. */
async function eraseThrough(
  ledger: LedgerClient,
  context: string,
  key: string,
  marker: bigint,
): Promise<void> {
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
    ...(await concurrently(splitValues, (entry) => ledger.eraseValue(context, entry, options))),
    ...(await concurrently(ranges, (range) => ledger.erase(context, range, options))),
  ];
  requireConfirmed(answers);
  for (const range of newest) requireConfirmed([await ledger.erase(context, range, options)]);
}

function requireConfirmed(answers: readonly Awaited<ReturnType<LedgerClient["eraseValue"]>>[]): void {
  const nodes = answers.flatMap(({ pending }) =>
    pending.map(({ node, why }) => `${node || "the server"}: ${why}`),
  );
  if (nodes.length > 0) throw new Error(`not confirmed by ${[...new Set(nodes)].join(", ")}`);
}
