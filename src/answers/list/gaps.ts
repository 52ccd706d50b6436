/**
 * The failures after which a list goes on, and names a gap.
 *
 * @module
 */

import { LedgerError, quote } from "../../core/errors.ts";
import type { ReadingCall } from "../../readers/ledger-port.ts";

export function undecidedText(id: string, problem: string): string {
  return `${quote(id)} may be a conversation that belongs in the list: ${problem}`;
}

/** Throws unless the list can go on after the failure, as after that of one node. */
export function gapTextOf(call: ReadingCall, error: unknown): string {
  throwIfFatal(call, error);
  if (error instanceof LedgerError) return error.message;
  throw error;
}

export function throwIfFatal({ signal }: ReadingCall, error: unknown): void {
  signal?.throwIfAborted();
  if (!(error instanceof LedgerError)) return;
  if (error.code === "UNAUTHENTICATED" || error.facts.reason === "OVERLOADED") throw error;
}
