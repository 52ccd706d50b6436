/**
 * Parses the JSON, the times and the names that frameworks store.
 *
 * @module
 */

import { utf8Of } from "../../core/readable-payload.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { mayHaveSpellings } from "../../core/written-numbers.ts";
import { fieldTimeNs } from "../../core/field-time.ts";
import { scalarText } from "../../core/json-values.ts";
import { isString, type Json } from "../../core/json-view.ts";
import { lastResult } from "../../core/last-result.ts";
import { parsed, parsedAsWritten } from "../../core/payload.ts";

const valuesMax = 1_000_000;
const decoder = new TextDecoder();
const utcTime = /^(\d{4}-\d\d-\d\dT(?:[01]\d|2[0-3])):([0-5]\d):([0-5]\d(?:\.\d{1,9})?)(?:Z|\+00:00)$/;

const hourNsOf = lastResult((hour: string): bigint | undefined => {
  const start = `${hour}:00Z`;
  const date = new Date(start);
  // Engines read 31 February as a day in March.
  return date.getUTCDate() === Number(hour.slice(8, 10)) ? BigInt(date.getTime()) * 1_000_000n : undefined;
});

/** Returns undefined for bytes that are no JSON, or are past a limit. */
export function parseJson(bytes: Uint8Array): unknown {
  return parsedAsWritten(utf8Of(bytes) ?? "", valuesMax);
}

/** Returns the value of a tool's arguments or result without its spelling, also if a string has its JSON. */
export function valueIn(json: Json): unknown {
  const value = parsed(utf8Of(json) ?? "", undefined, valuesMax);
  return (mayBeJson(value) ? parsed(value, undefined, valuesMax) : undefined) ?? value;
}

export function mayBeJson(value: unknown): value is string {
  return typeof value === "string" && /^\s*["[{]/.test(value);
}

/** Is equal for all spellings of one value. With `isText`, a string is only equal to itself, even if it has JSON. */
export function valueKeyOf(json: Json, isText = false): string {
  // An abridged value has the digest of its key after a zero byte.
  const text = decoder.decode(json.subarray(json.indexOf(0) + 1));
  const isSpelled = isString(json)
    ? !isText && /^"(?: |\\[nrt])*(?:\\"|[[{])/.test(text)
    : mayHaveSpellings(text);
  return (isSpelled && JSON.stringify(valueIn(json))) || text;
}

/** Takes an ISO time, which is UTC without an offset, or a number since 1970. */
export function timeNsOf(value: unknown): bigint | undefined {
  const text = scalarText(value);
  if (text === undefined) return undefined;
  const timeNs = utcTimeNs(text) ?? fieldTimeNs(text) ?? 0n;
  return timeNs > 0n ? timeNs : undefined;
}

/** The fast way for the form that nearly all stored times have. */
function utcTimeNs(text: string): bigint | undefined {
  const match = utcTime.exec(text);
  if (match === null) return undefined;
  const hourNs = hourNsOf(match[1] ?? "");
  const seconds = Number(match[2]) * 60 + Number(match[3]);
  return hourNs === undefined ? undefined : hourNs + BigInt(Math.round(seconds * 1e9));
}

/** Returns a text as it is unless all its escapes are valid. */
export function percentDecoded(text: string): string {
  return unlessThrown(() => decodeURIComponent(text)) ?? text;
}
