/**
 * Counts the chats of the whole ledger in a period by the columns of the catalog. Only the rows that these leave open are read.
 *
 * @module
 */

import type { CatalogView } from "../../indexes/catalog/catalog-port.ts";
import { rowFlags, type RowGroup } from "../../record/store/catalog-store.ts";
import { limits } from "../../core/limits.ts";
import { needsRows, type Question } from "../list/question.ts";
import type { ChatCounter } from "./chat-counter.ts";
import { type Counts, countsOf } from "./subsets.ts";

/** A prefix or the caller's rights may divide a chat. */
export function needsOnlyColumns({ readsAll }: CatalogView, question: Question): boolean {
  const { prefix, joinTwins, sinceNs, untilNs } = question;
  return readsAll && prefix === "" && joinTwins && sinceNs === 0n && untilNs === 0n && !needsRows(question);
}

/** Counts among the rows with the flags. */
export async function countByColumns(
  view: CatalogView,
  counter: ChatCounter,
  question: Question,
  flags: number,
): Promise<Counts> {
  const limit = limits.conversationsTalliedMax;
  const { firstMs = 0, lastMs = Number.MAX_SAFE_INTEGER } = question.during ?? {};
  // Traces without messages have the time 0, and may be far more than the chats.
  const groups = await view.tally({ flags, during: { firstMs: Math.max(1, firstMs), lastMs }, limit });
  let isCut = rowCountOf(groups) >= limit;
  if (!isCut && question.during === undefined) {
    const timeless = await view.tally({
      flags: flags | rowFlags.unsure,
      during: { firstMs: 0, lastMs: 0 },
      limit,
    });
    groups.push(...timeless);
    isCut = rowCountOf(timeless) >= limit;
  }
  const sure = groups.filter((group) => group.unsureId === undefined && !(group.flags & rowFlags.unlisted));
  const unsureIds = [...new Set(groups.flatMap(({ unsureId }) => unsureId ?? []))];
  // A lower bound can do without a few of them.
  const isNegligible = isCut && unsureIds.length < rowCountOf(sure);
  const read = isNegligible ? [] : await counter.groupsOf(unsureIds, question);
  return countsOf([...sure, ...read.filter((group) => (group.flags & flags) === flags)], isCut);
}

function rowCountOf(groups: readonly RowGroup[]): number {
  return groups.reduce((rows, { count }) => rows + count, 0);
}
