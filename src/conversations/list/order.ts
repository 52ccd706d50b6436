/**
 * The orders of the list of conversations.
 *
 * @module
 */

import type { RowOrder, RowPosition } from "../../catalog/catalog-store.ts";
import { totalTokensOf } from "../../catalog/line.ts";
import { compareCodePoints } from "../../core/entry.ts";
import type { ConversationSummary } from "../../gen/converge/ledger/v1/conversations_pb.ts";

export const ordersBySort: ReadonlyMap<string, RowOrder> = new Map([
  ["changed", "updatedAtNs"],
  ["time", "lastMs"],
  ["duration", "durationMs"],
  ["tokens", "tokens"],
]);

const ranks: Readonly<Record<RowOrder, (summary: ConversationSummary) => bigint>> = {
  id: () => 0n,
  updatedAtNs: ({ updatedAtNs }) => updatedAtNs,
  lastMs: ({ endedAtNs }) => endedAtNs / 1_000_000n,
  durationMs: ({ durationMs = 0 }) => BigInt(durationMs),
  tokens: (summary) => BigInt(totalTokensOf(summary)),
};

/** Is less than the id of any context. */
export const lowestId = "\0";

export function positionIn(order: RowOrder, summary: ConversationSummary): RowPosition {
  return { id: summary.id, rank: ranks[order](summary) };
}

/** Returns the position after all conversations of a rank. */
export function endOfRank(rank: bigint): RowPosition {
  return { id: lowestId, rank };
}

function comparePositions(order: RowOrder, a: RowPosition, b: RowPosition): number {
  if (order === "id") return compareCodePoints(a.id, b.id);
  if (a.rank === b.rank) return compareCodePoints(b.id, a.id);
  return a.rank > b.rank ? -1 : 1;
}

/** Undefined stands for the beginning of the list. */
export function comesAfter(order: RowOrder, position: RowPosition, other: RowPosition | undefined): boolean {
  return other === undefined || comparePositions(order, position, other) > 0;
}
