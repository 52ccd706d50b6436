/**
 * Verifier keys, `<name>+<key id>+<base64 of type and public key>`: what is given to whoever checks signatures.
 * [C2SP signed-note](https://c2sp.org/signed-note)
 *
 * @module
 */
import type { SingleHasher } from "../hasher.js";
export interface VerifierKey {
    /** The origin of the log whose checkpoints the key signs. */
    readonly name: string;
    readonly keyId: number;
    /** Ed25519, 32 bytes. */
    readonly publicKey: Uint8Array;
}
export declare const publicKeyBytes = 32;
/** What an Ed25519 key signs: notes, or [cosignatures](https://c2sp.org/tlog-cosignature). */
export declare const keyTypes: {
    readonly log: 1;
    readonly witness: 4;
};
type KeyType = (typeof keyTypes)[keyof typeof keyTypes];
/** Returns the verifier key of an Ed25519 public key that signs under `name`. */
export declare function formatVerifierKey(name: string, publicKey: Uint8Array, hasher: SingleHasher, type?: KeyType): string;
/** Throws INVALID_ARGUMENT unless `received` is exactly what {@link formatVerifierKey} writes, but for a byte-order mark. */
export declare function parseVerifierKey(received: string, hasher: SingleHasher, type?: KeyType): VerifierKey;
/** Returns the first 4 bytes of SHA-256(name ‖ 0x0A ‖ type ‖ public key) as a number. */
export declare function keyIdOf(name: string, publicKey: Uint8Array, hasher: SingleHasher, type?: KeyType): number;
/** Returns a key id as it stands in verifier keys. */
export declare function formatKeyId(keyId: number): string;
/** Tells whether a note may have a signature under `name`. */
export declare function isKeyName(name: string): boolean;
/** Returns the name of a key as signatures have it. */
export declare function signerName({ name, keyId }: Pick<VerifierKey, "name" | "keyId">): string;
export {};
