/**
 * Chooses the connections to close when the HTTP port has too many.
 *
 * @module
 */

import type { TcpActivity } from "../linux-sockets.ts";

/** A connection without a stream and without a complete request that waits. */
export interface SpareConnection extends TcpActivity {
  /** True if the body of an unanswered request has not been read to its end. */
  readonly isSending: boolean;
}

/** A connection that has brought more segments than a handshake and a request, and was used within this time, has a regular client. */
const regularSegmentsMin = 8;
const regularQuietMsMax = 1000;

/**
 * Returns all but `keptCount` connections, those that have been quiet for longest first. Regular clients and unfinished answers come
 * last. Uploads are spared, in at most half of the places: bodies that never end must not take them all.
 */
export function excessConnections<Connection extends SpareConnection>(
  connections: readonly Connection[],
  keptCount: number,
): Connection[] {
  const quietestFirst = connections.toSorted((one, other) => other.quietMs - one.quietMs);
  const uploads = quietestFirst.filter(({ isSending }) => isSending);
  const spared = new Set(uploads.slice(Math.max(0, uploads.length - Math.ceil(keptCount / 2))));
  const others = quietestFirst.filter((connection) => !spared.has(connection));
  const inOrder = [...others.filter((connection) => !isInUse(connection)), ...others.filter(isInUse)];
  return inOrder.slice(0, Math.max(0, connections.length - keptCount));
}

function isInUse({ quietMs, receivedSegments, unsentBytes }: TcpActivity): boolean {
  return unsentBytes > 0 || (receivedSegments >= regularSegmentsMin && quietMs < regularQuietMsMax);
}
