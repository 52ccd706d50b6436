/**
 * Checks the entries of a file against signed roots.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import type { ProvenEvidence } from "../../client/evidence.ts";
import { treeOf } from "../../client/chain.ts";
import { type RecordedErasure, recordedErasure } from "../../core/erasure.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { type Hash, type Hasher, packHashes } from "../../core/hasher.ts";
import { refused } from "../../core/reasons.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { type Entry, EntrySchema } from "../../gen/converge/context/v1/context_pb.ts";
import { emptyFrontier, frontierRoot } from "../../core/merkle/frontier.ts";
import { leafHash, parseEvidence, payloadFault } from "../../core/tlog/evidence.ts";
import { parseEntryRecord } from "../../core/tlog/records.ts";
import { parseNote } from "../../core/tlog/signed-note.ts";
import { signerName } from "../../core/tlog/verifier-key.ts";
import type { ContextLines } from "./file.ts";

/** The entries of each context in order, erased ones too. The main context is the first. An extract lacks some sequences. */
export type Disclosed = ReadonlyMap<string, readonly Entry[]>;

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
  /** From sequence 1 on. A withheld entry has only its sequence and its hash. */
  readonly entries: readonly Entry[];
  /** The sequences that an extract leaves out. */
  readonly withheld: ReadonlySet<number>;
  /** For each entry, the erasure that covers it. */
  readonly erasures: readonly (RecordedErasure | undefined)[];
}

/** Returns the contexts in the order of the file. Throws EVIDENCE_MISMATCH or RECORD_MALFORMED. */
export function openContexts(signed: readonly SignedContext[], hasher: Hasher): ProvenContext[] {
  const opened = new Map<string, ProvenContext>();
  for (const context of signed.map((each) => openContext(each, hasher))) {
    if (opened.has(context.contextId)) throw mismatch("member", context.contextId, "is in the file twice");
    opened.set(context.contextId, context);
  }
  return [...opened.values()];
}

/** Returns the entries that a file does not withhold. */
export function disclosedOf(contexts: readonly ProvenContext[]): Disclosed {
  return new Map(
    contexts.map(({ contextId, entries, withheld }) => [
      contextId,
      entries.filter((_, at) => !withheld.has(at + 1)),
    ]),
  );
}

function openContext({ evidence, entries: lines, proven }: SignedContext, hasher: Hasher): ProvenContext {
  const { contextId, size, root } = treeOf(proven);
  if (lines.length !== size)
    throw mismatch("entries", contextId, `was signed with ${size} entries, and the file has ${lines.length}`);
  const entries = lines.map((line, index): Entry => {
    const sequence = BigInt(index + 1);
    if ("erased" in line) return create(EntrySchema, { sequence, contentHash: line.erased, erased: {} });
    if ("withheld" in line) return create(EntrySchema, { sequence, contentHash: line.withheld });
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
  const withheld = new Set(lines.flatMap((line, index) => ("withheld" in line ? index + 1 : [])));
  for (const [index, entry] of entries.entries()) {
    const erasure = erasures[index];
    // Whoever has the contents of an erased entry could put them back, under the same root.
    if (erasure !== undefined && entry.erased === undefined && !withheld.has(index + 1))
      throw mismatch("erasure", contextId, `has the contents of entry ${index + 1}, which is erased`);
    if (entry.erased === undefined) continue;
    // Anybody can replace an entry with its hash.
    if (erasure === undefined)
      throw mismatch("erasure", contextId, `lacks entry ${index + 1}, and has no record of its erasure`);
    // The only proven time for a gap, which places it among the messages of other contexts.
    entry.appendedAtNs = erasure.lastAtNs;
  }
  const signatures = parseNote(parseEvidence(evidence).checkpoint).signatures.map(signerName);
  return { contextId, proven, root, signatures, entries, withheld, erasures };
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

export function mismatch(field: string, contextId: string, fault: string): LedgerError {
  return refused("EVIDENCE_MISMATCH", `context ${quote(contextId)} ${fault}`, { field });
}
