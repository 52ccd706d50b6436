import type { LedgerClient, Receipt } from "../../client/index.js";
import type { FoldSummary, SessionKey, SessionSummary } from "./contract.js";
/** The summary of all lines up to a sequence. It is true whichever writer stores it, so writers need no lock. */
interface Folded {
    readonly through: number;
    readonly data?: SessionSummary["data"] | undefined;
}
export declare const staleSummaryReason = "summary of erased lines";
/** Keeps a summary near the end of each transcript, so that a list of sessions reads only what follows it. */
export declare class Summaries {
    #private;
    constructor(ledger: LedgerClient, fold: FoldSummary);
    read(contextId: string, key: SessionKey): Promise<Folded>;
    /** Stores a summary if one is due after these lines. */
    update(contextId: string, key: SessionKey, appended: readonly Receipt[]): Promise<void>;
}
export {};
