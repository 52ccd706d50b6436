/**
 * Finds the message that an address with a sequence means. Some frameworks store a message many times, and many messages in one
 * entry, so a hit of a search may name any of these entries.
 *
 * @module
 */

import { visitWords } from "../../src/indexes/search/text/words.ts";
import type { Part } from "../../src/readers/message.ts";
import { partsOf, type Row, type Source, textsOf } from "./rows.ts";
import { textMatcher } from "./stretch.ts";

export interface Place {
  readonly row: Row;
  /** False if the entry holds no message, and the row is only the nearest one. */
  readonly isExact: boolean;
}

/** How many rows are looked for in the payload of the entry. */
const candidatesMax = 30;
const probeLength = 60;
const searchedLengthMax = 20_000;

/** Among the messages that the entry holds, prefers the one with the most of `words`, and then the nearest. */
export function placeOf(
  rows: readonly Row[],
  at: Source & { readonly payload: Uint8Array | undefined },
  words: string,
): Place | undefined {
  const terms = termsOf(words);
  const ranked = rows
    .map((row) => ({
      row,
      distance: row.sources
        .filter(({ trace }) => trace === at.trace)
        .reduce((least, { sequence }) => Math.min(least, Math.abs(Number(sequence - at.sequence))), 2 ** 53),
      score: terms.size && termsOf(partsOf(row).flatMap(textsOf).join(" ")).intersection(terms).size,
    }))
    .sort((one, other) => one.distance - other.distance);
  const [nearest] = ranked;
  const payload = new TextDecoder().decode(at.payload);
  const isInEntry = (part: Part): boolean => {
    const probe = probeOf(part);
    return probe !== "" && textMatcher(probe)(payload);
  };
  const withWords = ranked.filter(({ score }) => score > 0).sort((one, other) => other.score - one.score);
  const held = [...withWords.slice(0, candidatesMax), ...ranked.slice(0, candidatesMax)].find(
    ({ row, distance }) => distance === 0 || partsOf(row).slice(0, 3).some(isInEntry),
  );
  return nearest && { row: (held ?? nearest).row, isExact: held !== undefined };
}

/** Returns a short text by which a part is recognised in a payload of any format. */
function probeOf(part: Part): string {
  const text =
    part.kind === "call" ? part.id : part.kind === "result" ? part.callId : "text" in part ? part.text : "";
  return text.slice(0, probeLength);
}

export function termsOf(text: string): Set<string> {
  const terms = new Set<string>();
  visitWords(text.slice(0, searchedLengthMax), (word) => word.terms.forEach((term) => terms.add(term)));
  return terms;
}
