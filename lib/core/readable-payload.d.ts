/**
 * What a payload is for people: JSON, text or bytes. Its type is kept as the metadata `content-type`; where there is none, as
 * for entries that came over gRPC, the payload itself tells.
 *
 * @module
 */
import type { Metadata } from "./entry.js";
export declare const typeName = "content-type";
export type ReadablePayload = {
    readonly kind: "json";
    readonly text: string;
} | {
    readonly kind: "text";
    readonly text: string;
} | {
    readonly kind: "bytes";
};
/** Tells what a payload is. JSON is returned as it was stored, on one line; as text if it is too deep for parsers. */
export declare function readPayload(payload: Uint8Array, type: string | undefined): ReadablePayload;
/** Returns the type that a payload is sent with. */
export declare function contentType(payload: Uint8Array, metadata: Metadata): string;
export declare function typeOf(metadata: Metadata): string | undefined;
export declare function isJsonType(type: string): boolean;
export declare function isJsonText(text: string, depthMax?: number): boolean;
/** Returns UTF-8 as text, without a byte-order mark; undefined if it is something else. */
export declare function utf8Of(bytes: Uint8Array): string | undefined;
