/**
 * Checks the entries and links of a chain, given the verified state of each context.
 *
 * @module
 */

import { type Cause, causesOf, causesText, type EntryReference, referenceText } from "../causes.ts";
import type { EntryRecord } from "../entry.ts";
import { recordedErasure } from "../erasure.ts";
import { type LedgerError, quote } from "../errors.ts";
import type { Hash, Hasher } from "../hasher.ts";
import { limits } from "../limits.ts";
import { refused } from "../reasons.ts";
import { verifyInclusion } from "../merkle/inclusion-proof.ts";
import {
  type ChainFile,
  checkChainBound,
  type EntryLine,
  type ErasedLine,
  type UnprovenCause,
} from "./chain-file.ts";
import { leafHash, payloadFault } from "./evidence.ts";
import { parseEntryRecord } from "./records.ts";

/** The signed state of a context, and the entry that its evidence is of. */
export interface ContextTree extends Cause {
  readonly size: number;
  readonly root: Hash;
}

export interface ChainEntry extends EntryRecord {
  readonly contentHash: Hash;
  readonly payload: Uint8Array;
  readonly causes: readonly Cause[];
}

/** A cause whose hash is at its place in the context, and that a later entry of the context records as erased. */
export interface ErasedCause extends Cause {
  readonly recordSequence: number;
  readonly erasedAtNs: bigint;
  readonly by: string;
  readonly reason: string;
}

export interface OpenedChain {
  /** The entry that the chain leads to. */
  readonly subject: ChainEntry;
  /** The subject, then its causes by their distance from it. */
  readonly entries: readonly ChainEntry[];
  readonly erased: readonly ErasedCause[];
  readonly unproven: readonly UnprovenCause[];
  /** True if no cause is unproven. */
  readonly complete: boolean;
}

type Member =
  | ({ readonly kind: "entry" } & ChainEntry)
  | ({ readonly kind: "erased" } & ErasedCause)
  | ({ readonly kind: "unproven" } & UnprovenCause);

/** Throws EVIDENCE_MISMATCH, RECORD_MALFORMED or CHAIN_TOO_LARGE. */
export function openChain(file: ChainFile, trees: readonly ContextTree[], hasher: Hasher): OpenedChain {
  const contexts = new Map<string, ContextTree>();
  for (const tree of trees) {
    if (contexts.has(tree.contextId))
      throw mismatch("context", `the file has evidence of context ${quote(tree.contextId)} twice`);
    contexts.set(tree.contextId, tree);
  }
  const checkPath = (cause: Cause, hashes: readonly Hash[]): void => {
    const tree = contexts.get(cause.contextId);
    if (tree === undefined)
      throw mismatch("context", `the file has no evidence of the context of ${nameOf(cause)}`);
    const { size, root } = tree;
    const proof = { size, root, index: cause.sequence - 1, leaf: cause.contentHash, hashes };
    if (!verifyInclusion(proof, "rfc6962", hasher))
      throw mismatch("path", `${nameOf(cause)} and its hashes do not lead to the signed root of its context`);
  };
  const members = new Map<string, Member>();
  const add = (member: Member): void => {
    if (members.has(linkOf(member))) throw mismatch("unrelated", `the file has ${nameOf(member)} twice`);
    members.set(linkOf(member), member);
  };
  const stored = new Map<string, ChainEntry>();
  for (const line of file.entries) {
    const entry = entryOf(line, hasher);
    checkPath(entry, line.hashes);
    add({ kind: "entry", ...entry });
    stored.set(referenceText(entry), entry);
  }
  for (const line of file.erased) {
    checkPath(line, line.hashes);
    add({ kind: "erased", ...erasedCause(line, stored) });
  }
  for (const cause of file.unproven) add({ kind: "unproven", ...cause });

  const subject = stored.get(referenceText(file.subject));
  if (subject === undefined) throw mismatch("link", `the file lacks its subject ${nameOf(file.subject)}`);
  const { chain, reached } = follow(subject, members);
  for (const { contextId, recordSequence: sequence } of chain.erased) {
    const record = stored.get(referenceText({ contextId, sequence }));
    if (record !== undefined) reached.add(linkOf(record));
  }
  for (const [link, member] of members)
    if (!reached.has(link))
      throw mismatch(
        "unrelated",
        `the file has ${nameOf(member)}, which no entry of the chain names as a cause`,
      );
  for (const tree of trees)
    if (members.get(linkOf(tree))?.kind !== "entry")
      throw mismatch("unrelated", `the file has evidence of ${nameOf(tree)}, which is no entry of the chain`);
  return chain;
}

function entryOf({ record: bytes, payload }: EntryLine, hasher: Hasher): ChainEntry {
  const record = parseEntryRecord(bytes);
  const fault = payloadFault({ kind: "entry", record }, payload, hasher);
  if (fault !== undefined) throw mismatch("payload", `${nameOf(record)}: ${fault}`);
  return { ...record, contentHash: leafHash(bytes, hasher), payload, causes: causesOf(record) };
}

function erasedCause(line: ErasedLine, stored: ReadonlyMap<string, ChainEntry>): ErasedCause {
  const { contextId, sequence, contentHash, recordSequence } = line;
  const record = stored.get(referenceText({ contextId, sequence: recordSequence }));
  const erasure = record && recordedErasure(record);
  if (erasure === undefined || sequence < erasure.from || sequence > erasure.to)
    throw mismatch(
      "erasure",
      `${nameOf(line)} is listed as erased, and the file has no record of that erasure`,
    );
  const { erasedAtNs, by, reason } = erasure;
  return { contextId, sequence, contentHash, recordSequence, erasedAtNs, by, reason };
}

/** Follows every link from the subject, the nearest first. */
function follow(
  subject: ChainEntry,
  members: ReadonlyMap<string, Member>,
): { readonly chain: OpenedChain; readonly reached: Set<string> } {
  const reached = new Set([linkOf(subject)]);
  const entries = [subject];
  const erased: ErasedCause[] = [];
  const unproven: UnprovenCause[] = [];
  for (const effect of entries)
    for (const cause of effect.causes) {
      const link = linkOf(cause);
      const member = members.get(link);
      if (member === undefined)
        throw mismatch(
          "link",
          `${nameOf(effect)} names ${nameOf(cause)} as a cause, and the file has no such entry`,
        );
      if (member.kind === "entry" && member.lamport >= effect.lamport)
        throw mismatch(
          "lamport",
          `the Lamport time of ${nameOf(cause)} is not below that of its effect ${nameOf(effect)}`,
        );
      if (reached.has(link)) continue;
      reached.add(link);
      if (member.kind === "entry") entries.push(member);
      else if (member.kind === "erased") erased.push(member);
      else unproven.push(member);
      checkChainBound(entries.length + erased.length, limits.walkEntriesMax, "entries");
    }
  return { chain: { subject, entries, erased, unproven, complete: unproven.length === 0 }, reached };
}

/** After a restore, entries with different hashes can have had the same place. */
export function linkOf(cause: Cause): string {
  return causesText([cause]);
}

function nameOf(reference: EntryReference): string {
  return quote(referenceText(reference));
}

function mismatch(field: string, message: string): LedgerError {
  return refused("EVIDENCE_MISMATCH", message, { field });
}
