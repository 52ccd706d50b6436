import { refused } from "../../core/reasons.ts";
import { assert } from "../../core/assert.ts";
import { LedgerError } from "../../core/errors.ts";
import type { AppendInput } from "../../core/validate.ts";
import type { Appended, Receipt } from "../../record/ledger/append-unit.ts";
import type { Inclusion } from "../../record/proofs/integrity.ts";
import type { AppendTerms, LedgerApi } from "../../record/ledger/ledger-api.ts";

/** An entry as its client is told of it, or what is told of one. */
export type Acknowledged<Entry extends Receipt = Appended> = Entry & {
  /** Set if it was asked for. */
  readonly inclusion?: Inclusion;
};

/** Where the entries of one append are. */
export interface Durability {
  readonly copies: number;
  readonly holders: number;
}

/** What a request says about all of its entries. */
export interface AppendCall {
  readonly contextId: string;
  readonly proof: boolean;
  readonly salt: boolean;
  readonly minCopies?: number;
}

/** Appends one entry, and adds its proof if the request asks for that. */
export function appendOne(
  ledger: LedgerApi,
  call: AppendCall,
  input: AppendInput,
  timeoutMs?: number,
): Promise<Acknowledged> {
  const appending = ledger.append(call.contextId, input, termsOf(call, timeoutMs));
  if (!call.proof) return appending;
  return appending.then(async (one) => (await withProofs(ledger, call, [one]))[0] as Acknowledged);
}

/** Appends a batch, and adds its proofs if the request asks for that. */
export function appendAll(
  ledger: LedgerApi,
  call: AppendCall,
  inputs: readonly AppendInput[],
  timeoutMs?: number,
): Promise<readonly Acknowledged<Receipt>[]> {
  const appending = ledger.appendBatch(call.contextId, inputs, termsOf(call, timeoutMs));
  return call.proof ? appending.then((appended) => withProofs(ledger, call, appended)) : appending;
}

function termsOf({ proof, salt, minCopies = 0 }: AppendCall, timeoutMs: number | undefined): AppendTerms {
  // Released verifying clients refuse metadata that they did not send.
  return { minCopies, salt: salt || !proof, timeoutMs };
}

/** Returns what is true of all entries of a batch: the least of their copies. */
export function leastOf(entries: readonly Durability[]): Durability {
  let least = entries[0];
  for (const entry of entries) if (least === undefined || entry.copies < least.copies) least = entry;
  return least ?? { copies: 1, holders: 1 };
}

/**
 * Adds their proofs to entries that are on disk. If that fails they are on disk all the same: a retry with the same idempotency key
 * is answered with the same proof.
 */
async function withProofs<Entry extends Receipt>(
  ledger: LedgerApi,
  { contextId }: AppendCall,
  appended: readonly Entry[],
): Promise<Acknowledged<Entry>[]> {
  const inclusions = await Promise.try(() => ledger.prove(contextId, appended)).catch((error: unknown) => {
    throw afterAppend(error);
  });
  return appended.map((one, index) => {
    const inclusion = inclusions[index];
    assert(inclusion?.size === one.sequence, "an acknowledged entry is proved in the tree that ends with it");
    return { ...one, inclusion };
  });
}

/** Reasons of what passes tell the client of an append that nothing was written: they cannot stand here. */
function afterAppend(error: unknown): unknown {
  if (!(error instanceof LedgerError)) return error;
  const { code, facts } = error;
  if (code !== "UNAVAILABLE" && code !== "RESOURCE_EXHAUSTED") return error;
  const text = `what was appended is written, and cannot be proved now (${facts.reason})`;
  return refused(
    "OUTCOME_UNKNOWN",
    text,
    { remedy: "try again with the same idempotency_key", retryAfterMs: facts.retryAfterMs ?? 200 },
    { cause: error },
  );
}
