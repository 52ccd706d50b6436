/**
 * Decides which stored and traced conversations of one name are the same chat.
 *
 * @module
 */

import { tracedCopies } from "../conversations/twins/step-pairs.ts";
import type { Relatives, Row } from "./row.ts";

export { chatNameOf } from "../conversations/twins/chat-name.ts";

/** Takes the rows of one name. The result does not depend on their order, nor on their present relatives. */
export function relativesAmong(rows: readonly Row[]): Map<string, Relatives> {
  const areTwins = (one: Row, other: Row): boolean =>
    (one.source === "otel") !== (other.source === "otel") && tracedCopies(one.steps, other.steps).size > 1;
  const twinsOf = (row: Row): string[] => rows.filter((other) => areTwins(row, other)).map(({ id }) => id);
  return new Map(rows.map((row) => [row.id, { twins: twinsOf(row).sort(), doubtful: [] }]));
}
