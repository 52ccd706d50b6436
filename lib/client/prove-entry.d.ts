import { type EntryReference } from "./causes.js";
import type { LedgerClient } from "./ledger-client.js";
import { type EntryName, type MadeEvidence, type Source } from "./make-evidence.js";
import { type ProveOptions } from "./when-cosigned.js";
/**
 * Returns the evidence of an entry, as `converge-ledger prove` writes it, which `verifyEvidence` checks offline. On a server with
 * witnesses it waits until they have cosigned the entry. Rejects with VerificationError if `entry` has another hash than the stored entry.
 */
export declare function proveEntry(client: Pick<LedgerClient, "integrity">, entry: EntryReference, options: ProveOptions): Promise<MadeEvidence>;
/** Returns evidence of an entry. Without a choice it has the cosignatures of the log of logs, if the server has witnesses. */
export declare function chosenEvidence(source: Source, entry: EntryName, options: ProveOptions): Promise<MadeEvidence>;
