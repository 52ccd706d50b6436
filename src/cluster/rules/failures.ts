import { type ErrorFacts, LedgerError } from "../../core/errors.ts";

/** Returns the facts of an error that is about a context. */
export function ofContext(contextId: string): Pick<ErrorFacts, "field" | "value"> {
  return { field: "context_id", value: contextId.slice(0, 64) };
}

/** Tells if an error was given for one of these reasons. */
export function hasReason(error: unknown, ...reasons: readonly string[]): boolean {
  return error instanceof LedgerError && reasons.includes(error.facts.reason);
}

/** A process that has ended is found out by its port sooner than by gossip. */
export function isNobodyThere(error: unknown): boolean {
  for (let cause = error; cause instanceof Error; cause = cause.cause)
    if ((cause as NodeJS.ErrnoException).code === "ECONNREFUSED") return true;
  return false;
}
