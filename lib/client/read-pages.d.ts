import { type LedgerEntry } from "./entry.js";
import { type GetResponse, Read } from "../gen/converge/context/v1/context_pb.js";
/** Which entries to read, and from which copy. */
export interface PageRange {
    /** Exclusive: the last sequence the caller has. 0, the default, is the beginning. */
    readonly after?: bigint;
    /** Exclusive: only entries below this sequence; 0, the default, is no bound. */
    readonly before?: bigint;
    /** The newest entries first. */
    readonly newestFirst?: boolean;
    /** At most this many entries; all unless given. */
    readonly limit?: number;
    /** Only entries with this key. */
    readonly key?: string;
    /** `any`: any node that stores the context may answer, not only its leader (`home`, which is the default). */
    readonly read?: "home" | "any";
    /** Wait until the context has this sequence. Unless given, the last one that this client was acknowledged. */
    readonly minSequence?: bigint;
    /**
     * Called if the history is replaced while it is read, as by a restore from an older copy: entries after `sequence` follow as they
     * are now, also where others were read before. Without it, and with `newestFirst`, the read fails then with HISTORY_REPLACED.
     */
    readonly onReset?: (sequence: bigint) => void;
}
/** What one call asks for. */
export interface PageRequest {
    readonly key: string;
    readonly afterSequence: bigint;
    readonly resumeToken: Uint8Array;
    readonly limit: number;
    readonly maxBytes: number;
    readonly minSequence: bigint;
    readonly read: Read;
    readonly newestFirst?: boolean;
    readonly beforeSequence?: bigint;
}
export declare const pageBytes: number;
/** Reads entries in order, one page at a time. */
export declare function readPages(contextId: string, { after, before, limit, key, read: copy, minSequence, onReset }: PageRange, get: (request: PageRequest) => Promise<GetResponse>): AsyncGenerator<LedgerEntry, void>;
