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

export function keyOfPlace({ context, sequence, index }: MessagePlace): string {
  return `${context}@${sequence} ${index}`;
}
