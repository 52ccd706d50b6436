import { type EntryReference } from "./causes.js";
import type { LedgerClient } from "./ledger-client.js";
import { type EntryName, type MadeEvidence, type Source } from "./make-evidence.js";
import { type ProveOptions } from "./when-cosigned.js";
/** Returns evidence of an entry, and compares the hash of `entry` with it if `entry` has one. */
export declare function proveEntry(client: Pick<LedgerClient, "integrity">, entry: EntryReference, options: ProveOptions): Promise<MadeEvidence>;
/** Returns evidence of an entry. Without a choice it has the cosignatures of the log of logs, if the server has witnesses. */
export declare function chosenEvidence(source: Source, entry: EntryName, options: ProveOptions): Promise<MadeEvidence>;
