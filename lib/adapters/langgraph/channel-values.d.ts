/**
 * The values of a checkpoint's channels. Small ones are in its entry. Others have entries of their own, whose keys it names, and
 * which later checkpoints name again for as long as the value begins with them.
 *
 * @module
 */
import type { NewValue } from "../../client/index.js";
import { type Namespace, type Thread } from "./layout.js";
/** Where a value is that is too large for the entry of its checkpoint. */
export interface ValuePlan {
    readonly keys: readonly string[];
    /** To be appended before the checkpoint. */
    readonly entry?: NewValue;
}
export declare class ChannelValues {
    #private;
    /** Returns undefined for a small value. `earlier` are the keys that the channel has in the parent checkpoint. */
    plan(namespace: Namespace, [channel, value]: readonly [string, unknown], earlier: readonly string[]): Promise<ValuePlan | undefined>;
    read(thread: Thread, keys: readonly string[]): Promise<unknown>;
    forget({ contextId }: Thread): void;
}
