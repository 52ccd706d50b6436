import { create } from "@bufbuild/protobuf";
import { limits } from "../core/limits.ts";
import type { Holder } from "../core/shared-pool.ts";
import { EntrySchema } from "../gen/converge/context/v1/context_pb.ts";
import { decodeStored } from "../ledger/data-loss.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import { type ConversationPort, type PortOptions, sampleEntries } from "./conversation.ts";

const pageBytes = 256 * 1024;

export interface LedgerPortOptions extends PortOptions {
  readonly holder?: Holder | undefined;
}

export function ledgerPort(
  ledger: Pick<LedgerApi, "get" | "list">,
  { signal, onUnanswered, holder }: LedgerPortOptions = {},
): ConversationPort {
  return {
    async *entries(contextId, afterSequence) {
      const range = { contextId, key: "", afterSequence, minSequence: 0n, maxBytes: pageBytes, holder };
      let next: { limit: number; resumeToken: Uint8Array } = {
        limit: sampleEntries,
        resumeToken: new Uint8Array(0),
      };
      for (;;) {
        signal?.throwIfAborted();
        const { entries, more, resumeToken } = await ledger.get({ ...range, ...next }, signal);
        for (const stored of entries) {
          const { sequence, metadata, ...fields } = decodeStored(stored);
          yield create(EntrySchema, {
            ...fields,
            sequence: BigInt(sequence),
            metadata: Object.fromEntries(metadata),
            contentHash: stored.contentHash,
          });
        }
        if (!more && entries.length < next.limit) return;
        next = { limit: limits.readPageEntries, resumeToken };
      }
    },
    async *contexts(prefix) {
      for (let startAfter: string | undefined = ""; startAfter !== undefined;) {
        signal?.throwIfAborted();
        const {
          contexts,
          more,
          unanswered = [],
        } = await ledger.list({ prefix, startAfter, limit: limits.listContextsMax });
        if (unanswered.length > 0) onUnanswered?.(unanswered);
        for (const { contextId } of contexts) yield contextId;
        startAfter = more ? contexts.at(-1)?.contextId : undefined;
      }
    },
  };
}
