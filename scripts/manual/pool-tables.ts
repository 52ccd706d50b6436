/**
 * Makes the tables of docs/operations/limits.md that have the sizes of pools.
 *
 * @module
 */

import { limits } from "../../src/core/limits.ts";
import { fullBytes, type MemoryShares, sharesOf } from "../../src/core/memory-shares.ts";
import { count, MiB, size } from "./amounts.ts";
import { table } from "./markdown.ts";

const sharedPools = `| pool | the largest caller is | reason |
| --- | --- | --- |
| watches and followers (${count(limits.watchersMax)}), and contexts of all WatchContexts | refused or cancelled | TOO_MANY_WATCHERS |
| calls waiting for witnesses to cosign a context (${limits.cosigningsWaitingMax}) | refused or cancelled | COSIGNINGS_TOO_MANY |
| streams of group members | refused or cancelled | GROUP_STREAMS_TOO_MANY |
| MCP requests, including waiting ones | refused, or cancelled unless appending | OVERLOADED |
| large responses | refused or cancelled | OVERLOADED, ANSWER_NOT_TAKEN |
| searches and [activity counts](../reference/http.md#overview) (${limits.searchesMax}); callers take turns, ${limits.searchesRunningMax} at once | refused or cancelled | OVERLOADED |
| lists of consumers, and reads of one (${count(limits.consumerReadsWaitingMax)} each); callers take turns, ${limits.consumerReadsRunningMax} at once | refused or cancelled | OVERLOADED |
| walks along [causes](../guide/causes.md) or effects | refused or cancelled | OVERLOADED |
| dumps, counts and reads of conversations; stalled dumps are cancelled first | refused or cancelled | OVERLOADED, ANSWER_NOT_TAKEN |
| loads of version 1 and 2 snapshots | refused, or cancelled during the upload | OVERLOADED |
| watches (${count(limits.peerStreamsMax)}) and Gets (${count(limits.peerCallsMax)}) forwarded to one other node | refused or cancelled | PEER_BUSY, TOO_MANY_WATCHERS |
| partly received requests, and OpenTelemetry requests | refused | OVERLOADED |
| appends waiting for their causes, and those causes (${size(limits.lookUpBytesMax)} each) | refused | OVERLOADED |
| appends waiting for the disk or for other nodes | refused | OVERLOADED |
| broadcasts waiting for PostgreSQL, and calls for seed trees | refused | OVERLOADED |`;

const mebibytes = (bytes: number): string => `${Math.round(bytes / MiB)} MiB`;
const amount = (value: number): string => (Number.isFinite(value) ? count(value) : "no limit");

const scaledPools: Readonly<Record<string, (shares: MemoryShares) => string>> = {
  "partly received requests": (shares) => mebibytes(shares.bodiesBytes),
  "appends waiting for the disk": (shares) => mebibytes(shares.queuedBytes),
  "large responses": (shares) => mebibytes(shares.answersBytes),
  "dumps and counts": (shares) => mebibytes(shares.scansBytes),
  "watches and followers": (shares) => amount(shares.watchers),
  "connections to the gRPC port": (shares) => amount(shares.grpcConnections),
  "the newest entries of contexts that are read": (shares) => mebibytes(shares.readCacheBytes),
  "sums of earlier usage reports": (shares) => mebibytes(shares.usagePartsBytes),
  "messages of the chats that searches have read": (shares) => mebibytes(shares.searchedTextsBytes),
  "caches of SQLite's writer and of the word index": (shares) =>
    mebibytes(shares.writerCacheBytes + shares.segmentCacheBytes),
};

export function poolTables(): Record<string, string> {
  const memories = [256 * MiB, 512 * MiB, fullBytes];
  const head = memories.map((bytes) => `${bytes === fullBytes ? "from" : "with"} ${size(bytes)}`);
  const rows = Object.entries(scaledPools).map(([pool, sizeOf]) => [
    pool,
    ...memories.map((bytes) => sizeOf(sharesOf(bytes))),
  ]);
  return { "shared pools": sharedPools, "pools by memory": table(["pool", ...head], rows) };
}
