/**
 * The stream of EraseConversations, with the client's time limit and retries.
 *
 * @module
 */

import type { ErasureEvent } from "./erasure-report.ts";
import { type EventStream, streamEvents } from "./event-stream.ts";

export type ErasureStream = Pick<EventStream<ErasureEvent>, "open" | "policy" | "restarts">;

/** Yields the events up to the outcome, or throws. The policy's `timeoutMs` bounds all attempts together. */
export function streamErasure(
  stream: ErasureStream,
  signal: AbortSignal | undefined,
): AsyncGenerator<ErasureEvent, void> {
  const isProgress = (event: ErasureEvent): boolean =>
    event.case === "erasure" && event.value.result?.duplicate === false;
  return streamEvents(
    { ...stream, name: "erasure", remedy: "repeat it to erase the rest", isProgress },
    signal,
  );
}
