export function clusterCalls(service, call) {
    return {
        status: async (contextId, { signal } = {}) => {
            const { status } = await call(signal, (how) => service.getContextStatus({ contextId }, how));
            if (status === undefined)
                throw new Error("the answer has no status");
            return status;
        },
        replication: ({ signal } = {}) => call(signal, (how) => service.getReplicationStatus({}, how)),
        async *contexts({ signal, prefix = "" } = {}) {
            let startAfter = "";
            while (true) {
                const page = { prefix, startAfter, limit: 1000 };
                const { contexts, more } = await call(signal, (how) => service.listContextStatus(page, how));
                yield* contexts;
                const last = contexts.at(-1);
                if (!more || last === undefined)
                    return;
                startAfter = last.contextId;
            }
        },
        async *forks({ signal, contextId = "", hashes = false } = {}) {
            let pageToken = "";
            do {
                const page = { contextId, hashes, pageToken };
                const { forks, nextPageToken } = await call(signal, (how) => service.listForks(page, how));
                yield* forks;
                pageToken = nextPageToken;
            } while (pageToken !== "");
        },
    };
}
