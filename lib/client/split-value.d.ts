/**
 * How a value that is too large for one entry is stored: its parts under a key of their own, then one entry with the caller's key
 * that names them. Readers of that key therefore see the whole value or nothing.
 *
 * @module
 */
import { joinBytes } from "../core/join-bytes.js";
import type { CauseMessage, EntryReference } from "./causes.js";
import { type Payload } from "./entry.js";
import { type EntryMessage, type NewEntry } from "./new-entry.js";
export { joinBytes };
/** A payload of any size, or a source of one: a file, a web stream, a stream of Node. */
export type Value = Payload | Blob | ReadableStream<Uint8Array | string> | AsyncIterable<Uint8Array | string>;
export type NewValue = Omit<NewEntry, "payload"> & {
    readonly payload?: Value;
};
/** An entry whose payload is within the limit. */
export interface SplitEntry extends Omit<EntryMessage, "payload"> {
    readonly key: string;
    readonly payload: Uint8Array;
    readonly metadata: Record<string, string>;
    readonly idempotencyKey: string;
}
export interface SplitOptions {
    /** Added to the value's own causes. The entry with the value's key has them; its parts have none. */
    readonly causes?: readonly EntryReference[] | undefined;
    /** Awaited before the first part of a value with causes is yielded. */
    readonly checkCauses?: (causes: readonly CauseMessage[]) => Promise<void>;
}
/** The payload of the entry that stands for a large value. */
export interface PartList {
    readonly bytes: number;
    readonly parts: number;
    readonly partsKey: string;
    /** The `content-type` of the value, if it had one. */
    readonly type?: string | undefined;
}
/** The `content-type` of an entry that holds a {@link PartList}. */
export declare const partListType = "application/vnd.converge-ledger.parts+json";
export declare const partsKeyPrefix = "parts:";
/**
 * Yields the entries to append for one value, in order; the last has the value's key, and is the only one if the value fits. The
 * same bytes are cut at the same places however they arrive, so a second attempt with the same idempotency key adds nothing.
 */
export declare function splitValue(value: NewValue): AsyncGenerator<SplitEntry, void>;
/** Like `splitValue`, but a value that is in memory and fits is returned as its entry, without the cost of an iteration. */
export declare function entriesOfValue(value: NewValue, options?: SplitOptions): SplitEntry | AsyncGenerator<SplitEntry, void>;
