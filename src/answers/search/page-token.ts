/**
 * Where the next page of a search begins.
 *
 * @module
 */

import { quote } from "../../core/errors.ts";
import { hexOfText, textOfHex } from "../../core/hex.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import type { EntryPlace } from "../../indexes/search/index-port.ts";

export interface RankPage {
  /** The number of hits on earlier pages. */
  readonly skipped: number;
  /** The positions of the best hits as the first page has reranked them; empty if it has not. */
  readonly order: readonly number[];
}

/** The token of a ranked search. */
export function rankToken({ skipped, order }: RankPage): string {
  return `r${skipped}${order.length === 0 ? "" : "-"}${order.map((at) => at.toString(36)).join("")}`;
}

/** The empty token is that of the first page. Throws INVALID_ARGUMENT. */
export function parseRankToken(token: string): RankPage {
  const [, count, digits = ""] = /^r(\d{1,9})(?:-([\da-z]{1,36}))?$/.exec(token || "r0") ?? [];
  const [skipped, order] = [Number(count), Array.from(digits, (digit) => Number.parseInt(digit, 36))];
  if (skipped <= limits.searchCandidatesMax && order.every((_, at) => order.includes(at)))
    return { skipped, order };
  throw invalidToken(token);
}

/** The token of a search without text: the place of the last entry that was checked. */
export function placeToken({ timeMs, sequence, contextId }: EntryPlace): string {
  return `t${timeMs}-${sequence}-${hexOfText(contextId)}`;
}

/** Returns undefined for the empty token. Throws INVALID_ARGUMENT. */
export function parsePlaceToken(token: string): EntryPlace | undefined {
  if (token === "") return undefined;
  const [, time, sequence, digits] = /^t(\d{1,15})-(\d{1,15})-([\da-f]+)$/.exec(token) ?? [];
  const contextId = textOfHex(digits, limits.contextIdBytesMax);
  if (contextId === undefined) throw invalidToken(token);
  return { timeMs: Number(time), sequence: Number(sequence), contextId };
}

function invalidToken(token: string): Error {
  const value = token.slice(0, 64);
  return refused("PAGE_TOKEN_INVALID", `the page token ${quote(value)} is not from this search`, {
    field: "page_token",
    value,
    remedy: "pass back the value that the previous page gave, or leave it out for the first page",
  });
}
