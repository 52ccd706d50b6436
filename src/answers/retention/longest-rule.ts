import { matches, retentionOf, type RetentionRule, type RetentionRules } from "../../core/retention.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";

/** A conversation, or one half of a chat. */
export interface HalfContexts {
  readonly id: string;
  readonly members: readonly string[];
}

/**
 * Returns the rule that keeps any part of a chat longest; undefined unless a rule for conversations matches a half. A member's
 * rule that also matches the main context does not count, or `*=forever` would keep the traces of every rule.
 */
export function longestRule(
  rules: RetentionRules,
  halves: readonly HalfContexts[],
): RetentionRule | undefined {
  const own = halves.flatMap(({ id }) => retentionOf(rules.conversations, id) ?? []);
  if (own.length === 0) return undefined;
  const all = [...rules.conversations, ...rules.contexts];
  const others = halves.flatMap(({ id, members }) => [
    retentionOf(all, id),
    members.some(isTrace) ? retentionOf([...all, ...(rules.traces ?? [])], id) : undefined,
    ...members.map((member) => retentionOf(all, member)).filter((rule) => rule && !matches(rule, id)),
  ]);
  return longestOf([...own, ...others]);
}

/** Of two with one age, it returns the first. */
export function longestOf(rules: readonly (RetentionRule | undefined)[]): RetentionRule | undefined {
  return rules.reduce(
    (longest, rule) => ((rule?.ageMs ?? 0) > (longest?.ageMs ?? 0) ? rule : longest),
    undefined,
  );
}

function isTrace(contextId: string): boolean {
  return tracePrefixOf(contextId) !== undefined;
}

/** Returns the time at which something of the time `atNs` expires. */
export function expiryMs(atNs: bigint, { ageMs }: RetentionRule): number {
  return Number(atNs / 1_000_000n) + ageMs;
}
