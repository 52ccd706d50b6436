/**
 * Signed notes: text and the signatures below it. [C2SP signed-note](https://c2sp.org/signed-note)
 *
 * @module
 */
import { type VerifierKey } from "./verifier-key.js";
export interface Note {
    /** What is signed: the UTF-8 bytes of it, the last newline included. */
    readonly text: string;
    readonly signatures: readonly NoteSignature[];
}
export interface NoteSignature {
    /** Of the key. */
    readonly name: string;
    /** 32 bits. */
    readonly keyId: number;
    readonly signature: Uint8Array;
}
/** Returns the note of a text that ends in a newline. */
export declare function formatNote(text: string, signatures: readonly NoteSignature[]): string;
/**
 * Returns what a note is made of; {@link formatNote} makes the same bytes of it again, without what {@link asWritten} undoes.
 * Says nothing about who signed. Throws INVALID_ARGUMENT.
 */
export declare function parseNote(received: string): Note;
/** An Ed25519 signature that is to be verified. */
export interface SignatureToVerify {
    readonly publicKey: Uint8Array;
    readonly message: Uint8Array;
    readonly signature: Uint8Array;
    readonly key: VerifierKey;
}
export interface MatchedSignatures {
    /** At least one. The note counts only if every one of them verifies. */
    readonly signatures: readonly SignatureToVerify[];
    /** Those by keys that were not given, as `<name>+<key id>`. Nothing is known about them, and they change nothing. */
    readonly unknown: readonly string[];
}
/**
 * Returns the signatures of a note that are to be verified with `keys`, or a sentence that says why the note does not
 * count: its signers are the keys whose name is `origin`, and one of them at least must be given.
 * [C2SP signed-note](https://c2sp.org/signed-note#signatures)
 */
export declare function matchKeys(note: Note, origin: string, keys: readonly VerifierKey[]): MatchedSignatures | string;
