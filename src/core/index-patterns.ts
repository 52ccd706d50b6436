/**
 * The patterns of `--index`: a context id, a prefix with `*` at its end, or `none`.
 *
 * @module
 */

import { isOwnContext } from "./own-contexts.ts";

export const noIndex = "none";

/** Returns the remedy for a text that is no pattern. */
export function indexPatternRemedy(pattern: string): string | undefined {
  if (pattern === "") return `write a context id, a prefix with *, or ${noIndex}`;
  if (/\p{Cc}/u.test(pattern) || !pattern.isWellFormed())
    return "the pattern has a character that no context id has: remove control characters";
  if (pattern.slice(0, -1).includes("*"))
    return "the pattern has text after a *: end it with its first *, like 'users/*'";
  return pattern.endsWith("/") ? "the pattern ends with /: add * to mean all contexts below it" : undefined;
}

/** Returns the patterns sorted, without `none` and without those that another includes. Equal results mean equal sets of contexts. */
export function normalPatterns(patterns: readonly string[]): readonly string[] {
  const distinct = [...new Set(patterns)].filter((pattern) => pattern !== noIndex).sort();
  return distinct.filter(
    (pattern) => !distinct.some((other) => other !== pattern && includes(other, pattern)),
  );
}

/** The server's own contexts are never indexed. */
export function coversContext(patterns: readonly string[], contextId: string): boolean {
  return (
    !isOwnContext(contextId) &&
    patterns.some((pattern) => pattern === contextId || includes(pattern, contextId))
  );
}

/** Tells if one of the patterns has every context below `prefix`. */
export function coversPrefix(patterns: readonly string[], prefix: string): boolean {
  return patterns.some((pattern) => includes(pattern, prefix));
}

/** Tells if one of the patterns may have a context below `prefix`. */
export function overlapsPrefix(patterns: readonly string[], prefix: string): boolean {
  return patterns.some((pattern) => pattern.startsWith(prefix) || includes(pattern, prefix));
}

function includes(pattern: string, text: string): boolean {
  return pattern.endsWith("*") && text.startsWith(pattern.slice(0, -1));
}
