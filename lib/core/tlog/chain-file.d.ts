/**
 * Evidence of a chain as a file: an entry and its causes with their payloads, and ordinary evidence for each of their contexts.
 * docs/reference/evidence-format.md describes the lines.
 *
 * @module
 */
import type { Cause, EntryReference } from "../causes.js";
import { type Hash } from "../hasher.js";
export interface EntryLine {
    readonly record: Uint8Array;
    readonly payload: Uint8Array;
    /** To the root of the context, as its evidence has it. */
    readonly hashes: readonly Hash[];
}
export interface ErasedLine extends Cause {
    /** Of the erasure record, which has an entry line. */
    readonly recordSequence: number;
    readonly hashes: readonly Hash[];
}
declare const claims: readonly ["forbidden", "missing", "differs", "unavailable", "beyond-bound"];
/** The prover's explanation for a cause that is not in the file. Nothing proves it. */
export type Claim = (typeof claims)[number];
export interface UnprovenCause extends Cause {
    readonly claim: Claim;
}
/** Nothing of it is trusted before it is verified. */
export interface ChainFile {
    readonly subject: EntryReference;
    /** The text of one `.tlog-proof` file for each context. */
    readonly evidence: readonly string[];
    readonly entries: readonly EntryLine[];
    readonly erased: readonly ErasedLine[];
    readonly unproven: readonly UnprovenCause[];
}
/** Tells if a text begins like evidence of a chain, of any version. */
export declare function isChain(text: string): boolean;
/** Throws CHAIN_TOO_LARGE if no verifier would read the text. */
export declare function formatChain({ subject, evidence, entries, erased, unproven }: ChainFile): string;
export declare function checkChainBound(count: number, limit: number, unit: string): void;
/** Throws EVIDENCE_MALFORMED unless every line is as {@link formatChain} writes it, or CHAIN_TOO_LARGE. */
export declare function parseChain(received: string): ChainFile;
export {};
