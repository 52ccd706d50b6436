/**
 * Recognises the entries that `client/split-value.ts` writes for a large value.
 *
 * @module
 */

import type { Entry } from "./entry.ts";

/** The content type of the entry that lists the parts of a value. */
export const partListType = "application/vnd.converge-ledger.parts+json";

/** All parts of a value share their key, which the entry after them names as `partsKey`. */
export function isPart({ key, metadata }: Entry): boolean {
  return key.startsWith("parts:") && metadata.some(([name]) => name === "part");
}
