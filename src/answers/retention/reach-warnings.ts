/**
 * Warns of a rule of `--retain-conversations` that matches the traced half of a chat, and so erases a stored half that no rule names.
 *
 * @module
 */

import type { Log } from "../../core/log.ts";
import {
  erases,
  retentionOf,
  type RetentionRule,
  type RetentionRules,
  ruleText,
} from "../../core/retention.ts";

/** The warnings of one rule. */
const prefixesMax = 16;
const shownLengthMax = 200;

export class ReachWarnings {
  /** One for each rule and prefix. They last until a restart, as the rules do. */
  readonly details: string[] = [];
  readonly #rules: RetentionRules;
  readonly #log: Log;
  readonly #warned = new Map<RetentionRule, Set<string>>();

  constructor(rules: RetentionRules, log: Log) {
    this.#rules = rules;
    this.#log = log;
  }

  /** Takes a conversation that a rule matches, and the stored halves that would go with it. */
  check(id: string, storedIds: readonly string[]): void {
    const { conversations, contexts } = this.#rules;
    const rule = retentionOf(conversations, id);
    if (rule === undefined || !erases(rule)) return;
    const warned = this.#warned.getOrInsert(rule, new Set());
    for (const storedId of storedIds) {
      const prefix = distinctPrefixOf(storedId, id).slice(0, shownLengthMax).toWellFormed();
      const isNamed = retentionOf([...conversations, ...contexts], storedId) !== undefined;
      if (isNamed || warned.has(prefix) || warned.size === prefixesMax) continue;
      warned.add(prefix);
      this.#warn(ruleText(rule), prefix, warned.size === prefixesMax);
    }
  }

  #warn(rule: string, prefix: string, isLast: boolean): void {
    const remedy =
      "to keep them, give the rule to --retain-traces instead; to let them go, give their prefix a rule of --retain-conversations";
    this.#log.warn(
      `a rule of --retain-conversations also erases stored chats that no rule names; ${remedy}`,
      {
        rule,
        prefix,
        ...(isLast && { more: "further prefixes of this rule are not named" }),
      },
    );
    const place = prefix === "" ? "without a prefix" : `in ${JSON.stringify(prefix)}`;
    const more = isLast ? ", and maybe others" : "";
    this.details.push(
      `--retain-conversations '${rule}' also erases stored chats ${place}${more}, which no rule names; ${remedy}`,
    );
  }
}

/** Ends with the first folder that the other id lacks. Deeper folders may be those of users, who do not belong in a log. */
function distinctPrefixOf(id: string, other: string): string {
  let prefix = "";
  for (const folder of id.split("/").slice(0, -1)) if (other.startsWith(prefix)) prefix += `${folder}/`;
  return prefix;
}
