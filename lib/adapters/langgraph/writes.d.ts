/**
 * What tasks have written since a checkpoint: one entry for each write. LangGraph takes a task with any write for done, and a crash
 * can come between the batches of a large call. So the metadata `call` names the call and its number of writes.
 *
 * @module
 */
import { type CheckpointPendingWrite, type PendingWrite } from "@langchain/langgraph-checkpoint";
import type { NewValue } from "../../client/index.js";
import { type Namespace } from "./layout.js";
export interface TaskWrites {
    readonly checkpointId: string;
    readonly task: string;
    readonly path: string;
    readonly writes: readonly PendingWrite[];
}
export declare function writeEntries(namespace: Namespace, { checkpointId, task, path, writes }: TaskWrites): Promise<NewValue[]>;
/** Of writes with one task and index the first counts; of errors, interrupts and the like, whose index is negative, the last. */
export declare function readWrites(namespace: Namespace, checkpointId: string): Promise<CheckpointPendingWrite[]>;
