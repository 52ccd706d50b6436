/**
 * Makes the tables of docs/operations/limits.md that have the sizes of pools.
 *
 * @module
 */

import { limits } from "../../src/core/limits.ts";
import { fullBytes, type MemoryShares, sharesOf } from "../../src/core/memory-shares.ts";
import { count, MiB, size } from "./amounts.ts";
import { table } from "./markdown.ts";

const sharedPools = `| pool | reason |
| --- | --- |
| watches and followers (${count(limits.watchersMax)}), and their contexts | TOO_MANY_WATCHERS |
| calls waiting for witnesses (${limits.cosigningsWaitingMax}) | COSIGNINGS_TOO_MANY |
| streams of group members | GROUP_STREAMS_TOO_MANY |
| watches (${count(limits.peerStreamsMax)}) and Gets (${count(limits.peerCallsMax)}) forwarded to one node | PEER_BUSY, TOO_MANY_WATCHERS |
| large responses; dumps, counts and reads of conversations | OVERLOADED, ANSWER_NOT_TAKEN |
| searches and activity counts (${limits.searchesMax}, ${limits.searchesRunningMax} at once) | OVERLOADED |
| lists and reads of consumers (${count(limits.consumerReadsWaitingMax)} each, ${limits.consumerReadsRunningMax} at once) | OVERLOADED |
| appends waiting for causes, and those causes (${size(limits.lookUpBytesMax)} each) | OVERLOADED |
| other waiting appends and broadcasts; partly received, OpenTelemetry and MCP requests; walks along causes; seed trees; loads of version 1 and 2 snapshots | OVERLOADED |`;

const mebibytes = (bytes: number): string => `${Math.round(bytes / MiB)} MiB`;
const amount = (value: number): string => (Number.isFinite(value) ? count(value) : "no limit");

const scaledPools: Readonly<Record<string, (shares: MemoryShares) => string>> = {
  "partly received requests": (shares) => mebibytes(shares.bodiesBytes),
  "appends waiting for the disk": (shares) => mebibytes(shares.queuedBytes),
  "large responses": (shares) => mebibytes(shares.answersBytes),
  "dumps and counts": (shares) => mebibytes(shares.scansBytes),
  "watches and followers": (shares) => amount(shares.watchers),
  "connections to the gRPC port": (shares) => amount(shares.grpcConnections),
  caches: (shares) =>
    mebibytes(
      shares.readCacheBytes +
        shares.newTracesBytes +
        shares.usagePartsBytes +
        shares.searchedTextsBytes +
        shares.writerCacheBytes +
        shares.segmentCacheBytes +
        shares.recentTextsBytes,
    ),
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
