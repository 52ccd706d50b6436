/**
 * The stream of EraseConversations, with the client's time limit and retries.
 *
 * @module
 */

import type { ErasureEvent } from "./erasure-report.ts";
import { type EventStream, streamEvents } from "./event-stream.ts";
import { explainUnimplemented } from "./failure.ts";

export type ErasureStream = Pick<EventStream<ErasureEvent>, "open" | "policy" | "restarts">;

const explain = explainUnimplemented(
  'the server cannot erase conversations in one call: it is of version 0.4.0 or older, or no ledger; update it, or use "converge-ledger erase"',
);

/** Yields the events up to the outcome, or throws. The policy's `timeoutMs` bounds all attempts together. */
export function streamErasure(
  stream: ErasureStream,
  signal: AbortSignal | undefined,
): AsyncGenerator<ErasureEvent, void> {
  const isProgress = (event: ErasureEvent): boolean =>
    event.case === "erasure" && event.value.result?.duplicate === false;
  return streamEvents(
    { ...stream, name: "erasure", remedy: "repeat it to erase the rest", explain, isProgress },
    signal,
  );
}
