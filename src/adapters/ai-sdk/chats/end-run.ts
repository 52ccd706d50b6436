/**
 * Ends the open run of a chat by storing its answer. The producer does that, or any process after the producer's silence.
 *
 * @module
 */

import { MessageFold } from "../../../core/ui-message/fold.ts";
import type { UiEvent } from "../../../core/ui-message/message.ts";
import type { RunEnding } from "../../../core/ui-message/run.ts";
import { labelsMetadataName } from "../../labels.ts";
import { userMetadataName } from "../../user.ts";
import { atMost } from "../at-most.ts";
import type { ChatLog, WriteResult } from "./chat-log.ts";
import type { OpenRun } from "./history.ts";
import { type ChatValue, keys, placeMetadata, versionOf } from "./layout.ts";
import { withheldParts } from "./withheld-parts.ts";

/** How long a producer has to store its answer after a request to stop. */
const stopWaitMs = 2000;

/** `lastBatch` has the events that are not stored yet. */
export function storeAnswer(
  log: ChatLog,
  run: OpenRun,
  ending: RunEnding,
  lastBatch?: ChatValue & { value: readonly UiEvent[] },
): Promise<WriteResult> {
  const fold = new MessageFold(run.continued?.message ?? run.fold.message.id);
  for (const event of [...run.events, ...(lastBatch?.value ?? [])]) fold.add(event);
  const ofTurn = Object.entries(run.metadata).filter(
    ([name]) => name === userMetadataName || name === labelsMetadataName,
  );
  const withheld = [...withheldParts(log.history.tree, run.continued?.node ?? run.parent)];
  const record = { ...fold.run(ending), ...(withheld.length > 0 && { withheld }) };
  const answer = {
    key: keys.message,
    metadata: { ...Object.fromEntries(ofTurn), ...placeMetadata(run), start: String(run.start) },
    value: { ...versionOf(fold.message, run.continued?.message), run: record },
  };
  return log.claim(lastBatch === undefined ? [answer] : [lastBatch, answer]);
}

/** Resolves when the run has ended. */
export async function stopRun(log: ChatLog, { start }: OpenRun): Promise<void> {
  const isOpen = (): boolean => log.history.run?.start === start;
  await log.append({ key: keys.stop, metadata: { start: String(start) }, value: {} });
  if (isOpen()) await untilEnd(log, isOpen);
  // The last batches may have arrived while the watch connected.
  if (isOpen()) await log.catchUp();
  // Erased events must not come back in the answer.
  if (isOpen() && log.isOutdated) await log.read();
  const { run } = log.history;
  if (run?.start !== start) return;
  const isDead = (run.stopAtMs ?? 0) - run.aliveAtMs > run.pauseMs;
  await storeAnswer(log, run, isDead ? "interrupted" : "stopped");
}

async function untilEnd(log: ChatLog, isOpen: () => boolean): Promise<void> {
  const left = new AbortController();
  const items = log.watch({ signal: left.signal });
  const dueAt = performance.now() + stopWaitMs;
  try {
    while (isOpen()) {
      const item = (await atMost(Math.max(0, dueAt - performance.now()), items.next()))?.value;
      if (item?.kind === "entry") await log.add(item.entry);
      else if (item?.kind !== "caught-up") return;
    }
  } finally {
    left.abort();
  }
}
