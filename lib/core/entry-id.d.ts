/**
 * Ids of entries: always 32 lower-case hexadecimal digits when given here.
 *
 * @module
 */
import type { Hasher } from "./hasher.js";
/**
 * Returns the bits of a UUIDv7. `random` holds at least 10 fresh random bytes from `offset` on.
 * [RFC 9562, section 5.7](https://www.rfc-editor.org/rfc/rfc9562#section-5.7)
 */
export declare function uuidV7(unixMs: number, random: Uint8Array, offset: number): string;
/**
 * Returns whether an id is one that {@link uuidV7} gave an entry of that time, so that nobody looks for the entry by it. Ids
 * that are hashes look like one by chance once in 2^48. An empty id is what erasure leaves of such an id.
 */
export declare function isTimeBased(id: string, appendedAtNs: bigint): boolean;
/** With 24 hexadecimal digits after it, an idempotency key that a client has drawn at random for one call, and then forgets. */
export declare const randomKeyPrefix = "c17e5a17";
/** Tells if somebody may know an idempotency key, and so the id of its entry. */
export declare function mayBeKnown(idempotencyKey: string): boolean;
/** Returns the id that an idempotency key gives an entry of a context. */
export declare function idempotentId(contextId: string, idempotencyKey: string, hasher: Hasher): string;
/**
 * An entry that is loaded under another context id than its own gets another id: the first 16 bytes of the hash of what this returns,
 * the length of its id (u32) and its id.
 */
export declare function copiedIdPrefix(targetContextId: string, sourceContextId: string): Uint8Array;
