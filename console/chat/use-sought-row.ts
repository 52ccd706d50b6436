import { useLayoutEffect, useRef } from "preact/hooks";
import type { Feedback } from "../../src/client/feedback.ts";
import { parsePeriod, type Period } from "../../src/core/period.ts";
import { unlessThrown } from "../../src/core/unless-thrown.ts";
import type { Row } from "../context/rows.ts";
import { answerFilters, lastList } from "../conversations/last-list.ts";
import { address, parameter, timeZone } from "../shell/router.ts";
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
    const row = soughtRowOf(rows, address.value.searchParams, feedbackOf, periodOfLastList());
    if (row !== undefined) reveal(row);
  }, [isDue]);
}

/** Returns undefined for all time, and on a page that no list has led to. */
function periodOfLastList(): Period | undefined {
  if (lastList.value === undefined) return undefined;
  const { searchParams } = new URL(lastList.value.link);
  const during = searchParams.get("day") || searchParams.get("during");
  return during ? unlessThrown(() => parsePeriod(during, Date.now(), timeZone)) : undefined;
}
