/**
 * Reads all entries of a selection, across broken connections.
 *
 * @module
 */
import { type Client } from "@connectrpc/connect";
import type { LedgerService } from "../gen/converge/ledger/v1/ledger_pb.js";
import { type LedgerEntry } from "./entry.js";
import { type RetryPolicy } from "./retry.js";
import { type SelectionOptions } from "./selection.js";
export interface GapOptions {
    /** Called once for each damaged entry and each node that does not answer. Without it, these fail the call. */
    readonly onGap?: ((gap: string) => void) | undefined;
}
export interface ScanOptions extends SelectionOptions, GapOptions {
    /** Yields split values as they are stored, part by part. Otherwise a value of up to 16 MiB is the payload of its entry. */
    readonly keepParts?: boolean | undefined;
    readonly signal?: AbortSignal | undefined;
}
export interface ScannedEntry {
    readonly contextId: string;
    readonly entry: LedgerEntry;
    /** With a filter on `step.NAME`: the fields of the selected steps that the entry brings. */
    readonly steps?: readonly Readonly<Record<string, string>>[];
}
/** A scan that has begun outlasts a restart of the server: it is given up by the time since it last got further, not by attempts. */
export declare function scan(ledger: Pick<Client<typeof LedgerService>, "scanEntries">, options: ScanOptions, policy: RetryPolicy): AsyncGenerator<ScannedEntry, void>;
/** Returns a function that passes each gap on once, although later calls name it again. */
export declare function gapTeller({ onGap }: GapOptions): (gaps: readonly string[]) => void;
