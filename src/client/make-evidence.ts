/**
 * Makes evidence files, for `proveEntry`, the command `prove` and the MCP tool of that name.
 *
 * @module
 */

import { refused } from "../core/reasons.ts";
import type { Hasher } from "../core/hasher.ts";
import type { ProveInclusionResponse } from "../gen/converge/ledger/v1/integrity_pb.ts";
import { formatEvidence } from "../core/tlog/evidence.ts";
import { parseHashedOrigin } from "../core/tlog/hashed-origin.ts";
import { formatVerifierKey } from "../core/tlog/verifier-key.ts";
import { type ProvenEvidence, verifyEvidence } from "./evidence.ts";
import { readFailure } from "./failure.ts";
import type { LogChoice } from "./integrity-calls.ts";
import type { LedgerClient } from "./ledger-client.ts";

export interface Source<Part extends keyof LedgerClient = "integrity"> {
  readonly client: Pick<LedgerClient, Part>;
  readonly signal: AbortSignal;
}

export interface MadeEvidence {
  readonly text: string;
  readonly proven: ProvenEvidence;
  /** The verifier keys that the server names. */
  readonly keys: readonly string[];
}

export interface EntryName {
  readonly contextId: string;
  readonly sequence: bigint;
}

/** Returns the name of an entry; of the newest unless one is asked for. */
export async function entryName(
  { client, signal }: Source<"describe">,
  contextId: string,
  asked: bigint | undefined,
): Promise<EntryName> {
  return { contextId, sequence: asked ?? (await client.describe(contextId, { signal })).latestSequence };
}

/** Returns evidence in two steps, or with `cosignContext` in one, verified with the policy that the server names. */
export async function cosignedEvidence(
  { client, signal }: Source,
  hasher: Hasher,
  { contextId, ...proof }: EntryName & { readonly unwitnessed?: boolean; readonly cosignContext?: boolean },
): Promise<MadeEvidence & { readonly policy: string }> {
  const { evidence: text, policy } = await client.integrity.proveCosigned(contextId, proof, { signal });
  const proven = await verifyEvidence(text, { policy, hasher, acceptGeneration: "any" });
  checkSubject(proven, { contextId, ...proof });
  if (proof.cosignContext === true && parseHashedOrigin(proven.checkpoint.origin) === undefined)
    throw refused(
      "CONTEXT_NOT_COSIGNED",
      "the server has answered with a checkpoint that is not the context's own",
    );
  const keys = proven.signers.map(({ name, publicKey }) => formatVerifierKey(name, publicKey, hasher));
  return { text, proven, keys, policy };
}

/** Tells if {@link cosignedEvidence} has failed because the node has no witnesses. */
export function lacksWitnesses(error: unknown): boolean {
  return readFailure(error).reason === "WITNESSES_OFF";
}

/** Returns verified evidence of an entry that the node alone has signed. */
export async function entryEvidence(source: Source, hasher: Hasher, entry: EntryName): Promise<MadeEvidence> {
  const { client, signal } = source;
  const { contextId, sequence } = entry;
  const answer = await client.integrity.proveInclusion(contextId, { sequence, checkpoint: true }, { signal });
  const made = await evidenceOf(source, hasher, { contextId }, answer);
  checkSubject(made.proven, entry);
  return made;
}

function checkSubject({ subject }: ProvenEvidence, { contextId, sequence }: EntryName): void {
  if (
    subject.kind !== "entry" ||
    subject.record.contextId !== contextId ||
    BigInt(subject.record.sequence) !== sequence
  )
    throw new Error(`the server proved something else than entry ${sequence}; nothing was written`);
}

/** Makes an evidence file of an answer and verifies it with the keys that the server names. */
export async function evidenceOf(
  { client, signal }: Source,
  hasher: Hasher,
  log: LogChoice,
  { proof, record, checkpoint }: Pick<ProveInclusionResponse, "proof" | "record" | "checkpoint">,
): Promise<MadeEvidence> {
  if (proof === undefined || checkpoint === "")
    throw new Error("the server's answer has no proof or no checkpoint");
  const index = Number(proof.leafIndex);
  if (!Number.isSafeInteger(index))
    throw new Error(`the server's answer has an impossible index, ${proof.leafIndex}`);
  const text = formatEvidence({ record, index, hashes: proof.hashes, checkpoint });
  const { verifierKeys: keys } = await client.integrity.verifierKeys(log, { signal });
  const proven = await verifyEvidence(text, { keys, hasher: hasher });
  return { text, proven, keys };
}
