/**
 * The options of erasures and exports. One that is undefined by mistake, or misspelt, must not widen the call.
 *
 * @module
 */

import { likelyOption } from "./likely-option.ts";

/** In another application, the same id may stand for another person. */
export type Applications =
  | { readonly prefix: string; readonly allApplications?: false }
  | { readonly prefix?: never; readonly allApplications: true };

/** The results of `typeof` that each name may have. */
export type OptionTypes = Readonly<Record<string, readonly string[]>>;

export function requireApplications(method: string, options: Applications | undefined): void {
  if ((options?.prefix !== undefined) === (options?.allApplications === true))
    throw new TypeError(`${method} needs either the application's { prefix }, or { allApplications: true }`);
}

/** An empty list would bring the guess back. */
export function checkedNamespaces(namespaces: readonly string[] | undefined): string[] | undefined {
  if (namespaces === undefined) return undefined;
  if (Array.isArray(namespaces) && namespaces.length > 0) return [...(namespaces as readonly string[])];
  throw new TypeError('namespaces must be a list of at least one text, such as ["users/{user}"]');
}

export function checkTypes(options: unknown, types: OptionTypes): void {
  if (typeof options !== "object" || options === null)
    throw new TypeError("the options of an erasure must be an object, such as { dryRun: true }");
  for (const [name, value] of Object.entries(options)) {
    const allowed = types[name];
    if (allowed === undefined) throw unknownOption(name, Object.keys(types));
    if (!allowed.includes(typeof value))
      throw new TypeError(
        `${name} must be of type ${allowed[0]}, not ${value === null ? "null" : typeof value}`,
      );
  }
}

function unknownOption(name: string, known: readonly string[]): TypeError {
  const likely = likelyOption(name, known);
  const guess = likely === undefined ? "" : `; did you mean ${likely}?`;
  return new TypeError(`there is no option ${name}: use ${known.join(", ")}${guess}`);
}
