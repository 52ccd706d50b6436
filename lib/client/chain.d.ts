/**
 * Evidence of a chain of causes, verified with public keys and nothing else: no server, no network.
 *
 *     const chain = await verifyChain(text, { keys: [key], hasher });
 *     for (const { contextId, sequence, payload } of chain.entries) console.log(contextId, sequence, payload);
 *
 * @module
 */
import type { Hasher } from "../core/hasher.js";
import { type ChainFile } from "../core/tlog/chain-file.js";
import { type ContextTree, type OpenedChain } from "../core/tlog/open-chain.js";
import { type ProvenEvidence, type VerifyEvidenceOptions } from "./evidence.js";
/** Keys, policy and generation apply to every context. `payload` is compared with that of the subject. */
export interface VerifyChainOptions extends VerifyEvidenceOptions {
    /** Returns a chain with unproven causes instead of refusing it. */
    readonly acceptIncomplete?: boolean;
}
export interface ProvenChain extends OpenedChain {
    /** The verified evidence of each context: its checkpoint, signers, cosigners and generation. */
    readonly contexts: readonly ProvenEvidence[];
}
/** Returns what evidence of a chain proves. Rejects like {@link verifyEvidence}, or with CHAIN_INCOMPLETE or CHAIN_TOO_LARGE. */
export declare function verifyChain(text: string, { acceptIncomplete, payload, ...options }: VerifyChainOptions): Promise<ProvenChain>;
/** Verifies the evidence of each context of a file. An error names the context. */
export declare function verifyContexts(texts: readonly string[], options: VerifyEvidenceOptions): Promise<ProvenEvidence[]>;
/** Checks a file against the verified evidence of its contexts. Throws LedgerError. */
export declare function provenChain(file: ChainFile, contexts: readonly ProvenEvidence[], hasher: Hasher): ProvenChain;
export declare function treeOf({ subject, leaf, head, checkpoint }: ProvenEvidence): ContextTree;
/** Throws CHAIN_INCOMPLETE, which names the unproven causes. */
export declare function checkComplete({ unproven }: OpenedChain): void;
