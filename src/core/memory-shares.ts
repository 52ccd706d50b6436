/**
 * How the memory limit of a server is divided among its pools, queues and caches. A new one gets a line in `sharesOf`.
 *
 * @module
 */

import { limits } from "./limits.ts";

const MiB = 1024 * 1024;

/** 256 MB, the least that is supported. */
export const memoryBytesMin = 244 * MiB;
/** Up to here every pool has its smallest size, in which the largest batch still fits. */
const smallestBytes = 256 * MiB;
/** From here on every pool has its full size. A machine with 1 GB reports a little more. */
export const fullBytes = 896 * MiB;
/** From here on the process does not measure its memory. */
export const ampleMemoryBytes = 4096 * MiB;

/**
 * Returns the sizes for a limit. Each grows geometrically from its full size divided by `divisor` to its full size. Pools are
 * rarely full at once; the `MemoryGauge` refuses calls when they are.
 */
export function sharesOf(limitBytes: number) {
  const bytes = Math.min(Math.max(limitBytes, smallestBytes), fullBytes);
  const scarcity = Math.log(fullBytes / bytes) / Math.log(fullBytes / smallestBytes);
  const share = (full: number, divisor: number): number => Math.floor(full / divisor ** scarcity);
  return {
    // Requests
    bodiesBytes: share(limits.bodiesBytesMax, 16),
    /** Bodies that one reader takes in one go, by their announced lengths. */
    announcedBytes: share(32 * MiB, 8),
    /** Of all OpenTelemetry requests, as a part of what `otlp-request-mib` allows them. */
    otlpPercent: share(100, 8),
    mcpBytes: share(limits.mcpHeldBytesMax, 8),
    decompressions: share(4, 4),
    /** One Load message. It is in memory twice, and four times if it is JSON. */
    loadBytes: Math.max(share(limits.loadRequestBytesMax, 2), limits.answerBytesMax + MiB),
    jsonLoadBytes: share(limits.loadRequestBytesMax, 3),
    /** The gauge cannot bound them: it does not see the kernel's sockets, and a burst is accepted before any of it is read. */
    grpcConnections: scarcity > 0 ? share(64_000, 16) : Number.POSITIVE_INFINITY,
    streamWindowBytes: share(limits.grpcStreamWindowBytes, 4),

    // Appends
    queuedBytes: share(limits.queuedBytesMax, 8),
    queuedEntries: share(limits.queuedEntriesMax, 4),
    commitBytes: share(limits.commitBytesMax, 4),
    lookUpBytes: share(limits.lookUpBytesMax, 8),

    // Reads
    answersBytes: share(limits.answersBytesMax, 16),
    scansBytes: share(limits.scansBytesMax, 8),
    /** What the readers keep of one conversation. Above `smallReadBytes`, one such read runs at a time. */
    conversationBytes: share(128 * MiB, 8),
    /** The part of that up to which split values are read whole. Beyond it they are shortened. */
    wholeValuesBytes: share(96 * MiB, 8),
    smallReadBytes: share(8 * MiB, 8),
    scanTableBytes: share(limits.scanTableBytesMax, 16),
    scanBufferBytes: share(limits.scanBufferBytesMax, 8),
    /** Twelve bytes for each step of a count that a fork may repeat. */
    countOriginsBytes: share(48 * MiB, 4),
    walks: share(limits.walksMax, 8),
    watchers: share(limits.watchersMax, 16),
    watchedContexts: share(limits.allWatchedContextsMax, 16),

    // Caches
    tailBytes: share(limits.tailBytesMax, 4),
    readCacheBytes: share(64 * MiB, 16),
    /** In full, for the traces of 300 running chats until the catalog has read them. */
    newTracesBytes: share(6 * MiB, 16),
    /** The readers of active conversations, counted like `conversationBytes`. Their objects take several times as much. */
    keptReadersBytes: share(128 * MiB, 8),
    /** The resume points of running conversations. In full, for about 50,000 turns. */
    resumePointsBytes: share(96 * MiB, 16),
    /** The decoded traces of their open turns, counted like `conversationBytes`. In full, for about 300 chats of 20 turns. */
    openTurnsBytes: share(16 * MiB, 16),
    /** The users that the new entries of stale conversations name. In full, for about 20,000 contexts. */
    staleUsersBytes: share(32 * MiB, 4),
    contextsCached: share(limits.contextsCachedMax, 8),
    writerCacheBytes: share(16 * MiB, 4),
    /** The logs that have a filter of their ids, and whose heads the writer knows: about 180 bytes each. */
    logSlots: share(2 ** 17, 8),
    /** Of the usual number of unmerged entries, which the writer and each reader of a file have in memory. */
    unmergedPercent: share(100, 4),
    keyTablesBytes: share(64 * MiB, 8),
    segmentCacheBytes: share(24 * MiB, 4),
    /** A thread remembers the terms of two to this power words, of about 400 bytes each. */
    wordCacheBits: Math.floor(Math.log2(share(2 ** 15, 8))),
    /** The terms of the texts that were indexed last. In full, for about 14 MB of English. */
    recentTextsBytes: share(8 * MiB, 8),
    freshSegmentsBytes: share(4 * limits.searchFreshBytesMax, 4),
    /** The messages of the conversations that searches have read. */
    searchedTextsBytes: share(24 * MiB, 8),
    /** The parts of usage reports. In full, for about two reports on 100,000 conversations. */
    usagePartsBytes: share(96 * MiB, 8),
    /** In full, 100,000 vectors of 384 dimensions. */
    vectorCacheBytes: share(40 * MiB, 8),

    /** Code must run so many times as often before it is compiled. That of a busy server would take 60 MB. */
    compileDelay: 64 ** scarcity,
    /** What the thread of the search index allocates between two collections. */
    indexGarbageBytes: share(16 * MiB, 2),
  } as const;
}

export type MemoryShares = ReturnType<typeof sharesOf>;

/** The sizes in this thread. A limit applies to a whole process, so it is set once, before any pool is made. */
export const shares: MemoryShares = sharesOf(ampleMemoryBytes);

export function divideMemory(limitBytes: number): void {
  Object.assign(shares, sharesOf(limitBytes));
}
