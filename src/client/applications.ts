/**
 * The options that say in which applications and namespaces a user's data is erased or exported.
 *
 * @module
 */

import { readFailure } from "./failure.ts";

/** In another application, the same id may stand for another person. A prefix that has several needs `allApplications` too. */
export type Applications =
  | { readonly prefix: string; readonly allApplications?: boolean }
  | { readonly prefix?: never; readonly allApplications: true };

export function requireApplications(
  method: string,
  options?: { readonly prefix?: string; readonly allApplications?: boolean },
): void {
  if (options?.prefix === undefined && options?.allApplications !== true)
    throw new TypeError(`${method} needs either the application's { prefix }, or { allApplications: true }`);
}

/** Gives `call` the field for "all of them". A server of 0.7.0 refuses that field before it does anything, and takes all without it. */
export async function withApplications<Result>(
  { allApplications }: Pick<Applications, "allApplications">,
  call: (field: { readonly allApplications?: true }) => Promise<Result>,
): Promise<Result> {
  if (allApplications !== true) return await call({});
  return await call({ allApplications }).catch((error: unknown) => {
    if (readFailure(error).reason !== "MESSAGE_MALFORMED") throw error;
    return call({});
  });
}

/** An empty list would bring the guess back. */
export function checkedNamespaces(namespaces: readonly string[] | undefined): string[] | undefined {
  if (namespaces === undefined) return undefined;
  if (Array.isArray(namespaces) && namespaces.length > 0) return [...(namespaces as readonly string[])];
  throw new TypeError('namespaces must be a list of at least one text, such as ["users/{user}"]');
}
