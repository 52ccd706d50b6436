/**
 * The auditor's choice of one generation of a context. Each choice admits one origin at the witnesses, and so one history.
 *
 * @module
 */

import { LedgerError } from "../core/errors.ts";
import { beganAgain, parseHashedOrigin } from "../core/tlog/hashed-origin.ts";

/** One generation for every context, or generations by context id. `any` turns the check off. */
export type AcceptedGeneration = number | Readonly<Record<string, number>> | "any";

/** Throws GENERATION_NOT_ACCEPTED for a context that began again without being accepted, or is not in its accepted generation. */
export function checkGeneration(
  { contextId, generation, origin }: { contextId: string; generation: number; origin: string },
  choice: AcceptedGeneration = {},
): void {
  if (choice === "any") return;
  const accepted = typeof choice === "object" ? new Map(Object.entries(choice)).get(contextId) : choice;
  const notAccepted = (message: string, remedy: string): LedgerError =>
    new LedgerError("FAILED_PRECONDITION", message, {
      reason: "GENERATION_NOT_ACCEPTED",
      value: generation,
      remedy,
    });
  if (beganAgain(generation, origin)) {
    if (accepted === generation) return;
    throw notAccepted(
      `the context began again, as generation ${generation}`,
      `ask the operator which entries it lost, then verify with --accept-generation ${generation}, or CONTEXT@${generation} for one context of a chain`,
    );
  }
  // The key of a later generation can sign the superseded history again, but only under the first origin.
  const shown = parseHashedOrigin(origin)?.generation ?? generation;
  if (accepted !== undefined && accepted !== shown)
    throw notAccepted(
      `the evidence has the history of generation ${shown}, and generation ${accepted} is accepted: it may be a superseded history`,
      "accept a generation only for a context that began again; in a chain, name each with --accept-generation CONTEXT@N",
    );
}
