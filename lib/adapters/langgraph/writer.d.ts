/**
 * Stores checkpoints, each as what differs from its parent.
 *
 * @module
 */
import type { ChannelVersions, Checkpoint, CheckpointMetadata } from "@langchain/langgraph-checkpoint";
import type { LedgerEntry } from "../../client/index.js";
import type { ChannelValues } from "./channel-values.js";
import { type Namespace, type Thread } from "./layout.js";
import type { Outbox } from "./outbox.js";
import { type ChannelSnapshot } from "./serialize.js";
/** The payload of a checkpoint's entry. */
export interface Stored {
    readonly thread_id: string;
    readonly checkpoint_ns: string;
    /** With the small values. */
    readonly checkpoint: Checkpoint;
    readonly metadata: CheckpointMetadata;
    /** The keys of the other values, by channel. */
    readonly values: Record<string, readonly string[]>;
}
/** Throws for an entry in which an earlier version of the saver has stored the serializer's placeholder. */
export declare function readStored(thread: Thread, entry: LedgerEntry): Promise<Stored>;
export interface NewCheckpoint {
    readonly whole: Omit<Stored, "values">;
    /** The values of its checkpoint, as they were when it was handed over. */
    readonly channels: readonly ChannelSnapshot[];
    /** Empty for none. */
    readonly parentId: string;
    readonly newVersions: ChannelVersions;
}
export declare class CheckpointWriter {
    #private;
    constructor(outbox: Outbox, values: ChannelValues);
    put(namespace: Namespace, added: NewCheckpoint): Promise<void>;
    /** Notes a checkpoint that children may be built on. */
    remember(namespace: Namespace, sequence: bigint, { checkpoint, values }: Stored): void;
    forget(thread: Thread): void;
    /** The greatest id when the namespace was last read or written; empty if it had none. */
    newestId(namespace: Namespace): string | undefined;
    readNewest(namespace: Namespace): Promise<LedgerEntry | undefined>;
}
