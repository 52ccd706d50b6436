import type { ListedRow, Row } from "../../readers/rows/row.ts";
import type { ChatRows } from "../steps/chat-selection.ts";

/** A conversation, with its twins if the question joins them. */
export interface Chat<Half extends Row = ListedRow> extends ChatRows<Half> {
  /** The half whose id is listed: the first that has the prefix. */
  readonly listed: Half;
  /** The stored half is the first. */
  readonly halves: readonly Half[];
}
