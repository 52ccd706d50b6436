import { type ProvenEvidence, verifyEvidence } from "../../src/client/evidence.ts";
import { defined } from "../../src/core/defined.ts";
import { LedgerError } from "../../src/core/errors.ts";
import { signerName } from "../../src/core/tlog/verifier-key.ts";
import { referenceHasher } from "../hash/reference-hasher.ts";

/** The input of a case in test/vectors/evidence.json. */
export interface EvidenceInput {
  readonly evidence: string;
  readonly keys?: readonly string[] | undefined;
  readonly policy?: string | undefined;
  readonly accept_generation?: number | undefined;
  readonly require_cosigned_context?: boolean | undefined;
  /** In base64. */
  readonly payload?: string | undefined;
}

/** Returns the result of `verifyEvidence` in the form of test/vectors/evidence.json. */
export async function evidenceVerdict(input: EvidenceInput): Promise<object> {
  const { evidence, keys, policy, payload, accept_generation: acceptGeneration } = input;
  const bytes = payload === undefined ? undefined : Uint8Array.fromBase64(payload);
  try {
    const options = {
      hasher: referenceHasher,
      ...defined({
        keys,
        policy,
        acceptGeneration,
        requireCosignedContext: input.require_cosigned_context,
        payload: bytes,
      }),
    };
    return { proven: provenFacts(await verifyEvidence(evidence, options)) };
  } catch (error) {
    if (!(error instanceof LedgerError)) throw error;
    const { reason, field } = error.facts;
    return { refused: reason === "EVIDENCE_MISMATCH" ? `${reason} ${field}` : reason };
  }
}

function provenFacts(proven: ProvenEvidence): object {
  const { subject, checkpoint, cosigners = [] } = proven;
  const head = subject.kind === "context" ? subject.record : proven.head;
  const entry = subject.kind === "entry" ? subject.record : undefined;
  return defined({
    context: subject.record.contextId,
    generation: proven.generation,
    entry: entry && {
      id: entry.id,
      key: entry.key,
      sequence: entry.sequence,
      appended_at_ns: String(entry.appendedAtNs),
      lamport: String(entry.lamport),
      metadata: Object.fromEntries(entry.metadata),
      payload_bytes: entry.payloadBytes,
      payload_sha256: entry.payloadHash.toHex(),
    },
    head: head && { size: head.size, root: head.root.toHex() },
    leaf_hash: proven.leaf.toHex(),
    leaf_index: proven.index,
    checkpoint: { ...checkpoint, root: checkpoint.root.toHex() },
    signers: proven.signers.map(signerName),
    cosigners: cosigners.map(({ name, key, time }) => [name, signerName(key), time.getTime() / 1000]),
    unknown_signers: proven.unknown,
    stamp_time_ms: proven.stamp?.timeMs,
  });
}
