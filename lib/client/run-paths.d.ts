/**
 * The inclusion proofs of all entries in a run of adjacent ones, from two calls: the proofs of the first and the last entry
 * have every node outside the run.
 *
 * @module
 */
import type { Hash, Hasher } from "../core/hasher.js";
export interface Run {
    /** The sequence of the first leaf. */
    readonly first: number;
    readonly leaves: readonly Hash[];
}
/** Returns a function from a sequence in the run to its path in the tree of `size` leaves. `pathOf` asks the server. */
export declare function runPaths({ first, leaves }: Run, size: number, hasher: Hasher, pathOf: (sequence: number) => Promise<readonly Hash[]>): Promise<(sequence: number) => Hash[]>;
