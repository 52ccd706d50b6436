/**
 * Evidence files, verified with a public key and nothing else: no server, no network.
 *
 *     const hasher = await loadHasher();
 *     const proven = await verifyEvidence(text, { keys: [key], hasher });
 *     if (proven.subject.kind === "entry") console.log(proven.subject.record.contextId);
 *
 * @module
 */
import { type AcceptedGeneration } from "./accepted-generation.js";
import { type Cosigner } from "./cosigners.js";
import type { EntryRecord } from "../core/entry.js";
import type { Hasher } from "../core/hasher.js";
import type { Checkpoint } from "../core/tlog/checkpoint.js";
import { type EvidencePart, type EvidenceSubject } from "../core/tlog/evidence.js";
import { type OpenedTwoSteps } from "../core/tlog/open-two-steps.js";
import { type VerifierKey } from "../core/tlog/verifier-key.js";
export interface VerifyEvidenceOptions {
    /** Verifier keys of those who are trusted to sign; keys of other logs do no harm. */
    readonly keys?: readonly string[];
    /** The text of a [policy](https://c2sp.org/tlog-policy): its logs are trusted like `keys`, and its quorum must have cosigned. */
    readonly policy?: string;
    /**
     * With a policy, a context that began again is refused unless this is its generation. A context with an accepted generation
     * passes in no other. A number applies to every context, an object to the context ids that it names.
     */
    readonly acceptGeneration?: AcceptedGeneration;
    /** Refuses evidence unless the quorum of `policy` has cosigned the context's own checkpoint, which rules out a second history. */
    readonly requireCosignedContext?: boolean;
    /** What the entry's payload is claimed to be, if anything. */
    readonly payload?: Uint8Array;
    readonly hasher: Hasher;
}
/** What evidence proves: that the log of the checkpoint has a leaf, and that its signers said so. */
export interface ProvenEvidence {
    /** What the leaf says: an entry of a context, or, in a log of logs, a context's size and root. */
    readonly subject: EvidenceSubject;
    /** Of the context. */
    readonly generation: number;
    /** The entry's content_hash, or the hash of the head record. */
    readonly leaf: Uint8Array;
    /** Where the leaf is in the tree, from 0 on. */
    readonly index: number;
    /** With `head` that of the log of logs. */
    readonly checkpoint: Checkpoint;
    /** Of evidence in two steps: the state of the context that has the entry. */
    readonly head?: OpenedTwoSteps["head"];
    /** The witnesses of the policy that have cosigned; missing if none has. */
    readonly cosigners?: readonly Cosigner[];
    /** An RFC 3161 stamp of a checkpoint that covers the entry. The authority's signature is not checked here. */
    readonly stamp?: NonNullable<OpenedTwoSteps["stamp"]>;
    /** The given keys whose signatures were verified; at least one. */
    readonly signers: readonly VerifierKey[];
    /** Signatures by keys that were not given, as `<name>+<key id>`; nothing is known about them. */
    readonly unknown: readonly string[];
}
export type { Cosigner, EntryRecord, EvidencePart, EvidenceSubject };
/**
 * Returns what evidence proves. Rejects with LedgerError: EVIDENCE_MALFORMED, NOTE_MALFORMED or CHECKPOINT_MALFORMED if
 * the text is none, EVIDENCE_MISMATCH with the {@link EvidencePart} as its field if something does not fit,
 * SIGNATURE_INVALID, QUORUM_NOT_MET, CONTEXT_NOT_COSIGNED, GENERATION_NOT_ACCEPTED, POLICY_INVALID or VERIFIER_KEY_INVALID.
 */
export declare function verifyEvidence(text: string, { keys, policy: policyText, acceptGeneration, requireCosignedContext, payload, hasher, }: VerifyEvidenceOptions): Promise<ProvenEvidence>;
