/**
 * Erases the feedback of a context that loses all its entries, as by an adapter's `delete_thread`.
 *
 * @module
 */

import { readFailure } from "../client/failure.ts";
import type { EraseEntries } from "../conversations/erasure/server-port.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import { feedbackContextsOf } from "./contexts.ts";

/** The scope to erase a context is enough for its feedback, so `ledger` is unguarded. */
export function withFeedbackErasure(
  eraseEntries: EraseEntries,
  ledger: Pick<LedgerApi, "describe">,
): EraseEntries {
  return async (pass, input, signal, onlyRecords) => {
    const result = await eraseEntries(pass, input, signal, onlyRecords);
    const reachesEnd = input.to === undefined || result.toSequence + 1n === result.recordSequence;
    if (result.fromSequence !== 1n || !reachesEnd) return result;
    for (const contextId of feedbackContextsOf(input.contextId, false, [])) {
      if (!(await exists(ledger, contextId))) continue;
      const { reason, idempotencyKey } = input;
      const whole = { contextId, from: undefined, to: undefined, reason, idempotencyKey };
      const { pending } = await eraseEntries(pass, whole, signal);
      result.pending.push(
        ...pending.filter(({ node }) => !result.pending.some((known) => known.node === node)),
      );
    }
    return result;
  };
}

async function exists(ledger: Pick<LedgerApi, "describe">, contextId: string): Promise<boolean> {
  try {
    await ledger.describe(contextId);
    return true;
  } catch (error) {
    if (readFailure(error).reason === "CONTEXT_NOT_FOUND") return false;
    throw error;
  }
}
