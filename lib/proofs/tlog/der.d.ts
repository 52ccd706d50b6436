/**
 * As much of DER (ITU-T X.690) as timestamps need. Reads one level at a time, so that no input decides how deep it goes.
 * Throws TIMESTAMP_MALFORMED.
 *
 * @module
 */
import type { LedgerError } from "../../core/errors.js";
export declare const tags: {
    readonly boolean: 1;
    readonly integer: 2;
    readonly octets: 4;
    readonly null: 5;
    readonly oid: 6;
    readonly utf8: 12;
    readonly time: 24;
    readonly sequence: 48;
    readonly set: 49;
    /** Plus n: `[n]` in place of the tag of a plain value. */
    readonly plain: 128;
    /** Plus n: `[n]` around other elements. */
    readonly around: 160;
};
export interface DerElement {
    readonly tag: number;
    readonly content: Uint8Array;
    /** With tag and length. */
    readonly bytes: Uint8Array;
}
export declare function malformed(fault: string): LedgerError;
/** Hands out elements that follow each other. */
export declare class DerReader {
    #private;
    constructor(bytes: Uint8Array);
    get done(): boolean;
    /** Returns the next element, which must have `tag` if one is given. */
    take(tag?: number): DerElement;
    optional(tag: number): DerElement | undefined;
    /** Returns a reader of what is in the next element. */
    enter(tag?: number): DerReader;
    /** Like {@link enter}, where nothing may follow. */
    enterLast(tag?: number): DerReader;
    /** Returns the content of an object identifier in hex. */
    oid(): string;
    end(): void;
}
/** Returns an integer from 0 to 2^31 - 1; 0 for one that is left out. */
export declare function smallInteger(element: DerElement | undefined): number;
/** Returns the content of the INTEGER for a big-endian number without a sign. */
export declare function integerContent(unsigned: Uint8Array): Uint8Array;
export declare function shortElement(tag: number, ...parts: readonly Iterable<number>[]): Uint8Array;
