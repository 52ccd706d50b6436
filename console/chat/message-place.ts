import type { Feedback } from "../../src/client/feedback.ts";
import { type Row, traceOf } from "../context/rows.ts";

/** The server's name for a message. */
export type MessagePlace = NonNullable<Feedback["message"]>;

/** `contextId` is that of the page. */
export function placeOfRow({ turn, index = 0 }: Row, contextId: string): MessagePlace {
  return {
    context: (turn && traceOf(turn.message)) || contextId,
    sequence: turn?.message.sequence ?? 0n,
    index,
  };
}

/** Returns the keys of the places of a row, and of the rows that it has taken in. */
export function placeKeysOf(row: Row, contextId: string): string[] {
  return [row, ...(row.joined ?? [])].map((each) => keyOfPlace(placeOfRow(each, contextId)));
}

export function keyOfPlace({ context, sequence, index }: MessagePlace): string {
  return `${context}@${sequence} ${index}`;
}
