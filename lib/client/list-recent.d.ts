import type { ContextInfo, ListRecentContextsResponse } from "../gen/converge/ledger/v1/ledger_pb.js";
export interface ListRecentOptions {
    readonly prefix?: string;
    /** At most this many contexts: 100 unless given. `Infinity` lists all. */
    readonly limit?: number;
    /** `nextPageToken` of the previous page. */
    readonly pageToken?: string;
    readonly signal?: AbortSignal;
}
export interface RecentContexts {
    readonly contexts: ContextInfo[];
    /** Empty on the last page. */
    readonly nextPageToken: string;
    /** Nodes that did not answer. Contexts stored only there are not listed. */
    readonly unanswered: string[];
}
type Request = Required<Omit<ListRecentOptions, "signal">>;
/** Returns a page that is full unless it is the last. The server's pages may be shorter. */
export declare function listRecent({ prefix, limit, pageToken }: ListRecentOptions, send: (request: Request) => Promise<ListRecentContextsResponse>): Promise<RecentContexts>;
export {};
