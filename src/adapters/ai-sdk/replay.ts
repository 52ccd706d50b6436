/**
 * A stored stream as the text that its producer wrote.
 *
 * @module
 */

import { doneEvent, textOf } from "./chunks.ts";
import { type Batches, type Ending, follow } from "./follow.ts";
import type { Stream, StreamLog } from "./stream-log.ts";
import { followMessage } from "./whole-message.ts";

interface ReplayOptions {
  readonly skipCharacters?: number | undefined;
  /** Sent for each heartbeat of the producer. */
  readonly keepAlive?: string;
  /** True to include the beginning of a message that the stream continues. */
  readonly isWholeMessage?: boolean;
}

export const interruptedText = "The answer was interrupted.";

const errorTexts: Partial<Record<Ending, string>> = {
  failed: "The answer failed.",
  interrupted: interruptedText,
  incomplete: "The beginning of the answer is erased.",
};

/** Makes no call until the stream is read. */
export function replay(
  log: StreamLog,
  stream: Stream,
  { skipCharacters = 0, keepAlive = "", isWholeMessage = false }: ReplayOptions,
): ReadableStream<string> {
  const cancelled = new AbortController();
  const texts = textsOf((isWholeMessage ? followMessage : follow)(log, stream, cancelled.signal), keepAlive);
  let skip = skipCharacters;
  return new ReadableStream<string>(
    {
      async pull(controller) {
        for (let next = await texts.next(); !next.done; next = await texts.next()) {
          const text = next.value.slice(skip);
          skip = Math.max(0, skip - next.value.length);
          if (text !== "") return controller.enqueue(text);
        }
        controller.close();
      },
      cancel: () => cancelled.abort(),
    },
    { highWaterMark: 0 },
  );
}

/** An early end is an event that the SDK's client understands. A failure of any other text is thrown. */
async function* textsOf(batches: Batches, keepAlive: string): AsyncGenerator<string, void> {
  let isEvents: boolean | undefined;
  let next = await batches.next();
  for (; !next.done; next = await batches.next()) {
    const text = next.value.map(textOf).join("");
    if (text !== "") isEvents = /^(?:data)?:/.test(text) && text.endsWith("\n\n");
    yield text === "" && isEvents !== false ? keepAlive : text;
  }
  const ending = next.value;
  if (ending === "finished") return;
  const errorText = errorTexts[ending];
  if (isEvents !== false)
    yield textOf(errorText === undefined ? { type: "abort", reason: ending } : { type: "error", errorText }) +
      doneEvent;
  else if (errorText !== undefined) throw new Error(errorText);
}
