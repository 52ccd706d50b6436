/**
 * The orders of the list of conversations.
 *
 * @module
 */

import type { RowOrder, RowPosition } from "../../record/store/catalog-store.ts";
import { totalTokensOf } from "../../indexes/catalog/line.ts";
import { compareCodePoints } from "../../core/entry.ts";
import type { ConversationSummary } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import type { Spend } from "../../gen/converge/ledger/v1/prices_pb.ts";

export type ListOrder = RowOrder | "cost";

export const ordersBySort: ReadonlyMap<string, ListOrder> = new Map([
  ["changed", "updatedAtNs"],
  ["time", "lastMs"],
  ["duration", "durationMs"],
  ["tokens", "tokens"],
  ["cost", "cost"],
]);

const ranks: Readonly<Record<ListOrder, (summary: ConversationSummary) => bigint>> = {
  id: () => 0n,
  updatedAtNs: ({ updatedAtNs }) => updatedAtNs,
  lastMs: ({ endedAtNs }) => endedAtNs / 1_000_000n,
  durationMs: ({ durationMs = 0 }) => BigInt(durationMs),
  tokens: (summary) => BigInt(totalTokensOf(summary)),
  cost: ({ spend }) => rankOfSpend(spend),
};

/** In billionths of a dollar, from 1 on. An unknown cost is 0. */
export function rankOfSpend(spend: Spend | undefined): bigint {
  const total = spend?.total ?? Number.NaN;
  return Number.isNaN(total) ? 0n : 1n + BigInt(Math.round(Math.min(Math.max(total, 0), 1e9) * 1e9));
}

/** Is less than the id of any context. */
export const lowestId = "\0";

export function positionIn(order: ListOrder, summary: ConversationSummary): RowPosition {
  return { id: summary.id, rank: ranks[order](summary) };
}

/** Returns the position after all conversations of a rank. */
export function endOfRank(rank: bigint): RowPosition {
  return { id: lowestId, rank };
}

function comparePositions(order: ListOrder, a: RowPosition, b: RowPosition): number {
  if (order === "id") return compareCodePoints(a.id, b.id);
  if (a.rank === b.rank) return compareCodePoints(b.id, a.id);
  return a.rank > b.rank ? -1 : 1;
}

/** Undefined stands for the beginning of the list. */
export function comesAfter(order: ListOrder, position: RowPosition, other: RowPosition | undefined): boolean {
  return other === undefined || comparePositions(order, position, other) > 0;
}
