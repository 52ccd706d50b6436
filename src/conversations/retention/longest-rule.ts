import { matches, retentionOf, type RetentionRule, type RetentionRules } from "../../core/retention.ts";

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
    ...members.map((member) => retentionOf(all, member)).filter((rule) => rule && !matches(rule, id)),
  ]);
  return [...own, ...others.filter((rule) => rule !== undefined)].reduce((longest, rule) =>
    rule.ageMs > longest.ageMs ? rule : longest,
  );
}

/** Returns the time at which something of the time `atNs` expires. */
export function expiryMs(atNs: bigint, { ageMs }: RetentionRule): number {
  return Number(atNs / 1_000_000n) + ageMs;
}
