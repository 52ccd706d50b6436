/**
 * A `DeltaChannel` is rebuilt from the writes of earlier checkpoints, back to one that has its value. An erased entry has no key, so
 * any erasure in that part of the thread may have removed a write.
 *
 * @module
 */
import { type Namespace } from "./layout.js";
/** Throws if an erasure reaches into the history of these channels. An empty `checkpointId` means the newest checkpoint. */
export declare function checkHistory(namespace: Namespace, checkpointId: string, channels: readonly string[]): Promise<void>;
