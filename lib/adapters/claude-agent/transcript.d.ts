/**
 * One transcript in one context: an entry for each line.
 *
 * @module
 */
import { type LedgerClient, type LedgerEntry, type Receipt } from "../../client/index.js";
import type { SessionEntry } from "./contract.js";
export declare function isLine({ key }: LedgerEntry): boolean;
/** Appends the lines whose uuid the transcript does not have yet, and those without one. */
export declare function appendLines(ledger: LedgerClient, contextId: string, lines: readonly SessionEntry[], metadata: Record<string, string>): Promise<Receipt[]>;
