/**
 * Fits the hits of a search into one answer.
 *
 * @module
 */

import { contentBytesMax, Page, sentBytes } from "./answer-size.ts";
import { beginningBytes } from "./effect-reader.ts";
import type { VersionedHit } from "./hit-versions.ts";
import { digestOf } from "./question-page.ts";
import { type LaterTexts, shownHit } from "./shown-hit.ts";

/** Each is a hit, after its current version if it has one. */
type Groups = readonly (readonly VersionedHit[])[];

interface Bounds {
  readonly entriesMax: number;
  /** The arguments for the next page. */
  readonly repeated: object;
  /** The digests of the corrections on earlier pages. */
  readonly earlier: readonly string[];
}

interface Filled {
  readonly entries: readonly object[];
  /** The digests of the corrections among the entries. */
  readonly corrections: readonly string[];
  /** The number of hits that are on this page or an earlier one. */
  readonly hitCount: number;
}

/** Of a later entry's text, in an answer that has no room for more. */
const shortTextBytes = 200;

/** Takes entries while the answer has room, each once. The texts of later entries are cut before a hit is left for the next page. */
export function fillPage(groups: Groups, bounds: Bounds): Filled {
  for (const textBytes of [beginningBytes, shortTextBytes]) {
    const filled = fill(groups, bounds, { textBytes });
    if (!filled.lacksBytes) return filled;
  }
  return fill(groups, bounds, { textBytes: shortTextBytes, told: new Set() });
}

function fill(
  groups: Groups,
  { entriesMax, repeated, earlier }: Bounds,
  texts: LaterTexts,
): Filled & { readonly lacksBytes: boolean } {
  const shown = new Page<object>(entriesMax, repeated);
  const room = contentBytesMax - sentBytes(repeated);
  const [ids, corrections] = [new Set<string>(), [] as string[]];
  const add = (entry: VersionedHit): boolean => {
    const { id, ref, corrected } = entry.linked;
    // A shortened hit lacks the metadata of a correction.
    const digest = corrected.length > 0 || entry.hit.shortened ? digestOf(ref) : undefined;
    if (ids.has(id) || (digest !== undefined && earlier.includes(digest))) return true;
    if (!shown.add(shownHit(entry, texts, room))) return false;
    ids.add(id);
    if (digest !== undefined) corrections.push(digest);
    return true;
  };
  const cutAt = groups.findIndex((group) => !group.every(add));
  const lacksBytes = cutAt >= 0 && shown.items.length < entriesMax;
  return { entries: shown.items, corrections, hitCount: cutAt < 0 ? groups.length : cutAt, lacksBytes };
}
