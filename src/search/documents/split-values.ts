/**
 * Recognises the entries that `client/split-value.ts` writes for a large value.
 *
 * @module
 */

import type { Entry } from "../../core/entry.ts";

export function isPart({ key, metadata }: Entry): boolean {
  return key.startsWith("parts:") && metadata.some(([name]) => name === "part");
}

/** Returns the key that all parts of a split value share, and that the entry after them names as `partsKey`. */
export function partsKeyOf(entry: Entry): string | undefined {
  return isPart(entry) ? entry.key : undefined;
}
