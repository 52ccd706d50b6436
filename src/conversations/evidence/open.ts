/**
 * Checks the entries of a file against signed roots, and reads the conversation from them and from nothing else.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import type { ProvenEvidence } from "../../client/evidence.ts";
import { treeOf } from "../../client/chain.ts";
import { compareCodePoints } from "../../core/entry.ts";
import { type RecordedErasure, recordedErasure } from "../../core/erasure.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { type Hash, type Hasher, packHashes } from "../../core/hasher.ts";
import { refused } from "../../core/reasons.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { type Entry, EntrySchema } from "../../gen/converge/context/v1/context_pb.ts";
import type { ConversationMessage } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { emptyFrontier, frontierRoot } from "../../proofs/merkle/frontier.ts";
import { leafHash, parseEvidence, payloadFault } from "../../proofs/tlog/evidence.ts";
import { parseEntryRecord } from "../../proofs/tlog/records.ts";
import { parseNote } from "../../proofs/tlog/signed-note.ts";
import { signerName } from "../../proofs/tlog/verifier-key.ts";
import type { Conversation, ConversationPort } from "../conversation.ts";
import { readTrace } from "../members.ts";
import { readConversation } from "../read-conversation.ts";
import { transcriptMessages } from "../transcript.ts";
import type { ContextLines } from "./file.ts";

export interface SignedContext extends ContextLines {
  /** What `evidence` proves. */
  readonly proven: ProvenEvidence;
}

export interface ProvenContext {
  readonly contextId: string;
  readonly proven: ProvenEvidence;
  readonly root: Hash;
  /** The names on all signatures of its checkpoint, verified or not. */
  readonly signatures: readonly string[];
  readonly entries: readonly Entry[];
  /** For each entry, the erasure that covers it. */
  readonly erasures: readonly (RecordedErasure | undefined)[];
}

export interface ProvenConversation {
  readonly conversation: Conversation;
  /** As `show` has them: each result beside its call, and gaps for erased entries. */
  readonly messages: readonly ConversationMessage[];
  /** In the order of the members. */
  readonly contexts: readonly ProvenContext[];
  /** The contexts that proven entries name, and that the file lacks. */
  readonly missing: readonly string[];
}

/** Rejects with EVIDENCE_MISMATCH or RECORD_MALFORMED. */
export async function openConversation(
  signed: readonly SignedContext[],
  hasher: Hasher,
): Promise<ProvenConversation> {
  const opened = new Map<string, ProvenContext>();
  for (const context of signed.map((each) => openContext(each, hasher))) {
    if (opened.has(context.contextId)) throw mismatch("member", context.contextId, "is in the file twice");
    opened.set(context.contextId, context);
  }
  const [id = ""] = opened.keys();
  const missing = new Set<string>();
  const port = portOver(opened, missing);
  const conversation = await readConversation(port, id);
  if (conversation === undefined) throw mismatch("member", id, "is not the main context of a conversation");
  // For a reader who lacks its conversation, a trace is one of its own.
  if (tracePrefixOf(id) !== undefined)
    for (const named of (await readTrace(port, id)).conversations) missing.add(named);
  const contexts = new Set(conversation.members.flatMap(({ contextId }) => opened.get(contextId) ?? []));
  for (const context of opened.values())
    if (!contexts.has(context)) throw mismatch("member", context.contextId, `is no part of ${quote(id)}`);
  const messages = [...(await transcriptMessages(port, conversation))];
  return { conversation, messages, contexts: [...contexts], missing: [...missing] };
}

function portOver(contexts: ReadonlyMap<string, ProvenContext>, missing: Set<string>): ConversationPort {
  const [main = ""] = contexts.keys();
  const ids = [...contexts.keys()].toSorted(compareCodePoints);
  return {
    async *entries(contextId, after, isProbe = false) {
      // The id of a subagent names its session.
      const isNamed = !isProbe || main.startsWith(`${contextId}/`);
      if (isNamed && !contexts.has(contextId)) missing.add(contextId);
      yield* contexts.get(contextId)?.entries.slice(Number(after)) ?? [];
    },
    async *contexts(prefix) {
      yield* ids.filter((id) => id.startsWith(prefix));
    },
  };
}

function openContext({ evidence, entries: lines, proven }: SignedContext, hasher: Hasher): ProvenContext {
  const { contextId, size, root } = treeOf(proven);
  if (lines.length !== size)
    throw mismatch("entries", contextId, `was signed with ${size} entries, and the file has ${lines.length}`);
  const entries = lines.map((line, index): Entry => {
    const sequence = BigInt(index + 1);
    if ("erased" in line) return create(EntrySchema, { sequence, contentHash: line.erased, erased: {} });
    const { payload } = line;
    const record = parseEntryRecord(line.record);
    if (payloadFault({ kind: "entry", record }, payload, hasher) !== undefined)
      throw mismatch("payload", contextId, `was signed with other contents in entry ${index + 1}`);
    const { id, key, appendedAtNs, lamport } = record;
    const metadata = Object.fromEntries(record.metadata);
    const contentHash = leafHash(line.record, hasher);
    return create(EntrySchema, { sequence, id, key, payload, appendedAtNs, lamport, metadata, contentHash });
  });
  const leaves = packHashes(entries.map(({ contentHash }) => contentHash));
  if (!sameBytes(frontierRoot(hasher.extend(emptyFrontier, leaves, "rfc6962"), "rfc6962", hasher), root))
    throw mismatch("entries", contextId, "was signed with other entries, or with another order");
  const erasures = erasuresOf(entries);
  for (const [index, entry] of entries.entries()) {
    if (entry.erased === undefined) continue;
    // Anybody can replace an entry with its hash.
    const erasure = erasures[index];
    if (erasure === undefined)
      throw mismatch("erasure", contextId, `lacks entry ${index + 1}, and has no record of its erasure`);
    // The only proven time for a gap, which places it among the messages of other contexts.
    entry.appendedAtNs = erasure.lastAtNs;
  }
  const signatures = parseNote(parseEvidence(evidence).checkpoint).signatures.map(signerName);
  return { contextId, proven, root, signatures, entries, erasures };
}

/** Returns for each entry of a context the erasure that covers it, if there is one. None covers an erasure record. */
export function erasuresOf(entries: readonly Entry[]): (RecordedErasure | undefined)[] {
  const records = entries.map(({ key, payload, metadata }, index) =>
    recordedErasure({ key, payload, sequence: index + 1, metadata: Object.entries(metadata) }),
  );
  const ahead = records.filter((record) => record !== undefined).toSorted((a, b) => a.from - b.from);
  let next = 0;
  return records.map((record, index) => {
    while ((ahead[next]?.to ?? Infinity) <= index) next += 1;
    const erasure = ahead[next];
    return record === undefined && erasure !== undefined && erasure.from <= index + 1 ? erasure : undefined;
  });
}

function mismatch(field: string, contextId: string, fault: string): LedgerError {
  return refused("EVIDENCE_MISMATCH", `context ${quote(contextId)} ${fault}`, { field });
}
