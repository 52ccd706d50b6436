/**
 * The position of a catalog in a cluster, as its manifest stores it.
 *
 * @module
 */

import type { NodePlace } from "./node-changes.ts";

export interface FollowedPlace extends NodePlace {
  readonly behind: number;
  /** True if the node did not answer the last call. */
  readonly isSilent: boolean;
  /** True if it may have had committed entries that no other node had. */
  readonly keepsAlone: boolean;
  /** True if it has been silent since another node lost its entries, so that it may have their last copies. */
  readonly hasLastCopies?: boolean;
}

export interface ClusterPosition {
  /** By node id. */
  readonly nodes: Readonly<Record<string, FollowedPlace>>;
  /** True if the file may still have bytes of rows that were emptied up to here. */
  readonly owesWipe: boolean;
}

export function encodePosition(position: ClusterPosition): string {
  return JSON.stringify(position);
}

/** Returns undefined for the position of a server alone. */
export function decodePosition(text: string): ClusterPosition | undefined {
  if (text === "") return { nodes: {}, owesWipe: false };
  const position = JSON.parse(text) as object;
  return "nodes" in position ? (position as ClusterPosition) : undefined;
}
