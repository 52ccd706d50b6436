import { isOwnContext, reservedPrefix } from "../../src/core/own-contexts.ts";

/** The ledger's own contexts and their folder are listed only below a prefix that names that folder. */
export function isListed(id: string, prefix: string): boolean {
  return prefix.startsWith(reservedPrefix) || !(id === reservedPrefix || isOwnContext(id));
}
