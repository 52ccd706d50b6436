/**
 * Gets the files of a person's copy.
 *
 * @module
 */
import { type Client } from "@connectrpc/connect";
import type { ErasureService } from "../gen/converge/ledger/v1/erasure_pb.js";
import { type ExportReport } from "./export-report.js";
import type { RetryPolicy } from "./retry.js";
import { type Applications } from "./applications.js";
/** With only `allApplications: false`, the copy is that of the one application that has the user. */
export type ExportUserOptions = (Applications | {
    readonly prefix?: never;
    readonly allApplications: boolean;
}) & {
    /** The namespaces of the user's items, such as `users/{user}`. They replace the guess from a store's words. */
    readonly namespaces?: readonly string[];
    readonly signal?: AbortSignal | undefined;
};
/** Is awaited. `path` is relative, has at most one folder, and is safe on every system. */
export type WriteFile = (path: string, data: Uint8Array) => unknown;
export interface ExportCalls {
    /**
     * Calls `write` with each file of a person's copy. Throws NOT_FOUND if there is no data, and IncompleteExportError after the
     * last file if something is missing. After any other error, discard the files.
     */
    exportUser(user: string, write: WriteFile, options: ExportUserOptions): Promise<ExportReport>;
}
export declare function exportCalls(service: Client<typeof ErasureService>, policy: RetryPolicy): ExportCalls;
