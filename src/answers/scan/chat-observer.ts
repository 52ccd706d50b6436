/**
 * The receiver of a count's steps that needs them chat by chat, such as the usage report.
 *
 * @module
 */

import type { StretchedRows, ViewQuery } from "../../indexes/catalog/catalog-port.ts";
import type { ListedRow, Row } from "../../readers/rows/row.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import type { ClaimLog, Claims } from "./claim-log.ts";
import type { ScanSlot } from "./scan-slot.ts";

export type LineReader = (ids: readonly string[]) => Promise<readonly ListedRow[]>;

/** What the rows of a count have in common. */
export interface SharedTally {
  readonly origins: Claims;
  readonly notices: Set<string>;
}

/** Keeps the sums of rows for later counts, and spares a count the rows whose sums it has. */
export interface RowKeeper {
  /** The number of claims that it will repeat. */
  readonly claimCount: number;
  /** Begins each call. Returns false if the call must find its rows itself. */
  begin(rows: StretchedRows | undefined): Promise<boolean>;
  /** Yields the rows that must be counted, in the order of their ids. */
  pages(rows: StretchedRows, query: ViewQuery, linesOf: LineReader): AsyncGenerator<readonly Row[], void>;
  /** Repeats the claims of some spared rows before an id, or before the end. Returns false if more are left. */
  repeatBefore(id: string | undefined, tally: SharedTally): boolean;
  /** `standsAlone` is true if the sums of the row need no other row or entry. Returns the log for its claims if it is kept. */
  beginRow(row: Row, standsAlone: boolean): ClaimLog | undefined;
  /** Is called after the last row. */
  finish(linesOf: LineReader, slot: ScanSlot): Promise<void>;
}

/** A step is valid only during the call that gets it. */
export interface ChatObserver {
  /** An estimate of its memory. */
  readonly bytes: number;
  /** Holds for each row that it wants. */
  readonly narrowing: Pick<ViewQuery, "users" | "during">;
  readonly keeper?: RowKeeper;
  /** Takes the half that brings the steps, and then its twins. Returns false to pass the chat over. */
  beginChat(halves: readonly [Row, ...Row[]]): boolean;
  addStep(step: StepRow): void;
  /** Takes a selected step that has been counted in a fork. */
  addCopy(step: StepRow): void;
  /** Takes a selected step that counts in a conversation with which this one overlaps. */
  addRepeat(step: StepRow): void;
  /** Ends the chats that have begun so far, whose lines can be read now. */
  settle(linesOf: LineReader): Promise<void>;
}
