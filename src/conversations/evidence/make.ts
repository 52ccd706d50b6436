/**
 * Makes the evidence of a conversation, for the command line and the console.
 *
 * @module
 */

import { treeOf } from "../../client/chain.ts";
import type { LedgerClient } from "../../client/ledger-client.ts";
import { type ProveOptions, twoStepEvidence } from "../../client/when-cosigned.ts";
import { ByteWriter } from "../../core/byte-writer.ts";
import { sortMetadata, writeRecord } from "../../core/entry.ts";
import { quote } from "../../core/errors.ts";
import type { Hasher } from "../../core/hasher.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import { clientPort } from "../client-port.ts";
import type { ConversationPort } from "../conversation.ts";
import { sizeOf } from "../entry-size.ts";
import { conversationIdOf, membersOf } from "../members.ts";
import { checkFileLimit, type EntryLine, formatConversationFile } from "./file.ts";
import { erasuresOf, openConversation, type ProvenConversation, type SignedContext } from "./open.ts";
import { pageOf } from "./page.ts";

export interface MadeConversation extends ProvenConversation {
  /** The file. */
  readonly text: string;
  /** The keys that have signed, as the server names them. The file is verified with them. */
  readonly keys: readonly string[];
}

type Client = Pick<LedgerClient, "get" | "list" | "integrity">;

interface Signed {
  readonly made: Awaited<ReturnType<typeof twoStepEvidence>>;
  readonly entries: readonly Entry[];
}

/** Takes any context of the conversation. A part that the caller may not read is `missing`. */
export async function proveConversation(
  client: Client,
  contextId: string,
  options: ProveOptions,
): Promise<MadeConversation> {
  const signed = new Map<string, Signed>();
  const port = signingPort(client, signed, options);
  const id = await conversationIdOf(port, contextId);
  if (id === undefined)
    throw new Error(
      `${quote(contextId)} is not a conversation, or all of it is erased; "converge-ledger conversations" lists them`,
    );
  const members = await membersOf(port, id, { marksWithheld: true });
  const included = members.flatMap((member) => signed.get(member.contextId) ?? []);
  const contexts = included.map((each) => linesOf(each, options.hasher));
  const proven = await openConversation(contexts, options.hasher);
  const text = formatConversationFile({ page: pageOf(proven), contexts });
  return { ...proven, text, keys: [...new Set(included.flatMap(({ made }) => made.keys))] };
}

/** Has each context signed when it is first read, and ends it at the signed size. So members follow from signed entries alone. */
function signingPort(client: Client, signed: Map<string, Signed>, options: ProveOptions): ConversationPort {
  const { signal = new AbortController().signal } = options;
  const onUnanswered = (nodes: readonly string[]): never => {
    throw new Error(`${nodes.join(", ")} did not answer, and may have parts of the conversation; try again`);
  };
  const live = clientPort(client, { signal, onUnanswered });
  const used = { entries: 0, bytes: 0 };
  const readOn = async (contextId: string, entries: Entry[], size: number): Promise<void> => {
    for await (const entry of live.entries(contextId, BigInt(entries.length))) {
      checkFileLimit("entries", (used.entries += 1));
      checkFileLimit("bytes", (used.bytes += (sizeOf(entry) * 4) / 3));
      if (entries.push(entry) === size) return;
    }
  };
  const sign = async (contextId: string): Promise<readonly Entry[]> => {
    const entries: Entry[] = [];
    await readOn(contextId, entries, Infinity);
    const last = entries.at(-1);
    if (last === undefined) return entries;
    checkFileLimit("contexts", signed.size + 1);
    const made = await twoStepEvidence({ client, signal }, { contextId, sequence: last.sequence }, options);
    const { size } = treeOf(made.proven);
    if (size > entries.length) await readOn(contextId, entries, size);
    signed.set(contextId, { made, entries });
    return entries;
  };
  return {
    contexts: (prefix) => live.contexts(prefix),
    async *entries(contextId, after) {
      yield* (signed.get(contextId)?.entries ?? (await sign(contextId))).slice(Number(after));
    },
  };
}

/** Leaves out the contents of erased entries too that the server has not removed yet. */
function linesOf({ made: { text, proven }, entries }: Signed, hasher: Hasher): SignedContext {
  const { contextId } = proven.subject.record;
  const erasures = erasuresOf(entries);
  const lines = entries.map((entry, index): EntryLine => {
    if ((entry.erased ?? erasures[index]) !== undefined) return { erased: entry.contentHash };
    const metadata = sortMetadata(Object.entries(entry.metadata));
    const writer = new ByteWriter(512);
    writeRecord(writer, contextId, { ...entry, sequence: index + 1, metadata }, hasher.sha256(entry.payload));
    return { record: writer.copy(), payload: entry.payload };
  });
  return { evidence: text, entries: lines, proven };
}
