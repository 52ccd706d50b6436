/**
 * Scopes by the claim `sub`, for issuers whose tokens have no claim for scopes, such as GitHub Actions and Kubernetes.
 *
 * @module
 */

import type { Scopes } from "../access/scopes.ts";
import { quote } from "../../core/errors.ts";
import { parseScopeRule } from "./scope-rules.ts";

export interface SubRule {
  readonly sub: string;
  /** True if every subject that begins with `sub` matches. */
  readonly isPrefix: boolean;
  readonly scopes: Scopes;
}

/** Reads a line such as `sub=repo:example/agents:* append:ci/*`. Throws an Error that says why not. */
export function parseSubRule(line: string): SubRule {
  return parseScopeRule(line, (text) => {
    const pattern = /^sub=(.+)$/is.exec(text)?.[1];
    if (pattern === undefined) throw new Error(`${quote(text)} is not sub=VALUE`);
    const isPrefix = pattern.endsWith("*");
    const sub = isPrefix ? pattern.slice(0, -1) : pattern;
    // With an issuer that serves everybody, `repo:example*` would also match `repo:example-of-a-stranger/…`.
    if (sub.includes("*") || (isPrefix && !/[:/]$/.test(sub)))
      throw new Error(`${quote(text)} may have a * only at its end, after a : or a /`);
    return { sub, isPrefix };
  });
}

export function scopesOfSub(rules: readonly SubRule[], sub: string): Scopes {
  return rules.flatMap((rule) =>
    (rule.isPrefix ? sub.startsWith(rule.sub) : sub === rule.sub) ? rule.scopes : [],
  );
}
