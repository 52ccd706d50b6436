/**
 * Evidence of a chain of causes, verified with public keys and nothing else: no server, no network.
 *
 *     const chain = await verifyChain(text, { keys: [key], hasher });
 *     for (const { contextId, sequence, payload } of chain.entries) console.log(contextId, sequence, payload);
 *
 * @module
 */

import { type EntryReference, referenceText } from "../core/causes.ts";
import { LedgerError, quote } from "../core/errors.ts";
import type { Hasher } from "../core/hasher.ts";
import { limits } from "../core/limits.ts";
import { refused } from "../core/reasons.ts";
import { unlessThrown } from "../core/unless-thrown.ts";
import { type ChainFile, checkChainBound, parseChain } from "../core/tlog/chain-file.ts";
import { parseEvidence, payloadFault } from "../core/tlog/evidence.ts";
import { type ContextTree, openChain, type OpenedChain } from "../core/tlog/open-chain.ts";
import { parseEntryRecord } from "../core/tlog/records.ts";
import { hasTwoSteps, parseTwoSteps } from "../core/tlog/two-steps.ts";
import { type ProvenEvidence, verifyEvidence, type VerifyEvidenceOptions } from "./evidence.ts";

/** Keys, policy and generation apply to every context. `payload` is compared with that of the subject. */
export interface VerifyChainOptions extends VerifyEvidenceOptions {
  /** Returns a chain with unproven causes instead of refusing it. */
  readonly acceptIncomplete?: boolean;
}

export interface ProvenChain extends OpenedChain {
  /** The verified evidence of each context: its checkpoint, signers, cosigners and generation. */
  readonly contexts: readonly ProvenEvidence[];
}

const namesShownMax = 10;

/** Returns what evidence of a chain proves. Rejects like {@link verifyEvidence}, or with CHAIN_INCOMPLETE or CHAIN_TOO_LARGE. */
export async function verifyChain(
  text: string,
  { acceptIncomplete = false, payload, ...options }: VerifyChainOptions,
): Promise<ProvenChain> {
  const file = parseChain(text);
  checkChainBound(file.evidence.length, limits.walkEntriesMax, "contexts");
  // Each erased entry may bring a record of its own.
  checkChainBound(file.entries.length + file.erased.length, 2 * limits.walkEntriesMax, "entries and records");
  const chain = provenChain(file, await verifyContexts(file.evidence, options), options.hasher);
  const fault = payload && payloadFault({ kind: "entry", record: chain.subject }, payload, options.hasher);
  if (fault !== undefined) throw refused("EVIDENCE_MISMATCH", fault, { field: "payload" });
  if (!acceptIncomplete) checkComplete(chain);
  return chain;
}

/** Verifies the evidence of each context of a file. An error names the context. */
export async function verifyContexts(
  texts: readonly string[],
  options: VerifyEvidenceOptions,
): Promise<ProvenEvidence[]> {
  const contexts: ProvenEvidence[] = [];
  for (const evidence of texts)
    contexts.push(
      await verifyEvidence(evidence, options).catch((error: unknown) => {
        throw error instanceof LedgerError ? inContext(error, evidence) : error;
      }),
    );
  return contexts;
}

/** Checks a file against the verified evidence of its contexts. Throws LedgerError. */
export function provenChain(
  file: ChainFile,
  contexts: readonly ProvenEvidence[],
  hasher: Hasher,
): ProvenChain {
  return { ...openChain(file, contexts.map(treeOf), hasher), contexts };
}

export function treeOf({ subject, leaf, head, checkpoint }: ProvenEvidence): ContextTree {
  const { contextId } = subject.record;
  if (subject.kind !== "entry")
    throw refused("EVIDENCE_MISMATCH", `the evidence of context ${quote(contextId)} is of no entry`, {
      field: "context",
    });
  const { size, root } = head ?? checkpoint;
  return { contextId, sequence: subject.record.sequence, contentHash: leaf, size, root };
}

/** Throws CHAIN_INCOMPLETE, which names the unproven causes. */
export function checkComplete({ unproven }: OpenedChain): void {
  if (unproven.length === 0) return;
  const names = unproven.slice(0, namesShownMax).map((cause) => quote(referenceText(cause)));
  const more = unproven.length > names.length ? ` and ${unproven.length - names.length} more` : "";
  throw refused("CHAIN_INCOMPLETE", `the chain is incomplete: it does not prove ${names.join(", ")}${more}`, {
    value: unproven.length,
  });
}

function inContext(error: LedgerError, evidence: string): LedgerError {
  const entry = unlessThrown(() => claimedEntry(evidence));
  if (entry === undefined) return error;
  error.message = `context ${quote(entry.contextId)}: ${error.message}`;
  return error;
}

function claimedEntry(evidence: string): EntryReference {
  const { record } = parseEvidence(evidence);
  return parseEntryRecord(hasTwoSteps(record) ? parseTwoSteps(record).entryRecord : record);
}
