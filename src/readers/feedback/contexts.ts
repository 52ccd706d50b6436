/**
 * The contexts that store feedback. No adapter's name has `@`, so adapters pass over them.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { utf8Length } from "../../core/utf8.ts";

const segment = "@feedback";

/** An application's own entries in such a context have other keys, and are neither shown nor erased. */
export const feedbackKey = "converge-ledger/feedback";
/** Of the one empty entry by which a trace tells that it has a context of feedback. Other traces then cost no read. */
export const markerKey = "has-feedback";

/** Takes a main context or a trace. */
export function feedbackContextOf(ownerId: string): string {
  return `${ownerId}/${segment}`;
}

export function feedbackOwnerOf(contextId: string): string | undefined {
  return contextId.endsWith(`/${segment}`) ? contextId.slice(0, -segment.length - 1) : undefined;
}

/** A score of a session names no service, so this context has none. */
export function sessionFeedbackContext(prefix: string, conversationSegment: string): string {
  return `${prefix}${segment}/${conversationSegment}`;
}

export function isSessionFeedbackContext(contextId: string): boolean {
  return contextId.split("/").at(-2) === segment;
}

export function isFeedbackContext(contextId: string): boolean {
  return feedbackOwnerOf(contextId) !== undefined || isSessionFeedbackContext(contextId);
}

/** Returns the contexts that may have feedback on a conversation, given its members that may own one. */
export function feedbackContextsOf(id: string, isTraced: boolean, ownerIds: readonly string[]): string[] {
  const contextIds = [id, ...ownerIds].map(feedbackContextOf);
  const [, prefix, name = ""] = /^(.*\/)[^/]+\/([^/]+)$/s.exec(id) ?? [];
  if (isTraced && prefix !== undefined && tracePrefixOf(id) === undefined)
    contextIds.push(sessionFeedbackContext(prefix, name));
  return [...new Set(contextIds)].filter((contextId) => utf8Length(contextId) <= limits.contextIdBytesMax);
}
