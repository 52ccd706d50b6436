/**
 * The ids of the contexts in which the server stores traces, and lists them by service and conversation.
 *
 * @module
 */

import { sha256Of } from "./sha256.ts";
import { utf8Length } from "./utf8.ts";

const segmentBytesMax = 256;

/** Returns what stands before `traces/` in the context of a trace; undefined for other contexts. */
export function tracePrefixOf(contextId: string): string | undefined {
  return /^(.*)traces\/[\da-f]{32}$/s.exec(contextId)?.[1];
}

/** Returns a name as a part of a context id. Different names never give the same part. */
export function segmentOf(value: unknown, sha256 = sha256Of): string | undefined {
  const name = typeof value === "number" ? String(value) : value;
  if (typeof name !== "string" || name === "") return undefined;
  const escaped = name
    .slice(0, segmentBytesMax + 1)
    .replace(/[%/\p{Cc}]/gu, encodeURIComponent)
    .replaceAll("*", "%2A");
  if (utf8Length(escaped) <= segmentBytesMax) return escaped;
  return `${escaped.slice(0, 48).toWellFormed()}%~${sha256(name)}`;
}

/** The conversations of a service named `traces` would be among the traces. */
export function serviceSegmentOf(value: unknown, sha256 = sha256Of): string {
  const name = segmentOf(value, sha256) ?? "unknown_service";
  return name === "traces" ? "%74races" : name;
}
