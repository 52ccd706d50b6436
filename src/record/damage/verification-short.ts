/**
 * A quick check of contexts that fit into one page each. It reports nothing: a context that does not pass gets a whole verification,
 * which names the damage.
 *
 * @module
 */

import { type Hasher, packHashes } from "../../core/hasher.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { type MayReadTogether, readTogether } from "./read-together.ts";
import type { SignedHead, Store, StoredContext } from "../ledger/store-port.ts";
import { emptyFrontier, frontierRoot } from "../../core/merkle/frontier.ts";
import { ErasureRecords } from "./erasure-records.ts";
import { checkKeys, type PageCost, pageCost, type RawPage, readRawPage } from "./verification-page.ts";
import { judgeRows, type Verdict, VerificationSums } from "./verification-rows.ts";

export interface ShortContext extends StoredContext {
  readonly signed: SignedHead | undefined;
}

type ShortStore = Pick<Store, "read"> & MayReadTogether;

/**
 * Returns the cost of the check for each context whose entries, keys, head and signed root all agree, by its id. Each must have fewer
 * entries than a stored subtree. Throws StoreError.
 */
export async function checkShort(
  { store, hasher }: { readonly store: ShortStore; readonly hasher: Hasher },
  contexts: readonly ShortContext[],
): Promise<Map<string, PageCost>> {
  const pages = await readTogether(
    store,
    contexts.map(
      ({ head: { log, latest } }) =>
        () =>
          readRawPage(store, { log, after: 0, through: latest }),
    ),
  );
  const costs = new Map<string, PageCost>();
  const keyChecks = contexts.flatMap((context, index) => {
    const page = pages[index] as RawPage;
    const verdicts = intactVerdicts(context, page, hasher);
    if (verdicts === undefined) return [];
    return async (): Promise<void> => {
      const cost = await costIfFound(store, context.head.log, page, verdicts);
      if (cost !== undefined) costs.set(context.contextId, cost);
    };
  });
  await readTogether(store, keyChecks);
  return costs;
}

/** Returns undefined unless the entries, the head and the signed root agree. */
function intactVerdicts(
  { contextId, head, signed }: ShortContext,
  { rows }: RawPage,
  hasher: Hasher,
): Verdict[] | undefined {
  if (rows.length !== head.latest) return undefined;
  const verdicts = judgeRows(contextId, rows, hasher);
  const sums = new VerificationSums();
  for (const [index, { sequence, problem, content }] of verdicts.entries()) {
    if (sequence !== index + 1 || problem !== undefined || content === undefined) return undefined;
    sums.add(content);
  }
  if (sums.problemOf(head) !== undefined) return undefined;
  return signed === undefined || hasRoot(verdicts, signed, hasher) ? verdicts : undefined;
}

/** Returns undefined unless each entry is found under its key, and each erased one has its record. */
async function costIfFound(
  store: ShortStore,
  log: number,
  page: RawPage,
  verdicts: readonly Verdict[],
): Promise<PageCost | undefined> {
  const keys = await checkKeys(store, log, verdicts);
  if (keys.misplaced.size > 0 || keys.unreadable !== undefined) return undefined;
  const hasErased = verdicts.some(({ content }) => content?.erased !== undefined);
  if (hasErased && (await new ErasureRecords(store, log).firstUnrecorded(verdicts)) !== undefined)
    return undefined;
  return pageCost(page, 0, keys);
}

function hasRoot(verdicts: readonly Verdict[], { size, root }: SignedHead, hasher: Hasher): boolean {
  if (size > verdicts.length) return false;
  const leaves = packHashes(verdicts.slice(0, size).map(({ stored }) => stored));
  return sameBytes(frontierRoot(hasher.extend(emptyFrontier, leaves, "rfc6962"), "rfc6962", hasher), root);
}
