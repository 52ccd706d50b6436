/**
 * The Workers in which a server reads conversations. Each has the kept readers of its share of the chats.
 *
 * @module
 */

import type { Log } from "../../core/log.ts";
import { createSystemClock } from "../../system/system-clock.ts";
import { chatNameOf } from "../twins/chat-name.ts";
import { type BackgroundThread, BackgroundThreads } from "./background-threads.ts";
import { ReadingThread, type ThreadWorker } from "./reading-thread.ts";

export class ReadingThreads {
  /** Those that answer questions. */
  readonly all: readonly ReadingThread[];
  readonly #background: BackgroundThreads;
  readonly #withBackground: readonly ReadingThread[];

  /** `count` is at least 1. */
  constructor(
    count: number,
    startWorker: () => ThreadWorker,
    log: Pick<Log, "warn">,
    backgroundCount: number = 0,
  ) {
    const threads = Array.from(
      { length: count + backgroundCount },
      () => new ReadingThread(startWorker, log),
    );
    this.all = threads.slice(0, count);
    this.#background = new BackgroundThreads(threads.slice(count), createSystemClock());
    this.#withBackground = threads;
  }

  /** Takes a main context. Both halves of a chat have the same thread. */
  of(chatId: string): ReadingThread {
    return this.all[hashOf(chatId) % this.all.length] as ReadingThread;
  }

  /** Like `of`. Returns undefined if there are no background threads. */
  backgroundOf(chatId: string): BackgroundThread | undefined {
    const { all } = this.#background;
    return all.length === 0 ? undefined : all[hashOf(chatId) % all.length];
  }

  /** As `BackgroundThreads.awaited`. */
  awaited<Result>(work: Promise<Result>): Promise<Result> {
    return this.#background.all.length === 0 ? work : this.#background.awaited(work);
  }

  /** As `KeptReaders.forget`, and without ids as `clear`. It takes effect before any later task. */
  forget(contextIds: readonly string[] | undefined): void {
    for (const thread of this.#withBackground) thread.forget(contextIds);
  }

  /** Ends the Workers, and fails their tasks. */
  async stop(): Promise<void> {
    await Promise.all(this.#withBackground.map((thread) => thread.stop()));
  }
}

function hashOf(chatId: string): number {
  return Bun.hash.xxHash32(chatNameOf(chatId));
}
