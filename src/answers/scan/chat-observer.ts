/**
 * The receiver of a count's steps that needs them chat by chat, such as the usage report.
 *
 * @module
 */

import type { ViewQuery } from "../../indexes/catalog/catalog-port.ts";
import type { ListedRow, Row } from "../../readers/rows/row.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";

export type LineReader = (ids: readonly string[]) => Promise<readonly ListedRow[]>;

/** A step is valid only during the call that gets it. */
export interface ChatObserver {
  /** An estimate of its memory. */
  readonly bytes: number;
  /** Holds for each row that it wants. */
  readonly narrowing: Pick<ViewQuery, "users" | "during">;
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
