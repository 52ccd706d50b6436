/**
 * Contexts and prefixes as ranges of ids.
 *
 * @module
 */

import { encodeUtf8 } from "../../core/utf8.ts";
import type { ContextPart } from "../search/selection.ts";
import { endOfPrefix } from "../../record/store/end-of-prefix.ts";
import type { IdRange } from "../../record/store/catalog-store.ts";

export const allIds: IdRange = rangeOf({ id: "", isPrefix: true });

export function rangeOf({ id, isPrefix }: ContextPart): IdRange {
  const from = encodeUtf8(id);
  return { from, to: isPrefix ? endOfPrefix(from) : successorOf(id) };
}

export function successorOf(id: string): Uint8Array {
  return encodeUtf8(`${id}\0`);
}

/** Takes ascending ranges without overlaps. */
export function rangesOutside(ranges: readonly IdRange[]): IdRange[] {
  const starts = [allIds.from, ...ranges.map(({ to }) => to)];
  return starts
    .map((from, at) => ({ from, to: ranges[at]?.from ?? allIds.to }))
    .filter(({ from, to }) => Buffer.compare(from, to) < 0);
}
