import type { IntegrityCalls } from "./integrity-calls.js";
import type { Hasher } from "../core/hasher.js";
import type { Checkpoint } from "../core/tlog/checkpoint.js";
/** Remembers the newest checkpoint of each log, so that a fork shows also between two visits. */
export interface CheckpointStore {
    get(origin: string): Promise<string | undefined>;
    put(origin: string, checkpoint: string): Promise<void>;
}
/** Returns a store that forgets when the page or process ends. */
export declare function memoryCheckpoints(): CheckpointStore;
type TreeHead = Pick<Checkpoint, "size" | "root">;
export interface FollowerParts {
    readonly contextId: string;
    /** Verifier keys of the context's log that are trusted. */
    readonly keys: readonly string[];
    readonly integrity: IntegrityCalls;
    readonly store: CheckpointStore;
    readonly hasher: Hasher;
}
/** Follows the signed checkpoints of one context: each must have all of the one before. */
export declare class CheckpointFollower {
    #private;
    constructor(parts: FollowerParts);
    /**
     * Fetches a checkpoint and verifies its signature, that it has all of the last one, and that its log begins with
     * `seen`. Throws VerificationError, or ConnectError if the server cannot be asked.
     */
    confirm(seen: TreeHead, signal?: AbortSignal): Promise<Checkpoint>;
}
export {};
