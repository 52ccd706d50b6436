/**
 * The tokens with which a scan, a count or a read of the newest entries continues. They grant nothing: every read is checked as the caller's.
 *
 * @module
 */

import { type LedgerError, quote } from "../../core/errors.ts";
import { hex, hexOfText, textOfHex, unhex } from "../../core/hex.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { type ContextPart, isInPart } from "../selection.ts";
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

export interface CountToken {
  /** The bounds of the first call, so that "an hour ago" does not move. */
  readonly sinceNs: bigint | undefined;
  readonly untilNs: bigint | undefined;
  /** The rest of the context at which the count was cut, which may be empty. In a count of steps, `afterHash` is the key of its origins. */
  readonly unread: Unread;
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

export function formatCountToken({ sinceNs, untilNs, unread }: CountToken): string {
  const hash = unread.afterHash === undefined ? "" : hex(unread.afterHash.subarray(0, 8));
  const id = hexOfText(unread.contextId);
  return ["c", sinceNs ?? "", untilNs ?? "", unread.after, hash, unread.through, id].join(".");
}

const countToken = /^c\.(-?\d{1,32})?\.(-?\d{1,32})?\.(\d{1,16})\.([\da-f]{16})?\.(\d{1,16})\.([\da-f]+)$/;

/** Throws INVALID_ARGUMENT, also for the token of other contexts. */
export function parseCountToken(token: string, part: ContextPart): CountToken {
  const [, since, until, afterText, hash, throughText, contextText] = countToken.exec(token) ?? [];
  const [contextId, after, through] = [idOf(contextText), Number(afterText), Number(throughText)];
  const isSelected = contextId !== undefined && isInPart(part, contextId);
  if (!isSelected || after > through || through > limits.sequenceMax) throw invalid("page_token", token);
  return {
    sinceNs: since === undefined ? undefined : BigInt(since),
    untilNs: until === undefined ? undefined : BigInt(until),
    unread: { contextId, after, afterHash: hash === undefined ? undefined : unhex(hash), through },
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
