import type { Entry } from "../gen/converge/context/v1/context_pb.js";
import { type ReadableMark } from "../core/erasure.js";
/** An entry as the client gives it: the message, and what programs want of it. */
export interface LedgerEntry extends Entry {
    /** When it was appended, in milliseconds; `appendedAtNs` has the nanoseconds. */
    readonly time: Date;
    /** Returns the payload as text. Throws TypeError if it is not UTF-8. */
    text(): string;
    /** Returns the payload as the JSON value it is. Throws TypeError if it is none. */
    json<T = unknown>(): T;
    /** What JSON.stringify writes: the entry as people read it, like `GET /v1/contexts/{context}/entries`. */
    toJSON(): ReadableEntry;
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
    readonly id: string;
    readonly hash: string;
}
export declare function ledgerEntry(entry: Entry): LedgerEntry;
/** What a payload can be made of: bytes as they are, whatever array they are in, text as UTF-8, anything else as JSON. */
export type Payload = Uint8Array | string | number | boolean | null | object;
/** Returns a payload, and the metadata that tells what it is where the payload does not. Throws TypeError for what is no JSON. */
export declare function payloadOf(value: Payload): {
    readonly payload: Uint8Array;
    readonly metadata: Readonly<Record<string, string>>;
};
