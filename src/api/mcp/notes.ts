/**
 * Notes: the entries that `remember` stores with its default context or key.
 *
 * @module
 */

import type { SearchHit } from "../../client/index.ts";

export const notesContext = "memory";
export const notesKey = "note";

export function isNote({ context, entry }: SearchHit): boolean {
  return context === notesContext || entry.key === notesKey;
}
