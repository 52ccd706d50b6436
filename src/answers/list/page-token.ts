/**
 * The page tokens of the list of conversations. One that has only a position is a token of version 0.4.0.
 *
 * @module
 */

import type { RowPosition } from "../../record/store/catalog-store.ts";
import { quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { formatPageToken, parsePageToken } from "../../core/recent-position.ts";

export interface ListToken {
  /** Earlier pages had all conversations up to here. */
  readonly after?: RowPosition | undefined;
  /** The time of the first page, from which `during` counts. */
  readonly nowMs?: number | undefined;
  /** Of the catalog's backlog. */
  readonly waitToken?: string | undefined;
  /** Of the ranking that a server may have kept. */
  readonly rankingKey?: string | undefined;
  /** In the order by cost: the version of the prices that `after` is of. */
  readonly prices?: number | undefined;
  /** Of the chats that have the words only in instructions, which come after all others: some are `due`, or `after` is among them. */
  readonly instructions?: "due" | "begun" | undefined;
}

const extendedToken =
  /^([^.]*)\.([a-z]+)\.(\d{1,13})?\.([\da-z]{1,200})?\.([\da-f-]{36})?(?:\.(\d{1,16})?)?(?:\.(due|begun))?$/;
const defaultSort = "changed";

export function formatListToken(
  { after, nowMs, waitToken, rankingKey, prices, instructions }: ListToken,
  sort: string,
): string {
  const position = formatPageToken(after && { appendedAtNs: after.rank, contextId: after.id });
  const extras = [nowMs, waitToken, rankingKey, prices, ...(instructions ? [instructions] : [])];
  const isPlain = (sort || defaultSort) === defaultSort && extras.every((extra) => extra === undefined);
  return isPlain ? position : [position, sort || defaultSort, ...extras].join(".");
}

/** Throws INVALID_ARGUMENT, which names `field`. */
export function parseListToken(token: string, sort: string, field: string): ListToken {
  if (token === "") return {};
  const [, positionText = token, ownSort = defaultSort, now, waitToken, rankingKey, prices, instructions] =
    extendedToken.exec(token) ?? [];
  const position = parsePageToken(positionText, field);
  if (ownSort !== (sort || defaultSort)) {
    const value = token.slice(0, 64);
    const remedy = "give the same sort as for the first page";
    throw refused("PAGE_TOKEN_INVALID", `${field} ${quote(value)} is from a list in another order`, {
      field,
      value,
      remedy,
    });
  }
  const after = position && { id: position.contextId, rank: position.appendedAtNs };
  return {
    after,
    nowMs: numberOf(now),
    waitToken,
    rankingKey,
    prices: numberOf(prices),
    instructions: instructions as ListToken["instructions"],
  };
}

/** With other prices, a later page would repeat some conversations and miss others. Throws INVALID_ARGUMENT. */
export function checkPrices({ after, prices }: ListToken, present: number | undefined): void {
  if (after === undefined || prices === present) return;
  throw refused("PAGE_TOKEN_INVALID", "a price has changed since the first page of this list by cost", {
    field: "page_token",
    remedy: "begin again with the first page",
  });
}

function numberOf(digits: string | undefined): number | undefined {
  return digits === undefined ? undefined : Number(digits);
}
