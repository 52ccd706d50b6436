/**
 * The checkpointer for LangGraph.
 *
 * @module
 */
import type { RunnableConfig } from "@langchain/core/runnables";
import { BaseCheckpointSaver, type ChannelVersions, type Checkpoint, type CheckpointListOptions, type CheckpointMetadata, type CheckpointTuple, type DeltaChannelHistory, type PendingWrite, type SerializerProtocol } from "@langchain/langgraph-checkpoint";
import { type AdapterOptions } from "../connect.js";
import { type UserOption } from "../user.js";
type RunConfig = RunnableConfig & {
    readonly context?: RunnableConfig["configurable"];
};
export type LedgerSaverOptions = AdapterOptions & {
    /** Takes the place of LangGraph's JSON serializer. */
    readonly serde?: SerializerProtocol;
    /** Whether subgraphs and writes name the lists that their thread has, instead of storing them again; true by default. */
    readonly shareLists?: boolean;
    /** The user, if the context, config and state of a run have no `userId` or `user_id`, or not the right one. */
    readonly userId?: UserOption<RunConfig>;
};
export interface PruneOptions {
    /** `keep_latest`, the default, keeps the newest checkpoint of each namespace. `delete` erases the whole thread. */
    readonly strategy?: "keep_latest" | "delete";
}
export declare class LedgerSaver extends BaseCheckpointSaver {
    #private;
    constructor(options: LedgerSaverOptions);
    /** Returns the id of the context of a thread, to watch or prove it. */
    contextOf(threadId: string | number): Promise<string>;
    /** Keeps the kind of `current`, so that a thread from another checkpointer continues and can go back. */
    getNextVersion(current: string): string;
    getNextVersion(current: number | undefined): number;
    getTuple(config: RunnableConfig): Promise<CheckpointTuple | undefined>;
    list(config: RunnableConfig, options?: CheckpointListOptions): AsyncGenerator<CheckpointTuple>;
    /** Throws if a part of the history may be erased. */
    getDeltaChannelHistory(options: {
        config: RunnableConfig;
        channels: string[];
    }): Promise<Record<string, DeltaChannelHistory>>;
    put(config: RunnableConfig, checkpoint: Checkpoint, metadata: CheckpointMetadata, newVersions?: ChannelVersions): Promise<RunnableConfig>;
    putWrites(config: RunnableConfig, writes: PendingWrite[], task: string, path?: string): Promise<void>;
    /** Erases the thread. Throws if a node has not confirmed that. */
    deleteThread(threadId: string): Promise<void>;
    /** Erases the history of threads, one after the other. Throws if a node has not confirmed that. */
    prune(threadIds: readonly (string | number)[], options?: PruneOptions): Promise<void>;
}
export {};
