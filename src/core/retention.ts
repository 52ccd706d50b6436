/** How long the entries of some contexts are kept. */
export interface RetentionRule {
  /** A context id, or a prefix with `*` at its end. */
  readonly pattern: string;
  /** As it was written. */
  readonly age: string;
  /** Infinity for `forever`. */
  readonly ageMs: number;
}

/** Without `m`: whoever means months by it would lose entries after minutes. */
const unitMs: Readonly<Record<string, number>> = { s: 1000, min: 60_000, h: 3_600_000, d: 86_400_000 };

/** Reads `PATTERN=AGE`, such as `traces/*=30d`; returns undefined for anything else, and for a prefix whose `*` was forgotten. */
export function parseRetention(text: string): RetentionRule | undefined {
  const [, pattern, age, count, unit = ""] =
    /^([^*\p{Cc}]*\*?)=(forever|([1-9]\d{0,5})(s|min|h|d))$/u.exec(text) ?? [];
  if (
    pattern === undefined ||
    pattern === "" ||
    pattern.endsWith("/") ||
    age === undefined ||
    !pattern.isWellFormed()
  )
    return undefined;
  return { pattern, age, ageMs: count === undefined ? Infinity : Number(count) * (unitMs[unit] ?? 0) };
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
