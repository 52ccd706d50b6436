/**
 * Scopes, limits, retention and `tail` take `agents/*` for all contexts that begin with `agents/`, so people also write it where one
 * context is meant. An id may have a `*` too: a context with that id always comes first.
 *
 * @module
 */

import { type LedgerError, quote } from "./errors.ts";
import { refused } from "./reasons.ts";

/** Returns the text before the stars at the end; undefined if it does not end with one. */
export function patternPrefix(text: string): string | undefined {
  let end = text.length;
  while (text[end - 1] === "*") end -= 1;
  return end === text.length ? undefined : text.slice(0, end);
}

/** Returns the end of a message about a context without entries; empty unless its id looks like a pattern. */
export function patternHint(contextId: string): string {
  const star = contextId.indexOf("*");
  if (star === -1) return "";
  return `; * is not a wildcard here: list the contexts with the prefix ${quote(contextId.slice(0, star))}, and name one`;
}

/** Returns the refusal of a pattern that was given for one context. */
export function patternRefusal(contextId: string, remedy: string): LedgerError {
  const message = `${quote(contextId)} is a pattern, and one context is needed here`;
  return refused("CONTEXT_NOT_FOUND", message, { field: "context_id", value: contextId, remedy });
}
