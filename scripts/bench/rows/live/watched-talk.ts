/**
 * A crowd that talks while others ask about it.
 *
 * @module
 */

import { setMaxListeners } from "node:events";
import { setTimeout } from "node:timers/promises";
import { assert } from "../../../../src/core/assert.ts";
import type { Crowd } from "./crowd.ts";
import { askConsole, askSidebar } from "./questions.ts";
import type { RunningChat } from "./running-chat.ts";

export interface Asker {
  /** Gets another chat each time. */
  readonly ask: (chat: RunningChat) => Promise<void>;
  readonly pauseMsAfter: (tookMs: number) => number;
}

export interface Waits {
  readonly sidebarMs: readonly number[];
  readonly consoleMs: readonly number[];
}

export const sidebarPauseMs = 1000;
/** A prime, so that an asker comes to chats of all lengths and sources. */
const chatStride = 7919;

/** As in `console/conversations/use-live.ts`: the page looks every 2 s, and rests ten times as long as it has waited. */
export function consolePauseMs(tookMs: number): number {
  return Math.min(60_000, 2000 * Math.max(1, Math.ceil((10 * tookMs) / 2000)));
}

/** A sidebar, a console and `others` ask. The first wrong answer or failed call stops all of them, and is thrown. */
export async function watchedTalk(
  crowd: Crowd,
  durationMs: number,
  others: readonly Asker[] = [],
): Promise<Waits> {
  const askers: readonly Asker[] = [
    { ask: (chat) => askSidebar(crowd.target, chat), pauseMsAfter: () => sidebarPauseMs },
    { ask: () => askConsole(crowd), pauseMsAfter: consolePauseMs },
    ...others,
  ];
  const end = new AbortController();
  setMaxListeners(0, end.signal);
  const [, sidebarMs = [], consoleMs = []] = await Promise.all([
    crowd.talk(durationMs, end.signal).then(() => end.abort()),
    ...askers.map((asker) => keepAsking(crowd, asker, end.signal)),
  ]).finally(() => end.abort());
  return { sidebarMs, consoleMs };
}

async function keepAsking(
  crowd: Crowd,
  { ask, pauseMsAfter }: Asker,
  signal: AbortSignal,
): Promise<number[]> {
  const waitsMs: number[] = [];
  while (!signal.aborted) {
    const { chats } = crowd;
    const chat = chats[(waitsMs.length * chatStride) % chats.length];
    assert(chat !== undefined, "a crowd has chats");
    const beganMs = performance.now();
    await ask(chat);
    const tookMs = performance.now() - beganMs;
    waitsMs.push(tookMs);
    await setTimeout(pauseMsAfter(tookMs), undefined, { signal }).catch(() => {});
  }
  return waitsMs;
}
