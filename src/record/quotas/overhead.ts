/**
 * Estimates of what takes disk beside the contents of entries. Erasure frees none of it.
 *
 * @module
 */

import { utf8Length } from "../../core/utf8.ts";
import type { ContextInfo } from "../ledger/ledger-api.ts";
import { type Amount, nothing } from "./amount.ts";

/** The id, times and hash of an entry, or its tombstone. */
const rowBytes = 128;
/** The head and the signed head of a context, and their places in indexes. */
const contextBytes = 256;
/** How often the tables and indexes hold the id of a context, with the unused room of their pages. */
const idCopies = 8;
/** The row, key and metadata of a record of the server. */
const recordRowBytes = 256;

/** Each entry may give the log of logs a leaf, which has the id of the context. */
function entryOverhead(contextId: string): number {
  return rowBytes + utf8Length(contextId);
}

/** Returns the cost of entries that have these sizes. */
export function entriesCost(contextId: string, sizes: readonly number[]): Amount {
  const bytes = sizes.reduce((sum, size) => sum + size, 0);
  return { entries: sizes.length, bytes, contexts: 0, overhead: sizes.length * entryOverhead(contextId) };
}

/** Returns the cost of a context without its entries. */
export function contextCost(contextId: string): Amount {
  return { ...nothing, contexts: 1, overhead: contextBytes + idCopies * utf8Length(contextId) };
}

export function recordCost(payloadBytes: number): Amount {
  return { ...nothing, overhead: recordRowBytes + payloadBytes };
}

/** A claim, and the refund of its rest. */
export const claimCost: Amount = recordCost(256);

/** Returns what a context holds. Of one that is erased as a whole, the records are overhead. */
export function storedAmount({ contextId, head: { latest, bytes }, hiddenAt = 0 }: ContextInfo): Amount {
  const overhead = contextCost(contextId).overhead + latest * entryOverhead(contextId);
  if (hiddenAt >= latest) return { ...nothing, contexts: 1, overhead: overhead + bytes };
  return { entries: latest - hiddenAt, bytes, contexts: 1, overhead };
}
