/**
 * Replays answers to a page.
 *
 * @module
 */

import type { UiEvent, UiMessage } from "../../../core/ui-message/message.ts";
import { doneEvent, textOf } from "../chunks.ts";
import { eventsOf } from "../message.ts";
import type { ChatLog } from "./chat-log.ts";
import { changesOf } from "./follow.ts";
import type { OpenRun } from "./history.ts";
import { endingTextOf, eventResponse, hasToldEndingAfter, keepAlive, pageTextOf } from "./page-events.ts";
import type { ChatNode } from "./tree.ts";

/** Replays the open run, and follows it until its answer is stored. With `isWhole`, a continued message comes first. */
export function replayRun(log: ChatLog, { isWhole }: { isWhole: boolean }): Response {
  const { run } = log.history;
  if (run === undefined) return new Response(null, { status: 204, headers: { "cache-control": "no-cache" } });
  return eventResponse((left) => textsOf(log, run, isWhole, left));
}

export function replayAnswer({ message, run }: ChatNode): Response {
  return eventResponse(() =>
    [beginningOf(message), endingTextOf(run ?? { ending: "finished", firstPart: 0 })].values(),
  );
}

function beginningOf(message: UiMessage): string {
  return [{ type: "start", messageId: message.id }, ...eventsOf(message)].map(textOf).join("");
}

async function* textsOf(
  log: ChatLog,
  { start, continued, node }: OpenRun,
  isWhole: boolean,
  left: AbortSignal,
): AsyncGenerator<string, void> {
  let [sent, hasToldEnding] = [0, false];
  // After an erasure the chat is read again, with new objects.
  let run = log.history.run;
  const news = (): string => {
    const events: readonly UiEvent[] = run?.events.slice(sent) ?? [];
    sent += events.length;
    hasToldEnding = events.reduce(hasToldEndingAfter, hasToldEnding);
    return events.map(pageTextOf).join("");
  };
  yield (isWhole && continued !== undefined ? beginningOf(continued.message) : "") + news() || keepAlive;
  for await (const _ of changesOf(log, left)) {
    const isOpen = log.history.run?.start === start;
    if (isOpen) run = log.history.run;
    yield news() || keepAlive;
    if (!isOpen) break;
  }
  const stored = log.history.tree.get(node)?.run;
  yield hasToldEnding ? doneEvent : endingTextOf(stored);
}
