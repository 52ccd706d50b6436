/**
 * Tells feedback from the other entries of its context. The context's id is not reserved, so an application may use it too.
 *
 * @module
 */

import { entryOf, erasureIn, isTombstone } from "../../core/erasure.ts";
import { limits } from "../../core/limits.ts";
import { getDefaults, type LedgerApi } from "../../record/ledger/ledger-api.ts";
import type { StoredEntry } from "../../record/ledger/store-port.ts";
import { feedbackKey } from "./contexts.ts";

type Reader = Pick<LedgerApi, "get">;

export async function hasForeignEntries(ledger: Reader, contextId: string): Promise<boolean> {
  for await (const stored of storedEntries(ledger, contextId, ""))
    if (!isTombstone(stored) && entryOf(stored)?.key !== feedbackKey && erasureIn(stored) === undefined)
      return true;
  return false;
}

/** Returns the sequences of the feedback that is not erased, and not newer than `untilNs`. */
export async function feedbackSequences(
  ledger: Reader,
  contextId: string,
  untilNs?: bigint,
): Promise<bigint[]> {
  const sequences: bigint[] = [];
  for await (const stored of storedEntries(ledger, contextId, feedbackKey))
    if (untilNs === undefined || (entryOf(stored)?.appendedAtNs ?? 0n) <= untilNs)
      sequences.push(BigInt(stored.sequence));
  return sequences;
}

async function* storedEntries(
  ledger: Reader,
  contextId: string,
  key: string,
): AsyncGenerator<StoredEntry, void> {
  const request = { ...getDefaults, contextId, key, maxBytes: limits.readPageBytes };
  let afterSequence = 0n;
  for (;;) {
    const { entries, latestSequence } = await ledger.get({ ...request, afterSequence });
    yield* entries;
    afterSequence = BigInt(entries.at(-1)?.sequence ?? latestSequence);
    if (afterSequence >= latestSequence) return;
  }
}
