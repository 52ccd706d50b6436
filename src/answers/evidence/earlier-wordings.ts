/**
 * Finds the entries that have an earlier wording of a rewritten message.
 *
 * @module
 */

import type { Disclosed } from "./open.ts";
import { loadedValueAt } from "./payloads.ts";
import type { DisclosedOptions, ReadDisclosed } from "./read-disclosed.ts";
import { isQuotation, type Place, placeText, textsOf } from "./reading.ts";
import { ContextValues, copyFinderOf } from "./values.ts";

/** Returns the entries of `disclosed` with a text that `whole` has only in earlier wordings, and does not show. */
export async function entriesWithWordings(
  whole: Pick<ReadDisclosed, "reading" | "earlier">,
  disclosed: Disclosed,
  { pause, payloads }: Pick<DisclosedOptions, "pause" | "payloads"> = {},
): Promise<Place[]> {
  if (whole.earlier.length === 0) return [];
  const shown = new Set(Array.from(textsOf(whole.reading.messages), ({ text }) => text));
  const hidden = [...textsOf(whole.earlier)].filter((each) => isQuotation(each) && !shown.has(each.text));
  if (hidden.length === 0) return [];
  // A text that was joined from several values is found at least where it was read.
  const origins = new Set(hidden.map(placeText));
  const find = copyFinderOf(hidden.map(({ text }) => text));
  const places: Place[] = [];
  for (const [contextId, entries] of disclosed) {
    const values = new ContextValues(entries);
    for (const entry of entries) {
      await pause?.();
      const place = { contextId, sequence: Number(entry.sequence) };
      let isFound = origins.has(placeText(place));
      if (!isFound) find(await loadedValueAt(values, place, payloads), () => (isFound = true));
      if (isFound) places.push(place);
    }
  }
  return places;
}
