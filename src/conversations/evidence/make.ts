/**
 * Makes the evidence of a conversation, for the command line and the console.
 *
 * @module
 */

import { treeOf } from "../../client/chain.ts";
import { inBatches } from "../../client/chain-reader.ts";
import type { MadeEvidence } from "../../client/make-evidence.ts";
import type { LedgerClient } from "../../client/ledger-client.ts";
import { type ProveOptions, twoStepEvidence } from "../../client/when-cosigned.ts";
import { recordOf, sortMetadata } from "../../core/entry.ts";
import type { Hasher } from "../../core/hasher.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import { clientPort } from "../client-port.ts";
import type { ConversationPort } from "../conversation.ts";
import { sizeOf } from "../entry-size.ts";
import { conversationIdOf, membersOf, noConversation } from "../members.ts";
import { checkFileLimit, type EntryLine, formatConversationFile } from "./file.ts";
import { erasuresOf, openConversation, type ProvenConversation, type SignedContext } from "./open.ts";
import { pageOf, pageVersion } from "./page.ts";

export interface MadeConversation extends ProvenConversation {
  /** The file. */
  readonly text: string;
  /** The keys that have signed, as the server names them. The file is verified with them. */
  readonly keys: readonly string[];
}

/** Takes any context of the conversation. A part that the caller may not read is `missing`. */
export async function proveConversation(
  client: Pick<LedgerClient, "get" | "list" | "integrity">,
  contextId: string,
  options: ProveOptions,
): Promise<MadeConversation> {
  const { hasher, signal = new AbortController().signal } = options;
  const onUnanswered = (nodes: readonly string[]): never => {
    throw new Error(`${nodes.join(", ")} did not answer, and may have parts of the conversation; try again`);
  };
  const live = clientPort(client, { signal, onUnanswered });
  const held = new Map<string, Entry[]>();
  const used = { entries: 0, bytes: 0 };
  const readOn = async (id: string, size: number): Promise<Entry[]> => {
    const entries = held.get(id) ?? [];
    for await (const entry of entries.length < size ? live.entries(id, BigInt(entries.length)) : []) {
      checkFileLimit("entries", (used.entries += 1));
      checkFileLimit("bytes", (used.bytes += (sizeOf(entry) * 4) / 3));
      if (entries.push(entry) === size) break;
    }
    held.set(id, entries);
    return entries;
  };
  const port: ConversationPort = {
    ...live,
    async *entries(id, after) {
      yield* (held.get(id) ?? (await readOn(id, Infinity))).slice(Number(after));
    },
  };
  const id = await conversationIdOf(port, contextId);
  if (id === undefined) throw noConversation(contextId);
  const signed = new Map<string, SignedContext & MadeEvidence>();
  const sign = async (member: string): Promise<void> => {
    const last = { contextId: member, sequence: held.get(member)?.at(-1)?.sequence ?? 0n };
    const made = await twoStepEvidence({ client, signal }, last, options);
    const entries = linesOf(member, await readOn(member, treeOf(made.proven).size), hasher);
    signed.set(member, { ...made, evidence: made.text, entries });
  };
  // A context may grow until it is signed, and then name further members.
  for (;;) {
    const members = await membersOf(port, id, { marksWithheld: true });
    const ids = members.map((member) => member.contextId).filter((each) => held.get(each)?.length);
    checkFileLimit("contexts", ids.length);
    const contexts = ids.flatMap((each) => signed.get(each) ?? []);
    if (contexts.length === ids.length) {
      const proven = await openConversation(contexts, hasher);
      const text = formatConversationFile({ page: pageOf(proven), version: pageVersion, contexts });
      return { ...proven, text, keys: [...new Set(contexts.flatMap(({ keys }) => keys))] };
    }
    await inBatches([...new Set(ids).difference(signed)], sign);
  }
}

/** Leaves out the contents of erased entries too that the server has not removed yet. */
function linesOf(contextId: string, entries: readonly Entry[], hasher: Hasher): EntryLine[] {
  const erasures = erasuresOf(entries);
  return entries.map((entry, index) => {
    if ((entry.erased ?? erasures[index]) !== undefined) return { erased: entry.contentHash };
    const metadata = sortMetadata(Object.entries(entry.metadata));
    const record = recordOf(contextId, { ...entry, sequence: index + 1, metadata }, hasher);
    return { record, payload: entry.payload };
  });
}
