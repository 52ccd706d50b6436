import { dayMs, parseDuration } from "./time-text.ts";

/** How long the entries of some contexts are kept. */
export interface RetentionRule {
  /** A context id, or a prefix with `*` at its end. */
  readonly pattern: string;
  /** As it was written. */
  readonly age: string;
  /** Infinity for `forever`. */
  readonly ageMs: number;
}

const ageMsMin = 1000;
const ageMsMax = 999_999 * dayMs;

/** Reads `PATTERN=AGE`, such as `traces/*=30d`; returns undefined for anything else, and for a prefix whose `*` was forgotten. */
export function parseRetention(text: string): RetentionRule | undefined {
  const [, pattern = "", age = ""] = /^([^*\p{Cc}]*\*?)=(\w+)$/u.exec(text) ?? [];
  if (pattern === "" || pattern.endsWith("/") || !pattern.isWellFormed()) return undefined;
  if (age === "forever") return { pattern, age, ageMs: Infinity };
  const ageMs = parseDuration(age) ?? 0;
  return ageMs >= ageMsMin && ageMs <= ageMsMax ? { pattern, age, ageMs } : undefined;
}

/** Returns the rule of a context: that with its id, else that with the longest prefix; of two alike the one that keeps longer. */
export function retentionOf(rules: readonly RetentionRule[], contextId: string): RetentionRule | undefined {
  const rank = ({ pattern }: RetentionRule): number =>
    pattern.endsWith("*") ? pattern.length : pattern.length + 2;
  return rules
    .filter(({ pattern }) =>
      pattern.endsWith("*") ? contextId.startsWith(pattern.slice(0, -1)) : pattern === contextId,
    )
    .toSorted((a, b) => rank(b) - rank(a) || b.ageMs - a.ageMs)[0];
}
