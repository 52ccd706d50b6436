import type { EntryReference } from "../../core/causes.ts";
import type { Entry } from "../../core/entry.ts";
import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { decodeStored } from "./data-loss.ts";
import { getDefaults, type GetRequest, type LedgerApi } from "./ledger-api.ts";

export interface HashedEntry {
  readonly entry: Entry;
  readonly contentHash: Uint8Array;
}

/** Returns undefined if there is no such entry, or if no context can have the id. Rejects with LedgerError. */
export async function readEntry(
  ledger: Pick<LedgerApi, "get">,
  { contextId, sequence }: EntryReference,
  how: Pick<GetRequest, "holder" | "hold">,
  signal?: AbortSignal,
): Promise<HashedEntry | undefined> {
  const range = { afterSequence: BigInt(sequence - 1), limit: 1, maxBytes: limits.entryWireBytesMax };
  try {
    const [stored] = (await ledger.get({ ...getDefaults, ...how, ...range, contextId }, signal)).entries;
    if (stored?.sequence !== sequence) return undefined;
    // A view would keep the whole entry in memory.
    return { entry: decodeStored(stored), contentHash: Uint8Array.from(stored.contentHash) };
  } catch (error) {
    if (
      error instanceof LedgerError &&
      error.facts.field === "context_id" &&
      error.code === "INVALID_ARGUMENT"
    )
      return undefined;
    throw error;
  }
}
