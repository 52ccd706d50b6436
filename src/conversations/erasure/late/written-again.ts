/**
 * Finds the places that have got a user's words again since an erasure, without the user's name.
 *
 * @module
 */

import { entryOf, erasureIn } from "../../../core/erasure.ts";
import { getDefaults, type LedgerApi } from "../../../ledger/ledger-api.ts";
import type { Lead } from "./mark.ts";

/** Tells if a lead must outlast the marks, because its context has entries that nothing else leads to. */
export async function isLeadNeeded(
  ledger: Pick<LedgerApi, "get">,
  { contextId, role }: Lead,
): Promise<boolean> {
  const [row] = (await ledger.get({ ...getDefaults, contextId, limit: 1, newestFirst: true, isCheck: true }))
    .entries;
  return (
    role !== "settled" &&
    row !== undefined &&
    entryOf(row)?.erased === undefined &&
    erasureIn(row)?.isWhole !== true
  );
}
