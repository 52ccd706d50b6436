/**
 * Parses the JSON, the times and the names that frameworks store.
 *
 * @module
 */

import { utf8Of } from "../../core/readable-payload.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { fieldTimeNs } from "../../core/field-time.ts";
import { scalarText } from "../../core/json-values.ts";
import { parsed } from "../../core/payload.ts";

const valuesMax = 1_000_000;

/** Returns undefined for bytes that are no JSON, or are past a limit. */
export function parseJson(bytes: Uint8Array): unknown {
  return parsed(utf8Of(bytes) ?? "", undefined, valuesMax);
}

/** Takes an ISO time, which is UTC without an offset, or a number since 1970. */
export function timeNsOf(value: unknown): bigint | undefined {
  const timeNs = fieldTimeNs(scalarText(value) ?? "") ?? 0n;
  return timeNs > 0n ? timeNs : undefined;
}

/** Returns a text as it is unless all its escapes are valid. */
export function percentDecoded(text: string): string {
  return unlessThrown(() => decodeURIComponent(text)) ?? text;
}
