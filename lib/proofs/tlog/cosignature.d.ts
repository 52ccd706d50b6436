/**
 * What a witness signs: that at some time a checkpoint was the newest of a log that had only grown.
 * [C2SP tlog-cosignature](https://c2sp.org/tlog-cosignature)
 *
 * @module
 */
import type { Witness } from "./policy.js";
import type { Note, NoteSignature, SignatureToVerify } from "./signed-note.js";
export declare const timeBytes = 8;
export interface Cosignature extends SignatureToVerify {
    readonly witness: Witness;
    /** By the witness's clock, since 1970. */
    readonly seconds: bigint;
    /** As it stands in the note. */
    readonly line: NoteSignature;
}
export declare function cosignedMessage(checkpointText: string, seconds: bigint): Uint8Array;
/** Returns the signatures of a note that name the keys of these witnesses. They count once they are verified. */
export declare function cosignaturesOf({ text, signatures }: Note, witnesses: readonly Witness[]): Cosignature[];
