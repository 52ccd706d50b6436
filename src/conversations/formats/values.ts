/**
 * Parses stored JSON within limits, and reads members whose type is not known.
 *
 * @module
 */

import { utf8Of } from "../../core/readable-payload.ts";
import { isJsonObject, type JsonObject, parsed } from "../../search/documents/payload.ts";

const valuesMax = 1_000_000;
const year10000Ms = 253_402_300_800_000;

/** Returns undefined for bytes that are no JSON, or are past a limit. */
export function parseJson(bytes: Uint8Array): unknown {
  return parsed(utf8Of(bytes) ?? "", undefined, valuesMax);
}

/** Returns an empty object for any other value. */
export function asObject(value: unknown): JsonObject {
  return isJsonObject(value) ? value : {};
}

/** Returns an empty list for any other value. */
export function asList(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** Returns the first string that is not empty. */
export function firstText(...values: unknown[]): string | undefined {
  return values.find((value): value is string => typeof value === "string" && value !== "");
}

/** Returns the number of leading items that pass, by a binary search. No later item may pass. */
export function countWhile<Item>(sorted: readonly Item[], passes: (item: Item) => boolean): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (passes(sorted[middle] as Item)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Takes an ISO time, or seconds or milliseconds since 1970. */
export function timeNsOf(value: unknown): bigint | undefined {
  const fromNumber = typeof value === "number" ? value * (value < 1e11 ? 1000 : 1) : Number.NaN;
  const ms = typeof value === "string" ? isoMs(value) : fromNumber;
  return ms > 0 && ms < year10000Ms ? BigInt(Math.floor(ms)) * 1_000_000n : undefined;
}

/** A time without an offset is UTC, as it is for `import`. */
function isoMs(text: string): number {
  const match = /^\d{4}-\d\d-\d\d[T ][\d:.]{5,18}(Z|[+-]\d\d:?\d\d)?$/.exec(text);
  return match === null ? Number.NaN : new Date(match[1] === undefined ? `${text}Z` : text).getTime();
}
