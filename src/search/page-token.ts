/**
 * Where the next page of a search begins.
 *
 * @module
 */

import { quote } from "../core/errors.ts";
import { hex, unhex } from "../core/hex.ts";
import { limits } from "../core/limits.ts";
import { utf8Of } from "../core/readable-payload.ts";
import { refused } from "../core/reasons.ts";
import { decodeUtf8, encodeUtf8 } from "../core/utf8.ts";
import type { EntryPlace } from "./index-port.ts";

/** The token of a ranked search: the number of hits on earlier pages. */
export function rankToken(skipped: number): string {
  return `r${skipped}`;
}

/** Returns 0 for the empty token. Throws INVALID_ARGUMENT. */
export function parseRankToken(token: string): number {
  if (token === "") return 0;
  const skipped = Number(/^r(\d{1,9})$/.exec(token)?.[1]);
  if (skipped <= limits.searchCandidatesMax) return skipped;
  throw invalidToken(token);
}

/** The token of a search without text: the place of the last entry that was checked. */
export function placeToken({ timeMs, sequence, contextId }: EntryPlace): string {
  return `t${timeMs}-${sequence}-${hex(encodeUtf8(contextId))}`;
}

/** Returns undefined for the empty token. Throws INVALID_ARGUMENT. */
export function parsePlaceToken(token: string): EntryPlace | undefined {
  if (token === "") return undefined;
  const [, time, sequence, digits = ""] = /^t(\d{1,15})-(\d{1,15})-([\da-f]+)$/.exec(token) ?? [];
  const id = digits.length <= 2 * limits.contextIdBytesMax ? unhex(digits) : undefined;
  if (time === undefined || id === undefined || utf8Of(id) === undefined) throw invalidToken(token);
  return { timeMs: Number(time), sequence: Number(sequence), contextId: decodeUtf8(id) };
}

function invalidToken(token: string): Error {
  const value = token.slice(0, 64);
  return refused("PAGE_TOKEN_INVALID", `the page token ${quote(value)} is not from this search`, {
    field: "page_token",
    value,
    remedy: "pass back the value that the previous page gave, or leave it out for the first page",
  });
}
