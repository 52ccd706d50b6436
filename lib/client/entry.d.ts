import type { Entry } from "../gen/converge/context/v1/context_pb.js";
import { type Entry as StoredFields } from "../core/entry.js";
import { type ReadableMark } from "../core/erasure.js";
/** An entry as the client gives it: the message, and what programs want of it. */
export interface LedgerEntry extends Entry {
    /** The id of its context. Like `causes` and `time`, it is not copied by `{ ...entry }`. */
    readonly context: string;
    /** The entries that its author named as causes. */
    readonly causes: EntryCause[];
    /** When it was appended, in milliseconds; `appendedAtNs` has the nanoseconds. */
    readonly time: Date;
    /** Returns the payload as text. Throws TypeError if it is not UTF-8. */
    text(): string;
    /**
     * Returns the payload as the JSON value it is. Throws TypeError if it is none. A number that a double cannot hold is a `Number`
     * object, of which `String` and `JSON.stringify` give all digits.
     */
    json<T = unknown>(): T;
    /** What JSON.stringify writes: the entry as people read it, like `GET /v1/contexts/{context}/entries`. */
    toJSON(): ReadableEntry;
}
export interface EntryCause {
    readonly context: string;
    readonly sequence: bigint;
    /** The cause's content hash, in hexadecimal. */
    readonly hash: string;
}
/** The payload is one of `json`, `text` and, in base64, `payload`; or it is `erased`. */
export interface ReadableEntry {
    readonly sequence: number;
    readonly time: string;
    readonly key: string;
    readonly json?: unknown;
    readonly text?: string;
    readonly payload?: string;
    readonly erased?: ReadableMark;
    readonly metadata?: Readonly<Record<string, string>>;
    /** Each as `context@sequence`. */
    readonly causes?: readonly string[];
    readonly id: string;
    readonly hash: string;
}
/** Returns the descriptor of a receipt's `context`, which behaves like that of an entry. */
export declare function contextProperty(context: string): PropertyDescriptor;
/** Returns the causes as `context@sequence`, and the other metadata. */
export declare function readableCauses({ metadata }: Pick<Entry, "metadata">): {
    metadata: Entry["metadata"];
    causes: string[];
};
/** Lets JSON.stringify write the object's bigints: as numbers, or as text above 2^53-1. */
export declare function withJsonNumbers<Fields extends object>(fields: Fields): Fields;
export declare function ledgerEntry(entry: Entry, context: string): LedgerEntry;
/** Returns the fields of a message in the form in which they are hashed. */
export declare function storedFields(entry: Entry): StoredFields;
/** What a payload can be made of: bytes as they are, whatever array they are in, text as UTF-8, anything else as JSON. */
export type Payload = Uint8Array | string | number | boolean | null | object;
/** Returns a payload, and the metadata that tells what it is where the payload does not. Throws TypeError for what is no JSON. */
export declare function payloadOf(value: Payload): {
    readonly payload: Uint8Array;
    readonly metadata: Readonly<Record<string, string>>;
};
