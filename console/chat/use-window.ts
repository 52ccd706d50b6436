/**
 * The part of a conversation's rows that is on the page, and the row that is marked.
 *
 * @module
 */

import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import type { Row } from "../context/rows.ts";
import { type Reading, useScrolling } from "../context/scrolling.ts";
import type { Direction } from "../context/stretch.ts";

export interface RowWindow {
  readonly shown: readonly Row[];
  /** The numbers of rows before and after those that are shown. */
  readonly earlier: number;
  readonly later: number;
  readonly markedKey: string | undefined;
  readonly move: (direction: Direction) => void;
  /** Marks a row, and scrolls to it. */
  readonly reveal: (row: Row) => void;
  readonly toEnd: () => void;
}

/** Indexes of rows. Without `to`, the range ends with the newest row. */
interface Range {
  readonly from: number;
  readonly to?: number;
}

const step = 30;
const shownMax = 120;

export function useWindow(
  rows: readonly Row[],
  opening: Readonly<Record<"marked" | "first", Row | undefined>>,
  reading: Reading,
  isRunning: boolean,
): RowWindow {
  const around = (row: Row | undefined): Range => {
    const index = row === undefined ? 0 : rows.indexOf(row);
    return { from: Math.max(0, index - step / 2), to: index + 2 * step };
  };
  const [range, setRange] = useState(() => around(opening.first));
  const [target, setTarget] = useState<{ key?: string | undefined; isEnd?: boolean }>({
    key: opening.marked?.key,
  });
  // New rows must not push out those that are being read.
  const isHeld = reading.isScrolled.current() || reading.isBusy();
  const to = Math.min(rows.length, range.to ?? (isHeld ? range.from + shownMax : Infinity));
  const from = Math.max(0, Math.min(range.from, to - step), to - shownMax);
  if (to === rows.length && (range.to !== undefined || range.from !== from)) setRange({ from });
  const shown = useMemo(() => rows.slice(from, to), [rows, from, to]);
  const move = (direction: Direction): void =>
    setRange(
      direction === "older" ? { from: from - step, to: from - step + shownMax } : { from, to: to + step },
    );
  const scrollToEnd = useScrolling(
    { items: shown, hasOlder: from > 0, isAttached: to === rows.length, move },
    { ...reading, isChat: true, isSearch: false, follows: isRunning },
  );
  useLayoutEffect(() => {
    if (target.isEnd) scrollToEnd();
    const marked = reading.list.current?.querySelector<HTMLElement>("[aria-current=true]");
    marked?.scrollIntoView({ block: "start" });
    marked?.focus({ preventScroll: true });
  }, [target]);
  return {
    shown,
    earlier: from,
    later: rows.length - to,
    markedKey: target.key,
    move,
    reveal(row) {
      if (!shown.includes(row)) setRange(around(row));
      setTarget({ key: row.key });
    },
    toEnd() {
      if (to < rows.length) setRange({ from: rows.length - step });
      setTarget({ isEnd: true });
    },
  };
}
