/**
 * Readers go on without what the caller may not read, and expect that refusal as a LedgerError. So a port over a client translates
 * it, and keeps the call's own error as the cause.
 *
 * @module
 */

import { readFailure } from "../client/failure.ts";
import { LedgerError } from "../core/errors.ts";

/** Throws any other error as it is. */
export function translateDenial(error: unknown): never {
  const { code, reason, message } = readFailure(error);
  throw code === "PERMISSION_DENIED" ? new LedgerError(code, message, { reason }, { cause: error }) : error;
}

export async function* translatingDenial<Item>(items: AsyncIterable<Item>): AsyncGenerator<Item, void> {
  try {
    yield* items;
  } catch (error) {
    translateDenial(error);
  }
}
