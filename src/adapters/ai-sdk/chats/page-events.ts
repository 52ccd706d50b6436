/**
 * Stored events as a page gets them.
 *
 * @module
 */

import type { UiEvent } from "../../../core/ui-message/message.ts";
import { modelCallType, type Run } from "../../../core/ui-message/run.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { doneEvent, textOf } from "../chunks.ts";
import { eventStreamHeaders } from "../headers.ts";
import { interruptedText } from "../replay.ts";

/** Sent for a heartbeat, so that proxies keep the connection. */
export const keepAlive = ":\n\n";

export function pageTextOf(event: UiEvent): string {
  if (event.type === modelCallType) return "";
  return textOf(event.type === "error" ? { type: "error", errorText: event["errorText"] } : event);
}

export function errorOf(run: Run | undefined): string | undefined {
  return run?.ending === "interrupted" ? interruptedText : run?.error;
}

/** Returns the end of a stream whose events have not told how it ended. A run without a record was deleted or replaced. */
export function endingTextOf(run: Run | undefined): string {
  const errorText = errorOf(run);
  if (errorText !== undefined) return textOf({ type: "error", errorText }) + doneEvent;
  return (
    textOf(
      run?.ending === "finished" ? { type: "finish", finishReason: run.finishReason } : { type: "abort" },
    ) + doneEvent
  );
}

/** Whether a stream has told its ending, after one more event. A stream that merges several may go on after a `finish`. */
export function hasToldEndingAfter(hasTold: boolean, { type }: UiEvent): boolean {
  return type === "finish" || type === "abort" || type === "error" || (hasTold && type !== "start-step");
}

/** Reads `texts` only as fast as the page does. */
export function eventResponse(
  open: (left: AbortSignal) => Iterator<string> | AsyncIterator<string>,
): Response {
  const left = new AbortController();
  const texts = open(left.signal);
  const body = new ReadableStream<Uint8Array>(
    {
      async pull(controller) {
        for (let next = await texts.next(); !next.done; next = await texts.next())
          if (next.value !== "") return controller.enqueue(encodeUtf8(next.value));
        controller.close();
      },
      cancel() {
        left.abort();
        void Promise.resolve(texts.return?.()).catch(() => {});
      },
    },
    { highWaterMark: 0 },
  );
  return new Response(body, { headers: eventStreamHeaders });
}
