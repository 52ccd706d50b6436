import type { Client } from "@connectrpc/connect";
import type { ClusterService, ContextStatus, ContextSummary, Fork, GetReplicationStatusResponse } from "../gen/converge/ledger/v1/cluster_pb.js";
import type { CallOptions, SendCall } from "./call.js";
export type ClusterCallOptions = CallOptions;
export interface ForkOptions extends ClusterCallOptions {
    /** Only forks of this context; all unless given. */
    readonly contextId?: string;
    /** Ask for the content hashes of the entries that lost their place. */
    readonly hashes?: boolean;
}
/** Where copies are, and how far each is. */
export interface ClusterCalls {
    /** Asks every holder of a context. Throws NOT_FOUND if none has it. */
    status(contextId: string, options?: ClusterCallOptions): Promise<ContextStatus>;
    /** Counts the contexts of the cluster, and those that have all their replicas. */
    replication(options?: ClusterCallOptions): Promise<GetReplicationStatusResponse>;
    /** Lists the contexts of the node that answers, in the byte order of their ids, page by page. */
    contexts(options?: ClusterCallOptions & {
        readonly prefix?: string;
    }): AsyncGenerator<ContextSummary, void>;
    /** Lists the forks that the node knows of, oldest first, page by page. */
    forks(options?: ForkOptions): AsyncGenerator<Fork, void>;
}
/** Returns the calls of ClusterService. */
export declare function clusterCalls(service: Client<typeof ClusterService>, call: SendCall): ClusterCalls;
