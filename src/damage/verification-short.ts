/**
 * A quick check of a context that fits into one page. It reports nothing: a context that does not pass gets a whole verification,
 * which names the damage.
 *
 * @module
 */

import { type Hasher, packHashes } from "../core/hasher.ts";
import { sameBytes } from "../core/same-bytes.ts";
import type { SignedHead, Store, StoredContext } from "../ledger/store-port.ts";
import { emptyFrontier, frontierRoot } from "../proofs/merkle/frontier.ts";
import { ErasureRecords } from "./erasure-records.ts";
import { checkKeys, type PageCost, pageCost, readRawPage } from "./verification-page.ts";
import { judgeRows, type Verdict, VerificationSums } from "./verification-rows.ts";

/**
 * Returns the cost of the check if the entries, their keys, the head and the signed root all agree, and undefined otherwise. The
 * context must have fewer entries than a stored subtree. Throws StoreError.
 */
export async function checkShort(
  { store, hasher }: { readonly store: Pick<Store, "read">; readonly hasher: Hasher },
  { contextId, head }: StoredContext,
  signed: SignedHead | undefined,
): Promise<PageCost | undefined> {
  const { log, latest } = head;
  const page = await readRawPage(store, { log, after: 0, through: latest });
  if (page.rows.length !== latest) return undefined;
  const verdicts = judgeRows(contextId, page.rows, hasher);
  const sums = new VerificationSums();
  let hasErased = false;
  for (const [index, { sequence, problem, content }] of verdicts.entries()) {
    if (sequence !== index + 1 || problem !== undefined || content === undefined) return undefined;
    hasErased ||= content.erased !== undefined;
    sums.add(content);
  }
  if (sums.problemOf(head) !== undefined) return undefined;
  if (signed !== undefined && !hasRoot(verdicts, signed, hasher)) return undefined;
  const keys = await checkKeys(store, log, verdicts);
  if (keys.misplaced.size > 0 || keys.unreadable !== undefined) return undefined;
  if (hasErased && (await new ErasureRecords(store, log).firstUnrecorded(verdicts)) !== undefined)
    return undefined;
  return pageCost(page, 0, keys);
}

function hasRoot(verdicts: readonly Verdict[], { size, root }: SignedHead, hasher: Hasher): boolean {
  if (size > verdicts.length) return false;
  const leaves = packHashes(verdicts.slice(0, size).map(({ stored }) => stored));
  return sameBytes(frontierRoot(hasher.extend(emptyFrontier, leaves, "rfc6962"), "rfc6962", hasher), root);
}
