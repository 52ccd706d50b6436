/**
 * Times are typed in the reader's zone. The address has them with their offset, so that a link means the same everywhere.
 *
 * @module
 */

import { parsePeriod } from "../../src/core/period.ts";
import { parseDuration, parseTime } from "../../src/core/time-text.ts";
import { unlessThrown } from "../../src/core/unless-thrown.ts";
import { dateOf, exactTime, timeZone } from "./format.ts";

export const timeForms = `a time in ${timeZone} like 2026-12-24 18:30, or how long ago, like 30m, 1h or 2d`;

/** Returns nanoseconds since 1970; undefined for a text that is no time. */
export function parseTypedTime(text: string): bigint | undefined {
  return unlessThrown(() => parsePeriod(`${text}..`, Date.now(), timeZone).sinceNs);
}

/** Returns the value of the address for the text of a field. */
export function addressTime(typed: string): string {
  const ns = isRelative(typed) ? undefined : parseTypedTime(typed);
  return ns === undefined ? typed : timeParameter(Number(ns / 1_000_000n));
}

/** Returns the text of a field for a value of the address, in which a time without an offset is in UTC. */
export function fieldTime(value: string): string {
  const ns = isRelative(value) ? undefined : parseTime(value, Date.now());
  if (ns === undefined) return value;
  const local = shortest(exactTime(dateOf(ns)));
  // Clocks show one hour of the autumn twice.
  return parseTypedTime(local) === ns ? local : `${shortest(dateOf(ns).toISOString().slice(0, -1))}Z`;
}

/** Returns a short text that `parseTime` reads as this time, such as `2026-12-24T18:30+01:00`. */
export function timeParameter(timeMs: number): string {
  const minutes = -Math.trunc(new Date(timeMs).getTimezoneOffset());
  const local = new Date(timeMs + minutes * 60_000).toISOString().slice(0, -1);
  if (minutes === 0) return shortest(local);
  const offset = new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16);
  return `${local.replace(/(?::00)?\.000$/, "")}${minutes < 0 ? "-" : "+"}${offset}`;
}

function isRelative(text: string): boolean {
  return text.toLowerCase() === "now" || parseDuration(text) !== undefined;
}

function shortest(time: string): string {
  return time.replace(/(?:(?:[T ]00:00)?:00)?\.000$/, "");
}
