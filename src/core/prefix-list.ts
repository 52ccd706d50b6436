/**
 * The field `prefixes` of a search or a list, which selects the contexts below any of them.
 *
 * @module
 */

import { compareCodePoints } from "./entry.ts";
import { refused } from "./reasons.ts";

const prefixesMax = 2000;

/** Returns them sorted, without those that another one covers. Throws INVALID_ARGUMENT. */
export function distinctPrefixes(prefixes: readonly string[]): string[] {
  if (prefixes.length > prefixesMax) {
    const remedy = `give at most ${prefixesMax}`;
    const facts = { field: "prefixes", value: prefixes.length, limit: prefixesMax, remedy };
    throw refused("PARAMETER_INVALID", `there are ${prefixes.length} prefixes`, facts);
  }
  const distinct: string[] = [];
  for (const prefix of prefixes.toSorted(compareCodePoints)) {
    const last = distinct.at(-1);
    if (last === undefined || !prefix.startsWith(last)) distinct.push(prefix);
  }
  return distinct;
}
