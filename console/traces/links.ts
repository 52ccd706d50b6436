/**
 * The contexts in which the server stores traces, and lists them by service and conversation.
 *
 * @module
 */

export const defaultPrefix = "otel/";

/** Returns what stands before `traces/` in the context of a trace; undefined for other contexts. */
export function tracePrefixOf(contextId: string): string | undefined {
  return /^(.*)traces\/[\da-f]{32}$/.exec(contextId)?.[1];
}

/** Returns a name as a part of a context id, as the server writes it. A name that the server has shortened stays as it is. */
export function segmentOf(name: string): string {
  if (/%~[\da-f]{64}$/.test(name)) return name;
  return name.replaceAll(/[%/\p{Cc}]/gu, encodeURIComponent).replaceAll("*", "%2A");
}

export function nameOf(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

/** Returns the parameters of the list of traces. */
export function listQuery(prefix: string, service: string, conversation = ""): Record<string, string> {
  return { service, conversation, prefix: prefix === defaultPrefix ? "" : prefix };
}
