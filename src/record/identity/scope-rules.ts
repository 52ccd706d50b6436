/**
 * The common form of rules that give scopes to certificates and to subjects of OpenID Connect: a subject, then its scopes.
 *
 * @module
 */

import { parseScopes, type Scopes, scopeText } from "../access/scopes.ts";
import { quote } from "../../core/errors.ts";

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
  return { ...subject, scopes: parseScopes(scopes) };
}

export function distinctScopes(scopes: Scopes): Scopes {
  return [...new Map(scopes.map((scope) => [scopeText(scope), scope])).values()];
}
