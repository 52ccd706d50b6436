/**
 * Keeps the history of a chat current, and ends the run of a producer that has died.
 *
 * @module
 */

import { unlessRefused } from "../follow.ts";
import { watchProducer } from "../watch-producer.ts";
import type { ChatLog } from "./chat-log.ts";
import { storeAnswer } from "./end-run.ts";

/** Yields after each entry, and after each new reading. Ends when `signal` aborts. */
export async function* changesOf(log: ChatLog, signal: AbortSignal | undefined): AsyncGenerator<void, void> {
  try {
    for (;;) {
      const items = watchProducer(log.ledger, log.contextId, {
        after: log.seen,
        silenceMs: () => allowedSilenceMs(log),
        signal,
      });
      let isBroken = true;
      for await (const item of items) {
        isBroken = item !== "silent";
        if (item === "silent") break;
        await log.add(item);
        if (log.isOutdated) break;
        yield;
      }
      if (!isBroken) await giveUp(log);
      if (isBroken || log.isOutdated) await log.read();
      yield;
    }
  } catch (error) {
    if (signal?.aborted !== true) throw error;
  }
}

/** The clocks of two machines may differ, so a live producer always has the time for two heartbeats. */
function allowedSilenceMs({ history: { run } }: ChatLog): number | undefined {
  if (run === undefined) return undefined;
  return Math.min(run.pauseMs, Math.max(0.4 * run.silenceMs, run.aliveAtMs + run.pauseMs - Date.now()));
}

/** A reader that may not write still ends the run for itself. */
async function giveUp(log: ChatLog): Promise<void> {
  const { history } = log;
  const { run } = history;
  if (run === undefined) return;
  try {
    await storeAnswer(log, run, "interrupted");
  } catch (error) {
    unlessRefused(error);
    history.tree.add(run, { ...run.fold.message, run: run.fold.run("interrupted") });
    history.run = undefined;
  }
}
