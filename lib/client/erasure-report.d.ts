/**
 * The report of an erasure of conversations, as plain HTTP and the client give it.
 *
 * @module
 */
import type * as wire from "../gen/converge/ledger/v1/erasure_pb.js";
export type ErasureEvent = wire.EraseConversationsResponse["event"];
export interface PlannedPart {
    readonly context: string;
    /** Such as `main`, `trace`, `subagent`, `logs` or `items`. */
    readonly role: string;
    readonly entries: number;
    /** False if the context keeps other entries. */
    readonly whole: boolean;
    /** True if it was erased before this call. */
    readonly alreadyErased: boolean;
    /** The other conversations in this trace. */
    readonly sharedWith: readonly string[];
    /** The spans of a shared trace that stay although no other conversation has them. */
    readonly commonSpans: number;
}
/** One conversation. A stored chat and its traces are planned as two. */
export interface PlannedConversation {
    readonly id: string;
    /** The id that was given or listed; the same for a stored chat and its traces. */
    readonly chat: string;
    /** The other users that it names. Their messages are erased too. */
    readonly otherUsers: readonly string[];
    /** The traces, and parts of traces, that have its id and stay because they are other people's. */
    readonly sparedTurns: number;
    readonly parts: readonly PlannedPart[];
}
export interface ErasedRange {
    readonly context: string;
    /** Both inclusive. */
    readonly from: number;
    readonly to: number;
    /** The sequence of the entry that records the erasure. */
    readonly record: number;
    /** True if that entry was there before. */
    readonly duplicate: boolean;
}
export interface ErasureReport {
    /** True if all planned parts are erased on every node, and there are no gaps. False in a dry run. See also `stays`. */
    readonly complete: boolean;
    readonly dryRun: boolean;
    /** The other users whose messages are erased too, as in a group chat. */
    readonly otherUsers: readonly string[];
    readonly conversations: readonly PlannedConversation[];
    /** The user's entries outside conversations that are erased too. */
    readonly otherParts: readonly PlannedPart[];
    readonly erased: readonly ErasedRange[];
    /** Contexts that are not erased, although they may be about the same chat or person. */
    readonly stays: readonly {
        readonly context: string;
        readonly why: string;
    }[];
    /** Why something may be left that should be erased. */
    readonly gaps: readonly string[];
    /** The limits of this erasure, which a repetition does not remove. */
    readonly notices: readonly string[];
    /** The prefixes of the applications that have the user's conversations. */
    readonly applications: readonly string[];
    /** The conversations with the prefix that name no user, and so stay. Missing if the number is not known. */
    readonly conversationsWithoutUser?: number;
    /** Nodes that may still have the contents. They erase as soon as they can. */
    readonly pending: readonly {
        readonly node: string;
        readonly why: string;
    }[];
    /** Places in PostgreSQL where the bytes can stay until the operator acts. */
    readonly remnants: readonly {
        readonly place: string;
        readonly remedy: string;
    }[];
}
/** Collects the events of a call and of its repetitions, which no longer find what is erased. */
export declare class ErasureReportBuilder {
    #private;
    constructor(dryRun: boolean);
    add({ case: kind, value }: ErasureEvent): void;
    build(): ErasureReport;
}
/** Describes an incomplete erasure by its first cause. */
export declare function incompleteText({ gaps, pending }: ErasureReport): string;
