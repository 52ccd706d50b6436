/**
 * Marks the corrected entries of a list, as a search marks its hits.
 *
 * @module
 */

import { readFailure } from "../../client/index.ts";
import { DeclaredCorrections } from "./declared-corrections.ts";
import { EffectReader } from "./effect-reader.ts";
import type { ShownEntry } from "./shown-entry.ts";
import type { Call } from "./tool.ts";

export interface MarkedEntries {
  readonly entries: readonly object[];
  /** Why marks may be missing. */
  readonly gaps: readonly string[];
}

/** Adds `replaced_by` or `retired_by` to the corrected ones among entries of one context. */
export async function markedEntries(
  call: Call,
  context: string,
  entries: readonly ShownEntry[],
): Promise<MarkedEntries> {
  const reader = new EffectReader(call, { context });
  const corrections = new DeclaredCorrections(reader);
  const links = entries.map(({ linked }) => linked);
  try {
    await corrections.lookUp(links, 0);
  } catch (error) {
    // The entries are read, so they are returned even if the search fails.
    call.signal.throwIfAborted();
    reader.gaps.add(`corrections may be missing: ${readFailure(error).message}`);
  }
  return {
    entries: entries.map(({ linked, shown }) => ({ ...corrections.markOf(linked), ...shown })),
    gaps: [...reader.gaps],
  };
}
