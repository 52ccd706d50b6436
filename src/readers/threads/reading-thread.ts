/**
 * The main thread's side of one Worker that reads conversations.
 *
 * @module
 */

import type { Log } from "../../core/log.ts";
import { refused } from "../../core/reasons.ts";
import { onWorkerEnd } from "../../system/worker-end.ts";
import type { FromThread, ToThread } from "./messages.ts";
import { Outbox } from "./outbox.ts";
import { RemoteTask, type TaskOrder } from "./remote-task.ts";

/** The console's types reach this module, and have the Worker of browsers. */
export type ThreadWorker = Worker & { ref(): void; unref(): void };

/** After a Worker has failed to start, the callers read on their own thread for so long. */
const failedStartRestMs = 60_000;

interface Running {
  readonly worker: ThreadWorker;
  readonly outbox: Outbox<ToThread>;
  readonly gone: Promise<void>;
}

/** Its Worker starts with the first task, and again after a crash or a stop. It keeps the process alive only while it has tasks. */
export class ReadingThread {
  readonly #startWorker: () => ThreadWorker;
  readonly #log: Pick<Log, "warn">;
  readonly #tasks = new Map<number, RemoteTask>();
  #running: Running | undefined;
  #lastId = 0;
  #restsUntilMs = -Infinity;

  constructor(startWorker: () => ThreadWorker, log: Pick<Log, "warn">) {
    this.#startWorker = startWorker;
    this.#log = log;
  }

  get isStarted(): boolean {
    return this.#running !== undefined;
  }

  get hasTasks(): boolean {
    return this.#tasks.size > 0;
  }

  get takesTasks(): boolean {
    return performance.now() >= this.#restsUntilMs;
  }

  async run(order: TaskOrder): Promise<unknown> {
    using task = this.#open(order);
    return (await task.next()).value;
  }

  async *stream(order: TaskOrder): AsyncGenerator<unknown, void> {
    using task = this.#open(order);
    for (let step = await task.next(); step.done !== true; step = await task.next()) yield step.value;
  }

  forget(contextIds: readonly string[] | undefined): void {
    this.#running?.outbox.send({ kind: "forget", contextIds });
  }

  /** Sends the message at once. */
  post(message: ToThread): void {
    (this.#running ??= this.#start()).worker.postMessage([message], []);
  }

  failTasks(reason: unknown): void {
    for (const task of this.#tasks.values()) task.fail(reason);
  }

  async stop(): Promise<void> {
    const gone = this.#running?.gone;
    this.#end();
    await gone;
  }

  #open(order: TaskOrder): RemoteTask {
    order.call.signal?.throwIfAborted();
    const { worker, outbox } = (this.#running ??= this.#start());
    const id = ++this.#lastId;
    const task = new RemoteTask(id, order, outbox, () => {
      this.#tasks.delete(id);
      if (this.#tasks.size === 0) worker.unref();
    });
    this.#tasks.set(id, task);
    worker.ref();
    return task;
  }

  #start(): Running {
    const worker = this.#startWorker();
    const isCurrent = (): boolean => this.#running?.worker === worker;
    let hasAnswered = false;
    worker.addEventListener("message", ({ data }: MessageEvent<FromThread[]>) => {
      hasAnswered = true;
      for (const message of data) this.#tasks.get(message.task)?.receive(message);
    });
    const gone = onWorkerEnd(worker, (reason) => {
      if (!isCurrent()) return;
      this.#log.warn(`a thread that reads conversations has ended: ${reason}`);
      if (!hasAnswered) this.#restsUntilMs = performance.now() + failedStartRestMs;
      this.#end();
    });
    const outbox = new Outbox<ToThread>(
      (messages, transfer) => isCurrent() && worker.postMessage(messages, transfer),
      (message, error) => "task" in message && this.#tasks.get(message.task)?.fail(error),
    );
    return { worker, outbox, gone };
  }

  #end(): void {
    const reason = refused("SCAN_INCOMPLETE", "the thread that read the conversation has ended", {
      remedy: "ask again",
    });
    const worker = this.#running?.worker;
    this.#running = undefined;
    this.failTasks(reason);
    worker?.ref();
    worker?.terminate();
  }
}
