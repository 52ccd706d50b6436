/**
 * Which contexts below its prefix a follower gets.
 *
 * @module
 */

import { type ContextShare, isShare, sharesMax } from "../../../core/context-share.ts";
import { refused } from "../../../core/reasons.ts";
import { crc32 } from "../../../system/crc32.ts";
import type { FollowedContexts } from "./follow-port.ts";

export function isFollowed({ readable, share }: FollowedContexts, contextId: string): boolean {
  return isInShare(share, contextId) && (readable?.includes(contextId) ?? true);
}

/** Saved positions depend on this rule, so it never changes. */
export function isInShare(share: ContextShare | undefined, contextId: string): boolean {
  return share === undefined || share.count === 1 || crc32(contextId) % share.count === share.index;
}

/** Throws INVALID_ARGUMENT. */
export function checkShare(share: ContextShare | undefined): void {
  if (share === undefined || isShare(share)) return;
  throw refused("CONSUMER_INVALID", `there is no share ${share.index} of ${share.count}`, {
    field: "share",
    limit: sharesMax,
    remedy: `give a count from 1 to ${sharesMax}, and an index from 0 that is below it`,
  });
}
