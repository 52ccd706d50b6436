/**
 * The ids of the contexts in which the server stores traces, and lists them by service and conversation.
 *
 * @module
 */

import { utf8Length } from "./utf8.ts";

const segmentBytesMax = 256;
/** Ends a name that was cut. */
export const hashMark = "%~";

/** The instrumentation of the spans with which retention keeps the links of expired ones. */
export const linkScopeName = "converge-ledger/retention";

/** Returns what stands before `traces/` in the context of a trace; undefined for other contexts. */
export function tracePrefixOf(contextId: string): string | undefined {
  return /^(.*)traces\/[\da-f]{32}$/s.exec(contextId)?.[1];
}

/** Returns a name as a part of a context id. After `hashMark` its SHA-256 must follow, so that different names differ. */
export function segmentStartOf(value: unknown): string | undefined {
  const name = typeof value === "number" ? String(value) : value;
  if (typeof name !== "string" || name === "") return undefined;
  const escaped = name
    .slice(0, segmentBytesMax + 1)
    .replace(/[%/\p{Cc}]/gu, encodeURIComponent)
    .replaceAll("*", "%2A");
  if (utf8Length(escaped) <= segmentBytesMax) return escaped;
  return `${escaped.slice(0, 48).toWellFormed()}${hashMark}`;
}

/** The conversations of a service named `traces` would be among the traces. */
export function serviceSegmentOf(segment = "unknown_service"): string {
  return segment === "traces" ? "%74races" : segment;
}
