/**
 * Like `prove`, these check an answer with the keys that the server names. That trusts nothing: it keeps a useless file from being
 * saved. Unlike `prove` they work where the browser cannot check signatures.
 *
 * @module
 */

import { checkSignatures } from "../../src/client/check-signatures.ts";
import { checkQuorum } from "../../src/client/cosigners.ts";
import type { Hasher } from "../../src/core/hasher.ts";
import { sameBytes } from "../../src/core/same-bytes.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { cosignaturesOf } from "../../src/core/tlog/cosignature.ts";
import {
  type EvidenceMismatch,
  formatEvidence,
  leafHash,
  type OpenedEvidence,
  openEvidence,
  parseEvidence,
} from "../../src/core/tlog/evidence.ts";
import { openTwoSteps } from "../../src/core/tlog/open-two-steps.ts";
import { parsePolicy } from "../../src/core/tlog/policy.ts";
import { parseNote } from "../../src/core/tlog/signed-note.ts";
import { parseTwoSteps } from "../../src/core/tlog/two-steps.ts";
import { parseVerifierKey } from "../../src/core/tlog/verifier-key.ts";
import { isIntact } from "../proof/check-window.ts";
import { pageHasher } from "../proof/hasher.ts";
import { ledger } from "../shell/server.ts";

export interface ShownEntry {
  readonly contextId: string;
  readonly entry: Entry;
}

/** Returns evidence that the node alone has signed. */
export async function signedEvidence(shown: ShownEntry, signal: AbortSignal): Promise<string> {
  const { contextId } = shown;
  const { sequence } = shown.entry;
  const [hasher, { record, proof, checkpoint }, { verifierKeys }] = await Promise.all([
    pageHasher(),
    ledger.integrity.proveInclusion(contextId, { sequence, checkpoint: true }, { signal }),
    ledger.integrity.verifierKeys({ contextId }, { signal }),
  ]);
  const file = { record, checkpoint, index: Number(sequence) - 1, hashes: proof?.hashes ?? [] };
  const keys = verifierKeys.map((key) => parseVerifierKey(key, hasher));
  await check(shown, record, openEvidence(file, { keys, hasher }), hasher);
  return formatEvidence(file);
}

/** Returns evidence in two steps, and what the server's policy calls its cosigners. */
export async function cosignedEvidence(
  shown: ShownEntry,
  signal: AbortSignal,
): Promise<{ text: string; cosigners: string[] }> {
  const [hasher, answer] = await Promise.all([
    pageHasher(),
    ledger.integrity.proveCosigned(shown.contextId, { sequence: shown.entry.sequence }, { signal }),
  ]);
  const file = parseEvidence(answer.evidence);
  const policy = parsePolicy(answer.policy, hasher);
  const opened = openTwoSteps(file, { keys: policy.logs, hasher });
  await check(shown, parseTwoSteps(file.record).entryRecord, opened, hasher);
  const witnesses = isSecureContext
    ? await checkQuorum(file.checkpoint, policy)
    : cosignaturesOf(parseNote(file.checkpoint), policy.witnesses).map(({ witness }) => witness);
  return { text: answer.evidence, cosigners: witnesses.map(({ name }) => name) };
}

async function check(
  { contextId, entry }: ShownEntry,
  record: Uint8Array,
  opened: OpenedEvidence | EvidenceMismatch,
  hasher: Hasher,
): Promise<void> {
  if (!isIntact(contextId, entry, hasher) || !sameBytes(leafHash(record, hasher), entry.contentHash))
    throw new Error("Not saved: the evidence is not of the entry that is shown. Reload the page.");
  if (opened.kind === "mismatch") throw new Error(`Not saved: ${opened.message}. Try again.`);
  if (isSecureContext) await checkSignatures(opened.signatures);
}
