/**
 * How the memory limit of a server is divided among its pools, queues and caches. A new one gets a line in `sharesOf`.
 *
 * @module
 */

import { limits } from "./limits.ts";

const MiB = 1024 * 1024;

/** 256 MB. With less, the pools keep the sizes that they have here, because the largest batch must fit. */
export const memoryBytesMin = 244 * MiB;
/** From here on every pool has its full size. */
export const ampleMemoryBytes = 4096 * MiB;

/**
 * Returns the sizes for a limit. Each grows in proportion to the limit, up to its full size. They leave room for the runtime, for
 * copies and for garbage. Pools are rarely full at once; the `MemoryGauge` refuses calls when they are.
 */
export function sharesOf(limitBytes: number) {
  const share = (full: number, fullFromMib: number): number =>
    Math.floor(full * Math.min(1, Math.max(limitBytes, memoryBytesMin) / (fullFromMib * MiB)));
  return {
    // Requests
    bodiesBytes: share(limits.bodiesBytesMax, 4096),
    /** Bodies that one reader takes in one go, by their announced lengths. */
    announcedBytes: share(32 * MiB, 2048),
    /** Of all OpenTelemetry requests, as a part of what `otlp-request-mib` allows them. */
    otlpPercent: share(100, 2048),
    mcpBytes: share(limits.mcpHeldBytesMax, 2048),
    decompressions: share(4, 960),
    /** One Load message. It is in memory twice, and four times if it is JSON. */
    loadBytes: Math.max(share(limits.loadRequestBytesMax, 512), limits.answerBytesMax + MiB),
    jsonLoadBytes: share(limits.loadRequestBytesMax, 768),
    streamWindowBytes: share(limits.grpcStreamWindowBytes, 1024),

    // Appends
    queuedBytes: share(limits.queuedBytesMax, 2048),
    queuedEntries: share(limits.queuedEntriesMax, 1024),
    commitBytes: share(limits.commitBytesMax, 1024),
    lookUpBytes: share(limits.lookUpBytesMax, 2048),

    // Reads
    answersBytes: share(limits.answersBytesMax, 4096),
    scansBytes: share(limits.scansBytesMax, 2048),
    scanTableBytes: share(limits.scanTableBytesMax, 4096),
    scanBufferBytes: share(limits.scanBufferBytesMax, 2048),
    walks: share(limits.walksMax, 2048),
    watchers: share(limits.watchersMax, 4096),
    watchedContexts: share(limits.allWatchedContextsMax, 4096),

    // Caches
    tailBytes: share(limits.tailBytesMax, 1024),
    contextsCached: share(limits.contextsCachedMax, 2048),
    writerCacheBytes: share(16 * MiB, 1024),
    segmentCacheBytes: share(24 * MiB, 1024),
    freshSegmentsBytes: share(4 * limits.searchFreshBytesMax, 960),
    /** In full, 100,000 vectors of 384 dimensions. */
    vectorCacheBytes: share(40 * MiB, 2048),

    /** What the thread of the search index allocates between two collections. */
    indexGarbageBytes: share(16 * MiB, 512),
  } as const;
}

export type MemoryShares = ReturnType<typeof sharesOf>;

/** The sizes in this thread. A limit applies to a whole process, so it is set once, before any pool is made. */
export const shares: MemoryShares = sharesOf(ampleMemoryBytes);

export function divideMemory(limitBytes: number): void {
  Object.assign(shares, sharesOf(limitBytes));
}
