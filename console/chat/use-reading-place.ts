/**
 * Back and reload return to the message that was being read.
 *
 * @module
 */

import { useLayoutEffect, useRef } from "preact/hooks";
import type { Row } from "../context/rows.ts";
import type { Reading } from "../context/scrolling.ts";
import { presentVisit, remember } from "../shell/visit.ts";
import { keyOfPlace, placeOfRow } from "./message-place.ts";

/** Browsers limit how often the history may change. */
const restMs = 150;

/** Returns the row that was at the top of the window when the reader left. */
export function lastReadRow(rows: readonly Row[]): Row | undefined {
  const [place] = presentVisit().row ?? [];
  return rows.find((row) => row.turn && nameOf(row) === place);
}

/** `groups` are the children of the list. Call it after `useWindow`, whose scrolling it overrides. */
export function useReadingPlace(groups: readonly (readonly Row[])[], { list }: Reading): void {
  const shown = useRef(groups);
  shown.current = groups;
  useLayoutEffect(() => {
    const boxOf = (index: number): DOMRect | undefined =>
      list.current?.children[index]?.getBoundingClientRect();
    const [place, topPx = 0] = presentVisit().row ?? [];
    const last = boxOf(groups.findIndex((group) => group.some((row) => row.turn && nameOf(row) === place)));
    if (last !== undefined) scrollBy(0, last.top - topPx);

    const keep = (): void => {
      const index = shown.current.findIndex(([row], at) => row?.turn && (boxOf(at)?.bottom ?? 0) > 0);
      const [row, box] = [shown.current[index]?.[0], boxOf(index)];
      remember({ row: scrollY > 0 && row && box ? [nameOf(row), box.top] : undefined });
    };
    const stop = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const keepSoon = (): void => {
      clearTimeout(timer);
      timer = setTimeout(keep, restMs);
    };
    addEventListener("scroll", keepSoon, { signal: stop.signal });
    addEventListener("click", keep, { signal: stop.signal, capture: true });
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, []);
}

function nameOf(row: Row): string {
  return keyOfPlace(placeOfRow(row, ""));
}
