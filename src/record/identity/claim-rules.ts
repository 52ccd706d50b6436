/**
 * Rules that give scopes by a claim of a JSON Web Token, such as a person's `groups` or a job's `sub`.
 *
 * @module
 */

import type { Scopes } from "../access/scopes.ts";
import { quote } from "../../core/errors.ts";
import { parseScopeRule } from "./scope-rules.ts";

export interface ClaimRule {
  readonly claim: string;
  readonly value: string;
  /** True if everything that begins with `value` matches. */
  readonly isPrefix: boolean;
  readonly scopes: Scopes;
}

/** Reads a line such as `groups=support read:*`. The claim's name ends at the first `=`. Throws an Error that says why not. */
export function parseClaimRule(line: string): ClaimRule {
  return parseScopeRule(line, (text) => {
    const [, name, pattern] = /^([^=]+)=(.+)$/s.exec(text) ?? [];
    if (name === undefined || pattern === undefined)
      throw new Error(`${quote(text)} is not CLAIM=VALUE, such as groups=support`);
    // Such a name is a pattern, a negation, or a URL that was cut at the = of its query.
    if (/[*?!]|^\s|\s$/.test(name))
      throw new Error(`${quote(text)} has a *, ?, ! or an outer space in the name of its claim`);
    const isPrefix = pattern.endsWith("*");
    const value = isPrefix ? pattern.slice(0, -1) : pattern;
    // With an issuer that serves everybody, `repo:example*` would also match `repo:example-of-a-stranger/…`.
    if (value.includes("*") || (isPrefix && !/[:/]$/.test(value)))
      throw new Error(`${quote(text)} may have a * only at its end, after a : or a /`);
    // Released files may spell `sub` in capitals.
    return { claim: /^sub$/i.test(name) ? "sub" : name, value, isPrefix };
  });
}

/** Tells if a token's claim is the rule's value, or a list that has it. */
export function matchesClaims({ claim, value, isPrefix }: ClaimRule, claims: object): boolean {
  if (claim === "email" && !isEmailVerified(claims)) return false;
  return [claimOf(claims, claim)].flat().some((one) => {
    const text = typeof one === "boolean" || Number.isSafeInteger(one) ? JSON.stringify(one) : one;
    return typeof text === "string" && (isPrefix ? text.startsWith(value) : text === value);
  });
}

/** Some issuers let people type any address. Cognito sends this claim as a string. */
export function isEmailVerified(claims: object): boolean {
  const verified = claimOf(claims, "email_verified");
  return verified === true || verified === "true";
}

/** Returns the value of a claim, or undefined. A dot leads into an object, unless it is part of a name, as in a URL. */
export function claimOf(claims: unknown, path: string): unknown {
  if (typeof claims !== "object" || claims === null) return undefined;
  const member = (name: string): unknown =>
    Object.prototype.propertyIsEnumerable.call(claims, name) ? Reflect.get(claims, name) : undefined;
  let value: unknown = member(path) ?? undefined;
  for (let dot = path.indexOf("."); value === undefined && dot >= 0; dot = path.indexOf(".", dot + 1))
    value = claimOf(member(path.slice(0, dot)), path.slice(dot + 1));
  return value;
}
