/**
 * Makes evidence files, for the command `prove` and the MCP tool of that name.
 *
 * @module
 */

import type { Hasher } from "../core/hasher.ts";
import type { ProveInclusionResponse } from "../gen/converge/ledger/v1/integrity_pb.ts";
import { formatEvidence } from "../proofs/tlog/evidence.ts";
import { type ProvenEvidence, verifyEvidence } from "./evidence.ts";
import type { LogChoice } from "./integrity-calls.ts";
import type { LedgerClient } from "./ledger-client.ts";

interface Source {
  readonly client: LedgerClient;
  readonly signal: AbortSignal;
}

export interface MadeEvidence {
  readonly text: string;
  readonly proven: ProvenEvidence;
  /** The verifier keys that the server names. */
  readonly keys: readonly string[];
}

/** Returns verified evidence of an entry; of the newest unless one is asked for. */
export async function entryEvidence(
  source: Source,
  hasher: Hasher,
  contextId: string,
  asked: bigint | undefined,
): Promise<MadeEvidence> {
  const { client, signal } = source;
  const sequence = asked ?? (await client.describe(contextId, { signal })).latestSequence;
  const answer = await client.integrity.proveInclusion(contextId, { sequence, checkpoint: true }, { signal });
  const made = await evidenceOf(source, hasher, { contextId }, answer);
  const { subject } = made.proven;
  if (
    subject.kind !== "entry" ||
    subject.record.contextId !== contextId ||
    BigInt(subject.record.sequence) !== sequence
  )
    throw new Error(`the server proved something else than entry ${sequence}; nothing was written`);
  return made;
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
