/**
 * Reads one stored context by itself, as far as that is possible: past damaged entries, and only its end if it is too large.
 *
 * @module
 */

import { LedgerError } from "../../core/errors.ts";
import { attributeNamesOf, type ConversationPort } from "../../readers/conversation.ts";
import type { Conversation as Contents } from "../../readers/formats/conversation-reader.ts";
import type { Format } from "../../readers/formats/recognise.ts";
import type { LedgerPort } from "../../readers/ledger-port.ts";
import { ContextReads } from "../../readers/read-context.ts";

export interface LoneReading {
  readonly contents: Contents;
  /** The entries up to this one were left out. */
  readonly after: bigint;
  readonly damaged: readonly bigint[];
  readonly keptBytes: number;
}

/** Reads the entries of the range, or the newest half of them, or of that, until the server's limits allow it. */
export async function readAlone(
  port: LedgerPort,
  contextId: string,
  format: Format,
  range: { readonly after: bigint; readonly through: bigint },
): Promise<LoneReading> {
  for (let { after } = range; ;) {
    const damaged = new Set<bigint>();
    const reads = new ContextReads(pastDamage(port, after, damaged), contextId, port.options);
    try {
      const { contents } = await reads.context(contextId, format, {});
      return { contents, after, damaged: [...damaged], keptBytes: reads.keptBytes };
    } catch (error) {
      if (
        !(error instanceof LedgerError && error.facts.reason === "CONVERSATION_TOO_LARGE") ||
        after >= range.through
      )
        throw error;
      port.release();
      const left = Math.min(Number(range.through - after), port.options.entries);
      after = range.through - BigInt(Math.floor(left / 2));
    }
  }
}

/** Returns a port without the entries up to `start`, which notes damaged entries and goes on after them. */
export function pastDamage(
  port: ConversationPort,
  start = 0n,
  damaged = new Set<bigint>(),
): ConversationPort {
  return {
    attributeNames: (contextId) => attributeNamesOf(port, contextId),
    contexts: (prefix) => port.contexts(prefix),
    async *entries(contextId, from) {
      for (let after = from > start ? from : start; ;) {
        try {
          return yield* port.entries(contextId, after);
        } catch (error) {
          const lost =
            error instanceof LedgerError && error.code === "DATA_LOSS" ? error.facts.sequence : undefined;
          if (lost === undefined || lost <= after) throw error;
          damaged.add((after = BigInt(lost)));
        }
      }
    },
  };
}
