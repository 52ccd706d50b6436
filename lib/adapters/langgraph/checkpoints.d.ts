/**
 * Finds the entries of checkpoints. LangGraph orders them by id, which is nearly the order in which they arrive: writers race, and
 * a copied history may come in any order. So one that arrives after a greater id names that id in its metadata `newest`.
 *
 * @module
 */
import type { LedgerEntry, NewValue } from "../../client/index.js";
import { type Namespace, type Thread } from "./layout.js";
export declare function idOfEntry({ metadata }: LedgerEntry): string;
/** The entry by which a checkpoint is found from its id. It goes before the checkpoint. */
export declare function idEntry(namespace: Namespace, id: string): Promise<NewValue>;
export declare function findCheckpoint(namespace: Namespace, id: string): Promise<LedgerEntry | undefined>;
export declare function newestCheckpoint(namespace: Namespace): Promise<LedgerEntry | undefined>;
/** Yields the checkpoints of a namespace, the greatest id first, and reads little more than it has yielded. */
export declare function checkpointsOf(namespace: Namespace): AsyncGenerator<LedgerEntry, void>;
/** Returns the checkpoints of all namespaces, the greatest id first. Reads the whole thread. */
export declare function allCheckpointsOf({ ledger, contextId }: Thread): Promise<LedgerEntry[]>;
