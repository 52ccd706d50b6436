/**
 * The common form of rules that give scopes to certificates and to tokens of OpenID Connect: a subject, then its scopes.
 *
 * @module
 */

import { knownScopes, parseScopes, type Scopes, scopeText } from "../access/scopes.ts";
import { asError, quote } from "../../core/errors.ts";

/** Reads one line. Words with blanks stand in double quotes. Throws an Error that says why not, also from `parseSubject`. */
export function parseScopeRule<Subject>(
  line: string,
  parseSubject: (text: string) => Subject,
): Subject & { readonly scopes: Scopes } {
  if (line.split('"').length % 2 === 0) throw new Error("a double quote is not closed");
  const [text = "", ...scopes] = (line.match(/(?:"[^"]*"|[^\s"]+)+/g) ?? []).map((word) =>
    word.replaceAll('"', ""),
  );
  const subject = parseSubject(text);
  if (scopes.length === 0) throw new Error(`${quote(text)} needs a scope after it, such as read:team/*`);
  try {
    return { ...subject, scopes: parseScopes(scopes) };
  } catch (cause) {
    const [first = ""] = scopes;
    if (first.includes(":") || knownScopes([first]).length > 0) throw cause;
    throw new Error(`${asError(cause).message} (a value with spaces needs double quotes)`, { cause });
  }
}

/** What the rules give one caller. */
export interface RuledScopes {
  readonly scopes: Scopes;
  /** Tells if the rules have been replaced by some that give it other scopes. */
  readonly haveChanged: () => boolean;
}

/** Returns the scopes of all of the current rules that match a caller. */
export function ruledScopes<Rule extends { readonly scopes: Scopes }>(
  current: () => readonly Rule[],
  matches: (rule: Rule) => boolean,
): RuledScopes {
  const scopesNow = (): Scopes =>
    distinctScopes(current().flatMap((rule) => (matches(rule) ? rule.scopes : [])));
  const scopes = scopesNow();
  let checked = current();
  return {
    scopes,
    haveChanged: () => {
      if (checked !== current() && !Bun.deepEquals(scopes, scopesNow())) return true;
      checked = current();
      return false;
    },
  };
}

export function distinctScopes(scopes: Scopes): Scopes {
  return [...new Map(scopes.map((scope) => [scopeText(scope), scope])).values()];
}
