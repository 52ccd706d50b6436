/**
 * The order of contexts by their last change, and the page tokens of lists in that order.
 *
 * @module
 */

import { compareCodePoints } from "./entry.ts";
import { quote } from "./errors.ts";
import { hexOfText, textOfHex } from "./hex.ts";
import { limits } from "./limits.ts";
import { refused } from "./reasons.ts";

export interface RecentPosition {
  /** The time of the context's newest entry. */
  readonly appendedAtNs: bigint;
  readonly contextId: string;
}

export function positionOf(context: { contextId: string; head: { appendedAtNs: bigint } }): RecentPosition {
  return { appendedAtNs: context.head.appendedAtNs, contextId: context.contextId };
}

/** Sorts by time and then by id, both descending. */
export function compareRecent(a: RecentPosition, b: RecentPosition): number {
  return Number(b.appendedAtNs - a.appendedAtNs) || compareCodePoints(b.contextId, a.contextId);
}

/** Returns the token of the page after a position; empty for undefined. It needs no escaping in a URL or a shell. */
export function formatPageToken(position: RecentPosition | undefined): string {
  return position === undefined ? "" : `${position.appendedAtNs}-${hexOfText(position.contextId)}`;
}

/** Returns undefined for the empty token. Throws INVALID_ARGUMENT, which names `field`, for any other text than a token. */
export function parsePageToken(token: string, field: string): RecentPosition | undefined {
  if (token === "") return undefined;
  const [, time, digits] = /^(0|[1-9]\d{0,18})-([\da-f]+)$/.exec(token) ?? [];
  const contextId = textOfHex(digits);
  if (time !== undefined && BigInt(time) <= limits.timeNsMax && contextId !== undefined)
    return { appendedAtNs: BigInt(time), contextId };
  const value = token.slice(0, 64);
  throw refused("PAGE_TOKEN_INVALID", `${field} ${quote(value)} is not from a list by last change`, {
    field,
    value,
    remedy: "pass back the value that the previous page gave, or leave it out for the first page",
  });
}
