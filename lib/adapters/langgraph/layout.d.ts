/**
 * The keys of a thread's context, and how a serialized value becomes an entry.
 *
 * @module
 */
import type { SerializerProtocol } from "@langchain/langgraph-checkpoint";
import type { LedgerClient, LedgerEntry, NewValue } from "../../client/index.js";
/** A thread, and what reads and writes it. */
export interface Thread {
    readonly ledger: LedgerClient;
    readonly serde: SerializerProtocol;
    readonly contextId: string;
}
/** The checkpoints of one graph in a thread: the root graph, or one run of a subgraph. */
export interface Namespace extends Thread {
    /** `checkpoint_ns` as a part of keys. */
    readonly name: string;
}
export declare const checkpointKeyPrefix = "checkpoint:";
export declare function checkpointKey({ name }: Namespace): string;
/** The key of what belongs to one checkpoint, or with `value` to one channel. */
export declare function keyOf(kind: "id" | "write" | "value", { name }: Namespace, id: string): Promise<string>;
export declare function entryOf(key: string, [type, payload]: readonly [type: string, payload: Uint8Array], metadata?: Readonly<Record<string, string>>): NewValue;
export declare function typeOf({ metadata }: LedgerEntry): string;
export declare function valueOf({ ledger, serde, contextId }: Thread, entry: LedgerEntry): Promise<unknown>;
export declare function randomName(): string;
