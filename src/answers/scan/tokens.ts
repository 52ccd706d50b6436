/**
 * The tokens with which a scan, a count or a read of the newest entries continues. They grant nothing: every read is checked as the caller's.
 *
 * @module
 */

import { type LedgerError, quote } from "../../core/errors.ts";
import { hex, hexOfText, textOfHex, unhex } from "../../core/hex.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { type ContextPart, isInPart } from "../../indexes/search/selection.ts";
import type { Unread } from "./selection-reader.ts";

/** A place in the order of a scan: by time, then by context, then by sequence. */
export interface Position {
  readonly timeNs: bigint;
  readonly contextId: string;
  readonly sequence: number;
}

export interface ScanToken {
  /** The time of the newest entry when the scan began. */
  readonly horizonNs: bigint;
  /** The last entry that was sent. */
  readonly last: Position;
}

/** The bounds of a count's first call, so that "an hour ago" does not move. */
export interface CountPeriod {
  readonly sinceNs: bigint | undefined;
  readonly untilNs: bigint | undefined;
}

/** Where a count goes on. It is empty at the beginning. */
export interface CountPlace {
  /** The rest of the context at which the count was cut, which may be empty. In a count of steps, `afterHash` is the key of its origins. */
  readonly unread?: Unread | undefined;
  /** The last conversation that was taken from the catalog. */
  readonly afterRow?: string | undefined;
  /** Set only without `unread`, like `waitToken`. */
  readonly originsKey?: Uint8Array | undefined;
  readonly waitToken?: string | undefined;
}

export type CountToken = CountPeriod & CountPlace;

/** Of a count that the server adds up. */
export interface WholeToken extends CountPeriod {
  readonly id: string;
  /** How often a server has begun it. */
  readonly beginnings: number;
}

export function formatScanToken({ horizonNs, last }: ScanToken): string {
  return ["s", horizonNs, last.timeNs, last.sequence, hexOfText(last.contextId)].join(".");
}

/** Throws INVALID_ARGUMENT. */
export function parseScanToken(token: string): ScanToken {
  const [, horizon, time, sequence, id] =
    /^s\.(\d{1,19})\.(\d{1,19})\.(\d{1,16})\.([\da-f]+)$/.exec(token) ?? [];
  const contextId = idOf(id);
  if (horizon === undefined || time === undefined || contextId === undefined)
    throw invalid("resume_token", token);
  return {
    horizonNs: BigInt(horizon),
    last: { timeNs: BigInt(time), contextId, sequence: Number(sequence) },
  };
}

export function formatCountToken(token: CountToken): string {
  const { sinceNs = "", untilNs = "", unread, afterRow, originsKey, waitToken = "" } = token;
  const hashText = (hash: Uint8Array | undefined): string =>
    hash === undefined ? "" : hex(hash.subarray(0, 8));
  const row = afterRow === undefined ? [] : [hexOfText(afterRow)];
  if (unread === undefined) return ["r", sinceNs, untilNs, hashText(originsKey), waitToken, ...row].join(".");
  const { after, afterHash, through, contextId } = unread;
  return ["c", sinceNs, untilNs, after, hashText(afterHash), through, hexOfText(contextId), ...row].join(".");
}

const contextToken =
  /^c\.(-?\d{1,32})?\.(-?\d{1,32})?\.(\d{1,16})\.([\da-f]{16})?\.(\d{1,16})\.([\da-f]+)(?:\.([\da-f]+))?$/;
const rowToken = /^r\.(-?\d{1,32})?\.(-?\d{1,32})?\.([\da-f]{16})?\.([\da-z]+)?(?:\.([\da-f]+))?$/;
const wholeToken = /^w\.(-?\d{1,32})?\.(-?\d{1,32})?\.([\da-f]{32})\.(\d{1,2})$/;

/** Throws INVALID_ARGUMENT, also for the token of other contexts. */
export function parseCountToken(token: string, part: ContextPart): CountToken {
  const hashOf = (text: string | undefined): Uint8Array | undefined =>
    text === undefined ? undefined : unhex(text);
  const rowOf = (text: string | undefined): string | undefined => {
    const id = idOf(text);
    if (text !== undefined && id === undefined) throw invalid("page_token", token);
    return id;
  };
  const ofRow = rowToken.exec(token);
  if (ofRow !== null) {
    const [, since, until, key, waitToken, row] = ofRow;
    return { ...periodOf(since, until), originsKey: hashOf(key), waitToken, afterRow: rowOf(row) };
  }
  const [, since, until, afterText, hash, throughText, contextText, row] = contextToken.exec(token) ?? [];
  const [contextId, after, through] = [idOf(contextText), Number(afterText), Number(throughText)];
  const isSelected = contextId !== undefined && isInPart(part, contextId);
  if (!isSelected || after > through || through > limits.sequenceMax) throw invalid("page_token", token);
  return {
    ...periodOf(since, until),
    unread: { contextId, after, afterHash: hashOf(hash), through },
    afterRow: rowOf(row),
  };
}

export function formatWholeToken({ sinceNs, untilNs, id, beginnings }: WholeToken): string {
  return ["w", sinceNs ?? "", untilNs ?? "", id, beginnings].join(".");
}

/** Throws INVALID_ARGUMENT. */
export function parseWholeToken(token: string): WholeToken {
  const [, since, until, id, beginnings] = wholeToken.exec(token) ?? [];
  if (id === undefined) throw invalid("page_token", token);
  return { ...periodOf(since, until), id, beginnings: Number(beginnings) };
}

function periodOf(since: string | undefined, until: string | undefined): CountPeriod {
  return {
    sinceNs: since === undefined ? undefined : BigInt(since),
    untilNs: until === undefined ? undefined : BigInt(until),
  };
}

export function formatLatestToken({ timeNs, sequence, contextId }: Position, newestFirst: boolean): string {
  return [newestFirst ? "n" : "l", timeNs, sequence, hexOfText(contextId)].join(".");
}

/** Throws INVALID_ARGUMENT, also for the token of other contexts or of the other order. */
export function parseLatestToken(token: string, newestFirst: boolean, part: ContextPart): Position {
  const [, order, time = 0, sequence, text] = /^(.)\.(\d{1,19})\.(\d{1,16})\.([\da-f]+)$/.exec(token) ?? [];
  const contextId = idOf(text);
  const isSelected = contextId !== undefined && isInPart(part, contextId);
  if (!isSelected || order !== (newestFirst ? "n" : "l")) throw invalid("page_token", token);
  return { timeNs: BigInt(time), sequence: Number(sequence), contextId };
}

function idOf(text: string | undefined): string | undefined {
  return textOfHex(text, limits.contextIdBytesMax);
}

function invalid(field: string, token: string): LedgerError {
  return refused("PAGE_TOKEN_INVALID", `${field} ${quote(token)} is not from this call`, {
    field,
    value: token.slice(0, 64),
    remedy:
      "pass back the last value that the server sent, with the same selection, or leave it out to begin",
  });
}
