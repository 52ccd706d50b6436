/**
 * Has the server sign each context of a conversation, and turns signed entries into the lines of a file.
 *
 * @module
 */

import { treeOf } from "../../client/chain.ts";
import { callsMax } from "../../client/chain-reader.ts";
import { inLanes } from "../../system/in-lanes.ts";
import type { LedgerClient } from "../../client/ledger-client.ts";
import type { MadeEvidence } from "../../client/make-evidence.ts";
import { type ProveOptions, twoStepEvidence } from "../../client/when-cosigned.ts";
import { recordOf, sortMetadata } from "../../core/entry.ts";
import type { Hasher } from "../../core/hasher.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import { attributeNamesOf, type ConversationPort, type Member } from "../../readers/conversation.ts";
import { checkFileLimit, type EntryLine } from "./file.ts";
import { erasuresOf } from "./open.ts";

export interface Signing extends ProveOptions {
  readonly client: Pick<LedgerClient, "get" | "list" | "integrity" | "halves" | "sealExtract" | "attributes">;
  readonly signal: AbortSignal;
}

export interface SignedMembers {
  /** In the order of the members. */
  readonly signed: ReadonlyMap<string, MadeEvidence>;
  /** Gives each member up to its signed size. */
  readonly port: ConversationPort;
}

/** `find` must read each member to its end. */
export async function signMembers<Found extends { readonly members: readonly Member[] }>(
  stored: ConversationPort,
  signing: Signing,
  find: (port: ConversationPort) => Promise<Found>,
): Promise<SignedMembers & { readonly found: Found }> {
  const signed = new Map<string, MadeEvidence>();
  const lastRead = new Map<string, bigint>();
  const signedSizeOf = (contextId: string): bigint | undefined => {
    const made = signed.get(contextId);
    return made && BigInt(treeOf(made.proven).size);
  };
  const port: ConversationPort = {
    attributeNames: (contextId) => attributeNamesOf(stored, contextId),
    contexts: (prefix) => stored.contexts(prefix),
    async *entries(contextId, after) {
      const size = signedSizeOf(contextId);
      for await (const entry of stored.entries(contextId, after)) {
        if (entry.sequence > (lastRead.get(contextId) ?? 0n)) lastRead.set(contextId, entry.sequence);
        yield entry;
        if (entry.sequence === size) return;
      }
    },
  };
  const sign = async (contextId: string): Promise<void> => {
    const last = { contextId, sequence: lastRead.get(contextId) ?? 0n };
    signed.set(contextId, await twoStepEvidence(signing, last, signing));
  };
  // A context may grow until it is signed, and then name further members.
  for (;;) {
    const found = await find(port);
    const ids = found.members.map(({ contextId }) => contextId).filter((id) => lastRead.has(id));
    checkFileLimit("contexts", ids.length);
    const unsigned = ids.filter((id) => !signed.has(id));
    await inLanes(unsigned, callsMax, sign);
    if (unsigned.every((id) => signedSizeOf(id) === lastRead.get(id)))
      return { found, port, signed: new Map(ids.map((id) => [id, signed.get(id) as MadeEvidence])) };
  }
}

/** Leaves out the contents of erased entries too that the server has not removed yet. */
export function linesOf(
  contextId: string,
  entries: readonly Entry[],
  hasher: Hasher,
  withheld?: ReadonlySet<bigint>,
): EntryLine[] {
  const erasures = erasuresOf(entries);
  return entries.map((entry, index) => {
    if (withheld?.has(entry.sequence) === true) return { withheld: entry.contentHash };
    if ((entry.erased ?? erasures[index]) !== undefined) return { erased: entry.contentHash };
    const metadata = sortMetadata(Object.entries(entry.metadata));
    const record = recordOf(contextId, { ...entry, sequence: index + 1, metadata }, hasher);
    return { record, payload: entry.payload };
  });
}
