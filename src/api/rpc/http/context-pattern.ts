/**
 * Tells a pattern such as `agents/*` from an id that ends with a star, by the contexts that the caller may read.
 *
 * @module
 */

import { patternPrefix, patternRefusal } from "../../../core/context-pattern.ts";
import { LedgerError } from "../../../core/errors.ts";
import type { LedgerApi } from "../../../record/ledger/ledger-api.ts";

/** Returns how to read the contexts of a pattern, in printable ASCII, if no context has that very id and others match. */
export async function patternAdvice(ledger: LedgerApi, contextId: string): Promise<string | undefined> {
  const prefix = patternPrefix(contextId);
  if (prefix === undefined) return undefined;
  try {
    await ledger.describe(contextId);
    return undefined;
  } catch (error) {
    // The call that follows reports any other failure.
    if (!(error instanceof LedgerError) || error.code !== "NOT_FOUND") return undefined;
  }
  if (!(await hasContexts(ledger, prefix))) return undefined;
  return `list the contexts at /v1/contexts?prefix=${encodeURIComponent(prefix)} and read each, or follow them all at /v1/watch with that prefix, or read them all at /v1/entries`;
}

/** Throws NOT_FOUND for a pattern that stands for other contexts. */
export async function refusePattern(ledger: LedgerApi, contextId: string): Promise<void> {
  const advice = await patternAdvice(ledger, contextId);
  if (advice !== undefined) throw patternRefusal(contextId, advice);
}

/** Returns the prefix to list: without the star at its end, unless ids begin with that very text. */
export async function listedPrefix(ledger: LedgerApi, given: string): Promise<string> {
  const prefix = patternPrefix(given);
  return prefix === undefined || (await hasContexts(ledger, given)) ? given : prefix;
}

async function hasContexts(ledger: LedgerApi, prefix: string): Promise<boolean> {
  const { contexts } = await ledger.list({ prefix, startAfter: "", limit: 1 });
  return contexts.length > 0;
}
