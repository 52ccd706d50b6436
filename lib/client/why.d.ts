/**
 * Follows the causes of an entry, or its effects.
 *
 * @module
 */
import type { MessageInitShape } from "@bufbuild/protobuf";
import { type ReadableMark } from "../core/erasure.js";
import { type WalkCausesRequestSchema, type WalkCausesResponse } from "../gen/converge/ledger/v1/causes_pb.js";
import { type EntryReference } from "./causes.js";
export interface WhyOptions {
    /** Follow the entries that name it as a cause. Entries of contexts that the caller may not read are left out. */
    readonly effects?: boolean | undefined;
    /** Also follow the links that the server infers from conversations, traces and results of `recall`. */
    readonly inferred?: boolean | undefined;
    /** 1 to 10,000 links from the first entry: 100 unless given. */
    readonly depth?: number | undefined;
    /** 1 to 10,000 entries, with the first: 200 unless given. */
    readonly limit?: number | undefined;
    readonly signal?: AbortSignal | undefined;
}
/** See docs/guide/causes.md. */
export type LinkState = "stored" | "erased" | "forbidden" | "missing" | "differs" | "unavailable";
export interface LinkedEntry {
    readonly context: string;
    readonly sequence: bigint;
    readonly state: LinkState;
    /** The least number of links from the first entry. */
    readonly depth: number;
    /** Its named causes, or with `effects` its effects, as positions in `entries`. */
    readonly links: number[];
    /** Like `links`, for those that no author has named. Missing if there are none. */
    readonly inferred?: number[];
    /** True if it may have further links, which a bound has cut off. */
    readonly more: boolean;
    /** Empty if the entry has no contents here, like `by` and `excerpt`. */
    readonly key: string;
    /** Undefined if the entry was not read, like `lamport`. */
    readonly time: Date | undefined;
    readonly lamport: bigint | undefined;
    /** The author. */
    readonly by: string;
    /** The beginning of its decoded text. */
    readonly excerpt: string;
    /** With `inferred`, of an entry of a conversation: `user`, `assistant`, `tool`, `notice`, `span` or `state`. */
    readonly role?: string;
    /** With a role: the beginning of the message, tool call or result, in words. */
    readonly text?: string;
    /** In hexadecimal. Of a cause that was not read, the hash in the link. */
    readonly hash: string;
    readonly erased: ReadableMark | undefined;
}
export interface WhyResult {
    /** The entry that was asked about, then the others by their distance from it. */
    readonly entries: LinkedEntry[];
    /** False if entries may be lacking; `gaps` says why. */
    readonly complete: boolean;
    readonly gaps: string[];
    /** The bounds that were in force. */
    readonly depth: number;
    readonly limit: number;
}
/** Rejects with CAUSE_DIFFERS if the reference has another hash than the stored entry. */
export declare function why(reference: EntryReference, options: WhyOptions, send: (request: MessageInitShape<typeof WalkCausesRequestSchema>) => Promise<WalkCausesResponse>): Promise<WhyResult>;
