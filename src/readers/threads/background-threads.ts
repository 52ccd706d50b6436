/**
 * Reading threads at a low priority, for the catalog. A thread cannot raise its priority again, so while a caller waits, the tasks
 * of a starved one move to the threads that answer questions.
 *
 * @module
 */

import type { Clock } from "../../core/ports.ts";
import { cpuMsOfThread, keepCollectorHelpers } from "../../system/thread-priority.ts";
import { Pulse } from "./pulse.ts";
import type { ReadingThread } from "./reading-thread.ts";
import type { TaskOrder } from "./remote-task.ts";

type WatchClock = Pick<Clock, "after" | "monotonicMs">;

/** While a caller waits, each thread with tasks must answer a ping in this time, or have run for half of it. */
const patienceMs = 25;
/** A starved thread gets tasks again after this time, or once nobody waits. */
const passedOverMs = 1000;

const movedAway = new Error("the task has moved to another thread");

export class BackgroundThreads {
  readonly all: readonly BackgroundThread[];
  readonly #clock: WatchClock;
  #waiting = 0;
  #stopWatching: (() => void) | undefined;

  constructor(threads: readonly ReadingThread[], clock: WatchClock) {
    this.all = threads.map((thread) => new BackgroundThread(thread, clock));
    this.#clock = clock;
  }

  /** Settles like `work`, for which a caller waits. It may depend on any task of these threads. */
  async awaited<Result>(work: Promise<Result>): Promise<Result> {
    if (++this.#waiting === 1) this.#watch();
    try {
      return await work;
    } finally {
      if (--this.#waiting === 0) {
        this.#stopWatching?.();
        for (const thread of this.all) thread.readmit();
      }
    }
  }

  #watch(): void {
    this.#stopWatching = this.#clock.after(patienceMs, () => {
      for (const thread of this.all) thread.check();
      this.#watch();
    });
  }
}

export class BackgroundThread {
  readonly thread: ReadingThread;
  readonly #clock: WatchClock;
  #pulse = new Pulse();
  /** Of the last check. */
  #seen = { atMs: 0, cpuMs: 0 };
  #passedOverUntilMs = -Infinity;

  constructor(thread: ReadingThread, clock: WatchClock) {
    this.thread = thread;
    this.#clock = clock;
  }

  /** `runElsewhere` runs the task again, from its beginning. */
  async run(order: TaskOrder, runElsewhere: () => Promise<unknown>): Promise<unknown> {
    const { thread } = this;
    if (thread.takesTasks && this.#clock.monotonicMs() >= this.#passedOverUntilMs) {
      if (!thread.isStarted) {
        order.call.signal?.throwIfAborted();
        keepCollectorHelpers();
        this.#pulse = new Pulse();
        thread.post(this.#pulse.ping());
      }
      try {
        return await thread.run(order);
      } catch (error) {
        if (error !== movedAway) throw error;
      }
    }
    return await runElsewhere();
  }

  /** Moves the tasks away if the thread has been starved since the last check. */
  check(): void {
    const [pulse, before] = [this.#pulse, this.#seen];
    // A thread that is still starting has the priority of the server.
    if (!this.thread.hasTasks || !pulse.hasBegun) return;
    const now = (this.#seen = { atMs: this.#clock.monotonicMs(), cpuMs: cpuMsOfThread(pulse.threadId) });
    if (pulse.isAnswered) return this.thread.post(pulse.ping());
    if (now.cpuMs - before.cpuMs >= (now.atMs - before.atMs) / 2) return;
    this.#passedOverUntilMs = now.atMs + passedOverMs;
    this.thread.failTasks(movedAway);
  }

  readmit(): void {
    this.#passedOverUntilMs = -Infinity;
  }
}
