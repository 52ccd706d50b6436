import { useLayoutEffect, useRef } from "preact/hooks";
import type { Feedback } from "../../src/client/feedback.ts";
import type { Row } from "../context/rows.ts";
import { answerFilters } from "../conversations/last-list.ts";
import { address, parameter } from "../shell/router.ts";
import { soughtRowOf } from "./sought-row.ts";

/** Once `isDue` is true, reveals the answer that the list's filters in the address select. A reader who has scrolled is left alone. */
export function useSoughtRow(
  rows: readonly Row[],
  isDue: boolean,
  feedbackOf: (row: Row) => readonly Feedback[],
  reveal: (row: Row) => void,
): void {
  const isDone = useRef(false);
  useLayoutEffect(() => {
    if (!isDue || isDone.current) return;
    isDone.current = true;
    if (scrollY > 0 || answerFilters.every((name) => parameter(name) === "")) return;
    const row = soughtRowOf(rows, address.value.searchParams, feedbackOf);
    if (row !== undefined) reveal(row);
  }, [isDue]);
}
