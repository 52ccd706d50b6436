/** The catalog reads in background threads, and a question does not wait for one that is held up. */

import { expect, test } from "bun:test";
import { fullBytes } from "../../../src/core/memory-shares.ts";
import { entryUrl } from "../../../src/indexes/search/index/engine-worker.ts";
import type { ToThread } from "../../../src/readers/threads/messages.ts";
import { ReadingThreads } from "../../../src/readers/threads/reading-threads.ts";
import { backgroundThreadCount } from "../../../src/server/conversation-threads.ts";
import { hasThreadPriorities } from "../../../src/system/thread-priority.ts";
import { catalogWorld } from "../../catalog/catalog-world.ts";
import { say } from "../../catalog/chats.ts";
import { freshRows, rowsIn, viewOf } from "../../catalog/fresh-reading.ts";
import { until } from "../../support/until.ts";

/** The first Worker is the background thread. Between `holdUp` and `release` it gets no message, as if it had no processor time. */
async function backgroundWorld(chats: number) {
  const workers: Worker[] = [];
  let held: ToThread[] | undefined;
  let deliver: (messages: ToThread[]) => void = () => {};
  const startWorker = (): Worker => {
    const worker = new Worker(entryUrl("server/conversation-thread-entry.ts"));
    if (workers.push(worker) > 1) return worker;
    deliver = worker.postMessage.bind(worker);
    worker.postMessage = (messages: ToThread[]) => void (held?.push(...messages) ?? deliver(messages));
    return worker;
  };
  const threads = new ReadingThreads(1, startWorker, console, 1);
  const world = catalogWorld(undefined, undefined, { threads, lanes: 4 });
  const ids = Array.from({ length: chats }, (_, at) => `chat/${at}`);
  const talk = async (text: string): Promise<void> => {
    for (const id of ids) await say(world.ledger, id, text);
    await world.catalog.writer.follow();
  };
  const runJob = () => world.catalog.refresher.refresh(ids, { signal: new AbortController().signal });
  await talk("hello");
  await runJob();
  return {
    threads,
    talk,
    runJob,
    holdUp: () => (held = []),
    untilTaskIsHeld: () => until("a task is held", () => held?.some(({ kind }) => kind === "start") === true),
    release() {
      deliver(held ?? []);
      held = undefined;
    },
    async expectExactAnswer() {
      const rows = await rowsIn(await viewOf(world.call()));
      expect(rows).toEqual(await freshRows({ ...world.call(), threads: undefined }));
    },
    [Symbol.asyncDispose]: () => threads.stop(),
  };
}

test("the job starts no thread for questions, and waits for its own while nobody asks", async () => {
  await using world = await backgroundWorld(40);
  world.holdUp();
  await world.talk("again");
  const job = world.runJob();
  await world.untilTaskIsHeld();
  await Bun.sleep(200);
  world.release();
  await job;
  expect(world.threads.all.map(({ isStarted }) => isStarted)).toEqual([false]);
  await world.expectExactAnswer();
});

test("a question about stale chats is answered while the thread is held up", async () => {
  await using world = await backgroundWorld(40);
  world.holdUp();
  await world.talk("again");
  await world.expectExactAnswer();
});

test("a question takes over the job's readings from a held up thread", async () => {
  await using world = await backgroundWorld(40);
  world.holdUp();
  await world.talk("again");
  const job = world.runJob();
  await world.untilTaskIsHeld();
  await world.expectExactAnswer();
  expect(await job).toBe(true);

  world.release();
  await world.talk("and again");
  await world.runJob();
  await world.expectExactAnswer();
});

test("a chat that is read by itself has its state only in the thread of its questions", async () => {
  await using world = await backgroundWorld(2);
  const { threads } = world;
  const isStarted = [threads.of("chat/0"), threads.backgroundOf("chat/0")?.thread].map(
    (each) => each?.isStarted,
  );
  expect(isStarted).toEqual([true, false]);
});

test.if(hasThreadPriorities)("background threads take only memory that the limit allows", () => {
  const counts = [1, 2, 4, 6, 16].map((shares) =>
    backgroundThreadCount(Math.min(4, shares), shares * fullBytes),
  );
  expect(counts).toEqual([0, 1, 1, 2, 4]);
  expect(backgroundThreadCount(0, 16 * fullBytes)).toBe(0);
});
