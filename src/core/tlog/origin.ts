/**
 * Names of logs. A context's log is `<log name>/<escaped context id>[@<generation>]`, which is the origin of its
 * checkpoints and the name of its keys; the log of logs is `<log name>[@<generation>]`. The first generation is not written.
 * One that begins because entries were taken out has the next number; one that begins because the ledger was restored from
 * a copy has the time as its number, in milliseconds since 1970, so that no two of them are the same.
 *
 * @module
 */

import { refused } from "../reasons.ts";
import { assert } from "../assert.ts";
import { quote } from "../errors.ts";
import { limits } from "../limits.ts";
import { unlessThrown } from "../unless-thrown.ts";
import { utf8Length } from "../utf8.ts";

/** What a log is about. */
export interface LogSegment {
  readonly contextId: string;
  /** At least 1. */
  readonly generation: number;
}

/** Throws INVALID_ARGUMENT unless `name` can be the name of a node's log of logs. */
export function checkLogName(name: string): void {
  if (isLogName(name)) return;
  throw refused(
    "LOG_NAME_INVALID",
    `log name ${quote(name)} is not 1 to ${limits.logNameBytesMax} letters, digits and . _ - /`,
    { field: "log_name", value: name.slice(0, 64), limit: limits.logNameBytesMax },
  );
}

export function isLogName(name: string): boolean {
  return name.length <= limits.logNameBytesMax && /^[A-Za-z0-9._/-]+$/.test(name);
}

/** What every log is in as long as nothing of it was taken out. */
export const firstGeneration = 1;

/** Returns the origin of a context's log. */
export function contextOrigin(logName: string, contextId: string, generation: number): string {
  return nodeOrigin(`${logName}/${escapeContextId(contextId)}`, generation);
}

/** Returns the origin of the log of logs. */
export function nodeOrigin(logName: string, generation: number): string {
  assert(Number.isSafeInteger(generation) && generation >= firstGeneration, "generations begin with 1");
  return generation === firstGeneration ? logName : `${logName}@${generation}`;
}

/** Returns what an origin of {@link nodeOrigin} was made of, undefined if it is none. */
export function parseNodeOrigin(
  origin: string,
): { readonly logName: string; readonly generation: number } | undefined {
  const [logName, generation] = splitGeneration(origin);
  return generation === undefined || !isLogName(logName) ? undefined : { logName, generation };
}

/** Tells if a context began again, in `generation`, while the log with this origin went on. The log's keys do not show that. */
export function isAboveItsLog(generation: number, origin: string): boolean {
  return generation > Number(/@(\d+)$/.exec(origin)?.[1] ?? 1);
}

/** Generations from here on are times. */
const timesFrom = 1_000_000_000_000;

/**
 * Explains two origins that name one log in two generations; undefined for any others. Anyone can choose a name, so the text
 * promises nothing.
 */
export function generationsText(one: string, other: string): string | undefined {
  const [log, first = 0] = splitGeneration(one);
  const [otherLog, second = 0] = splitGeneration(other);
  if (log !== otherLog || first === second) return undefined;
  const why =
    Math.max(first, second) >= timesFrom ? "a restore from a copy" : "a fork that superseded entries";
  return `${first > second ? one : other} is named as a later generation of the same log, but a name proves nothing: this may be ${why}, or a forgery`;
}

/** Returns what an origin of {@link contextOrigin} was made of, undefined if it is none. */
export function parseContextOrigin(origin: string): (LogSegment & { readonly logName: string }) | undefined {
  // Neither an escaped id nor a generation has a slash.
  const slash = origin.lastIndexOf("/");
  const logName = origin.slice(0, Math.max(slash, 0));
  const segment = parseLogSegment(origin.slice(slash + 1));
  return segment === undefined || !isLogName(logName) ? undefined : { logName, ...segment };
}

/** Returns what a segment `<escaped context id>[@<generation>]` means, undefined if it is not written exactly so. */
export function parseLogSegment(text: string): LogSegment | undefined {
  const [escaped, generation] = splitGeneration(text);
  const contextId = unescapeContextId(escaped);
  if (contextId === undefined || contextId === "") return undefined;
  if (utf8Length(contextId) > limits.contextIdBytesMax) return undefined;
  return generation === undefined ? undefined : { contextId, generation };
}

/** Splits a name at its first @. The generation is undefined if it is not written as it is here. */
function splitGeneration(text: string): [name: string, generation: number | undefined] {
  const [name = "", digits, ...more] = text.split("@");
  if (digits === undefined) return [name, firstGeneration];
  const generation = Number(digits);
  const isWritten = /^[1-9][0-9]{0,15}$/.test(digits) && generation > firstGeneration;
  return [name, isWritten && Number.isSafeInteger(generation) && more.length === 0 ? generation : undefined];
}

/**
 * Returns a context id as part of a URL path: unreserved characters as they are, all other bytes as %XX.
 * [RFC 3986, section 2.3](https://www.rfc-editor.org/rfc/rfc3986#section-2.3)
 */
export function escapeContextId(id: string): string {
  assert(id.isWellFormed(), "context ids are well-formed text");
  return encodeURIComponent(id).replaceAll(
    /[!'()*]/g,
    (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}

/** Returns the context id that {@link escapeContextId} makes `text` of, undefined if there is none. */
export function unescapeContextId(text: string): string | undefined {
  if (!/^(?:[A-Za-z0-9._~-]|%[0-9A-F]{2})*$/.test(text)) return undefined;
  const id = unlessThrown(() => decodeURIComponent(text));
  return id !== undefined && escapeContextId(id) === text ? id : undefined;
}
