/**
 * The values of a checkpoint's channels. Small ones are in its entry. Others have entries of their own, whose keys it names, and
 * which later checkpoints name again for as long as the value begins with them.
 *
 * @module
 */
import type { NewValue } from "../../client/index.js";
import { type Namespace, type Thread } from "./layout.js";
import type { SerializedSnapshot } from "./serialize.js";
/** Where a value is that is too large for the entry of its checkpoint. */
export interface ValuePlan {
    readonly keys: readonly string[];
    /** To be appended before the checkpoint. */
    readonly entry?: NewValue;
}
export declare class ChannelValues {
    #private;
    /** `earlier` are the keys that the channel has in the parent checkpoint, and `hasSameVersion` compares with that checkpoint. */
    plan(namespace: Namespace, { channel, value, serialized }: SerializedSnapshot, earlier: readonly string[], hasSameVersion: boolean): Promise<ValuePlan>;
    read(thread: Thread, keys: readonly string[]): Promise<unknown>;
    forget({ contextId }: Thread): void;
}
