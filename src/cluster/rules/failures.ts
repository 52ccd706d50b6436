import { type ErrorFacts, LedgerError } from "../../core/errors.ts";

/** Returns the facts of an error that is about a context. */
export function ofContext(contextId: string): Pick<ErrorFacts, "field" | "value"> {
  return { field: "context_id", value: contextId.slice(0, 64) };
}

/** Tells if an error was given for one of these reasons. */
export function hasReason(error: unknown, ...reasons: readonly string[]): boolean {
  return error instanceof LedgerError && reasons.includes(error.facts.reason);
}
