import type { Hasher } from "../core/hasher.js";
import { cosignedEvidence, type EntryName, type Source } from "./make-evidence.js";
export interface ProveOptions {
    readonly hasher: Hasher;
    /** Does not wait for witnesses: the operator alone signs. */
    readonly unwitnessed?: boolean | undefined;
    /** Has the witnesses cosign each context itself, now, which rules out a second history. */
    readonly cosignContext?: boolean | undefined;
    /** Called before each wait for the next round of the witnesses. */
    readonly onWait?: (() => void) | undefined;
    readonly signal?: AbortSignal | undefined;
}
/** Waits until the witnesses have cosigned an entry, and returns its evidence. `lacksWitnesses` tells the refusal of a server without any. */
export declare function whenCosigned(source: Source, entry: EntryName, { hasher, unwitnessed, cosignContext, onWait }: ProveOptions): ReturnType<typeof cosignedEvidence>;
/** Like {@link whenCosigned}, but on a server without witnesses the operator alone signs the same two steps. */
export declare function twoStepEvidence(source: Source, entry: EntryName, options: ProveOptions): ReturnType<typeof cosignedEvidence>;
