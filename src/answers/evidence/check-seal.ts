/**
 * Checks the operator's seals. Anybody can rewrite a reading, or replace an entry with its hash; a seal shows that nobody has.
 *
 * @module
 */

import { checkSignatures } from "../../client/check-signatures.ts";
import type { VerifyEvidenceOptions } from "../../client/evidence.ts";
import type { LedgerError } from "../../core/errors.ts";
import { hex } from "../../core/hex.ts";
import { refused } from "../../core/reasons.ts";
import { extractSealText } from "../../core/tlog/extract-seal.ts";
import { parseNodeOrigin } from "../../core/tlog/origin.ts";
import { parsePolicy } from "../../core/tlog/policy.ts";
import { matchKeys, parseNote } from "../../core/tlog/signed-note.ts";
import { parseVerifierKey, type VerifierKey } from "../../core/tlog/verifier-key.ts";
import { sealedTextOf } from "../../readers/attribute-names/name-lines.ts";
import type { ConversationFile } from "./file.ts";
import type { ProvenContext } from "./open.ts";
import { parseHead } from "./reading-lines.ts";
import type { Reading, SealedTree } from "./reading.ts";

/** The text that a seal must cover, and its name in a refusal. */
interface Sealed {
  readonly text: string;
  readonly subject: "extract" | "file" | "list of attribute names";
}

/**
 * Returns the head of the sealed reading, and the trusted keys that have sealed it. Rejects with EVIDENCE_MISMATCH unless it has the
 * file's version, and the size, the root and the withheld entries of each context.
 */
export async function checkReadingSeal(
  { seal = "", reading = "", version, isExtract }: Omit<ConversationFile, "page">,
  contexts: readonly ProvenContext[],
  options: VerifyEvidenceOptions,
): Promise<{ readonly head: Omit<Reading, "messages">; readonly sealers: VerifierKey[] }> {
  const subject = isExtract ? "extract" : "file";
  const sealers = await checkSeal(seal, { text: reading, subject }, contexts, options);
  const sealed = parseHead(reading);
  const { head } = sealed;
  const trees = contexts.map(({ entries, root, withheld }) => sealedTreeOf(entries.length, root, withheld));
  if (
    sealed.version !== version ||
    JSON.stringify(isExtract ? head.extract?.trees : head.trees) !== JSON.stringify(trees)
  )
    throw unsealed("is of other contexts, other withheld entries or another version", subject);
  return { head, sealers };
}

/** For a file without a seal on its reading. With other names, anybody could turn an answer into a question, or change the user. */
export async function checkNamesSeal(
  { attributeNames, namesSeal }: Reading<unknown>,
  contexts: readonly ProvenContext[],
  options: VerifyEvidenceOptions,
): Promise<void> {
  if (attributeNames === undefined) return;
  if (namesSeal === undefined)
    throw refused("EVIDENCE_MISMATCH", "the file has attribute names without the operator's seal", {
      field: "seal",
    });
  const ids = contexts.map(({ contextId }) => contextId);
  const text = sealedTextOf(attributeNames, ids);
  await checkSeal(namesSeal, { text, subject: "list of attribute names" }, contexts, options);
}

/** Returns the trusted keys that have signed the text. Rejects with EVIDENCE_MISMATCH, SIGNATURE_INVALID or NOTE_MALFORMED. */
async function checkSeal(
  seal: string,
  { text, subject }: Sealed,
  contexts: readonly ProvenContext[],
  { keys = [], policy, hasher }: VerifyEvidenceOptions,
): Promise<VerifierKey[]> {
  const note = parseNote(seal);
  const origin = note.signatures[0]?.name ?? "";
  if (note.text !== extractSealText(text, hasher) || parseNodeOrigin(origin) === undefined)
    throw unsealed("is not of this file's reading", subject);
  const trusted = [
    ...keys.map((key) => parseVerifierKey(key, hasher)),
    ...(policy === undefined ? [] : parsePolicy(policy, hasher).logs),
    // The key of the main context stands for that of its node.
    ...(contexts[0]?.proven.signers ?? []),
  ];
  const matched = matchKeys(note, origin, trusted);
  if (typeof matched === "string")
    throw refused("EVIDENCE_MISMATCH", `the ${subject} is sealed by ${origin}, whose key was not given`, {
      field: "key",
      remedy: "ask the operator for the key that `converge-ledger key` prints on that node",
    });
  await checkSignatures(matched.signatures);
  return matched.signatures.map(({ key }) => key);
}

/** `withheld` is ascending. */
export function sealedTreeOf(size: number, root: Uint8Array, withheld: Iterable<number>): SealedTree {
  const runs: [number, number][] = [];
  for (const sequence of withheld) {
    const last = runs.at(-1);
    if (last?.[1] === sequence - 1) last[1] = sequence;
    else runs.push([sequence, sequence]);
  }
  return { size, root: hex(root), withheld: runs };
}

function unsealed(fault: string, subject: Sealed["subject"]): LedgerError {
  return refused("EVIDENCE_MISMATCH", `the operator's seal of the ${subject} ${fault}`, {
    field: "seal",
    remedy: "ask for the file as it was made",
  });
}
